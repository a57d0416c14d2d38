// Decides whether a node's volumes may be lost: only if nodes that keep theirs have all its data.
// Pure.

import type { PartitionFacts, QuorumFacts, RolloutFacts } from './facts.ts'

/** Why the node with these brokers is still needed; null if it is not. All ids are of brokers. */
export function whyNeeded(
  ids: readonly number[],
  losingVolumes: ReadonlySet<number>,
  live: RolloutFacts['live'],
): string | null {
  if (live === null) return 'the cluster cannot be asked who else has its data'
  return (
    lastVote(ids, losingVolumes, live.quorum) ?? lastRecords(ids, losingVolumes, live.partitions)
  )
}

function lastVote(
  ids: readonly number[],
  losingVolumes: ReadonlySet<number>,
  quorum: QuorumFacts,
): string | null {
  const { voters, caughtUp } = quorum
  // An empty controller becomes a voter again only by a decision of the majority.
  const others = voters.filter((voter) => !losingVolumes.has(voter) && caughtUp.includes(voter))
  if (!voters.some((id) => ids.includes(id)) || 2 * others.length > voters.length) return null
  return 'the controllers would have no majority without its metadata'
}

/** Names the partitions that may lose records with the node; null if there are none. */
export function lastRecords(
  ids: readonly number[],
  losingVolumes: ReadonlySet<number>,
  partitions: readonly PartitionFacts[],
): string | null {
  const [first, ...more] = partitions.filter(
    ({ replicas, isr }) =>
      replicas.some((id) => ids.includes(id)) && isr.every((other) => losingVolumes.has(other)),
  )
  if (first === undefined) return null
  const rest = more.length === 0 ? '' : ` and of ${more.length} more partitions`
  return `no lasting volume has all records of ${first.topic}-${first.index}${rest}`
}

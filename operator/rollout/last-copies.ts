// Decides whether a node's volumes may be lost: only if nodes that keep theirs have all its data.
// Pure.

import type { RolloutFacts } from './facts.ts'

/** Why node `id` is still needed; null if it is not. `doomed`: all nodes that lose volumes. */
export function whyNeeded(
  id: number,
  doomed: ReadonlySet<number>,
  live: RolloutFacts['live'],
): string | null {
  if (live === null) return 'the cluster cannot be asked who else has its data'
  const isSafe = (other: number) => !doomed.has(other)
  const { voters, caughtUp } = live.quorum
  // An empty controller becomes a voter again only by a decision of the majority.
  const others = voters.filter((voter) => isSafe(voter) && caughtUp.includes(voter))
  if (voters.includes(id) && 2 * others.length <= voters.length) {
    return 'the controllers would have no majority without its metadata'
  }
  const [first, ...more] = live.partitions.filter(
    ({ replicas, isr }) => replicas.includes(id) && !isr.some(isSafe),
  )
  if (first === undefined) return null
  const rest = more.length === 0 ? '' : ` and of ${more.length} more partitions`
  return `no lasting volume has all records of ${first.topic}-${first.index}${rest}`
}

// The metadata with which a quorum is founded from a copy. All brokers start fenced, and only
// replicas that are known to have survived stay in sync, so that an empty disk is never elected.
// Every counter jumps, because nodes and clients may have seen values that the copy lacks. Pure.

import { MetadataDraft } from '../image/draft.ts'
import {
  type BrokerId,
  isReservedDirectory,
  type MetadataImage,
  type PartitionImage,
} from '../image.ts'
import { unusedProducerId } from '../producer-ids.ts'
import { noLeader } from '../replication/partition-change.ts'
import { epochGap, leaderEpochJump } from './epochs.ts'

export interface Refounding {
  readonly nowMs: number
  /** 0 for an import: its quorum replaces none of ours. */
  readonly recoveredAtMs: number
  /** The newest metadata that is known, if the copy is older: logs have its epochs. */
  readonly newest?: MetadataImage | undefined
  /** The ids of the log directories that brokers have now; left out where that is not known. */
  readonly directories: ReadonlyMap<BrokerId, readonly string[]>
}

/**
 * What is left of a partition without a surviving in-sync replica. `waiting`: one may be on a
 * broker that did not answer. `behind`: only replicas that may lack records. `lost`: no replica.
 */
export type PartitionRisk = 'waiting' | 'behind' | 'lost'

export interface Refounded {
  readonly image: MetadataImage
  /** Partitions as topic:index. */
  readonly risks: Readonly<Record<PartitionRisk, readonly string[]>>
}

export function refound(copy: MetadataImage, options: Refounding): Refounded {
  const draft = new MetadataDraft(copy)
  draft.recoveredAtMs = options.recoveredAtMs
  draft.nextBrokerEpoch += epochGap
  draft.nextProducerId = unusedProducerId(copy, options.nowMs)
  for (const id of copy.controllers.keys()) draft.controllers.delete(id)
  for (const broker of copy.brokers.values()) {
    draft.brokers.set(broker.id, { ...broker, fenced: true })
  }

  const risks: Record<PartitionRisk, string[]> = { waiting: [], behind: [], lost: [] }
  for (const topic of copy.topicsById.values()) {
    for (const partition of topic.partitions) {
      const { isr, risk } = electable(partition, (id) => survivalOf(id, partition, copy, options))
      if (risk !== null) risks[risk].push(`${topic.name}:${partition.index}`)
      const known = options.newest?.topicsById.get(topic.id)?.partitions[partition.index]
      const leaderEpoch = Math.max(partition.leaderEpoch, known?.leaderEpoch ?? 0)
      draft.setPartition(topic, {
        ...partition,
        isr,
        elr: [],
        lastKnownElr: [],
        leader: noLeader,
        leaderEpoch: leaderEpoch + leaderEpochJump(options.recoveredAtMs),
        partitionEpoch: partition.partitionEpoch + epochGap,
      })
    }
  }
  // Brokers that still run take a snapshot only if it is ahead of them. No cluster keeps up one
  // record a millisecond.
  const offset = Math.max(copy.offset + epochGap, options.recoveredAtMs)
  return { image: draft.finish(offset, -1).image, risks }
}

type Survival = 'survived' | 'lost' | 'unknown'

function survivalOf(
  brokerId: BrokerId,
  { replicas, directories }: PartitionImage,
  { brokers }: MetadataImage,
  options: Refounding,
): Survival {
  const present = options.directories.get(brokerId)
  if (present === undefined) return 'unknown'
  const home = directories[replicas.indexOf(brokerId)] ?? ''
  const homes = isReservedDirectory(home) ? (brokers.get(brokerId)?.logDirs ?? []) : [home]
  return homes.some((id) => present.includes(id)) ? 'survived' : 'lost'
}

function electable(
  { replicas, isr, elr, lastKnownElr }: PartitionImage,
  survival: (id: BrokerId) => Survival,
): { isr: readonly BrokerId[]; risk: PartitionRisk | null } {
  // Eligible replicas have all committed records, but those in sync may have more.
  const complete = isr.length + elr.length > 0 ? [isr, elr] : [lastKnownElr]
  const choices: [readonly (readonly BrokerId[])[], Survival, PartitionRisk | null][] = [
    [complete, 'survived', null],
    [complete, 'unknown', 'waiting'],
    [[replicas], 'survived', 'behind'],
    [[replicas], 'unknown', 'behind'],
  ]
  for (const [groups, wanted, risk] of choices) {
    for (const group of groups) {
      const found = group.filter((id) => replicas.includes(id) && survival(id) === wanted)
      if (found.length > 0) return { isr: found, risk }
    }
  }
  return { isr: complete.flat().filter((id) => replicas.includes(id)), risk: 'lost' }
}

// Updates leaders and ISRs when a broker is fenced, unfenced, shut down, or loses a log directory.
// Pure: returns the records of the partitions that change. Looks only at partitions with a replica
// on that broker.

import type { TopicDefaults } from '../decision.ts'
import {
  type BrokerId,
  isReservedDirectory,
  type MetadataImage,
  type PartitionImage,
} from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import {
  changePartition,
  leaderAfter,
  noLeader,
  type PartitionChange,
  type PartitionContext,
  withHandover,
} from './partition-change.ts'
import {
  type Changed,
  directoryOfReplica,
  isActive,
  isOnline,
  type PlacedPartition,
  partitionContextOf,
  partitionsOn,
} from './partition-context.ts'

/** Decides the change of one partition; null for no change. */
type Change = (placed: PlacedPartition, context: PartitionContext) => PartitionChange | null

function changesOn(
  image: MetadataImage,
  brokerId: BrokerId,
  { defaults, changed = {} }: { defaults: TopicDefaults; changed?: Changed },
  change: Change,
): PartitionChange[] {
  const changes: PartitionChange[] = []
  let context: PartitionContext | undefined
  for (const placed of partitionsOn(image, brokerId)) {
    // Partitions of one topic come one after another, so its context is reused.
    if (context?.topicId !== placed.topic.id) {
      context = partitionContextOf(image, placed.topic, defaults, changed)
    }
    const result = change(placed, context)
    if (result !== null) changes.push(result)
  }
  return changes
}

function without(members: readonly BrokerId[], brokerId: BrokerId): readonly BrokerId[] {
  return members.includes(brokerId) ? members.filter((id) => id !== brokerId) : members
}

/**
 * The broker is fenced, unregistered, or restarted after a clean stop: it leads no partition, and
 * leaves every ISR. With eligible leader replicas (KIP-966) it stays eligible where the ISR is
 * below min.insync.replicas, unless it has registered again without the replica's directory.
 * Without that feature it stays in an ISR whose last member it is.
 */
export function changesOfFencing(
  image: MetadataImage,
  brokerId: BrokerId,
  defaults: TopicDefaults,
): NewRecord[] {
  const scope = { defaults, changed: { without: brokerId } }
  return changesOn(image, brokerId, scope, ({ partition }, context) => {
    const { leader, isr, elr } = partition
    const isEligibleFollower = leader !== noLeader && elr.includes(brokerId)
    if (leader !== brokerId && !isr.includes(brokerId) && !isEligibleFollower) return null
    return changePartition(partition, { isr: without(isr, brokerId) }, context)
  })
}

/**
 * The broker registers after an unclean stop, or after it was unregistered: it may have lost
 * acknowledged records, so it leaves the ISRs as when fenced, and is no eligible leader.
 */
export function changesOfUncleanStop(
  image: MetadataImage,
  brokerId: BrokerId,
  defaults: TopicDefaults,
): NewRecord[] {
  const scope = { defaults, changed: { without: brokerId } }
  return changesOn(image, brokerId, scope, ({ partition }, context) => {
    const { leader, isr, elr } = partition
    if (leader !== brokerId && !isr.includes(brokerId) && !elr.includes(brokerId)) return null
    const target = {
      isr: without(isr, brokerId),
      uncleanReplica: brokerId,
    }
    return changePartition(partition, target, context)
  })
}

/**
 * The broker now has a single log directory, and `image` includes that registration: replicas
 * assigned to another directory are found in this one, or recreated there. If the directory is not
 * new, it is no replacement disk: the other directories were only omitted, and may return.
 */
export function changesOfSingleDirectory(
  image: MetadataImage,
  brokerId: BrokerId,
  scope: { directoryId: string; isNew: boolean; defaults: TopicDefaults },
): NewRecord[] {
  const { directoryId, isNew, defaults } = scope
  const directories = new Map([[brokerId, directoryId]])
  return changesOn(image, brokerId, { defaults }, ({ partition }, context) => {
    const known = directoryOfReplica(partition, brokerId)
    if (known === directoryId || known === undefined) return null
    if (isReservedDirectory(known)) return changePartition(partition, { directories }, context)
    // This may be the only complete replica: keep waiting for its disk until an operator gives it
    // up. A sole replica on a replaced disk has nothing to wait for.
    const isAwaited = partition.leader === noLeader && mayBeLastComplete(partition, brokerId)
    if (isAwaited && (partition.replicas.length > 1 || !isNew)) return null
    // The partition does not wait for this replica: it starts empty, even after a clean stop.
    const isr = without(partition.isr, brokerId)
    const replaced = { directories, isr, emptyReplica: brokerId, uncleanReplica: brokerId }
    return changePartition(partition, replaced, context)
  })
}

/** Whether this replica may be the last with all committed records. */
function mayBeLastComplete({ isr, elr, lastKnownElr }: PartitionImage, brokerId: BrokerId) {
  return [isr, elr, lastKnownElr].some((ids) => ids.includes(brokerId))
}

/** The broker was unfenced: partitions without a leader can elect it. */
export function changesOfUnfencing(
  image: MetadataImage,
  brokerId: BrokerId,
  defaults: TopicDefaults,
): NewRecord[] {
  const scope = { defaults, changed: { with: brokerId } }
  return changesOn(image, brokerId, scope, ({ partition }, context) => {
    if (partition.leader !== noLeader) return null
    return changePartition(partition, {}, context)
  })
}

export interface ShutdownChanges {
  readonly records: NewRecord[]
  /**
   * Partitions that the broker must lead until it has handed over, or another replica is in sync;
   * those without another replica on an active broker are not counted.
   */
  readonly remainingLeaders: number
}

/**
 * The broker is in controlled shutdown: it leaves every ISR that has another member able to lead.
 * Where there is none it stays leader, so that the partition remains available.
 */
export function changesOfShutdown(
  image: MetadataImage,
  brokerId: BrokerId,
  defaults: TopicDefaults,
): ShutdownChanges {
  let remainingLeaders = 0
  const scope = { defaults, changed: { without: brokerId } }
  const records = changesOn(image, brokerId, scope, ({ partition }, context) => {
    if (partition.leader !== brokerId && !partition.isr.includes(brokerId)) return null
    const isr = without(partition.isr, brokerId)
    const change = changePartition(partition, { election: 'clean', isr }, context)
    if (partition.leader !== brokerId) return change
    if (leaderAfter(change, partition.leader) !== noLeader) {
      if (!context.hasHandovers) return change
      remainingLeaders++
      return partition.handover ? null : withHandover(partition, null, 'as needed', context)
    }
    const others = without(partition.replicas, brokerId)
    if (others.some((id) => isActive(image.brokers.get(id)))) remainingLeaders++
    return null
  })
  return { records, remainingLeaders }
}

/**
 * Log directories of the broker failed, and `image` no longer lists them: their replicas cannot
 * lead and leave the ISR.
 */
export function changesOfLostDirectories(
  image: MetadataImage,
  brokerId: BrokerId,
  defaults: TopicDefaults,
): NewRecord[] {
  const broker = image.brokers.get(brokerId)
  return changesOn(image, brokerId, { defaults }, ({ partition }, context) => {
    const { leader, isr, elr } = partition
    const directoryId = directoryOfReplica(partition, brokerId)
    if (broker === undefined || directoryId === undefined) return null
    if (isOnline(broker, directoryId)) return null
    if (leader !== brokerId && !isr.includes(brokerId) && !elr.includes(brokerId)) return null
    const target = {
      isr: without(isr, brokerId),
      uncleanReplica: brokerId,
    }
    return changePartition(partition, target, context)
  })
}

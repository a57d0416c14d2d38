// Computes the record that changes one partition to a wanted state. Pure. Enforces the rules for
// every kind of change: a reassignment completes once the ISR contains its new replicas; replicas
// that leave an ISR below min.insync.replicas stay eligible leaders (KIP-966); a leader comes from
// the ISR, then from the eligible replicas, and only as a last resort from the others, in which
// case it must recover. A leader that could go on keeps its epoch until it has handed over.

import {
  type BrokerId,
  type Handover,
  handoverCode,
  type PartitionImage,
  type TopicId,
} from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import { sameLeader } from '../records/records.ts'
import type { TopicRules } from './topic-rules.ts'

export const noLeader = -1

/**
 * Which replicas may be elected when the current leader cannot continue. First the ISR, then the
 * eligible leader replicas, then the last known leader. After those, `as configured` allows any
 * live replica if the topic's unclean.leader.election.enable is set, `unclean` always does, and
 * `clean` never does. `preferred` elects the first replica if it can lead, even if the current
 * leader could continue, and otherwise works like `clean`.
 */
export type Election = 'as configured' | 'unclean' | 'clean' | 'preferred'

/** The wanted state of a partition; omitted fields stay unchanged. */
export interface Target {
  /** Defaults to `as configured`. */
  readonly election?: Election
  readonly isr?: readonly BrokerId[]
  readonly replicas?: readonly BrokerId[]
  readonly addingReplicas?: readonly BrokerId[]
  readonly removingReplicas?: readonly BrokerId[]
  readonly recovering?: boolean
  /** A replica that may have lost acknowledged records, and is no longer eligible. */
  readonly uncleanReplica?: BrokerId
  /** An empty replica on a replaced disk: no last known leader, unless it is the only replica. */
  readonly emptyReplica?: BrokerId
  /** New log directories by broker. */
  readonly directories?: ReadonlyMap<BrokerId, string>
  /** The leader has done what `handover` asks, so the change that has waited is made. */
  readonly isHandedOver?: boolean
}

export interface PartitionContext {
  readonly topicId: TopicId
  readonly rules: TopicRules
  /** False until the upgrade is finalized: a leader of the previous release would never answer. */
  readonly hasHandovers: boolean
  /**
   * Whether the broker can be elected leader now: it is active, and the replica's directory is
   * online.
   */
  readonly mayLead: (partition: PartitionImage, brokerId: BrokerId) => boolean
  /** Whether a current leader can continue if necessary: it is active or in controlled shutdown. */
  readonly mayStay: (partition: PartitionImage, brokerId: BrokerId) => boolean
  /** Whether the broker is registered without the log directory of its replica. */
  readonly lacksDirectory: (partition: PartitionImage, brokerId: BrokerId) => boolean
  /** On how many nodes the brokers are. During a move within a node, two replicas are on one. */
  readonly nodesAmong: (brokerIds: readonly BrokerId[]) => number
  /** The log directory for a new replica on the broker. */
  readonly directoryOf: (brokerId: BrokerId) => string
}

export type PartitionChange = Extract<NewRecord, { type: 'partitionChange' }>

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

/** The record of the change; null when the partition already has the wanted state. */
export function changePartition(
  partition: PartitionImage,
  target: Target,
  context: PartitionContext,
): PartitionChange | null {
  const isPreferred = target.isHandedOver === true && partition.handover === 'preferred'
  const desired = withTarget(partition, target)
  completeReassignment(desired)
  settle(partition, desired, isPreferred ? { ...target, election: 'preferred' } : target, context)
  const change = difference(partition, desired, context.topicId)
  if (target.isHandedOver === true) {
    return change?.leader === undefined
      ? withHandover(partition, change, undefined, context)
      : change
  }
  const mustWait = change?.leader !== undefined && desired.leader !== noLeader
  const meanwhile = mustWait ? postponed(partition, target, context) : undefined
  if (meanwhile === undefined) return change
  const elects = target.election === 'preferred' && desired.leader === desired.replicas[0]
  const handover = elects ? 'preferred' : (partition.handover ?? 'as needed')
  const rest = difference(partition, meanwhile, context.topicId)
  const isRequested = rest === null && handover === partition.handover && !elects
  return isRequested ? null : withHandover(partition, rest, handover, context)
}

/** The state while the leader hands over; undefined if the leader is in no state to do that. */
function postponed(
  partition: PartitionImage,
  target: Target,
  context: PartitionContext,
): PartitionImage | undefined {
  const { leader, replicas, isr } = partition
  const canHandOver = isr.includes(leader) && context.mayStay(partition, leader)
  if (!context.hasHandovers || !canHandOver || partition.recovering) return undefined
  const meanwhile = withTarget(partition, target)
  // Replicas that the target drops at once, as when a reassignment is cancelled.
  const dropped = replicas.filter((id) => !meanwhile.replicas.includes(id))
  if (dropped.length > 0) {
    meanwhile.replicas = [...meanwhile.replicas, ...dropped]
    meanwhile.removingReplicas = [...meanwhile.removingReplicas, ...dropped]
    meanwhile.isr = [...meanwhile.isr, ...dropped.filter((id) => isr.includes(id))]
    // Else they would stay until the others are in sync, which may be never.
    if (!completeReassignment({ ...meanwhile })) return undefined
  }
  if (!meanwhile.isr.includes(leader)) return undefined
  const staying = { ...context, mayLead: (_: PartitionImage, id: BrokerId) => id === leader }
  settle(partition, meanwhile, target, staying)
  return meanwhile
}

export function withHandover(
  { index: partitionId }: PartitionImage,
  change: PartitionChange | null,
  handover: Handover | undefined,
  { topicId }: PartitionContext,
): PartitionChange {
  return {
    type: 'partitionChange',
    topicId,
    partitionId,
    ...change,
    handover: handoverCode(handover),
  }
}

function withTarget(partition: PartitionImage, target: Target): Mutable<PartitionImage> {
  return {
    ...partition,
    isr: target.isr ?? partition.isr,
    replicas: target.replicas ?? partition.replicas,
    addingReplicas: target.addingReplicas ?? partition.addingReplicas,
    removingReplicas: target.removingReplicas ?? partition.removingReplicas,
    recovering: target.recovering ?? partition.recovering,
  }
}

/** Gives `after` the directories, eligible replicas and leader that follow from its replicas. */
function settle(
  partition: PartitionImage,
  after: Mutable<PartitionImage>,
  target: Target,
  context: PartitionContext,
): void {
  after.directories = directoriesAfter(partition, after, target, context)
  after.elr = eligibleReplicas(partition, after, target, context)
  after.lastKnownElr = electableLastLeaders(partition, target)
  elect(partition, after, target, context)
  if (after.leader !== noLeader) {
    // Drop eligible replicas whose directory is gone: a broker does not recreate a replica while it
    // is eligible, and the ISR may be too small without it.
    after.elr = after.elr.filter((id) => !context.lacksDirectory(after, id))
  }
  if (after.isr.length === 0 && !context.rules.eligibleLeaders) {
    // Keep the last ISR member, the only replica known to hold every committed record.
    after.isr = partition.isr.filter((id) => after.replicas.includes(id))
  }
  after.lastKnownElr = lastKnownLeader(partition, after)
}

/**
 * Completes a reassignment when all new replicas are in the ISR: the replicas to be removed leave.
 * As in Kafka, earlier replicas outside the ISR do not delay it, unless fewer are added than
 * removed. Returns whether it has completed one.
 */
function completeReassignment(after: Mutable<PartitionImage>): boolean {
  const { addingReplicas, removingReplicas } = after
  if (addingReplicas.length === 0 && removingReplicas.length === 0) return false
  const stays = (id: BrokerId) => !removingReplicas.includes(id)
  const replicas = after.replicas.filter(stays)
  const isr = after.isr.filter(stays)
  if (replicas.length === 0 || isr.length === 0) return false
  const awaited = addingReplicas.length < removingReplicas.length ? replicas : addingReplicas
  if (!awaited.every((id) => isr.includes(id))) return false
  after.replicas = replicas
  after.isr = isr
  after.addingReplicas = []
  after.removingReplicas = []
  return true
}

/**
 * Whether the ISR is on min.insync.replicas nodes, or on as many as the replicas before or after a
 * reassignment are (whichever are fewer). No leader requires fewer than this.
 */
function hasMinIsr(partition: PartitionImage, { rules, nodesAmong }: PartitionContext): boolean {
  const { isr, replicas, addingReplicas, removingReplicas } = partition
  const isSettled = addingReplicas.length === 0 && removingReplicas.length === 0
  if (isSettled) return isr.length >= Math.min(rules.minInsyncReplicas, replicas.length)
  const without = (ids: readonly BrokerId[]) =>
    Math.max(1, nodesAmong(replicas.filter((id) => !ids.includes(id))))
  const needed = [rules.minInsyncReplicas, without(addingReplicas), without(removingReplicas)]
  return nodesAmong(isr) >= Math.min(...needed)
}

function eligibleReplicas(
  before: PartitionImage,
  after: PartitionImage,
  { uncleanReplica }: Target,
  context: PartitionContext,
): readonly BrokerId[] {
  // With enough in-sync replicas the high watermark advances, so replicas outside the ISR are no
  // longer complete.
  if (!context.rules.eligibleLeaders || hasMinIsr(after, context)) return []
  const candidates = new Set([...before.elr, ...before.isr])
  return [...candidates].filter(
    (id) => id !== uncleanReplica && !after.isr.includes(id) && after.replicas.includes(id),
  )
}

function elect(
  before: PartitionImage,
  after: Mutable<PartitionImage>,
  target: Target,
  context: PartitionContext,
): void {
  const { mayLead, mayStay, rules } = context
  const { election = 'as configured' } = target
  const candidates = after.isr.length > 0 ? after.isr : after.elr
  const able = (id: BrokerId) => mayLead(after, id)
  const valid = (id: BrokerId) => candidates.includes(id) && able(id)
  const stays = candidates.includes(before.leader) && mayStay(after, before.leader)
  const [preferred] = after.replicas
  if (election === 'preferred' && preferred !== undefined && valid(preferred)) {
    after.leader = preferred
  } else if (!valid(before.leader)) {
    after.leader = after.replicas.find(valid) ?? (stays ? before.leader : noLeader)
  }
  const { leader } = after
  if (leader === noLeader) {
    electLastResort(after, able, election === 'unclean' || allowsUnclean(election, rules))
    return
  }
  if (after.isr.length === 0) after.isr = [leader]
  // Drop ISR members that became inactive while there was no leader. They were eligible leaders,
  // moved to the ISR when that feature was turned off.
  else if (before.leader === noLeader) {
    after.isr = after.isr.filter((id) => id === leader || mayStay(after, id))
  }
  // Computed again with the new ISR, which may be large enough for the high watermark to advance.
  after.elr = eligibleReplicas(before, after, target, context)
}

function allowsUnclean(election: Election, rules: TopicRules): boolean {
  return election === 'as configured' && rules.uncleanElection
}

/**
 * Elects a replica from outside the ISR and the eligible ones. When all of those stopped uncleanly,
 * no replica surely holds every committed record, but the last leader most likely does (KIP-966,
 * balanced recovery). An unclean election accepts any live replica.
 */
function electLastResort(
  after: Mutable<PartitionImage>,
  able: (id: BrokerId) => boolean,
  unclean: boolean,
): void {
  const isLastKnown = (id: BrokerId) => after.lastKnownElr.includes(id)
  const noneLeft = after.isr.length === 0 && after.elr.length === 0
  const alive = after.replicas.filter(able)
  const leader =
    (noneLeft ? alive.find(isLastKnown) : undefined) ?? (unclean ? alive[0] : undefined)
  if (leader === undefined) return
  after.leader = leader
  after.isr = [leader]
  after.elr = []
  after.recovering = true
}

/**
 * A sole replica stays the last known leader even if it is empty: there is no other to wait for.
 */
function electableLastLeaders(
  before: PartitionImage,
  { emptyReplica }: Target,
): readonly BrokerId[] {
  if (before.replicas.length === 1) return before.lastKnownElr
  return before.lastKnownElr.filter((id) => id !== emptyReplica)
}

/** The last leader, kept while the ISR is empty. */
function lastKnownLeader(before: PartitionImage, after: PartitionImage): readonly BrokerId[] {
  if (after.isr.length > 0) return []
  if (before.isr.length === 0) {
    // If the last known leader was reassigned away, the eligible replicas take its place, as they
    // hold as much.
    const isMoved = !after.lastKnownElr.some((id) => after.replicas.includes(id))
    return isMoved && after.elr.length > 0 ? after.elr : after.lastKnownElr
  }
  return [before.leader === noLeader ? (before.isr[0] ?? noLeader) : before.leader]
}

function directoriesAfter(
  before: PartitionImage,
  after: PartitionImage,
  { directories }: Target,
  { directoryOf }: PartitionContext,
): readonly string[] {
  return after.replicas.map((id) => {
    const known = before.directories[before.replicas.indexOf(id)]
    return directories?.get(id) ?? known ?? directoryOf(id)
  })
}

function difference(
  before: PartitionImage,
  after: PartitionImage,
  topicId: TopicId,
): PartitionChange | null {
  const change: Mutable<PartitionChange> = {
    type: 'partitionChange',
    topicId,
    partitionId: before.index,
  }
  const fields = Object.keys(change).length
  // A removed replica must not continue as a follower in this epoch, so start a new one.
  const removed = before.replicas.some((id) => !after.replicas.includes(id))
  if (after.leader !== before.leader || removed) change.leader = after.leader
  if (!isSame(after.isr, before.isr)) change.isr = after.isr
  if (!isSame(after.elr, before.elr)) change.eligibleLeaderReplicas = after.elr
  if (!isSame(after.lastKnownElr, before.lastKnownElr)) change.lastKnownElr = after.lastKnownElr
  if (!isSame(after.replicas, before.replicas)) change.replicas = after.replicas
  if (!isSame(after.addingReplicas, before.addingReplicas)) {
    change.addingReplicas = after.addingReplicas
  }
  if (!isSame(after.removingReplicas, before.removingReplicas)) {
    change.removingReplicas = after.removingReplicas
  }
  if (!isSame(after.directories, before.directories)) change.directories = after.directories
  if (after.recovering !== before.recovering) change.leaderRecoveryState = after.recovering ? 1 : 0
  return Object.keys(change).length > fields ? change : null
}

function isSame<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index])
}

/** The partition's leader after the change; `leader` is the one before. */
export function leaderAfter(change: PartitionChange | null, leader: BrokerId): BrokerId {
  const named = change?.leader
  return named === undefined || named === sameLeader ? leader : named
}

/** Whether the change elects the preferred replica, now or after a handover. */
export function electsPreferred(
  change: PartitionChange | null,
  partition: PartitionImage,
): boolean {
  if (change?.handover === handoverCode('preferred')) return true
  return change !== null && leaderAfter(change, partition.leader) === partition.replicas[0]
}

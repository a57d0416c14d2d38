// Creates partitions, decides CreatePartitions, and replays partition records. Leader elections are
// in replication/.

import { sharedNode } from '@samsa/proto/node-brokers'
import { type DecideContext, type Decision, duplicatesOf, outcomeOf, Refusal } from './decision.ts'
import { MetadataRecordError } from './errors.ts'
import type { MetadataDraft } from './image/draft.ts'
import {
  type BrokerId,
  type Handover,
  handovers,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from './image.ts'
import { recordsPerRequestMax } from './limits.ts'
import { refuseIfMirrored } from './mirrors/state.ts'
import { placeReplicas } from './placement.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import { sameLeader } from './records/records.ts'
import {
  defaultDirectory,
  isActive,
  nodeOfId,
  nodesAmong,
} from './replication/partition-context.ts'
import type { CreatePartitions, CreatePartitionsResult, CreatePartitionsTopic } from './requests.ts'
import { Room } from './room.ts'
import { refuseIfClaimed } from './schemas-topic.ts'
import { ownedTopics } from './topology/state.ts'

/** Places the replicas of new partitions on the registered brokers. */
export function placeNew(
  image: MetadataImage,
  requested: { partitionCount: number; replicationFactor: number },
  context: DecideContext,
): BrokerId[][] {
  return placeReplicas({ brokers: image.brokers.values(), random: context.random, ...requested })
}

/**
 * Validates a replica list from a client: brokers must exist and be on different nodes, and all
 * lists must have the same length.
 */
export function checkAssignment(
  image: MetadataImage,
  replicas: readonly BrokerId[],
  replicationFactor: number | null,
): void {
  if (replicas.length === 0) throw badAssignment('an empty replica list.')
  const sorted = [...replicas].sort((a, b) => a - b)
  for (const [index, brokerId] of sorted.entries()) {
    if (!image.brokers.has(brokerId)) {
      throw badAssignment(`broker ${brokerId}, but no such broker is registered.`)
    }
    if (brokerId === sorted[index - 1])
      throw badAssignment(`the broker ${brokerId} more than once.`)
  }
  const shared = sharedNode(sorted, (id) => nodeOfId(image, id))
  if (shared !== null) throw badAssignment(`the ${shared}. Each replica needs a node of its own.`)
  if (replicationFactor !== null && replicas.length !== replicationFactor) {
    throw badAssignment(
      `a partition with ${replicas.length} replica(s), but this is not consistent with previous partitions, ` +
        `which have ${replicationFactor} replica(s).`,
    )
  }
}

function badAssignment(what: string): Refusal {
  return new Refusal(
    'INVALID_REPLICA_ASSIGNMENT',
    `The manual partition assignment includes ${what}`,
  )
}

interface NewPartition {
  readonly topicId: string
  readonly partitionId: number
  readonly leaderEpoch: number
}

/** The record of a new partition; null when none of its replicas can lead. */
export function newPartition(
  image: MetadataImage,
  { topicId, partitionId, leaderEpoch }: NewPartition,
  replicas: readonly BrokerId[],
): NewRecord | null {
  const isr = replicas.filter((id) => isActive(image.brokers.get(id)))
  const [leader] = isr
  if (leader === undefined) return null
  return {
    type: 'partition',
    partitionId,
    topicId,
    replicas,
    isr,
    leader,
    leaderEpoch,
    partitionEpoch: 0,
    directories: replicas.map((id) => defaultDirectory(image.brokers.get(id))),
  }
}

export function createPartitions(
  image: MetadataImage,
  request: CreatePartitions,
  context: DecideContext,
): Decision<CreatePartitionsResult[]> {
  const duplicates = duplicatesOf(request.topics.map(({ name }) => name))
  const records: NewRecord[] = []
  const response: CreatePartitionsResult[] = []
  for (const name of duplicates) {
    response.push({ name, error: 'INVALID_REQUEST', message: 'Duplicate topic name.' })
  }
  const ofQueues = ownedTopics(image)
  const room = new Room(image)
  for (const topic of request.topics) {
    if (duplicates.has(topic.name)) continue
    const added: NewRecord[] = []
    const outcome = outcomeOf(() => {
      refuseIfMirrored(image, topic.name)
      refuseIfClaimed(image, topic.name)
      if (ofQueues.has(topic.name)) {
        const fix = 'for more, create a topic first, and then declare a queue of its name'
        throw new Refusal('POLICY_VIOLATION', `The topic of a queue has one partition: ${fix}.`)
      }
      addPartitions(image, topic, context, { records: added, recordCount: records.length })
      refuseExcess(records.length + added.length)
      room.takeForPartitions(added)
      records.push(...added)
    })
    response.push({ name: topic.name, ...outcome })
  }
  return { records: request.validateOnly ? [] : records, response }
}

export function refuseExcess(recordCount: number): void {
  if (recordCount <= recordsPerRequestMax) return
  throw new Refusal('POLICY_VIOLATION', 'Excessively large number of partitions per request.')
}

export function addPartitions(
  image: MetadataImage,
  requested: CreatePartitionsTopic,
  context: DecideContext,
  { records, recordCount }: { readonly records: NewRecord[]; readonly recordCount: number },
): void {
  const topic = image.topicsByName.get(requested.name)
  if (topic === undefined) {
    throw new Refusal('UNKNOWN_TOPIC_OR_PARTITION', null)
  }
  const present = topic.partitions.length
  if (requested.count === present) {
    throw new Refusal('INVALID_PARTITIONS', `Topic already has ${present} partition(s).`)
  }
  if (requested.count < present) {
    throw new Refusal(
      'INVALID_PARTITIONS',
      `The topic ${topic.name} currently has ${present} partition(s); ${requested.count} would not be an increase.`,
    )
  }
  const additional = requested.count - present
  refuseExcess(recordCount + additional)
  const replicationFactor = nodesAmong(image, topic.partitions[0]?.replicas ?? []) || 1
  const leaderEpoch = context.firstLeaderEpoch(topic.name)
  for (const [index, replicas] of replicasFor(image, requested, additional, {
    replicationFactor,
    context,
  }).entries()) {
    const partition = { topicId: topic.id, partitionId: present + index, leaderEpoch }
    const record = newPartition(image, partition, replicas)
    if (record === null) throw noLeader(requested, present + index, replicationFactor)
    records.push(record)
  }
}

function replicasFor(
  image: MetadataImage,
  requested: CreatePartitionsTopic,
  additional: number,
  { replicationFactor, context }: { replicationFactor: number; context: DecideContext },
): readonly (readonly BrokerId[])[] {
  const { assignments } = requested
  if (assignments === null) {
    return placeNew(image, { partitionCount: additional, replicationFactor }, context)
  }
  if (assignments.length !== additional) {
    throw new Refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Attempted to add ${additional} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
    )
  }
  for (const replicas of assignments) checkAssignment(image, replicas, replicationFactor)
  return assignments
}

function noLeader(
  requested: CreatePartitionsTopic,
  partitionId: number,
  replicationFactor: number,
): Refusal {
  return requested.assignments === null
    ? new Refusal(
        'INVALID_REPLICATION_FACTOR',
        `Unable to replicate the partition ${replicationFactor} time(s): All brokers are currently fenced or in controlled shutdown.`,
      )
    : new Refusal(
        'INVALID_REPLICA_ASSIGNMENT',
        `All brokers specified in the manual partition assignment for partition ${partitionId} are fenced or in controlled shutdown.`,
      )
}

export function replayPartition(draft: MetadataDraft, record: RecordOf<'partition'>): void {
  const topic = topicOf(draft, record)
  const known = topic.partitions.length
  if (record.partitionId < 0 || record.partitionId > known) {
    throw new MetadataRecordError(
      `partition ${record.partitionId} of topic ${topic.name} does not follow the existing ones: there are ${known}`,
    )
  }
  const previous = topic.partitions[record.partitionId - 1]
  draft.setPartition(topic, {
    index: record.partitionId,
    replicas: kept(record.replicas, previous?.replicas),
    isr: kept(record.isr, previous?.isr),
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    addingReplicas: kept(record.addingReplicas, previous?.addingReplicas),
    removingReplicas: kept(record.removingReplicas, previous?.removingReplicas),
    directories: kept(record.directories, previous?.directories),
    elr: kept(record.eligibleLeaderReplicas ?? none),
    lastKnownElr: kept(record.lastKnownElr ?? none),
    recovering: record.leaderRecoveryState === 1,
    ...handoverField(handovers[record.handover - 1]),
  })
}

export function replayPartitionChange(
  draft: MetadataDraft,
  record: RecordOf<'partitionChange'>,
): void {
  const topic = topicOf(draft, record)
  const before = topic.partitions[record.partitionId]
  if (before === undefined) {
    throw new MetadataRecordError(`topic ${topic.name} has no partition ${record.partitionId}`)
  }
  const leaderNamed = record.leader !== sameLeader
  const lasting = leaderNamed ? undefined : before.handover
  const changed: PartitionImage = {
    index: before.index,
    replicas: changedTo(record.replicas, before.replicas),
    isr: changedTo(record.isr, before.isr),
    leader: leaderNamed ? record.leader : before.leader,
    leaderEpoch: leaderNamed ? before.leaderEpoch + 1 : before.leaderEpoch,
    partitionEpoch: before.partitionEpoch + 1,
    addingReplicas: changedTo(record.addingReplicas, before.addingReplicas),
    removingReplicas: changedTo(record.removingReplicas, before.removingReplicas),
    directories: changedTo(record.directories, before.directories),
    elr: changedTo(record.eligibleLeaderReplicas, before.elr),
    lastKnownElr: changedTo(record.lastKnownElr, before.lastKnownElr),
    recovering:
      record.leaderRecoveryState === -1 ? before.recovering : record.leaderRecoveryState === 1,
    ...handoverField(record.handover === -1 ? lasting : handovers[record.handover - 1]),
  }
  draft.setPartition(topic, changed)
}

/** Absent in nearly all partitions, where it takes no memory. */
function handoverField(handover: Handover | undefined) {
  return handover && { handover }
}

const none: readonly never[] = []

/** A decoded list has room for 17 elements. Images keep many, so they get exact or shared ones. */
function kept<T>(list: readonly T[], similar: readonly T[] = none): readonly T[] {
  if (list.length === 0) return none
  const isEqual = list.length === similar.length && list.every((each, at) => each === similar[at])
  return isEqual ? similar : list.slice()
}

function changedTo<T>(list: readonly T[] | null, before: readonly T[]): readonly T[] {
  return list === null ? before : kept(list)
}

function topicOf(draft: MetadataDraft, record: { topicId: string; type: string }): TopicImage {
  const topic = draft.topic(record.topicId)
  if (topic !== undefined) return topic
  throw new MetadataRecordError(
    `a '${record.type}' record names topic ${record.topicId}, which does not exist`,
  )
}

// Decides CreateTopics and DeleteTopics, with Kafka's checks in Kafka's order, and replays their
// records. Each topic of a request succeeds or fails by itself.

import { zeroUuid } from '@samsa/proto/wire/types'
import { deletionRecords } from './bucket/state.ts'
import { accepted, configRecord } from './configs.ts'
import {
  type DecideContext,
  type Decision,
  duplicatesOf,
  noError,
  outcomeOf,
  Refusal,
} from './decision.ts'
import { checkDeliveryTarget, type TopicConfigs } from './delivery-target.ts'
import { MetadataRecordError } from './errors.ts'
import { checkNewConfigs } from './features.ts'
import type { MetadataDraft } from './image/draft.ts'
import {
  type BrokerId,
  type ConfigOverrides,
  isMirrored,
  type MetadataImage,
  type TopicImage,
} from './image.ts'
import { checkAssignment, newPartition, placeNew, refuseExcess } from './partitions.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import type {
  CreateTopicResult,
  CreateTopics,
  DeleteTopicResult,
  DeleteTopics,
  NewTopic,
  Outcome,
  TopicReference,
} from './requests.ts'
import { Room } from './room.ts'
import { checkClaim, claimedMessage, isClaimed } from './schemas-topic.ts'
import {
  clusterMetadataTopic,
  hasCollisionChars,
  topicNameProblem,
  unifiedName,
} from './topic-names.ts'
import { ownsTopic } from './topology/definitions.ts'
import { removalRecords } from './topology/state.ts'

export function createTopics(
  image: MetadataImage,
  request: CreateTopics,
  context: DecideContext,
): Decision<CreateTopicResult[]> {
  const duplicates = duplicatesOf(request.topics.map(({ name }) => name))
  const pending = new Map<string, ConfigOverrides>()
  const records: NewRecord[] = []
  const response: CreateTopicResult[] = []
  const room = new Room(image)
  for (const topic of request.topics) {
    if (duplicates.has(topic.name)) continue
    let created: Created | undefined
    const outcome = outcomeOf(() => {
      checkName(image, topic.name)
      created = createTopic({ image, pending }, topic, context, records.length)
      refuseExcess(records.length + created.records.length)
      if (!context.configRules.isInternalTopic(topic.name)) room.takeForPartitions(created.records)
      records.push(...created.records)
      pending.set(topic.name, created.configs)
    })
    response.push(topicResult(topic, outcome, created))
  }
  for (const name of duplicates) {
    const outcome: Outcome = { error: 'INVALID_REQUEST', message: 'Duplicate topic name.' }
    response.push(topicResult({ name }, outcome, undefined))
  }
  return { records: request.validateOnly ? [] : records, response }
}

interface Created {
  readonly records: readonly NewRecord[]
  readonly topicId: string
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly configs: ConfigOverrides
}

const noConfigs: ConfigOverrides = new Map()

function topicResult(
  { name }: { name: string },
  outcome: Outcome,
  created: Created | undefined,
): CreateTopicResult {
  const failed = outcome.error !== 'NONE' || created === undefined
  return {
    name,
    ...outcome,
    topicId: failed ? zeroUuid : created.topicId,
    numPartitions: failed ? -1 : created.numPartitions,
    replicationFactor: failed ? -1 : created.replicationFactor,
    configs: failed ? noConfigs : created.configs,
  }
}

export function checkName(image: MetadataImage, name: string): void {
  if (name === clusterMetadataTopic) {
    throw new Refusal('INVALID_REQUEST', `Creation of internal topic ${name} is prohibited.`)
  }
  const problem = topicNameProblem(name)
  if (problem !== null) throw new Refusal('INVALID_TOPIC_EXCEPTION', problem)
  if (image.topicsByName.has(name)) {
    throw new Refusal('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
  }
  if (!hasCollisionChars(name)) return
  // As in Kafka, names of one request may collide: mirrors of such topics must be possible.
  const other = image.collidingNames.get(unifiedName(name))?.[0]
  if (other === undefined) return
  throw new Refusal(
    'INVALID_TOPIC_EXCEPTION',
    `Topic '${name}' collides with existing topic: ${other}`,
  )
}

function createTopic(
  { image, pending }: Omit<TopicConfigs, 'configRules'>,
  topic: NewTopic,
  context: DecideContext,
  /** Records of the request so far; the limit is checked before replicas are placed. */
  recordCount: number,
): Created {
  refuseExcess(recordCount + Math.max(topic.assignments.length, topic.numPartitions))
  const configs = checkedConfigs({ image, pending }, topic, context)
  const replicas =
    topic.assignments.length > 0 ? assigned(image, topic) : placed(image, topic, context)
  refuseExcess(replicas.length)
  const topicId = context.newUuid()
  const leaderEpoch = context.firstLeaderEpoch(topic.name)
  const resource = { type: 'topic', name: topic.name } as const
  const records: NewRecord[] = [{ type: 'topic', name: topic.name, topicId }]
  for (const [name, value] of configs) records.push(configRecord(resource, name, value))
  for (const [index, brokerIds] of replicas.entries()) {
    const record = newPartition(image, { topicId, partitionId: index, leaderEpoch }, brokerIds)
    if (record === null) throw noLeader(topic, index, brokerIds.length)
    records.push(record)
  }
  return {
    records,
    topicId,
    numPartitions: replicas.length,
    replicationFactor: replicas[0]?.length ?? 0,
    configs,
  }
}

export function checkedConfigs(
  { image, pending }: Omit<TopicConfigs, 'configRules'>,
  topic: Pick<NewTopic, 'name' | 'configs'>,
  { configRules }: DecideContext,
): ConfigOverrides {
  const nulls = topic.configs.filter(({ value }) => value === null).map(({ name }) => name)
  if (nulls.length > 0) {
    throw new Refusal(
      'INVALID_CONFIG',
      `Null value not supported for topic configs: ${nulls.join(',')}`,
    )
  }
  if (topic.configs.length === 0) return noConfigs
  const resource = { type: 'topic', name: topic.name } as const
  const configs = accepted(configRules.replace(resource, topic.configs))
  checkNewConfigs(image, configs)
  checkClaim(topic.name, { before: noConfigs, after: configs })
  checkDeliveryTarget({ image, pending, configRules }, topic.name, {
    before: noConfigs,
    after: configs,
  })
  return configs
}

/** Uses the replicas that the client assigned. */
function assigned(image: MetadataImage, topic: NewTopic): (readonly BrokerId[])[] {
  if (topic.replicationFactor !== -1) throw notDefaulted('replication factor')
  if (topic.numPartitions !== -1) throw notDefaulted('numPartitions')
  const byIndex = new Map<number, readonly BrokerId[]>()
  let replicationFactor: number | null = null
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byIndex.has(partitionIndex)) {
      throw new Refusal(
        'INVALID_REPLICA_ASSIGNMENT',
        `Found multiple manual partition assignments for partition ${partitionIndex}`,
      )
    }
    checkAssignment(image, brokerIds, replicationFactor)
    replicationFactor = brokerIds.length
    byIndex.set(partitionIndex, brokerIds)
  }
  return Array.from({ length: byIndex.size }, (_, index) => {
    const brokerIds = byIndex.get(index)
    if (brokerIds !== undefined) return brokerIds
    throw new Refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      'partitions should be a consecutive 0-based integer sequence',
    )
  })
}

function notDefaulted(what: string): Refusal {
  return new Refusal(
    'INVALID_REQUEST',
    `A manual partition assignment was specified, but ${what} was not set to -1.`,
  )
}

function placed(image: MetadataImage, topic: NewTopic, context: DecideContext): BrokerId[][] {
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
    throw new Refusal(
      'INVALID_REPLICATION_FACTOR',
      'Replication factor must be larger than 0, or -1 to use the default value.',
    )
  }
  if (topic.numPartitions < -1 || topic.numPartitions === 0) {
    throw new Refusal(
      'INVALID_PARTITIONS',
      'Number of partitions was set to an invalid non-positive value.',
    )
  }
  const partitionCount =
    topic.numPartitions === -1 ? context.numPartitionsDefault : topic.numPartitions
  const replicationFactor =
    topic.replicationFactor === -1 ? context.replicationFactorDefault : topic.replicationFactor
  // Check the limit before placing, which takes time and memory for each partition.
  refuseExcess(partitionCount)
  return placeNew(image, { partitionCount, replicationFactor }, context)
}

function noLeader(topic: NewTopic, partitionIndex: number, replicationFactor: number): Refusal {
  return topic.assignments.length > 0
    ? new Refusal(
        'INVALID_REPLICA_ASSIGNMENT',
        `All brokers specified in the manual partition assignment for partition ${partitionIndex} ` +
          'are fenced or in controlled shutdown.',
      )
    : new Refusal(
        'INVALID_REPLICATION_FACTOR',
        `Unable to replicate the partition ${replicationFactor} time(s): ` +
          'All brokers are currently fenced or in controlled shutdown.',
      )
}

export function deleteTopics(
  image: MetadataImage,
  request: DeleteTopics,
  nowMs: number,
): Decision<DeleteTopicResult[]> {
  const duplicateNames = duplicatesOf(request.topics.flatMap(({ name }) => name ?? []))
  const duplicateIds = duplicatesOf(request.topics.flatMap(({ topicId }) => topicId ?? []))
  const response: DeleteTopicResult[] = []
  const refuse = (name: string | null, topicId: string, outcome: Outcome) =>
    response.push({ name, topicId, ...outcome })
  for (const name of duplicateNames) {
    refuse(name, zeroUuid, { error: 'INVALID_REQUEST', message: 'Duplicate topic name.' })
  }
  for (const topicId of duplicateIds) {
    refuse(null, topicId, { error: 'INVALID_REQUEST', message: 'Duplicate topic id.' })
  }
  const toDelete = new Map<string, TopicImage>()
  // Ids come first: a topic that is given by both id and name is refused and not deleted, as in
  // Kafka.
  for (const reference of [...request.topics].sort(idsFirst)) {
    if (reference.name !== null && duplicateNames.has(reference.name)) continue
    if (reference.topicId !== null && duplicateIds.has(reference.topicId)) continue
    const topic = resolve(image, reference)
    if (topic === undefined) {
      refuse(reference.name, reference.topicId ?? zeroUuid, unknownTopic(reference))
    } else if (isClaimed(image, topic.name) && !isMirrored(image, topic.name)) {
      refuse(topic.name, topic.id, { error: 'POLICY_VIOLATION', message: claimedMessage })
    } else if (toDelete.has(topic.id)) {
      toDelete.delete(topic.id)
      refuse(topic.name, topic.id, {
        error: 'INVALID_REQUEST',
        message: 'The provided topic name maps to an ID that was already supplied.',
      })
    } else {
      toDelete.set(topic.id, topic)
    }
  }
  // No queue outlives its topic.
  const queues = [...image.queuesByGroup.values()].filter(({ topicId }) => toDelete.has(topicId))
  const records: NewRecord[] = removalRecords(image, queues)
  const owners = new Map(queues.filter(ownsTopic).map((queue) => [queue.topicId, queue]))
  for (const topic of toDelete.values()) {
    records.push(...topicRemovalRecords(image, topic, nowMs, owners.get(topic.id)))
    response.push({ name: topic.name, topicId: topic.id, ...noError })
  }
  return { records, response }
}

export function topicRemovalRecords(
  image: MetadataImage,
  topic: TopicImage,
  nowMs: number,
  owner?: RecordOf<'queue'>,
): NewRecord[] {
  return [
    ...deletionRecords(image, topic, nowMs, owner),
    { type: 'removeTopic', topicId: topic.id },
  ]
}

function idsFirst(a: TopicReference, b: TopicReference): number {
  return Number(a.topicId === null) - Number(b.topicId === null)
}

function resolve(image: MetadataImage, reference: TopicReference): TopicImage | undefined {
  return reference.name === null
    ? image.topicsById.get(reference.topicId)
    : image.topicsByName.get(reference.name)
}

function unknownTopic(reference: TopicReference): Outcome {
  return reference.name === null
    ? { error: 'UNKNOWN_TOPIC_ID', message: 'This server does not host this topic ID.' }
    : {
        error: 'UNKNOWN_TOPIC_OR_PARTITION',
        message: 'This server does not host this topic-partition.',
      }
}

export function replayTopic(draft: MetadataDraft, record: RecordOf<'topic'>): void {
  if (draft.topicNamed(record.name) !== undefined || draft.topic(record.topicId) !== undefined) {
    throw new MetadataRecordError(`topic ${record.name} (${record.topicId}) is there already`)
  }
  draft.addTopic(record.name, record.topicId)
}

export function replayRemoveTopic(draft: MetadataDraft, record: RecordOf<'removeTopic'>): void {
  const topic = draft.topic(record.topicId)
  if (topic === undefined) {
    throw new MetadataRecordError(
      `a 'removeTopic' record names topic ${record.topicId}, which does not exist`,
    )
  }
  draft.removeTopic(topic)
  if (draft.mirrorTopics.get(topic.name)?.state !== 'promoted')
    draft.mirrorTopics.delete(topic.name)
}

// Decides the return of topics from the bucket: of a deleted one, and of a whole cluster, in parts
// that may be repeated. Replicas are placed anew, and their leaders catch up from the bucket. Pure.

import { nodeCount } from '@samsa/proto/node-brokers'
import { configRecord } from '../configs.ts'
import { type DecideContext, type Decision, decided, Refusal } from '../decision.ts'
import { restorableRecords } from '../features.ts'
import type { MetadataImage } from '../image.ts'
import { definitionsMax } from '../limits.ts'
import { newPartition, placeNew } from '../partitions.ts'
import { skipUsedProducerIds, unusedProducerId } from '../producer-ids.ts'
import { decodeRecord, type MetadataRecord, type NewRecord } from '../records/record.ts'
import { epochGap } from '../recovery/epochs.ts'
import type { Outcome } from '../requests.ts'
import { Room } from '../room.ts'
import { scramMechanismsOf } from '../scram-credentials.ts'
import { scramKey } from '../security.ts'
import { continuedTable } from '../tables/state.ts'
import { auditTopic } from '../topic-names.ts'
import { checkName } from '../topics.ts'
import { decodeDefinition, defaultVhost, definitionKey } from '../topology/definitions.ts'
import type { DeletedTopic, RemoteLog, RestorePart, RestoreTopic, StoredTopic } from './fields.ts'
import { deletionOf, remoteLogsOf } from './state.ts'

/** With a new id, because brokers that were down will still delete the logs of the old one. */
export function restoreTopic(
  image: MetadataImage,
  request: RestoreTopic,
  context: DecideContext,
): Decision<Outcome> {
  return decided(() => {
    const { topicId, name } = request
    const deleted = image.restorableTopics.get(topicId)
    if (deleted === undefined || deleted.expiredAtMs > 0) {
      throw new Refusal('UNKNOWN_TOPIC_ID', 'The bucket has no such deleted topic any more.')
    }
    const topic = {
      ...deleted,
      name,
      topicId: context.newUuid(),
      configs: configsOf(deleted, request),
    }
    const table = continuedTable(image, deleted, topic)
    // By the epochs a table finds where the restored log ends, and it may have seen later ones.
    if (table.length > 0) topic.leaderEpoch += epochGap
    const logs = remoteLogsOf(image, deleted).map((log) => ({
      ...log,
      restoredEnd: restoredEndOf(log),
    }))
    const queue = name === deleted.name ? returningQueue(image, deleted) : null
    const ofTopic = topicRecords(image, { ...topic, logs }, context)
    new Room(image).takeForPartitions(ofTopic)
    return [
      ...ofTopic,
      ...(queue ? [{ ...queue, id: context.newUuid(), topicId: topic.topicId, mirrorId: '' }] : []),
      ...table,
      { type: 'deletedTopic', ...deleted, isRemoved: true },
    ]
  })
}

/** A version beside its topic must not deliver: both would send the records that wait in them. */
export function lostTarget({ cause, configs }: DeletedTopic): string {
  return (cause !== '' && configs.find(({ name }) => name === 'delivery.target')?.value) || ''
}

function configsOf(deleted: DeletedTopic, request: RestoreTopic): DeletedTopic['configs'] {
  const configs = new Map(deleted.configs.map(({ name, value }) => [name, value]))
  if (request.keepsAll) configs.set('retention.ms', '-1')
  if (request.name !== deleted.name && deleted.cause !== '') {
    configs.delete('delivery.target')
    configs.delete('delivery.questions.topic')
    // The target has kept a default of compaction away.
    if (lostTarget(deleted) !== '') configs.set('cleanup.policy', 'delete')
  }
  return Array.from(configs, ([name, value]) => ({ name, value }))
}

/** The queue that was deleted with the topic; null if its vhost is gone, or its name is taken. */
export function returningQueue(image: MetadataImage, deleted: DeletedTopic) {
  const queue = deleted.queue.length === 0 ? null : decodeDefinition(deleted.queue)
  if (queue?.type !== 'queue') return null
  const { definitions, queuesByGroup } = image
  const { vhost } = queue
  const hasVhost =
    vhost === defaultVhost || definitions.has(definitionKey({ type: 'vhost', vhost, name: '' }))
  const isTaken = definitions.has(definitionKey(queue)) || queuesByGroup.has(queue.groupId)
  return hasVhost && !isTaken && definitions.size < definitionsMax ? queue : null
}

/** Whether a restore may begin. The audit log is written from a node's start on. */
export function isNewCluster({ topicsByName, restorableTopics }: MetadataImage): boolean {
  return topicsByName.size + restorableTopics.size === Number(topicsByName.has(auditTopic))
}

export function restorePart(
  image: MetadataImage,
  { topics, records: encoded, ...outcome }: RestorePart,
  context: DecideContext,
  nowMs: number,
): Decision<Outcome> {
  return decided(() => {
    const { backup } = image
    if (backup.restoreReport.length > 0) return []
    const [begun] = backup.formerClusters
    if (begun === undefined ? !isNewCluster(image) : begun !== outcome.formerClusters[0]) {
      throw new Refusal('INVALID_REQUEST', 'Only a new cluster can be restored.')
    }
    const requested = encoded.map(decodeRecord).filter((one) => isRequested(image, one, nowMs))
    const records = restorableRecords(image, requested)
    const missing = topics.filter(({ name }) => !image.topicsByName.has(name))
    return [
      skipUsedProducerIds(image, nowMs),
      // The offsets of the old cluster's metadata mean nothing here.
      ...records.map((one) =>
        one.type === 'remoteLog' ? { ...one, committedOffset: image.offset + 1 } : one,
      ),
      ...missing.flatMap((topic) => topicRecords(image, topic, context)),
      ...topics.flatMap((topic) => displacedRecords(image, topic, nowMs)),
      { type: 'backup', ...backup, ...outcome },
    ]
  })
}

/** The new cluster has begun an audit log of its own, so the old one returns as a deleted topic. */
function displacedRecords(
  image: MetadataImage,
  { logs, ...topic }: RestorePart['topics'][number],
  nowMs: number,
): NewRecord[] {
  const present = image.topicsByName.get(topic.name)
  if (present === undefined || present.id === topic.topicId || logs.length === 0) return []
  const committedOffset = image.offset + 1
  const records = logs.map((log): NewRecord => ({ type: 'remoteLog', ...log, committedOffset }))
  return [...records, { type: 'deletedTopic', ...deletionOf(topic, nowMs) }]
}

function isRequested(image: MetadataImage, record: MetadataRecord, nowMs: number): boolean {
  if (record.type === 'accessControlEntry') return !image.accessControlEntries.has(record.id)
  // The new cluster's first users keep their passwords.
  if (record.type === 'userScramCredential') return !image.scramCredentials.has(scramKey(record))
  if (record.type === 'table') return !image.tables.has(record.name)
  if (record.type === 'passwordHash') return scramMechanismsOf(image, record.name).length === 0
  return record.type !== 'producerIds' || record.nextProducerId > unusedProducerId(image, nowMs)
}

function topicRecords(
  image: MetadataImage,
  topic: StoredTopic & { readonly logs: readonly RemoteLog[] },
  context: DecideContext,
): NewRecord[] {
  const { name, topicId, partitionCount, logs } = topic
  checkName(image, name)
  const replicationFactor = Math.min(topic.replicationFactor, nodeCount(image.brokers.values()))
  const leaderEpoch = Math.max(topic.leaderEpoch + 1, context.firstLeaderEpoch(name))
  const ends = new Map(logs.map((log) => [log.partition, restoredEndOf(log)]))
  const partitions = placeNew(image, { partitionCount, replicationFactor }, context).map(
    (replicas, partitionId): NewRecord => {
      const record = newPartition(image, { topicId, partitionId, leaderEpoch }, replicas)
      if (record?.type !== 'partition') {
        throw new Refusal('BROKER_NOT_AVAILABLE', 'All brokers are fenced or stopping.')
      }
      // The others are in sync only once they have the log from the leader.
      return ends.get(partitionId) ? { ...record, isr: record.isr.slice(0, 1) } : record
    },
  )
  return [
    { type: 'topic', name, topicId },
    ...topic.configs.map((one) => configRecord({ type: 'topic', name }, one.name, one.value)),
    ...logs.map(
      (log): NewRecord => ({
        type: 'remoteLog',
        ...log,
        topicId,
        committedOffset: image.offset + 1,
      }),
    ),
    ...partitions,
  ]
}

/** A log whose first backup was not finished begins anew. */
export function restoredEndOf({ isTiered, manifest, startOffset, endOffset }: RemoteLog): number {
  return isTiered || manifest !== '' ? Math.max(startOffset, endOffset) : 0
}

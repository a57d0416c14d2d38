// Remote logs and deleted topics in the metadata: their replay, and what follows for them when a
// topic is deleted or its tiering is turned off. Pure.

import { Refusal } from '../decision.ts'
import type { MetadataDraft } from '../image/draft.ts'
import {
  type ConfigOverrides,
  configOverrides,
  type MetadataImage,
  type TopicImage,
} from '../image.ts'
import { encodeRecord, type NewRecord, type RecordOf } from '../records/record.ts'
import {
  type DeletedTopic,
  emptyUpload,
  type RemoteLog,
  remoteLogKey,
  type StoredTopic,
} from './fields.ts'

/** From the cluster's claim of a bucket on. Up to format 8, only what it uploaded tells that. */
export function usesBucket({ backup, remoteLogs }: MetadataImage): boolean {
  const { token, sequence, formerClusters } = backup
  return token !== '' || sequence > 0 || formerClusters.length > 0 || remoteLogs.size > 0
}

export function leadersOf({ partitions }: TopicImage): DeletedTopic['pending'] {
  return partitions.map(({ index, leader, leaderEpoch }) => ({
    partition: index,
    leader,
    leaderEpoch,
  }))
}

export function deletionOf(topic: StoredTopic, nowMs: number): DeletedTopic {
  const times = { deletedAtMs: Math.floor(nowMs), expiredAtMs: 0, beganAtMs: 0 }
  return { ...topic, ...times, cause: '', sourceId: '', pending: [], queue: Buffer.alloc(0) }
}

export function isOn(overrides: ConfigOverrides, name: string): boolean {
  return overrides.get(name)?.trim().toLowerCase() === 'true'
}

export function isTiered(image: MetadataImage, topic: string): boolean {
  return isOn(configOverrides(image, 'topic', topic), 'remote.storage.enable')
}

export function remoteLogsOf(
  { remoteLogs }: MetadataImage,
  { topicId, partitionCount }: Pick<StoredTopic, 'topicId' | 'partitionCount'>,
): RemoteLog[] {
  if (remoteLogs.size === 0) return []
  return Array.from({ length: partitionCount }).flatMap(
    (_, partition) => remoteLogs.get(remoteLogKey({ topicId, partition })) ?? [],
  )
}

export function storedTopic(image: MetadataImage, topic: TopicImage): StoredTopic {
  const { id, partitions } = topic
  const { replicas = [], removingReplicas = [] } = partitions[0] ?? {}
  const overrides = [...configOverrides(image, 'topic', topic.name)]
  return {
    topicId: id,
    name: topic.name,
    configs: overrides
      .filter(([name]) => !name.endsWith('.throttled.replicas'))
      .map(([name, value]) => ({ name, value })),
    partitionCount: partitions.length,
    replicationFactor: replicas.length - removingReplicas.length,
    leaderEpoch: partitions.reduce((most, one) => Math.max(most, one.leaderEpoch), 0),
  }
}

/** The record that keeps a deleted topic restorable, and later allows deleting its objects. */
export function deletionRecords(
  image: MetadataImage,
  topic: TopicImage,
  nowMs: number,
  queue?: RecordOf<'queue'>,
) {
  const stored = storedTopic(image, topic)
  const record = { type: 'deletedTopic', ...deletionOf(stored, nowMs) } satisfies NewRecord
  if (!usesBucket(image)) return []
  // Its leaders go on until they have uploaded their last records.
  const last = { pending: leadersOf(topic), beganAtMs: record.deletedAtMs }
  return [{ ...record, ...last, ...(queue && { queue: encodeRecord(queue) }) }]
}

/** Gives up all objects. */
export function cleared(log: RemoteLog, committedOffset: number): RemoteLog {
  const nothing = { isTiered: false, startOffset: 0, completeAtMs: -1 }
  return { ...log, ...emptyUpload(log.sequence + 1), ...nothing, committedOffset }
}

/** KIP-950. In the same decision as the configs, so that no upload comes between. */
export function disablingRecords(
  image: MetadataImage,
  name: string,
  after: ConfigOverrides,
): NewRecord[] {
  const topic = image.topicsByName.get(name)
  if (!topic || !isTiered(image, name) || isOn(after, 'remote.storage.enable')) return []
  if (!isOn(after, 'remote.log.delete.on.disable')) {
    throw new Refusal(
      'INVALID_CONFIG',
      'It is invalid to disable remote storage without deleting remote data. If you want to keep ' +
        'the remote data and turn to read only, please set ' +
        '`remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable ' +
        'remote storage and delete all remote data, please set ' +
        '`remote.storage.enable=false,remote.log.delete.on.disable=true`.',
    )
  }
  return remoteLogsOf(image, storedTopic(image, topic))
    .filter((log) => log.isTiered)
    .map((log) => ({ type: 'remoteLog', ...cleared(log, image.offset + 1) }))
}

export function replayRemoteLog(draft: MetadataDraft, record: RecordOf<'remoteLog'>): void {
  const { type: _, ...log } = record
  draft.remoteLogs.set(remoteLogKey(log), log)
}

export function replayDeletedTopic(draft: MetadataDraft, record: RecordOf<'deletedTopic'>): void {
  const { type: _, isRemoved, ...topic } = record
  const { topicId, partitionCount } = topic
  // A view would keep its whole batch or snapshot in memory.
  const queue = Buffer.from(new Uint8Array(topic.queue).buffer)
  if (!isRemoved) return draft.restorableTopics.set(topicId, { ...topic, queue })
  draft.restorableTopics.delete(topicId)
  for (let partition = 0; partition < partitionCount; partition++) {
    draft.remoteLogs.delete(remoteLogKey({ topicId, partition }))
  }
}

export function replayBackup(draft: MetadataDraft, record: RecordOf<'backup'>): void {
  const { type: _, ...backup } = record
  draft.backup = backup
}

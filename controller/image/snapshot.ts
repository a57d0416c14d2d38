// Converts an image to the records that recreate it, and back. Records are generated one at a time,
// so that writing a large snapshot can be paused; the image is immutable.

import { brokerRecord } from '../broker-records.ts'
import { noBackup } from '../bucket/fields.ts'
import { clientQuotaRecords } from '../client-quotas.ts'
import { configRecord } from '../configs.ts'
import { controllerRecord } from '../controllers.ts'
import { delegationTokenRecord } from '../delegation-tokens.ts'
import { featureRecord, metadataLevelFeature } from '../features.ts'
import {
  type ConfigResource,
  type ConfigResourceType,
  handoverCode,
  type MetadataImage,
  type PartitionImage,
} from '../image.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../records/record.ts'
import { replay } from '../replay.ts'
import { accessControlRecord, scramCredentialRecord } from '../security.ts'
import { emptyImage, MetadataDraft } from './draft.ts'

const removalsPerRecord = 1_000

/**
 * In an order that can be replayed; the metadata level comes first, as it is needed to read the
 * rest.
 */
export function* snapshotRecords(image: MetadataImage): Generator<NewRecord, undefined> {
  const level = image.features.get(metadataLevelFeature)
  if (level !== undefined) yield featureRecord(metadataLevelFeature, level)
  const { clusterId, recoveredAtMs, foundedAtMs } = image
  if (clusterId !== '') yield { type: 'cluster', clusterId, recoveredAtMs, foundedAtMs }
  for (const [name, featureLevel] of image.features) {
    if (name !== metadataLevelFeature) yield featureRecord(name, featureLevel)
  }
  for (const broker of image.brokers.values()) yield brokerRecord(broker)
  for (const controller of image.controllers.values()) yield controllerRecord(controller)
  yield { type: 'nextBrokerEpoch', nextBrokerEpoch: image.nextBrokerEpoch }
  for (const topic of image.topicsById.values()) {
    yield { type: 'topic', name: topic.name, topicId: topic.id }
    for (const partition of topic.partitions) yield partitionRecord(topic.id, partition)
  }
  for (let at = 0; at < image.removals.length; at += removalsPerRecord) {
    yield { type: 'noOp', removals: image.removals.slice(at, at + removalsPerRecord) }
  }
  for (const [key, overrides] of image.configs) {
    for (const [name, value] of overrides) yield configRecord(resourceOf(key), name, value)
  }
  for (const quota of image.clientQuotas.values()) yield* clientQuotaRecords(quota)
  for (const entry of image.accessControlEntries.values()) yield accessControlRecord(entry)
  for (const each of image.scramCredentials.values()) yield scramCredentialRecord(each)
  for (const hash of image.passwordHashes.values()) yield { type: 'passwordHash', ...hash }
  for (const token of image.delegationTokens.values()) yield delegationTokenRecord(token)
  for (const mirror of image.mirrors.values()) yield { type: 'mirror', ...mirror }
  for (const topic of image.mirrorTopics.values()) yield { type: 'mirrorTopic', ...topic }
  for (const log of image.remoteLogs.values()) yield { type: 'remoteLog', ...log }
  for (const topic of image.restorableTopics.values()) yield { type: 'deletedTopic', ...topic }
  for (const table of image.tables.values()) yield { type: 'table', ...table }
  if (image.catalogSecret !== '') yield { type: 'catalogSecret', secret: image.catalogSecret }
  yield* image.definitions.values()
  if (image.backup !== noBackup) yield { type: 'backup', ...image.backup }
  if (image.nextProducerId > 0) {
    yield { type: 'producerIds', brokerId: -1, nextProducerId: image.nextProducerId }
  }
}

export function* encodedSnapshot(image: MetadataImage): Generator<Buffer, undefined> {
  for (const record of snapshotRecords(image)) yield encodeRecord(record)
}

export function imageOfSnapshot(
  records: Iterable<Buffer>,
  offset: number,
  controllerId: number,
): MetadataImage {
  const draft = new MetadataDraft(emptyImage)
  for (const bytes of records) replay(draft, decodeRecord(bytes))
  return draft.finish(offset, controllerId).image
}

export function partitionRecord(topicId: string, partition: PartitionImage): NewRecord {
  return {
    type: 'partition',
    topicId,
    partitionId: partition.index,
    replicas: partition.replicas,
    isr: partition.isr,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    leader: partition.leader,
    leaderRecoveryState: partition.recovering ? 1 : 0,
    handover: handoverCode(partition.handover),
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    directories: partition.directories,
    eligibleLeaderReplicas: partition.elr.length > 0 ? partition.elr : null,
    lastKnownElr: partition.lastKnownElr.length > 0 ? partition.lastKnownElr : null,
  }
}

/** Reverses configKey. */
export function resourceOf(key: string): ConfigResource {
  const colon = key.indexOf(':')
  return { type: key.slice(0, colon) as ConfigResourceType, name: key.slice(colon + 1) }
}

// Feature levels: the supported ranges, the levels of a new log, and the refusal of a log written
// at a level that this version does not support.

import { ControllerError, MetadataRecordError } from './errors.ts'
import type { MetadataDraft } from './image/draft.ts'
import type { FeatureRange, MetadataImage, ScramCredential } from './image.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import { scramCredentialRecord } from './security.ts'

/**
 * Version of the metadata records. Raise it, together with the release below, when records are
 * added.
 */
export const metadataLevelFeature = 'samsa.metadata.version'
export const metadataLevel = 2
const metadataLevelRelease = '0.5.0'
/** A new cluster starts here, so that it can go back to an earlier release. */
const firstMetadataLevel = 1

/**
 * Nodes with several brokers; the first further broker finalizes it. It is a level of the metadata
 * because earlier controllers stop at that, while they ignore a feature that they do not know.
 */
export const nodeBrokersLevel = 2

/** Kafka's metadata.version as its tools expect it: the level of Kafka 4.3. */
export const kafkaMetadataVersion = { name: 'metadata.version', min: 7, max: 30 } as const

/** Eligible leader replicas (KIP-966). Kafka requires a minimum metadata.version for it. */
export const eligibleLeaders = {
  name: 'eligible.leader.replicas.version',
  min: 0,
  max: 1,
  metadataVersionMin: 23,
} as const

/** Transactions version 2 (KIP-890): each transaction has its own producer epoch. */
export const epochPerTransaction = { name: 'transaction.version', min: 0, max: 2 } as const
/** Groups of the consumer protocol (KIP-848). */
export const groupVersion = { name: 'group.version', min: 0, max: 1 } as const
/** Groups of Kafka Streams (KIP-1071). */
export const streamsVersion = { name: 'streams.version', min: 0, max: 1 } as const
/** Share groups (KIP-932). */
export const shareVersion = { name: 'share.version', min: 0, max: 1 } as const
/**
 * Held records (docs/guides/delayed-messages.md): names count per key, and waiting records are
 * carried forward. Nodes without this feature would read such a log wrongly, and lose records.
 */
export const heldVersion = { name: 'samsa.held.version', min: 0, max: 1 } as const

/**
 * Mirrors (docs/guides/mirrors.md). The first one finalizes it: earlier nodes cannot read its
 * records. 2: OAUTHBEARER, failing back, and queues and held records that rest until their
 * promotion.
 */
export const mirrorVersion = { name: 'samsa.mirror.version', min: 0, max: 2 } as const

/**
 * The bucket (docs/operating/backups.md). Its first use finalizes it, as with mirrors; 2:
 * bucket/state.ts.
 */
export const bucketVersion = { name: 'samsa.bucket.version', min: 0, max: 2 } as const

/**
 * RabbitMQ's model, and the configs of queues that came with it. The first use finalizes it.
 * 2: queue.schedules, and the definitions of `levelOf` in features/rabbitmq/topology/store.ts.
 * 3: pauses and limits of share groups.
 */
export const queueVersion = { name: 'samsa.queue.version', min: 0, max: 3 } as const

/**
 * MQTT's topics and configs. The first client or config finalizes it. 2: the expiry of sessions,
 * rules for exchanges, and Mosquitto's passwords. 3: retention waits for sessions.
 */
export const mqttVersion = { name: 'samsa.mqtt.version', min: 0, max: 3 } as const

/** The schema registry's claim of its topic, and topics that demand a schema. As with MQTT. */
export const schemaVersion = { name: 'samsa.schema.version', min: 0, max: 1 } as const

/** Users with an access key (access-keys.ts). 2: permissions of topics. First use finalizes it. */
export const rocketMqVersion = { name: 'samsa.rocketmq.version', min: 0, max: 2 } as const

/** Iceberg tables (docs/guides/tables.md). The first config of one finalizes it. */
export const tableVersion = { name: 'samsa.table.version', min: 0, max: 1 } as const

/**
 * Groups and transactional ids are in the partitions that Apache Kafka's formula gives them. An
 * import finalizes it. Nodes without this feature would not find half of them.
 */
export const placementVersion = { name: 'samsa.placement.version', min: 0, max: 1 } as const

export function isPlacedAsKafka({ features }: MetadataImage): boolean {
  return features.has(placementVersion.name)
}

export function hasHeldVersion({ features }: MetadataImage): boolean {
  return (features.get(heldVersion.name) ?? 0) >= 1
}

/** The feature levels that this version supports, as ApiVersions and registrations report them. */
export const supportedFeatures: readonly FeatureRange[] = [
  {
    name: kafkaMetadataVersion.name,
    minVersion: kafkaMetadataVersion.min,
    maxVersion: kafkaMetadataVersion.max,
  },
  { name: metadataLevelFeature, minVersion: firstMetadataLevel, maxVersion: metadataLevel },
  {
    name: eligibleLeaders.name,
    minVersion: eligibleLeaders.min,
    maxVersion: eligibleLeaders.max,
  },
  {
    name: epochPerTransaction.name,
    minVersion: epochPerTransaction.min,
    maxVersion: epochPerTransaction.max,
  },
  { name: groupVersion.name, minVersion: groupVersion.min, maxVersion: groupVersion.max },
  { name: streamsVersion.name, minVersion: streamsVersion.min, maxVersion: streamsVersion.max },
  { name: shareVersion.name, minVersion: shareVersion.min, maxVersion: shareVersion.max },
  { name: heldVersion.name, minVersion: heldVersion.min, maxVersion: heldVersion.max },
  { name: mirrorVersion.name, minVersion: mirrorVersion.min, maxVersion: mirrorVersion.max },
  { name: bucketVersion.name, minVersion: bucketVersion.min, maxVersion: bucketVersion.max },
  { name: queueVersion.name, minVersion: queueVersion.min, maxVersion: queueVersion.max },
  { name: mqttVersion.name, minVersion: mqttVersion.min, maxVersion: mqttVersion.max },
  { name: schemaVersion.name, minVersion: schemaVersion.min, maxVersion: schemaVersion.max },
  {
    name: placementVersion.name,
    minVersion: placementVersion.min,
    maxVersion: placementVersion.max,
  },
  { name: rocketMqVersion.name, minVersion: rocketMqVersion.min, maxVersion: rocketMqVersion.max },
  { name: tableVersion.name, minVersion: tableVersion.min, maxVersion: tableVersion.max },
]

/** An earlier controller would overlook a further broker's node, but refuses it for this range. */
export const furtherBrokerFeatures: readonly FeatureRange[] = supportedFeatures.map((range) =>
  range.name === metadataLevelFeature ? { ...range, minVersion: nodeBrokersLevel } : range,
)

/** Kafka's resource type code for brokers; the name '' is the cluster-wide default. */
const brokerResourceType = 4

/** Default of min.insync.replicas. */
export const minInsyncReplicasUnset = 1

/** The first records of a new cluster's log; `users` are the initial SCRAM credentials. */
export function bootstrapRecords(
  clusterId: string,
  { minInsyncReplicas }: { minInsyncReplicas: number },
  users: readonly ScramCredential[] = [],
  foundedAtMs = 0,
): NewRecord[] {
  const records: NewRecord[] = [
    featureRecord(metadataLevelFeature, firstMetadataLevel),
    { type: 'cluster', clusterId, foundedAtMs },
    {
      type: 'featureLevel',
      name: kafkaMetadataVersion.name,
      featureLevel: kafkaMetadataVersion.max,
    },
    { type: 'featureLevel', name: eligibleLeaders.name, featureLevel: eligibleLeaders.max },
    { type: 'featureLevel', name: epochPerTransaction.name, featureLevel: epochPerTransaction.max },
    { type: 'featureLevel', name: groupVersion.name, featureLevel: groupVersion.max },
    { type: 'featureLevel', name: streamsVersion.name, featureLevel: streamsVersion.max },
    { type: 'featureLevel', name: shareVersion.name, featureLevel: shareVersion.max },
    { type: 'featureLevel', name: heldVersion.name, featureLevel: heldVersion.max },
    ...users.map(scramCredentialRecord),
  ]
  // The founder's configured value becomes the cluster's: see replication/topic-rules.ts.
  if (minInsyncReplicas !== minInsyncReplicasUnset) {
    records.push({
      type: 'config',
      resourceType: brokerResourceType,
      resourceName: '',
      name: 'min.insync.replicas',
      value: String(minInsyncReplicas),
    })
  }
  return records
}

export const upgradeFromOlder =
  'a rolling upgrade begins at 0.4.0: upgrade all nodes to that first, or stop all of them ' +
  'before you start the first with this release'

/** Whether these are the features of a Samsa before 0.4.0, which brought the placement. */
export function isTooOld(supported: readonly FeatureRange[]): boolean {
  const has = (name: string) => supported.some((range) => range.name === name)
  return has(metadataLevelFeature) && !has(placementVersion.name)
}

/** Refuses a broker that is too old, or does not support a finalized feature level. */
export function checkBrokerFeatures(
  image: MetadataImage,
  supported: readonly FeatureRange[],
): void {
  if (isTooOld(supported)) {
    const text = `This broker runs Samsa 0.3.0 or earlier, and ${upgradeFromOlder}.`
    throw new ControllerError('UNSUPPORTED_VERSION', text)
  }
  const ranges = new Map(supported.map((range) => [range.name, range]))
  for (const [name, level] of image.features) {
    const { minVersion, maxVersion } = ranges.get(name) ?? { minVersion: 0, maxVersion: 0 }
    if (level >= minVersion && level <= maxVersion) continue
    throw new ControllerError(
      'UNSUPPORTED_VERSION',
      `Unable to register because the broker does not support finalized version ${level} of ` +
        `${name}. The broker wants a version between ${minVersion} and ${maxVersion}, inclusive.`,
    )
  }
}

/** The record of a finalized feature level, for UpdateFeatures and snapshots. */
export function featureRecord(name: string, featureLevel: number): NewRecord {
  const release = featureLevel === firstMetadataLevel ? '0.1.0' : metadataLevelRelease
  const softwareVersion = name === metadataLevelFeature ? release : ''
  return { type: 'featureLevel', name, featureLevel, softwareVersion }
}

export function replayFeatureLevel(draft: MetadataDraft, record: RecordOf<'featureLevel'>): void {
  const { name, featureLevel } = record
  if (name === metadataLevelFeature && featureLevel > metadataLevel) {
    throw new MetadataRecordError(
      `this metadata log is at ${name} ${featureLevel} and needs Samsa ${record.softwareVersion} or later; ` +
        `this software reads up to ${metadataLevel} (Samsa ${metadataLevelRelease})`,
    )
  }
  // Level 0 turns a feature off, the same as having no entry.
  if (featureLevel === 0) draft.features.delete(name)
  else draft.features.set(name, featureLevel)
}

export function replayCluster(draft: MetadataDraft, record: RecordOf<'cluster'>): void {
  if (draft.clusterId !== '' && draft.clusterId !== record.clusterId) {
    throw new MetadataRecordError(
      `the metadata log of cluster ${draft.clusterId} has a record of cluster ${record.clusterId}`,
    )
  }
  draft.clusterId = record.clusterId
  draft.recoveredAtMs = record.recoveredAtMs
  draft.foundedAtMs = record.foundedAtMs
}

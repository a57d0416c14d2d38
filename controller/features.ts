// Feature levels: Kafka's, and the one of Samsa, which rises when an upgrade is finalized. Has the
// supported ranges, the levels of a new log, and the refusals of nodes and logs that do not fit.

import { usesBucket } from './bucket/state.ts'
import { Refusal } from './decision.ts'
import { ControllerError, MetadataRecordError } from './errors.ts'
import type { MetadataDraft } from './image/draft.ts'
import type { ConfigOverrides, FeatureRange, MetadataImage, ScramCredential } from './image.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import { scramCredentialRecord } from './security.ts'
import { balanceConfig } from './topic-names.ts'

/** The version of all that nodes store, and send to each other. */
export const metadataLevelFeature = 'samsa.metadata.version'
/** The release that brought each level, from 1 on. Each new release adds one. */
const levelReleases = ['0.1.0', '0.5.0', '0.6.0']
export const metadataLevel = levelReleases.length
/** The one from which a rolling upgrade begins, and to which a cluster can go back. */
export const previousRelease = levelReleases.at(-2)

/** Until then, nodes store and send only what the previous release understands or may skip. */
export function isUpgradeFinalized({ features }: Pick<MetadataImage, 'features'>): boolean {
  return features.get(metadataLevelFeature) === metadataLevel
}

/** Refuses a feature that the previous release would get wrong. `what` begins a sentence. */
export function requireFinalized(image: MetadataImage, what: string): void {
  if (isUpgradeFinalized(image)) return
  throw new Refusal(
    'UNSUPPORTED_VERSION',
    `${what} needs a finalized upgrade: upgrade all nodes, then run 'samsa cluster finalize'.`,
  )
}

/** The previous release would ignore these, or refuse every change of their resource. */
const newConfigs = [balanceConfig]

export function checkNewConfigs(image: MetadataImage, configs: ConfigOverrides): void {
  for (const name of newConfigs)
    if (configs.has(name)) requireFinalized(image, `The config ${name}`)
}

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
 * Groups and transactional ids are in the partitions that Apache Kafka's formula gives them, as
 * after an import. This describes stored data: nobody can raise it, so clients do not see it.
 */
export const placementVersion = { name: 'samsa.placement.version', min: 0, max: 1 } as const

export function isPlacedAsKafka({ features }: MetadataImage): boolean {
  return features.has(placementVersion.name)
}

export function isOffered(name: string): boolean {
  return name !== placementVersion.name
}

export function kafkaPlacementRecord(): NewRecord {
  return featureRecord(placementVersion.name, placementVersion.max)
}

const bucketVersion = 'samsa.bucket.version'
/**
 * Up to format 10 each feature had a level of its own, and the previous release uses a feature only
 * at that level. So all are kept at their last until the upgrade is finalized, which removes them.
 */
const retiredLevels: ReadonlyMap<string, number> = new Map([
  ['samsa.held.version', 1],
  ['samsa.mirror.version', 2],
  [bucketVersion, 2],
  ['samsa.queue.version', 3],
  ['samsa.mqtt.version', 3],
  ['samsa.schema.version', 1],
  ['samsa.rocketmq.version', 2],
  ['samsa.table.version', 1],
])

/** What the previous release lacks to serve all that this one creates. None ends the way back. */
export function missingLevels(image: MetadataImage): [name: string, level: number][] {
  if (isUpgradeFinalized(image)) return []
  const last: [string, number][] = [[metadataLevelFeature, metadataLevel - 1], ...retiredLevels]
  const missing = last
    .filter(([name, level]) => (image.features.get(name) ?? 0) < level)
    // At this level, that release takes the cluster for one with a bucket.
    .filter(([name]) => name !== bucketVersion || usesBucket(image))
  // The levels would end a broker that is too old, before it can be told so.
  const isHarmless = () => !image.brokers.values().some(({ features }) => isTooOld(features))
  return missing.length > 0 && isHarmless() ? missing : []
}

/** Written together with the level that finalizes the upgrade. */
export function retirementRecords({ features }: MetadataImage): NewRecord[] {
  const stored = [...retiredLevels.keys()].filter((name) => features.has(name))
  return stored.map((name) => featureRecord(name, 0))
}

/** Of a backup's levels, a cluster takes only the one that describes the data. */
export function restorableRecords<T extends NewRecord>(
  image: MetadataImage,
  records: readonly T[],
): T[] {
  return records.filter((record: NewRecord) => {
    if (record.type !== 'featureLevel') return true
    const isOfThisRelease =
      record.name === metadataLevelFeature && record.featureLevel === metadataLevel
    if (isOfThisRelease) requireFinalized(image, 'This backup')
    return record.name === placementVersion.name
  })
}

function rangeOf({ name, min, max }: { name: string; min: number; max: number }): FeatureRange {
  return { name, minVersion: min, maxVersion: max }
}

/** The levels that clients see in ApiVersions, and can change. */
export const supportedFeatures: readonly FeatureRange[] = [
  kafkaMetadataVersion,
  { name: metadataLevelFeature, min: 1, max: metadataLevel },
  eligibleLeaders,
  epochPerTransaction,
  groupVersion,
  streamsVersion,
  shareVersion,
].map(rangeOf)

const retiredFeatures = Array.from(retiredLevels, ([name, max]) => rangeOf({ name, min: 0, max }))

/** The levels that a broker registers with: every one that the metadata may have. */
export const registeredFeatures: readonly FeatureRange[] = [
  ...supportedFeatures,
  rangeOf(placementVersion),
  ...retiredFeatures,
]

/** Undefined for a level that UpdateFeatures cannot change. */
export function changeableRange(image: MetadataImage, name: string): FeatureRange | undefined {
  const retired = isUpgradeFinalized(image) ? [] : retiredFeatures
  return [...supportedFeatures, ...retired].find((range) => range.name === name)
}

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
    featureRecord(metadataLevelFeature, metadataLevel),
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
  `a rolling upgrade begins at ${previousRelease}: upgrade all nodes to that first, or stop all ` +
  'of them before you start the first with this release'

/** Whether these are the features of a Samsa before the previous release. */
export function isTooOld(supported: readonly FeatureRange[]): boolean {
  const own = supported.find(({ name }) => name === metadataLevelFeature)
  return own !== undefined && own.maxVersion < metadataLevel - 1
}

/** Refuses a broker that is too old, or does not support a finalized feature level. */
export function checkBrokerFeatures(
  image: MetadataImage,
  supported: readonly FeatureRange[],
): void {
  if (isTooOld(supported)) {
    const text = `This broker runs a release before ${previousRelease}, and ${upgradeFromOlder}.`
    throw new ControllerError('UNSUPPORTED_VERSION', text)
  }
  const ranges = new Map(supported.map((range) => [range.name, range]))
  for (const [name, level] of image.features) {
    const { minVersion, maxVersion } = ranges.get(name) ?? { minVersion: 0, maxVersion: 0 }
    // A further broker of the previous release asks for a level that `missingLevels` adds.
    if ((level >= minVersion || name === metadataLevelFeature) && level <= maxVersion) continue
    throw new ControllerError(
      'UNSUPPORTED_VERSION',
      `Unable to register because the broker does not support finalized version ${level} of ` +
        `${name}. The broker wants a version between ${minVersion} and ${maxVersion}, inclusive.`,
    )
  }
}

/** The record of a finalized feature level, for UpdateFeatures and snapshots. */
export function featureRecord(name: string, featureLevel: number): NewRecord {
  const softwareVersion = (name === metadataLevelFeature && levelReleases[featureLevel - 1]) || ''
  return { type: 'featureLevel', name, featureLevel, softwareVersion }
}

export function replayFeatureLevel(draft: MetadataDraft, record: RecordOf<'featureLevel'>): void {
  const { name, featureLevel } = record
  if (name === metadataLevelFeature && featureLevel > metadataLevel) {
    throw new MetadataRecordError(
      `this metadata log is at ${name} ${featureLevel} and needs Samsa ${record.softwareVersion} or later; ` +
        `this software reads up to ${metadataLevel} (Samsa ${levelReleases.at(-1)})`,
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

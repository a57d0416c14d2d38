// Decides UpdateFeatures (KIP-584, KIP-1022): the finalized feature levels of the cluster. A
// request is carried out as a whole or refused; a level is raised only if every registered broker
// supports it, and lowered only if no metadata depends on it.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { finalizedBy, levelFor } from './config-features.ts'
import { configRecord } from './configs.ts'
import { type DecideContext, type Decision, duplicatesOf, outcomeOf, Refusal } from './decision.ts'
import {
  bucketVersion,
  eligibleLeaders,
  featureRecord,
  heldVersion,
  kafkaMetadataVersion,
  metadataLevelFeature,
  minInsyncReplicasUnset,
  mirrorVersion,
  mqttVersion,
  placementVersion,
  queueVersion,
  rocketMqVersion,
  schemaVersion,
  supportedFeatures,
  tableVersion,
} from './features.ts'
import { imageAfter } from './image/advance.ts'
import { configOverrides, type FeatureRange, type MetadataImage } from './image.ts'
import type { NewRecord } from './records/record.ts'
import { changesWithoutEligibleLeaders } from './replication/config-effects.ts'
import { hasEligibleLeaders, minInsyncReplicasConfig } from './replication/topic-rules.ts'
import type { Outcome, UpdateFeature, UpdateFeatureResult, UpdateFeatures } from './requests.ts'
import { offsetsTopic, transactionTopic } from './topic-names.ts'

/** Levels of metadata.version that introduced records unknown to earlier levels, as in Kafka. */
const metadataVersionsThatChanged = [8, 11, 13, 14, 15, 17, 23, 30]

const neverLowered = [
  metadataLevelFeature,
  heldVersion.name,
  mirrorVersion.name,
  bucketVersion.name,
  queueVersion.name,
  mqttVersion.name,
  schemaVersion.name,
  rocketMqVersion.name,
  tableVersion.name,
]

export function updateFeatures(
  image: MetadataImage,
  { updates, validateOnly }: UpdateFeatures,
  { topicDefaults }: Pick<DecideContext, 'topicDefaults'>,
): Decision<UpdateFeatureResult[]> {
  const duplicates = duplicatesOf(updates.map(({ name }) => name))
  const requested = new Map([
    ...image.features,
    ...updates.map(({ name, maxVersionLevel }) => [name, maxVersionLevel] as const),
  ])
  let failure: Outcome | undefined
  for (const update of updates) {
    const outcome = outcomeOf(() => {
      if (duplicates.has(update.name)) {
        throw new Refusal('INVALID_REQUEST', `Feature ${update.name} is given more than once.`)
      }
      checkUpdate(image, update, requested)
    })
    if (outcome.error !== 'NONE') failure ??= outcome
  }
  const outcome = failure ?? { error: 'NONE' as const, message: null }
  const response = updates.map(({ name }) => ({ name, ...outcome }))
  if (failure !== undefined || validateOnly) return { records: [], response }
  const records = updates
    .filter(({ name, maxVersionLevel }) => maxVersionLevel !== levelOf(image, name))
    .map(({ name, maxVersionLevel }) => featureRecord(name, maxVersionLevel))
  records.push(...requiredChanges(image, imageAfter(image, records), topicDefaults))
  return { records, response }
}

/** Turns a feature on for its first record, which earlier releases could not read. */
export function finalized(
  image: MetadataImage,
  name: string,
  context: Pick<DecideContext, 'topicDefaults'>,
  level = 1,
): readonly NewRecord[] {
  const maxVersionLevel = Math.max(level, levelOf(image, name))
  const updates = [{ name, maxVersionLevel, upgradeType: 'upgrade' } as const]
  const { records, response } = updateFeatures(image, { updates, validateOnly: false }, context)
  const refusal = response.find(({ error }) => error !== 'NONE')
  if (refusal) throw new Refusal(refusal.error, `Upgrade all nodes first. ${refusal.message}`)
  return records
}

/** For every request that can set configs; checkConfigFeatures has looked at the brokers. */
export function withFeatures(image: MetadataImage, records: readonly NewRecord[]) {
  const added = new Map<string, number>()
  for (const one of records) {
    if (one.type !== 'config' || one.value === null) continue
    const [name, level] = [finalizedBy(one.name), levelFor(one.name)]
    if (name !== null && level > (added.get(name) ?? levelOf(image, name))) added.set(name, level)
  }
  if (added.size === 0) return records
  return [...Array.from(added, ([name, level]) => featureRecord(name, level)), ...records]
}

function levelOf(image: MetadataImage, name: string): number {
  return image.features.get(name) ?? 0
}

function checkUpdate(
  image: MetadataImage,
  { name, maxVersionLevel: level, upgradeType }: UpdateFeature,
  requested: ReadonlyMap<string, number>,
): void {
  const refuse = (why: string, error: KafkaErrorName = 'INVALID_UPDATE_VERSION'): never => {
    throw new Refusal(error, `Invalid update version ${level} for feature ${name}. ${why}`)
  }
  const present = levelOf(image, name)
  if (level < 0) refuse('A feature version cannot be less than 0.')
  if (!supportedFeatures.some((range) => range.name === name)) {
    refuse(`Local controller ${image.controllerId} does not support this feature.`)
  }
  const unsupported = reasonNotSupported(image, name, level)
  if (unsupported !== null) refuse(unsupported)
  if (level < present && upgradeType === 'upgrade') {
    refuse(
      "Can't downgrade the version of this feature without setting the upgrade type to either " +
        'safe or unsafe downgrade.',
    )
  }
  if (level > present && upgradeType !== 'upgrade') refuse("Can't downgrade to a newer version.")
  if (name === kafkaMetadataVersion.name) checkMetadataVersion(level, present, upgradeType, refuse)
  const hasPlaced = [offsetsTopic, transactionTopic].some((one) => image.topicsByName.has(one))
  if (name === placementVersion.name && level !== present && hasPlaced) {
    refuse('Stored groups and transactional ids would not be found any more. Leave it as it is.')
  }
  if (neverLowered.includes(name) && level < present) {
    refuse(
      'Refusing to perform the requested downgrade because it might delete metadata information.',
    )
  }
  const needed = eligibleLeaders.metadataVersionMin
  const elrRequested = (requested.get(eligibleLeaders.name) ?? 0) > 0
  const concerned = name === eligibleLeaders.name || name === kafkaMetadataVersion.name
  if (concerned && elrRequested && (requested.get(kafkaMetadataVersion.name) ?? 0) < needed) {
    refuse(
      `${eligibleLeaders.name} could not be set to ${requested.get(eligibleLeaders.name)} because it ` +
        `depends on metadata.version level ${needed}`,
    )
  }
}

function checkMetadataVersion(
  level: number,
  present: number,
  upgradeType: UpdateFeature['upgradeType'],
  refuse: (why: string) => never,
): void {
  const changed = metadataVersionsThatChanged.some((each) => each > level && each <= present)
  if (!changed) return
  if (upgradeType === 'unsafe-downgrade') {
    refuse('Unsafe metadata downgrade is not supported in this version.')
  }
  refuse(
    'Refusing to perform the requested downgrade because it might delete metadata information.',
  )
}

function reasonNotSupported(image: MetadataImage, name: string, level: number): string | null {
  const own = supportedFeatures.find((range) => range.name === name)
  const here = reasonNotIn(`Local controller ${image.controllerId}`, own, level)
  if (here !== null) return here
  for (const broker of image.brokers.values()) {
    const range = broker.features.find((each) => each.name === name)
    const reason = reasonNotIn(`Broker ${broker.id}`, range, level)
    if (reason !== null) return reason
  }
  return null
}

/** A node that does not know a feature supports only level 0, which is off. */
function reasonNotIn(who: string, range: FeatureRange | undefined, level: number): string | null {
  const { minVersion, maxVersion } = range ?? { minVersion: 0, maxVersion: 0 }
  if (level >= minVersion && level <= maxVersion) return null
  if (maxVersion === 0) return `${who} does not support this feature.`
  const versions = minVersion === maxVersion ? `${minVersion}` : `${minVersion}-${maxVersion}`
  return `${who} only supports versions ${versions}`
}

/** Further records that a change of levels requires to keep the metadata consistent. */
function requiredChanges(
  before: MetadataImage,
  after: MetadataImage,
  topicDefaults: DecideContext['topicDefaults'],
): NewRecord[] {
  const had = hasEligibleLeaders(before)
  const has = hasEligibleLeaders(after)
  if (had === has) return []
  return has
    ? unifyMinInsyncReplicas(after, topicDefaults.minInsyncReplicas)
    : changesWithoutEligibleLeaders(after, topicDefaults)
}

/**
 * Makes min.insync.replicas the same for all brokers. A broker with a lower value could advance the
 * high watermark without replicas that the controller counts as eligible leaders (KIP-966).
 */
function unifyMinInsyncReplicas(image: MetadataImage, value: number): NewRecord[] {
  const records: NewRecord[] = []
  const known = configOverrides(image, 'broker', '').has(minInsyncReplicasConfig)
  if (!known && value !== minInsyncReplicasUnset) {
    const cluster = { type: 'broker', name: '' } as const
    records.push(configRecord(cluster, minInsyncReplicasConfig, String(value)))
  }
  for (const { id } of image.brokers.values()) {
    const broker = { type: 'broker', name: String(id) } as const
    if (configOverrides(image, 'broker', broker.name).has(minInsyncReplicasConfig)) {
      records.push(configRecord(broker, minInsyncReplicasConfig, null))
    }
  }
  return records
}

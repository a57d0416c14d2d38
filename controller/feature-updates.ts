// Decides UpdateFeatures (KIP-584, KIP-1022): the finalized feature levels of the cluster. A
// request is carried out as a whole or refused; a level is raised only if every registered broker
// supports it, and lowered only if no metadata depends on it.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { configRecord } from './configs.ts'
import { type DecideContext, type Decision, duplicatesOf, outcomeOf, Refusal } from './decision.ts'
import {
  changeableRange,
  eligibleLeaders,
  featureRecord,
  isUpgradeFinalized,
  kafkaMetadataVersion,
  metadataLevel,
  metadataLevelFeature,
  minInsyncReplicasUnset,
  retirementRecords,
} from './features.ts'
import { imageAfter } from './image/advance.ts'
import { configOverrides, type FeatureRange, type MetadataImage } from './image.ts'
import type { NewRecord } from './records/record.ts'
import { changesWithoutEligibleLeaders } from './replication/config-effects.ts'
import { hasEligibleLeaders, minInsyncReplicasConfig } from './replication/topic-rules.ts'
import type { Outcome, UpdateFeature, UpdateFeatureResult, UpdateFeatures } from './requests.ts'

/** Levels of metadata.version that introduced records unknown to earlier levels, as in Kafka. */
const metadataVersionsThatChanged = [8, 11, 13, 14, 15, 17, 23, 30]

/** The highest level of Samsa that each other controller reads; null if it does not answer. */
export type ControllerLevels = ReadonlyMap<number, number | null>

/** Whether the request ends the way back to the previous release. */
export function finalizesUpgrade(image: MetadataImage, { updates }: UpdateFeatures): boolean {
  return !isUpgradeFinalized(image) && updates.some(isFinalizing)
}

function isFinalizing({ name, maxVersionLevel }: UpdateFeature): boolean {
  return name === metadataLevelFeature && maxVersionLevel === metadataLevel
}

export function updateFeatures(
  image: MetadataImage,
  { updates, validateOnly }: UpdateFeatures,
  { topicDefaults }: Pick<DecideContext, 'topicDefaults'>,
  controllerLevels: ControllerLevels = new Map(),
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
      if (isFinalizing(update)) checkUpgraded(image, controllerLevels)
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
  if (updates.some(isFinalizing)) records.push(...retirementRecords(image))
  records.push(...requiredChanges(image, imageAfter(image, records), topicDefaults))
  return { records, response }
}

/** A node of the previous release stops at the new level, also one that is down now. */
function checkUpgraded(image: MetadataImage, controllerLevels: ControllerLevels): void {
  if (isUpgradeFinalized(image)) return
  const brokers = [...image.brokers.values()].flatMap(({ id, fenced, features }) => {
    const range = features.find(({ name }) => name === metadataLevelFeature)
    if (range !== undefined && range.maxVersion >= metadataLevel) return []
    if (!fenced) return `broker ${id} runs an earlier release`
    return `broker ${id} is down and not upgraded (if it is gone: 'samsa cluster unregister ${id}')`
  })
  const controllers = [...controllerLevels].flatMap(([id, level]) => {
    if (level === null) return `controller ${id} does not answer`
    return level < metadataLevel ? `controller ${id} runs an earlier release` : []
  })
  const obstacles = [...brokers, ...controllers]
  if (obstacles.length === 0) return
  throw new Refusal('INVALID_UPDATE_VERSION', `Upgrade all nodes first: ${obstacles.join('; ')}.`)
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
  if (changeableRange(image, name) === undefined) {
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
  if (name.startsWith('samsa.') && level < present) {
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
  const own = changeableRange(image, name)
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

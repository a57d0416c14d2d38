// Configs of topics, groups and brokers that nodes of earlier versions do not know. As the active
// controller, such a node would refuse every further change of a resource that has one. So they can
// be added only while share.version is finalized, which no such node supports.
// Those of a later feature (`finalizedBy`) need all brokers to support that.

import { Refusal } from './decision.ts'
import { mqttVersion, queueVersion, schemaVersion, shareVersion } from './features.ts'
import type { ConfigOverrides, ConfigResource, MetadataImage } from './image.ts'

/** Names or name prefixes of these configs, by resource type. */
const later: Readonly<Partial<Record<ConfigResource['type'], readonly string[]>>> = {
  topic: ['queue.', 'message.ttl.ms', 'delivery.', 'errors.deadletterqueue.'],
  broker: ['errors.deadletterqueue.', 'group.share.max.release.backoff.ms'],
  group: [
    'errors.deadletterqueue.',
    'share.filter',
    'share.priority.enable',
    'share.release.backoff.',
    'consumer.assignor.offload.enable',
    'share.assignor.offload.enable',
    'streams.assignor.offload.enable',
  ],
}

/** Earlier brokers would ignore these. The first one finalizes samsa.queue.version. */
const ofQueueVersion = [
  'queue.groups',
  'queue.length.',
  'queue.overflow',
  'queue.schedules',
  'share.delivery.order',
  'share.retry.delays',
  'share.record.lock.mode',
  'share.delivery.count.limit.enable',
  'share.partition.max.record.locks.enable',
]

export function needsQueueVersion(name: string): boolean {
  return ofQueueVersion.some((start) => name.startsWith(start))
}

/** The feature that the first use of a config finalizes; null if there is none. */
export function finalizedBy(config: string): string | null {
  if (config.startsWith('samsa.mqtt.')) return mqttVersion.name
  if (/^(samsa\.schema|confluent\.(key|value))\./.test(config)) return schemaVersion.name
  return needsQueueVersion(config) ? queueVersion.name : null
}

/** The level of that feature. */
export function levelFor(config: string): number {
  if (config.startsWith('samsa.mqtt.queued.')) return 3
  return /^(samsa\.mqtt\.(session|exchange)\.|queue\.schedules$)/.test(config) ? 2 : 1
}

function checkBrokers({ brokers }: MetadataImage, config: string): void {
  const feature = finalizedBy(config)
  if (feature === null) return
  for (const { id, features } of brokers.values()) {
    const range = features.find(({ name }) => name === feature)
    if (range !== undefined && range.maxVersion >= levelFor(config)) continue
    const why = `Upgrade all nodes first: broker ${id} does not support ${config}.`
    throw new Refusal('INVALID_CONFIG', why)
  }
}

/** The feature that must be finalized before the config can be set; null if there is none. */
export function neededFeature(type: ConfigResource['type'], name: string): string | null {
  const isLater = later[type]?.some((start) => name.startsWith(start)) || needsQueueVersion(name)
  return isLater ? shareVersion.name : null
}

export function checkConfigFeatures(
  image: MetadataImage,
  { type }: Pick<ConfigResource, 'type'>,
  { before, after }: { readonly before: ConfigOverrides; readonly after: ConfigOverrides },
): void {
  for (const name of after.keys()) {
    checkBrokers(image, name)
    const feature = before.has(name) ? null : neededFeature(type, name)
    if (feature === null || (image.features.get(feature) ?? 0) > 0) continue
    throw new Refusal(
      'INVALID_CONFIG',
      `${name} needs ${feature}=1: once all nodes are upgraded, run ` +
        `samsa cluster features ${feature}=1 (or kafka-features.sh upgrade --feature ${feature}=1)`,
    )
  }
}

/** A topic, group or broker with a config that needs the feature, as text; null if none has. */
export function holderOfFeature(image: MetadataImage, feature: string): string | null {
  for (const [key, overrides] of image.configs) {
    const type = key.slice(0, key.indexOf(':'))
    if (type !== 'topic' && type !== 'group' && type !== 'broker') continue
    for (const name of overrides.keys()) {
      if (neededFeature(type, name) === feature)
        return `${type} ${key.slice(type.length + 1)} (${name})`
    }
  }
  return null
}

/** A topic that can have held records, as text; null if there is none. */
export function holderOfRecords(image: MetadataImage): string | null {
  for (const [key, overrides] of image.configs) {
    if (overrides.has('delivery.target') || overrides.has('queue.enable')) {
      return key.replace(':', ' ')
    }
  }
  return null
}

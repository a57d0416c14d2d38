// Configs that belong to a feature level. Their first use finalizes it, so all brokers must
// support it: another one would ignore the config.

import { Refusal } from './decision.ts'
import {
  mqttVersion,
  queueVersion,
  rocketMqVersion,
  schemaVersion,
  tableVersion,
} from './features.ts'
import type { ConfigOverrides, MetadataImage } from './image.ts'
import { rocketMqPermissionConfig } from './topic-names.ts'

/** The first of these finalizes samsa.queue.version. */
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

const ofLevel3 = /^(share\.(paused|rate\.|(key\.)?concurrency\.)|rocketmq\.consume\.mode$)/

export function needsQueueVersion(name: string): boolean {
  return ofLevel3.test(name) || ofQueueVersion.some((start) => name.startsWith(start))
}

/** The feature that the first use of a config finalizes; null if there is none. */
export function finalizedBy(config: string): string | null {
  if (config.startsWith('samsa.mqtt.')) return mqttVersion.name
  if (/^(samsa\.schema|confluent\.(key|value))\./.test(config)) return schemaVersion.name
  if (config === rocketMqPermissionConfig) return rocketMqVersion.name
  if (/^(samsa\.)?table\./.test(config)) return tableVersion.name
  return needsQueueVersion(config) ? queueVersion.name : null
}

/** The level of that feature. */
export function levelFor(config: string): number {
  if (config.startsWith('samsa.mqtt.queued.') || ofLevel3.test(config)) return 3
  if (config === rocketMqPermissionConfig) return 2
  return /^(samsa\.mqtt\.(session|exchange)\.|queue\.schedules$)/.test(config) ? 2 : 1
}

export function checkConfigFeatures(image: MetadataImage, configs: ConfigOverrides): void {
  for (const name of configs.keys()) checkBrokers(image, name)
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

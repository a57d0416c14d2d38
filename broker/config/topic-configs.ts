// The typed configs of a topic, and the broker configs with their defaults. Without overrides, a
// topic follows the broker's current configs, including later changes.

import { type BacklogConfig, backlogConfig, checkBacklog } from './backlogs.ts'
import type { BrokerConfig } from './broker-config.ts'
import { ConfigTable, formatConfig, parseConfig } from './definition.ts'
import { type Overrides, toNumber } from './layers.ts'
import {
  checkSchemaValidation,
  type SchemaValidation,
  schemaValidation,
} from './schema-validation.ts'
import { topicConfigs as rows } from './tables/per-topic-configs.ts'
import { type TopicTiering, topicTiering } from './tiered-topics.ts'
import { ConfigError, type ConfigValue } from './value.ts'

export const topicConfigs = new ConfigTable(rows)

/**
 * The broker config with the default of each topic config (for its synonyms see brokerSynonyms).
 * Others have no broker config.
 */
export const topicServerDefaults: Readonly<Record<string, string>> = {
  'cleanup.policy': 'log.cleanup.policy',
  'compression.gzip.level': 'compression.gzip.level',
  'compression.lz4.level': 'compression.lz4.level',
  'compression.type': 'compression.type',
  'compression.zstd.level': 'compression.zstd.level',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'file.delete.delay.ms': 'log.segment.delete.delay.ms',
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
  'index.interval.bytes': 'log.index.interval.bytes',
  'local.retention.bytes': 'log.local.retention.bytes',
  'local.retention.ms': 'log.local.retention.ms',
  'max.compaction.lag.ms': 'log.cleaner.max.compaction.lag.ms',
  'max.message.bytes': 'message.max.bytes',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.type': 'log.message.timestamp.type',
  'min.cleanable.dirty.ratio': 'log.cleaner.min.cleanable.ratio',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'min.insync.replicas': 'min.insync.replicas',
  preallocate: 'log.preallocate',
  'retention.bytes': 'log.retention.bytes',
  'retention.ms': 'log.retention.ms',
  'segment.bytes': 'log.segment.bytes',
  'segment.index.bytes': 'log.index.size.max.bytes',
  'segment.jitter.ms': 'log.roll.jitter.ms',
  'segment.ms': 'log.roll.ms',
  'unclean.leader.election.enable': 'unclean.leader.election.enable',
}

export type CompressionType = 'uncompressed' | 'zstd' | 'lz4' | 'snappy' | 'gzip' | 'producer'
export type TimestampType = 'CreateTime' | 'LogAppendTime'

export interface QueueConfig {
  /**
   * queue.enable: whether headers can delay records and, for share groups, expire, prioritize and
   * filter them.
   */
  readonly isEnabled: boolean
  /** message.ttl.ms; infinite if there is none. */
  readonly ttlMs: number
  /** queue.trace.sample, 0 to 1. */
  readonly traceSampleRate: number
}

/**
 * delivery.questions.*. A half message is stored, but not delivered until its producer commits it.
 * While it is undecided, the broker asks for the outcome by writing a copy, a "question", to
 * `topic`. See docs/guides/delayed-messages.md.
 */
export interface DeliveryQuestions {
  readonly firstMs: number
  readonly intervalMs: number
  readonly max: number
  /** Empty if producers are not asked. */
  readonly topic: string
}

/** table.*; see docs/guides/tables.md. */
export interface TopicTable {
  readonly commitIntervalMs: number
  readonly isMaintained: boolean
  readonly snapshotRetentionMs: number
  readonly valueFormat: 'auto' | 'schema' | 'bytes'
  readonly waitBytesMax: number
}

/** Longs above 2^53, such as Kafka's "no limit", become Number.MAX_SAFE_INTEGER. */
export interface TopicConfig {
  /** Null unless the topic has a queue: see queues.ts. */
  readonly backlog: BacklogConfig | null
  readonly cleanupPolicy: { readonly compact: boolean; readonly delete: boolean }
  readonly compressionType: CompressionType
  readonly compressionGzipLevel: number
  readonly compressionLz4Level: number
  readonly compressionZstdLevel: number
  readonly deleteRetentionMs: number
  readonly deliveryDelayMaxMs: number
  readonly deliveryQuestions: DeliveryQuestions
  /** The topic that records are delivered to; '' for none. */
  readonly deliveryTarget: string
  readonly fileDeleteDelayMs: number
  readonly flushMessages: number
  readonly flushMs: number
  /** `partition:broker` or `*`. */
  readonly followerThrottledReplicas: readonly string[]
  /**
   * Whether records may wait in the topic for their delivery: it has a delivery.target, or
   * queue.enable is set, even to false, since records that are already waiting must be delivered.
   */
  readonly holdsRecords: boolean
  readonly indexIntervalBytes: number
  /** A feature keeps positions in the topic, for which its retention waits. */
  readonly isKept: boolean
  /** Until it is promoted, the source alone decides where a mirrored topic starts. */
  readonly isMirror: boolean
  readonly leaderThrottledReplicas: readonly string[]
  readonly maxCompactionLagMs: number
  readonly maxMessageBytes: number
  readonly messageTimestampAfterMaxMs: number
  readonly messageTimestampBeforeMaxMs: number
  readonly messageTimestampType: TimestampType
  readonly minCleanableDirtyRatio: number
  readonly minCompactionLagMs: number
  readonly minInsyncReplicas: number
  readonly preallocate: boolean
  /** queue.* and message.ttl.ms; see docs/guides/work-queues.md. */
  readonly queue: QueueConfig
  /** -1: no limit. */
  readonly retentionBytes: number
  /** -1: no limit. */
  readonly retentionMs: number
  /** Null unless the topic demands schemas. */
  readonly schemaValidation: SchemaValidation | null
  /** internal.segment.bytes if set. */
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly segmentJitterMs: number
  readonly segmentMs: number
  /** Null without table.enable. */
  readonly table: TopicTable | null
  /** errors.deadletterqueue.group.enable */
  readonly takesDeadLetters: boolean
  /** Null without remote.storage.enable. */
  readonly tiering: TopicTiering | null
  readonly uncleanLeaderElectionEnable: boolean
}

/**
 * Throws a ConfigError for a value that cannot be parsed; values accepted by alter.ts always can.
 */
export function resolveTopicConfig(
  broker: BrokerConfig,
  own: Overrides,
  { isMirror = false, isKept = false, ofQueues = new Map() as Overrides } = {},
): TopicConfig {
  const overrides = new Map([...ofQueues, ...own])
  const allGroups = ofQueues.get('queue.groups')
  if (allGroups !== undefined) overrides.set('queue.groups', allGroups)
  const value = (name: string) => topicValue(broker, overrides, name)
  const number = (name: string) => toNumber(value(name)) ?? 0
  const policy = value('cleanup.policy') as readonly string[]
  const deliveryTarget = value('delivery.target') as string
  // Delays count from the append, so the log must store the append time.
  const timestampType = deliveryTarget === '' ? value('message.timestamp.type') : 'LogAppendTime'
  const holdsRecords = deliveryTarget !== '' || overrides.has('queue.enable')
  const tiering = topicTiering(value)
  const backlog = backlogConfig(value)
  const table = topicTable(value)
  // Compaction goes with none. validateTopicOverrides refuses the combination, but the broker's
  // default policy can change afterwards, so an inherited `compact` is ignored. A mirror has the
  // override if its source compacts.
  const isPlain = !holdsRecords && tiering === null && backlog === null && !isMirror
  const mayCompact = isPlain || overrides.has('cleanup.policy')
  const compact = policy.includes('compact') && mayCompact
  return {
    backlog,
    cleanupPolicy: { compact, delete: policy.includes('delete') },
    compressionType: value('compression.type') as CompressionType,
    compressionGzipLevel: number('compression.gzip.level'),
    compressionLz4Level: number('compression.lz4.level'),
    compressionZstdLevel: number('compression.zstd.level'),
    deleteRetentionMs: number('delete.retention.ms'),
    deliveryDelayMaxMs: number('delivery.delay.max.ms'),
    deliveryQuestions: {
      firstMs: number('delivery.questions.first.ms'),
      intervalMs: number('delivery.questions.interval.ms'),
      max: number('delivery.questions.max'),
      topic: value('delivery.questions.topic') as string,
    },
    deliveryTarget,
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    followerThrottledReplicas: value('follower.replication.throttled.replicas') as string[],
    holdsRecords,
    indexIntervalBytes: number('index.interval.bytes'),
    isKept: isKept || table !== null,
    isMirror,
    leaderThrottledReplicas: value('leader.replication.throttled.replicas') as string[],
    maxCompactionLagMs: number('max.compaction.lag.ms'),
    maxMessageBytes: number('max.message.bytes'),
    messageTimestampAfterMaxMs: number('message.timestamp.after.max.ms'),
    messageTimestampBeforeMaxMs: number('message.timestamp.before.max.ms'),
    messageTimestampType: timestampType as TimestampType,
    minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
    minCompactionLagMs: number('min.compaction.lag.ms'),
    minInsyncReplicas: number('min.insync.replicas'),
    preallocate: value('preallocate') === true,
    // Expiry and traces would write; they begin with the promotion.
    queue: { ...queueConfig(value), ...(isMirror && { isEnabled: false, traceSampleRate: 0 }) },
    retentionBytes: number('retention.bytes'),
    retentionMs: number('retention.ms'),
    schemaValidation: schemaValidation(value),
    segmentBytes: toNumber(value('internal.segment.bytes')) ?? number('segment.bytes'),
    segmentIndexBytes: number('segment.index.bytes'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentMs: number('segment.ms'),
    table,
    takesDeadLetters: value('errors.deadletterqueue.group.enable') === true,
    tiering,
    uncleanLeaderElectionEnable: value('unclean.leader.election.enable') === true,
  }
}

function topicTable(value: (name: string) => ConfigValue): TopicTable | null {
  if (value('table.enable') !== true) return null
  const number = (name: string) => toNumber(value(name)) ?? 0
  return {
    commitIntervalMs: number('table.commit.interval.ms'),
    isMaintained: value('table.maintenance.enable') === true,
    snapshotRetentionMs: number('table.snapshot.retention.ms'),
    valueFormat: value('table.value.format') as TopicTable['valueFormat'],
    waitBytesMax: number('table.wait.max.bytes'),
  }
}

function queueConfig(value: (name: string) => ConfigValue): QueueConfig {
  const ttlMs = toNumber(value('message.ttl.ms')) ?? -1
  const isEnabled = value('queue.enable') === true
  const isTraced = isEnabled || value('delivery.target') !== ''
  return {
    isEnabled,
    traceSampleRate: isTraced ? Number(value('queue.trace.sample')) : 0,
    ttlMs: ttlMs < 0 ? Number.POSITIVE_INFINITY : ttlMs,
  }
}

/** The value of a config: the topic's own, the broker's, or Kafka's default. */
export function topicValue(broker: BrokerConfig, overrides: Overrides, name: string): ConfigValue {
  const definition = topicConfigs.expect(name)
  const own = overrides.get(name)
  if (own !== undefined) return parseConfig(definition, own)
  return brokerDefault(broker, name) ?? definition.default ?? null
}

/** If several broker keys form one setting, BrokerConfig has resolved them. */
function brokerDefault(broker: BrokerConfig, name: string): ConfigValue {
  switch (name) {
    case 'retention.ms':
      return exact(broker, 'log.retention.ms', broker.logRetentionMs)
    case 'segment.ms':
      return exact(broker, 'log.roll.ms', broker.logRollMs)
    case 'segment.jitter.ms':
      return exact(broker, 'log.roll.jitter.ms', broker.logRollJitterMs)
    case 'flush.ms':
      return (
        broker.values.get('log.flush.interval.ms') ??
        broker.values.get('log.flush.scheduler.interval.ms')
      )
    default: {
      const server = topicServerDefaults[name]
      return server === undefined ? null : broker.values.get(server)
    }
  }
}

/** A long above 2^53 is returned as written, everything else as the resolved number. */
function exact(broker: BrokerConfig, name: string, resolved: number): ConfigValue {
  const value = broker.values.get(name)
  return typeof value === 'bigint' && value > 0n ? value : resolved
}

/** The text of a topic config in DescribeConfigs. */
export function topicText(broker: BrokerConfig, overrides: Overrides, name: string): string | null {
  return formatConfig(topicConfigs.expect(name), topicValue(broker, overrides, name))
}

/**
 * Validates all overrides of a topic by Kafka's rules; throws a ConfigError for the first
 * violation.
 */
export function validateTopicOverrides(broker: BrokerConfig, overrides: Overrides): void {
  for (const [name, text] of overrides) {
    const definition = topicConfigs.get(name)
    if (definition === undefined) throw new ConfigError(`Unknown topic config name: ${name}`)
    parseConfig(definition, text)
  }
  const lag = (name: string) => BigInt(String(topicValue(broker, overrides, name)))
  const min = lag('min.compaction.lag.ms')
  const max = lag('max.compaction.lag.ms')
  if (overrides.size > 0 && min > max) {
    throw new ConfigError(
      `conflict topic config setting min.compaction.lag.ms (${min}) > ` +
        `max.compaction.lag.ms (${max})`,
    )
  }
  const policy = topicValue(broker, overrides, 'cleanup.policy') as readonly string[]
  if (topicValue(broker, overrides, 'queue.enable') === true && policy.includes('compact')) {
    throw new ConfigError(
      'queue.enable=true needs cleanup.policy=delete: compaction would remove messages that a ' +
        'share group has yet to get',
    )
  }
  if (overrides.has('queue.enable') && policy.includes('compact')) {
    throw new ConfigError(
      'with queue.enable=false, delayed records are still delivered, and compaction would remove ' +
        'them: remove queue.enable once samsa topic held shows none',
    )
  }
  checkDelivery(broker, overrides)
  checkBacklog((name) => topicValue(broker, overrides, name))
  checkSchemaValidation((name) => topicValue(broker, overrides, name))
  for (const section of broker.catalog.sections) {
    section.checkTopic?.(broker.of(section), (name) => topicValue(broker, overrides, name))
  }
}

/** Whether the target exists is for the controller to check: controller/delivery-target.ts. */
function checkDelivery(broker: BrokerConfig, overrides: Overrides): void {
  if ((overrides.get('delivery.target') ?? '') === '') return
  const policy = topicValue(broker, overrides, 'cleanup.policy') as readonly string[]
  if (!policy.includes('compact')) return
  throw new ConfigError(
    'delivery.target needs cleanup.policy=delete: compaction would remove waiting records',
  )
}

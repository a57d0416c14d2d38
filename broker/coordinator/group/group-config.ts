// The configuration of the group coordinator: the broker's settings, and overrides of single
// groups.

import type { BrokerConfig } from '../../config/broker-config.ts'
import type { ConsumerGroupSettings, StreamsGroupSettings } from '../../config/group-configs.ts'
import type { ShareGroupSettings } from '../../config/share-groups.ts'

export type MigrationPolicy = 'DISABLED' | 'DOWNGRADE' | 'UPGRADE' | 'BIDIRECTIONAL'

/** group.consumer.* */
export interface ConsumerGroupConfig {
  readonly maxSize: number
  /** The available ones; the first is the default. */
  readonly assignors: readonly string[]
  readonly migrationPolicy: MigrationPolicy
  readonly regexRefreshIntervalMs: number
  settings(groupId: string): ConsumerGroupSettings
}

/** group.streams.* */
export interface StreamsGroupConfig {
  readonly maxSize: number
  settings(groupId: string): StreamsGroupSettings
}

/** group.share.* */
export interface ShareGroupConfig {
  readonly maxSize: number
  readonly initializeRetryIntervalMs: number
  settings(groupId: string): ShareGroupSettings
}

export interface GroupConfig {
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number
  /** group.min.session.timeout.ms and group.max.session.timeout.ms */
  readonly minSessionTimeoutMs: number
  readonly maxSessionTimeoutMs: number
  /** group.max.size */
  readonly maxSize: number
  /** offset.metadata.max.bytes */
  readonly offsetMetadataMaxBytes: number
  /** offsets.retention.minutes, in milliseconds */
  readonly offsetsRetentionMs: number
  /** offsets.retention.check.interval.ms */
  readonly offsetsRetentionCheckIntervalMs: number
  /**
   * The protocols of classic groups whose offsets never expire, each with whether this node serves
   * its clients.
   */
  readonly lastingProtocols: ReadonlyMap<string, boolean>
  readonly consumer: ConsumerGroupConfig
  readonly streams: StreamsGroupConfig
  readonly share: ShareGroupConfig
}

/** `settings` returns the settings of one group. */
export function groupConfig(
  config: BrokerConfig,
  settings: {
    readonly consumer: ConsumerGroupConfig['settings']
    readonly streams: StreamsGroupConfig['settings']
    readonly share: ShareGroupConfig['settings']
  },
  lastingProtocols: GroupConfig['lastingProtocols'] = new Map(),
): GroupConfig {
  const { consumerGroups, streamsGroups, shareGroups } = config
  return {
    initialRebalanceDelayMs: config.groupInitialRebalanceDelayMs,
    minSessionTimeoutMs: config.groupMinSessionTimeoutMs,
    maxSessionTimeoutMs: config.groupMaxSessionTimeoutMs,
    maxSize: config.groupMaxSize,
    offsetMetadataMaxBytes: config.offsetMetadataMaxBytes,
    offsetsRetentionMs: config.offsetsRetentionMs,
    offsetsRetentionCheckIntervalMs: config.offsetsRetentionCheckIntervalMs,
    lastingProtocols,
    consumer: {
      maxSize: consumerGroups.maxSize,
      assignors: consumerGroups.assignors,
      // Validated when the configuration was read.
      migrationPolicy: consumerGroups.migrationPolicy as MigrationPolicy,
      regexRefreshIntervalMs: consumerGroups.regexRefreshIntervalMs,
      settings: settings.consumer,
    },
    streams: { maxSize: streamsGroups.maxSize, settings: settings.streams },
    share: {
      maxSize: shareGroups.maxSize,
      initializeRetryIntervalMs: shareGroups.initializeRetryIntervalMs,
      settings: settings.share,
    },
  }
}

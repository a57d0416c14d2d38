// The topic configs that a log uses, with Kafka's names and meaning, resolved to their values.

import type { TopicConfig } from '../config/topic-configs.ts'

export type LogConfig = Pick<
  TopicConfig,
  | 'backlog'
  | 'cleanupPolicy'
  | 'compressionType'
  | 'compressionGzipLevel'
  | 'compressionLz4Level'
  | 'compressionZstdLevel'
  | 'deleteRetentionMs'
  | 'deliveryDelayMaxMs'
  | 'deliveryTarget'
  | 'fileDeleteDelayMs'
  | 'flushMessages'
  | 'flushMs'
  | 'holdsRecords'
  | 'indexIntervalBytes'
  | 'isKept'
  | 'isMirror'
  | 'maxCompactionLagMs'
  | 'maxMessageBytes'
  | 'messageTimestampAfterMaxMs'
  | 'messageTimestampBeforeMaxMs'
  | 'messageTimestampType'
  | 'minCleanableDirtyRatio'
  | 'minCompactionLagMs'
  | 'preallocate'
  | 'queue'
  | 'retentionBytes'
  | 'retentionMs'
  | 'schemaValidation'
  | 'segmentBytes'
  | 'segmentIndexBytes'
  | 'segmentJitterMs'
  | 'segmentMs'
  | 'table'
  | 'takesDeadLetters'
  | 'tiering'
>

/** What a log with delivery.target or queue.enable must know of the cluster to take a batch. */
export interface HoldContext {
  /** The configs of the topic that delivery.target names; null without one. */
  readonly target: LogConfig | null
}

// All logs of a node, over all log directories: recovery at start, placement of new partitions,
// retention, flushing, checkpoints, deletion. Only the interface; open-log-manager.ts implements
// it.

import type { Logger } from '@samsa/base/logger'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { CleanWorker } from './cleaner/clean-job.ts'
import type { CleanerConfig, CleanerView } from './cleaner/log-cleaner.ts'
import type { LogConfig } from './log-config.ts'
import type { PartitionLog, TopicId } from './partition-log.ts'
import type { ProducerMemory } from './producer/producer-memory.ts'
import type { RecoverySnapshotConfig } from './recovery/take-snapshot.ts'
import type { OpenFiles } from './segment/open-files.ts'
import type { StrayNote, StrayReason } from './stray/stray-note.ts'

/** Broker configs used by logs; read at each use, so that dynamic changes take effect. */
export interface LogManagerConfig {
  /** log.retention.check.interval.ms */
  readonly retentionCheckIntervalMs: number
  /** log.flush.scheduler.interval.ms; unused here, because each log sets a timer for flush.ms. */
  readonly flushSchedulerIntervalMs: number
  /** log.flush.offset.checkpoint.interval.ms */
  readonly flushOffsetCheckpointIntervalMs: number
  /** log.flush.start.offset.checkpoint.interval.ms */
  readonly flushStartOffsetCheckpointIntervalMs: number
  /** replica.high.watermark.checkpoint.interval.ms */
  readonly highWatermarkCheckpointIntervalMs: number
  /** producer.id.expiration.ms */
  readonly producerIdExpirationMs: number
  /** producer.id.expiration.check.interval.ms */
  readonly producerIdExpirationCheckIntervalMs: number
  /** samsa.log.dir.reserve.bytes: appends are refused while less is free; null: by disk size. */
  readonly logDirReserveBytes: number | null
  /**
   * cordoned.log.dirs: no new logs are placed here while there are other directories; '*' means
   * all.
   */
  readonly cordonedLogDirs: readonly string[]
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly moveBytesPerSecond: number
  readonly recoverySnapshots: RecoverySnapshotConfig
  readonly cleaner: CleanerConfig
}

export interface LogManagerOptions {
  /** Absolute paths (log.dirs); created if needed. */
  readonly logDirs: readonly string[]
  readonly nodeId: number
  readonly clusterId: string
  readonly config: () => LogManagerConfig
  /** A topic's configs, for the logs found at start. */
  readonly topicConfig: (topic: string) => LogConfig
  /**
   * Whether the metadata has the log's topic. Retention and compaction leave other logs alone, as
   * their configs are unknown. Default: all are known.
   */
  readonly isKnown?: (log: PartitionLog) => boolean
  /** Whether the logs of a topic are not to be loaded, for lack of memory. Default: all are. */
  readonly staysClosed?: (topicId: TopicId) => boolean
  readonly clock: Clock
  readonly timers: Timers
  readonly random: () => number
  readonly logger: Logger
  /** Compacts the logs; closed with the manager. */
  readonly cleanWorker: CleanWorker
  /**
   * num.replica.alter.log.dirs.threads: concurrent moves of replicas. Default: the number of
   * directories.
   */
  readonly concurrentMovesMax?: number
  /** The limit of the heap, of which producers get a share. Default: no limit. */
  readonly heapBytesMax?: number
  /** The initial limit of open files. Default: `openFilesReserved`. */
  readonly openFilesMax?: number
}

/**
 * A log that cannot be served since the start, because it is damaged, its encryption key is
 * missing, or there is no memory for it. Its files are kept.
 */
export interface DamagedLog {
  readonly topic: string
  readonly partition: number
  readonly topicId: TopicId | null
  readonly assignedEpoch?: number
  readonly directory: string
  readonly error: Error
  /** Only the key or the memory is missing. The data is intact, so it must not be replaced. */
  readonly isLocked: boolean
}

/** A log on the disk; a damaged one has no latest epoch and no end. */
export interface StoredLog {
  readonly topic: string
  readonly partition: number
  readonly topicId: TopicId | null
  readonly latestEpoch?: number
  readonly assignedEpoch?: number
  readonly logEndOffset?: number
}

/** Whether a log stays in service, is deleted, or is set aside for that reason. */
export type LogActionOf = (log: StoredLog) => 'keep' | 'delete' | StrayReason

export interface StrayLog extends StrayNote {
  readonly path: string
  readonly sizeBytes: number
  /** The config by which records have waited in it; empty if none has. */
  readonly heldBy: string
}

/** The methods reject with LOG_DIR_NOT_FOUND or KAFKA_STORAGE_ERROR. */
export interface Strays {
  readonly count: number
  remove(path: string): Promise<void>
  /**
   * Checks that the log can be loaded, and lets it wait for its partition of this topic. Resolves
   * with its latest leader epoch.
   */
  offer(path: string, topicId: TopicId): Promise<number>
}

export interface LogDirectoryDescription {
  readonly path: string
  readonly directoryId: string
  readonly online: boolean
  readonly isCordoned: boolean
  /** -1 if unknown. */
  readonly totalBytes: number
  readonly usableBytes: number
  /** Whether it refuses appends for lack of space. */
  readonly isFull: boolean
  readonly logs: readonly LogDescription[]
  readonly strays: readonly StrayLog[]
}

export interface LogDescription {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** For a copy that will replace the log: how far it is behind. Null for the log itself. */
  readonly future: { readonly offsetLag: number } | null
}

export interface LogManager {
  /** Ids of the online directories. */
  readonly onlineDirectoryIds: readonly string[]
  readonly onlineDirectoryPaths: readonly string[]
  readonly damaged: readonly DamagedLog[]
  readonly strays: Strays
  /** Total of all logs, for back-pressure. */
  readonly pendingBytes: number
  /** Whether a directory is below its reserve and refuses appends. */
  readonly full: boolean
  /** Null for a simulated manager. */
  readonly cleaner: CleanerView | null
  /** Null for a simulated manager. */
  readonly producerMemory: ProducerMemory | null
  readonly openFiles: Pick<OpenFiles, 'count' | 'limitTo'>

  get(topic: string, partition: number): PartitionLog | undefined
  getDamaged(topic: string, partition: number): DamagedLog | undefined
  all(): Iterable<PartitionLog>
  /**
   * The partition's log, or the stray log that waits for it. A new one is created in the directory
   * that `moveTo` named, or else in the online one with the fewest logs. A log of the same name
   * with another topic id is set aside first. Rejects with KAFKA_STORAGE_ERROR if the log is
   * damaged or offline, or no directory is online. `assignedEpoch` is for a new or returned log.
   */
  getOrCreate(
    topic: string,
    topicId: TopicId,
    partition: number,
    config: LogConfig,
    assignedEpoch?: number,
  ): Promise<PartitionLog>
  /** Raises the log's `assignedEpoch` at once, and stores it in the background. */
  markAssigned(log: PartitionLog, leaderEpoch: number): void
  /**
   * Starts moving a partition's log to another log directory in the background; replaces an earlier
   * move. A log that does not exist yet will be created there. Rejects with LOG_DIR_NOT_FOUND,
   * KAFKA_STORAGE_ERROR, INVALID_REPLICA_ASSIGNMENT for a cordoned directory, REPLICA_NOT_AVAILABLE
   * for a log that is not here yet, and INVALID_TOPIC_EXCEPTION for a name that is too long.
   */
  moveTo(topic: string, partition: number, directory: string): Promise<void>
  /** Called after each move to another directory. */
  onMoved(listener: () => void): void
  /**
   * Carries out the action for each log of that name, damaged ones included, after earlier
   * creations and releases. The files of a deleted log are removed after file.delete.delay.ms.
   */
  release(topic: string, partition: number, actionOf: LogActionOf): Promise<void>
  /** For the logs of the topic's partitions, also those that are being created. */
  updateConfig(topic: string, partitionCount: number, config: LogConfig): void
  describe(): Promise<LogDirectoryDescription[]>
  /** Called once for each directory that goes offline, after its logs refuse requests. */
  onDirectoryFailure(listener: (directoryId: string, error: Error) => void): void
  /** Flushes, writes snapshots and checkpoints, and marks the shutdown as clean. Idempotent. */
  close(options?: { brokerEpoch: number }): Promise<void>
}

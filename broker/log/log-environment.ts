// The log directory and the services of the node, as used by a log.

import type { SerialTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { WriteScheduler } from './append/write-scheduler.ts'
import type { SegmentContext } from './segment/segment-files.ts'

export interface LogEnvironment {
  readonly context: SegmentContext
  readonly writeScheduler: WriteScheduler
  /**
   * Syncing or deleting a large segment holds one of the pool's four threads for up to seconds, and
   * partitions with an even load do it together. They take turns, so that writes find a thread.
   */
  readonly largeSyncs: SerialTasks
  readonly segmentRemovals: SerialTasks
  readonly clock: Clock
  readonly timers: Timers
  readonly random: () => number
  readonly logger: Logger
  readonly directoryId: string
  readonly online: boolean
  /** Why appends are refused because of low disk space; null if there is enough. */
  readonly fullReason: string | null
  readonly producerIdExpirationMs: number
  /** Whether the node has memory for one more producer in a log. */
  admitProducer(): boolean
  /** Call after each write, so that free space is checked while there is traffic. */
  noteWritten(bytes: number): void
  /** Call when a write failed because the disk is full. */
  noteFull(error: unknown): void
  /** Call on any other disk error: takes the whole directory offline. */
  fail(error: unknown): void
  /** Writes the recovery points of the directory's logs durably. */
  checkpointRecoveryPoints(): Promise<void>
  /** Writes the cleaner's offsets of the directory's logs durably. */
  checkpointCleanerOffsets(): Promise<void>
  /** Writes the log start offsets of the directory's logs durably. */
  checkpointLogStartOffsets(): Promise<void>
}

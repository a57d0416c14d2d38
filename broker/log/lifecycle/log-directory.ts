// One log directory (an entry of log.dirs): its identity, checkpoints, logs and state. The first
// disk error takes it offline until a restart; when the disk is full, appends are refused until
// there is space again.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { DirectoryLock, Disk, DiskSpace } from '../../disk/disk.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { WriteScheduler } from '../append/write-scheduler.ts'
import { OffsetCheckpoint } from '../checkpoint/offset-checkpoint.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import {
  cleanerCheckpointFile,
  highWatermarkFile,
  logStartOffsetFile,
  recoveryPointFile,
} from '../file-names.ts'
import { reserveBytesMax, reserveFractionMax, spaceCheckIntervalMs } from '../limits.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogManagerConfig } from '../log-manager.ts'
import type { SegmentContext } from '../segment/segment-files.ts'
import { LogFolders } from './log-folders.ts'

export interface DirectoryOptions {
  readonly path: string
  readonly directoryId: string
  readonly context: SegmentContext
  readonly config: () => LogManagerConfig
  readonly clock: Clock
  readonly timers: Timers
  readonly random: () => number
  readonly logger: Logger
  readonly onFailure: (directory: LogDirectory, error: Error) => void
  readonly admitProducer: () => boolean
  readonly lock: DirectoryLock
}

/** The checkpointed state of a log that could not be loaded: see `DamagedLog`. */
export interface UnloadedLog {
  readonly logStartOffset: number
  readonly recoveryPoint: number
  /** Whether the node had crashed, so that the log's files must not be trusted. */
  readonly needsRecovery: boolean
}

export class LogDirectory implements LogEnvironment {
  readonly path: string
  readonly directoryId: string
  /** Locks out other processes; released last. */
  readonly lock: DirectoryLock
  readonly context: SegmentContext
  readonly writeScheduler: WriteScheduler
  readonly largeSyncs = new SerialTasks()
  readonly segmentRemovals = new SerialTasks()
  readonly clock: Clock
  readonly timers: Timers
  readonly random: () => number
  readonly logger: Logger
  readonly admitProducer: () => boolean
  readonly folders = new LogFolders()
  /** By `partitionDirectoryName`. */
  readonly logs = new Map<string, DiskPartitionLog>()
  /** Logs of other directories that are moving here: included in the checkpoints already. */
  readonly arriving = new Map<string, DiskPartitionLog>()
  /** Logs that could not be loaded. Their offsets stay in the checkpoints, for a later start. */
  readonly unloaded = new Map<string, UnloadedLog>()
  readonly recoveryPoints: OffsetCheckpoint
  readonly logStartOffsets: OffsetCheckpoint
  readonly highWatermarks: OffsetCheckpoint
  readonly cleanerOffsets: OffsetCheckpoint
  readonly #config: () => LogManagerConfig
  readonly #onFailure: (directory: LogDirectory, error: Error) => void
  readonly #sync = new SerialTasks()
  #nextSync: Promise<void> | null = null
  #failure: Error | null = null
  #fullReason: string | null = null
  #spaceCheckedMs = Number.NEGATIVE_INFINITY
  #isCheckingSpace = false
  /** Free bytes above the reserve at the last check, minus what was written since. */
  #roomBytes = Number.POSITIVE_INFINITY

  constructor(options: DirectoryOptions) {
    this.path = options.path
    this.directoryId = options.directoryId
    this.lock = options.lock
    this.context = options.context
    this.clock = options.clock
    this.writeScheduler = new WriteScheduler(this.clock)
    this.timers = options.timers
    this.random = options.random
    this.logger = options.logger
    this.admitProducer = options.admitProducer
    this.#config = options.config
    this.#onFailure = options.onFailure
    const { disk } = options.context.files
    this.recoveryPoints = new OffsetCheckpoint(disk, options.path, recoveryPointFile)
    this.logStartOffsets = new OffsetCheckpoint(disk, options.path, logStartOffsetFile)
    this.highWatermarks = new OffsetCheckpoint(disk, options.path, highWatermarkFile)
    this.cleanerOffsets = new OffsetCheckpoint(disk, options.path, cleanerCheckpointFile)
  }

  get disk(): Disk {
    return this.context.files.disk
  }

  get online(): boolean {
    return this.#failure === null
  }

  get isCordoned(): boolean {
    const { cordonedLogDirs } = this.#config()
    return cordonedLogDirs.includes(this.path) || cordonedLogDirs.includes('*')
  }

  get producerIdExpirationMs(): number {
    return this.#config().producerIdExpirationMs
  }

  get fullReason(): string | null {
    if (this.#fullReason !== null) this.#checkSpace()
    return this.#fullReason
  }

  get full(): boolean {
    return this.#fullReason !== null
  }

  noteWritten(bytes: number): void {
    this.#roomBytes -= bytes
    this.#checkSpace()
  }

  /** Checks the free space at most once per interval, or at once when it may be used up. */
  #checkSpace(): void {
    if (this.#isCheckingSpace || !this.online) return
    const isDue = this.clock.monotonicMs() - this.#spaceCheckedMs >= spaceCheckIntervalMs
    if (!isDue && (this.#roomBytes > 0 || this.full)) return
    this.checkSpace().catch((error: unknown) => {
      this.logger.warn({ directory: this.path, error }, 'free space is not known')
    })
  }

  async checkSpace(): Promise<void> {
    this.#isCheckingSpace = true
    try {
      this.#evaluateSpace(await this.disk.space(this.path))
    } finally {
      this.#isCheckingSpace = false
      this.#spaceCheckedMs = this.clock.monotonicMs()
    }
  }

  /** Bytes that may still be written, above the reserve. */
  async roomBytes(): Promise<number> {
    const space = await this.disk.space(this.path)
    return space.usableBytes - this.#reserveOf(space)
  }

  /** Also brings `full` up to date, unless a write has just failed for lack of space. */
  async space(): Promise<DiskSpace> {
    const space = await this.disk.space(this.path)
    const isDue = this.clock.monotonicMs() - this.#spaceCheckedMs >= spaceCheckIntervalMs
    if (isDue || !this.full) this.#evaluateSpace(space)
    return space
  }

  #reserveOf({ totalBytes }: DiskSpace): number {
    const fitting = Math.min(reserveBytesMax, Math.floor(totalBytes * reserveFractionMax))
    return this.#config().logDirReserveBytes ?? fitting
  }

  #evaluateSpace(space: DiskSpace): void {
    const { usableBytes } = space
    const logDirReserveBytes = this.#reserveOf(space)
    this.#roomBytes = usableBytes - logDirReserveBytes
    const isFull = usableBytes <= logDirReserveBytes
    if (isFull && !this.full) {
      const room = `${usableBytes} bytes left, ${logDirReserveBytes} are reserved`
      this.#fullReason = `${this.path} has ${room}`
      const fields = { directory: this.path, usableBytes, logDirReserveBytes }
      this.logger.error(fields, 'the disk is nearly full: writes are refused')
    } else if (!isFull && this.full) {
      this.#fullReason = null
      this.logger.info({ directory: this.path, usableBytes }, 'there is room again: writes go on')
    }
  }

  noteFull(error: unknown): void {
    // Retried after an interval even if statfs reports free space, because it ignores quotas.
    this.#spaceCheckedMs = this.clock.monotonicMs()
    if (this.full) return
    this.#fullReason = `${this.path} is full`
    this.logger.error({ directory: this.path, error }, 'the disk is full: writes are refused')
  }

  fail(cause: unknown): void {
    if (this.#failure !== null) return
    const error = cause instanceof Error ? cause : new Error(String(cause))
    this.#failure = error
    this.logger.error({ directory: this.path, error }, 'a log directory is offline')
    this.#onFailure(this, error)
  }

  /** Forces the directory's entries to the device. Calls made during a sync share the next one. */
  syncEntries(): Promise<void> {
    this.#nextSync ??= this.#sync.run(() => {
      this.#nextSync = null
      return this.disk.syncDirectory(this.path)
    })
    return this.#nextSync
  }

  /**
   * Removes a new log's name from the checkpoints: their entries belong to a deleted log, and a
   * crash would apply them to the new one.
   */
  async forget(name: string): Promise<void> {
    this.unloaded.delete(name)
    const all = [
      this.recoveryPoints,
      this.logStartOffsets,
      this.highWatermarks,
      this.cleanerOffsets,
    ]
    if (all.some((checkpoint) => checkpoint.mayHold(name))) await this.checkpointAll()
  }

  /** Writes all checkpoints. */
  async checkpointAll(): Promise<void> {
    await Promise.all([
      this.checkpointRecoveryPoints(),
      this.checkpointLogStartOffsets(),
      this.checkpointHighWatermarks(),
      this.checkpointCleanerOffsets(),
    ])
  }

  checkpointRecoveryPoints(): Promise<void> {
    return this.recoveryPoints.write(() => this.#withUnloaded((log) => log.recoveryPoint))
  }

  checkpointLogStartOffsets(): Promise<void> {
    return this.logStartOffsets.write(() => this.#withUnloaded((log) => log.logStartOffset))
  }

  checkpointHighWatermarks(): Promise<void> {
    return this.highWatermarks.write(() => this.#offsets((log) => log.highWatermark))
  }

  /** Only logs that were compacted, as in Kafka. */
  checkpointCleanerOffsets(): Promise<void> {
    return this.cleanerOffsets.write(
      () => new Map([...this.#offsets((log) => log.cleanedTo)].filter(([, offset]) => offset > 0)),
    )
  }

  #withUnloaded(offsetOf: (log: DiskPartitionLog | UnloadedLog) => number): Map<string, number> {
    const offsets = this.#offsets(offsetOf)
    for (const [name, log] of this.unloaded) offsets.set(name, offsetOf(log))
    return offsets
  }

  #offsets(offsetOf: (log: DiskPartitionLog) => number): Map<string, number> {
    const offsets = new Map<string, number>()
    for (const [name, log] of this.logs) offsets.set(name, offsetOf(log))
    for (const [name, log] of this.arriving) offsets.set(name, offsetOf(log))
    return offsets
  }
}

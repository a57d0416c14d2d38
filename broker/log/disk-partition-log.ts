// The log of one partition on disk: implements PartitionLog with the state in memory, the appender,
// the reader and the file maintenance.

import type { Timestamp } from '@samsa/proto/record/timestamp'
import type { Disk } from '../disk/disk.ts'
import { BrokerError } from '../runtime/errors.ts'
import { LogAppender } from './append/log-appender.ts'
import { writePartitionMetadata } from './checkpoint/partition-metadata.ts'
import { LogCleaning } from './cleaner/log-cleaning.ts'
import { CurrentEnvironment } from './current-environment.ts'
import type { AbortedTxn } from './index/transaction-index.ts'
import type { LoadedLog } from './lifecycle/log-loader.ts'
import type { LocalLog, TierLog } from './local-log.ts'
import type { LogConfig } from './log-config.ts'
import type { LogEnvironment } from './log-environment.ts'
import { storageError } from './log-errors.ts'
import { type LogIdentity, LogState } from './log-state.ts'
import { DiskLogCheck } from './maintenance/log-check.ts'
import { LogMaintenance } from './maintenance/log-maintenance.ts'
import { producersAt } from './maintenance/log-truncation.ts'
import { decideRetention, endOf, wholeLimits } from './maintenance/retention.ts'
import { LogMoving } from './move/log-moving.ts'
import type {
  ActiveProducer,
  Append,
  AppendOptions,
  DecompressBatch,
  EpochEndOffset,
  Excerpt,
  LogActivity,
  LogCheck,
  LogRange,
  LogRead,
  LogUndo,
  Overdue,
  RangeOptions,
  ReadOptions,
  TailOptions,
  TieredLog,
  TimestampedOffset,
  TopicId,
  WrittenBatches,
} from './partition-log.ts'
import type { ProducedBatch } from './producer/producer-entry.ts'
import type { ProducerState } from './producer/producer-state.ts'
import type { GuardedBatch, TransactionGuard } from './producer/transaction-guards.ts'
import { LogReader } from './read/log-reader.ts'
import type { FoundRecord } from './read/time-lookup.ts'
import { RecoverySnapshots } from './recovery/take-snapshot.ts'

const noActivity = (): LogActivity => ({ writes: 0, writtenBytes: 0, reads: 0, readBytes: 0 })

export class DiskPartitionLog implements LocalLog {
  readonly #state: LogState
  readonly #environment: CurrentEnvironment
  readonly #reader: LogReader
  readonly #appender: LogAppender
  readonly #maintenance: LogMaintenance
  readonly cleaning: LogCleaning
  readonly moving: LogMoving
  readonly recoverySnapshots: RecoverySnapshots
  #tier: TierLog | null = null
  #activity: LogActivity | null = null

  constructor(
    identity: LogIdentity,
    config: LogConfig,
    loaded: LoadedLog,
    directory: LogEnvironment,
  ) {
    const environment = new CurrentEnvironment(directory)
    this.#state = new LogState(identity, config, loaded)
    this.#environment = environment
    this.#reader = new LogReader(this.#state.segments)
    this.#maintenance = new LogMaintenance(this.#state, environment, this.#reader)
    this.#appender = new LogAppender(this.#state, environment, this.#maintenance)
    this.#maintenance.attach(this.#appender.writer)
    this.cleaning = new LogCleaning(this.#state, environment, this.#maintenance)
    this.moving = new LogMoving(this.#state, environment, this.#maintenance, this.#appender.writer)
    this.recoverySnapshots = new RecoverySnapshots(this.#state, environment, this.#maintenance)
  }

  get topic(): string {
    return this.#state.identity.topic
  }

  get topicId(): TopicId {
    return this.#state.identity.topicId
  }

  get partition(): number {
    return this.#state.identity.partition
  }

  get directory(): string {
    return this.#state.identity.directory
  }

  get directoryId(): string {
    return this.#environment.directoryId
  }

  get disk(): Disk {
    return this.#environment.context.files.disk
  }

  get isDiskFull(): boolean {
    return this.#environment.fullReason !== null
  }

  get config(): LogConfig {
    return this.#state.config
  }

  get logStartOffset(): number {
    return this.#state.logStartOffset
  }

  get logEndOffset(): number {
    return this.#state.logEndOffset
  }

  get highWatermark(): number {
    return this.#state.highWatermark
  }

  get lastStableOffset(): number {
    return this.#state.lastStableOffset
  }

  get recoveryPoint(): number {
    return this.#state.recoveryPoint
  }

  get cleanedTo(): number {
    return this.#state.cleanedTo
  }

  get cleanings(): number {
    return this.#state.segments.replacements
  }

  get plainFrom(): number {
    const { plainFrom, segments } = this.#state
    return this.cleanings === 0 ? plainFrom : Math.max(plainFrom, segments.active.baseOffset)
  }

  get rewrites(): number {
    return this.#state.truncations + this.cleanings
  }

  get sizeBytes(): number {
    return this.#state.segments.sizeBytes
  }

  get segmentCount(): number {
    return this.#state.segments.count
  }

  get latestEpoch(): number {
    return this.#state.epochs.latest
  }

  get assignedEpoch(): number {
    return this.#state.identity.assignedEpoch ?? -1
  }

  set assignedEpoch(leaderEpoch: number) {
    this.#state.markAssigned(leaderEpoch)
  }

  saveAssignedEpoch(): Promise<void> {
    return this.#maintenance.change(() => {
      const { identity } = this.#state
      const { disk } = this.#environment.context.files
      return writePartitionMetadata(disk, identity.directory, identity)
    })
  }

  get pendingBytes(): number {
    return this.#appender.writer.pendingBytes
  }

  get online(): boolean {
    return this.#environment.online
  }

  set onWritten(listener: ((batches: WrittenBatches) => void) | null) {
    this.#appender.onWritten = listener
  }

  set onStartMoved(listener: (() => void) | null) {
    this.#state.onStartMoved = listener
  }

  get onOverdue(): ((overdue: Overdue) => void) | null {
    return this.#maintenance.onOverdue
  }

  set onOverdue(listener: ((overdue: Overdue) => void) | null) {
    this.#maintenance.onOverdue = listener
  }

  get undo(): LogUndo | null {
    return this.#state.undo
  }

  set undo(undo: LogUndo | null) {
    this.#state.undo = undo
  }

  get tableEnd(): number {
    return this.#state.tableEnd
  }

  set tableEnd(offset: number) {
    this.#state.tableEnd = offset
  }

  get keepFrom(): number {
    return this.#state.keepFrom
  }

  set keepFrom(offset: number) {
    this.#state.keepFrom = offset
  }

  setConfig(config: LogConfig): void {
    this.#state.config = config
    this.#state.tiered = config.tiering && (this.tiered ?? this.#tier?.(this) ?? null)
  }

  tierBy(tier: TierLog): void {
    this.#tier = tier
    this.setConfig(this.config)
  }

  get tiered(): TieredLog | null {
    return this.#state.tiered
  }

  append(batch: Buffer, options: AppendOptions): Append {
    this.#countWrite(batch)
    return this.#appender.append(batch, options)
  }

  appendAsFollower(records: Buffer): Append {
    this.#countWrite(records)
    return this.#appender.appendAsFollower(records)
  }

  #countWrite({ length }: Buffer): void {
    this.#activity ??= noActivity()
    this.#activity.writes++
    this.#activity.writtenBytes += length
  }

  #countRead<Read extends LogRead | LogRange | null>(read: Read): Read {
    if (read === null || read.records.length === 0) return read
    this.#activity ??= noActivity()
    this.#activity.reads++
    this.#activity.readBytes += read.records.length
    return read
  }

  takeActivity(): LogActivity | null {
    const activity = this.#activity
    this.#activity = null
    return activity
  }

  async read(options: ReadOptions): Promise<LogRead> {
    const within = this.#within(options)
    const read = await this.#look(() => this.#reader.read(within))
    return options.forConsumer === true ? this.#countRead(read) : read
  }

  async readStored(options: ReadOptions): ReturnType<LocalLog['readStored']> {
    const within = this.#within(options)
    return this.#look(() => this.#reader.readStored(within))
  }

  #within(options: ReadOptions): ReadOptions {
    const { logStartOffset, logEndOffset } = this.#state
    if (options.offset < logStartOffset || options.offset > logEndOffset) {
      throw new BrokerError(
        'OFFSET_OUT_OF_RANGE',
        `offset ${options.offset} of ${this.topic}-${this.partition} is not within ` +
          `[${logStartOffset}, ${logEndOffset}]`,
      )
    }
    return { ...options, upTo: Math.min(options.upTo, logEndOffset) }
  }

  abortedWithin(from: number, to: number): Promise<readonly AbortedTxn[]> {
    return this.#look(() => this.#reader.abortedWithin(from, to))
  }

  async producersAt(offset: number): Promise<ProducerState> {
    const { first } = this.#state.segments
    // Retention may still be writing the snapshot that stands for the segments before it.
    await this.#maintenance.runExclusively(async () => {})
    const producers = await this.#look(() => producersAt(this.#state, this.#environment, offset))
    if (first.baseOffset === this.#state.segments.first.baseOffset) return producers
    throw storageError(`${this.directory} lost segments while its producers were read`)
  }

  get firstOpenTransaction(): number | null {
    return this.#state.producers.firstOngoingOffset
  }

  segmentAt(offset: number): ReturnType<LocalLog['segmentAt']> {
    const { segments } = this.#state
    const index = segments.indexFor(offset)
    return { index, baseOffset: segments.at(index).baseOffset }
  }

  async bytesFrom(offset: number): Promise<number> {
    const { sizeBytes } = this
    return Math.max(0, sizeBytes - (await this.bytesWithin(0, offset, sizeBytes)))
  }

  async expiredEnd(finished?: number): Promise<number> {
    const state = this.#state
    const { first } = state.segments
    // Records that arrive during the decision are not old.
    const ends = state.segments.all.map((_, index) => endOf(state, index))
    const nowMs = this.#environment.clock.nowMs()
    const shouldContinue = () => first === state.segments.first
    const limits = wholeLimits(state, finished)
    const old = await this.#look(() => decideRetention(state, nowMs, shouldContinue, limits))
    if (old.overdue !== undefined) this.onOverdue?.(old.overdue)
    return shouldContinue() ? (ends[old.count - 1] ?? -1) : -1
  }

  readTail(options: TailOptions): LogRead | null {
    const { logStartOffset, logEndOffset, blocked } = this.#state
    const { offset, upTo } = options
    const isWithin = logStartOffset <= offset && offset < upTo && upTo <= logEndOffset
    if (!isWithin || blocked !== null || !this.online) return null
    return this.#countRead(this.#reader.readTail(options))
  }

  findRange(options: RangeOptions): Promise<LogRange | null> | null {
    const { logStartOffset, logEndOffset } = this.#state
    const upTo = Math.min(options.upTo, logEndOffset)
    if (!this.online || options.offset < logStartOffset || options.offset >= upTo) return null
    const finding = this.#reader.findRange({ ...options, upTo })
    return finding === null ? null : this.#look(async () => this.#countRead(await finding))
  }

  async readExcerpt(excerpt: Excerpt): Promise<Buffer | null> {
    if (excerpt.lastOffset < this.#state.logStartOffset) return null
    return this.#look(() => this.#reader.readExcerpt(excerpt))
  }

  bytesWithin(offset: number, upTo: number, enough: number): Promise<number> {
    return this.#look(() => this.#reader.bytesWithin(offset, upTo, enough))
  }

  updateHighWatermark(offset: number): void {
    this.#state.setHighWatermark(offset)
  }

  async offsetForTimestamp(
    timestamp: Timestamp,
    decompressBatch?: DecompressBatch,
  ): Promise<TimestampedOffset | null> {
    const search = { timestamp, fromOffset: this.#state.logStartOffset, decompressBatch }
    const found = await this.#look(() => this.#reader.firstRecordSince(search))
    return this.#withEpoch(found)
  }

  async offsetOfMaxTimestamp(decompressBatch?: DecompressBatch): Promise<TimestampedOffset | null> {
    const search = { fromOffset: this.#state.logStartOffset, decompressBatch }
    const found = await this.#look(() => this.#reader.recordWithLargestTimestamp(search))
    return this.#withEpoch(found)
  }

  #withEpoch(found: FoundRecord | null): TimestampedOffset | null {
    if (found === null || found.offset >= this.#state.logEndOffset) return null
    return { ...found, leaderEpoch: this.#state.epochs.epochFor(found.offset) }
  }

  /**
   * Runs a read. Its errors affect no other read, and a result is discarded if the log was
   * truncated meanwhile.
   */
  async #look<T>(read: () => Promise<T>): Promise<T> {
    if (!this.online) throw storageError(`the log directory of ${this.directory} is offline`)
    const { truncations } = this.#state
    try {
      const result = await read()
      if (truncations === this.#state.truncations) return result
    } catch (error) {
      if (error instanceof BrokerError) throw error
      if (truncations === this.#state.truncations) {
        const fields = { directory: this.directory, error }
        this.#environment.logger.error(fields, 'reading a log failed')
        throw storageError(`reading ${this.directory} failed`, error)
      }
    }
    throw storageError(`${this.directory} was cut while it was read`)
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#state.epochs.endOffset(epoch, this.#state.logEndOffset)
  }

  epochForOffset(offset: number): number {
    return this.#state.epochs.epochFor(offset)
  }

  assignEpochStart(epoch: number): void {
    this.#state.epochs.assign(epoch, this.#state.nextOffset)
  }

  async deleteRecords(beforeOffset: number): Promise<number> {
    if (beforeOffset > this.#state.highWatermark) {
      throw new BrokerError(
        'OFFSET_OUT_OF_RANGE',
        `records before ${beforeOffset} of ${this.topic}-${this.partition} are not all committed`,
      )
    }
    return this.#maintenance.deleteRecords(beforeOffset)
  }

  truncateTo(offset: number): Promise<void> {
    return this.#maintenance.truncateTo(offset)
  }

  truncateFullyAndStartAt(offset: number, producers?: Buffer): Promise<void> {
    return this.#maintenance.restartAt(offset, producers)
  }

  check(): LogCheck {
    return new DiskLogCheck(this.#state)
  }

  activeProducers(): ActiveProducer[] {
    return Array.from(this.#state.producers.entries(), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.lastSequence,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.currentTxnFirstOffset,
    }))
  }

  lastBatchOf(producerId: number): ProducedBatch | null {
    return this.#state.producers.lastBatchOf(producerId)
  }

  guardFor(batch: GuardedBatch): TransactionGuard | null {
    this.#appender.requireRoomFor(batch.producerId)
    return this.#state.producers.guardFor(batch, this.#environment.clock.nowMs())
  }

  get producerCount(): number {
    return this.#state.producers.producerCount
  }

  expireProducers(): void {
    this.#state.producers.expire(
      this.#environment.clock.nowMs(),
      this.#environment.producerIdExpirationMs,
    )
  }

  expireProducersByTimestamps(): void {
    const { clock, producerIdExpirationMs } = this.#environment
    this.#state.producers.expireByTimestamps(clock.nowMs(), producerIdExpirationMs)
  }

  flush(): Promise<void> {
    return this.#maintenance.flush()
  }

  /** Ends early when `shouldContinue` returns false. */
  expireSegments(shouldContinue: () => boolean): Promise<boolean> {
    return this.#maintenance.expireSegments(shouldContinue)
  }

  applyRetention(): Promise<number> {
    return this.#maintenance.applyRetention()
  }

  close(): Promise<void> {
    return this.#maintenance.close()
  }

  /** Takes the log out of service for good, without flushing its data. */
  retire(): Promise<void> {
    return this.#maintenance.retire()
  }
}

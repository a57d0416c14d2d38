// Maintains a log's files: rolling, flushing, truncating, deleting, closing. These changes run one
// after the other. None of them may wait for the writer while it holds the queue, because a failed
// write itself waits for the queue.

import { SerialTasks } from '@samsa/base/limited-tasks'
import { isDiskFull } from '../../disk/disk-errors.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { AppendMaintenance } from '../append/log-appender.ts'
import type { LogWriter, WriteCycle } from '../append/log-writer.ts'
import type { CleaningMaintenance } from '../cleaner/log-cleaning.ts'
import type { LogEnvironment } from '../log-environment.ts'
import { storageError } from '../log-errors.ts'
import type { LogState } from '../log-state.ts'
import type { Overdue } from '../partition-log.ts'
import { encodeSnapshot } from '../producer/producer-snapshot.ts'
import type { LogReader } from '../read/log-reader.ts'
import { Segment } from '../segment/segment.ts'
import { Background } from './background.ts'
import { LogFlusher } from './log-flusher.ts'
import { producersAt, restartLog, truncateLog } from './log-truncation.ts'
import { decideRetention, endOf, type RetentionDecision } from './retention.ts'

export class LogMaintenance implements AppendMaintenance, CleaningMaintenance {
  onOverdue: ((overdue: Overdue) => void) | null = null
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #reader: LogReader
  readonly #flusher: LogFlusher
  readonly #tasks = new SerialTasks()
  /** Null until it is needed, which for most logs is days away. */
  #startedBackground: Background | null = null
  /** Segments that have left the log and wait for file.delete.delay.ms; they may be open. */
  readonly #leaving = new Set<Segment>()
  #writer: LogWriter | null = null
  #isFlushDue = false
  #isIndexWriteDue = false
  /** A version of the epochs with which batches may be written. */
  #checkedEpochs = -1
  /** The log start of the last checkpoint that this log has waited for. */
  #savedLogStart: number

  constructor(state: LogState, environment: LogEnvironment, reader: LogReader) {
    this.#state = state
    this.#environment = environment
    this.#reader = reader
    this.#flusher = new LogFlusher(state, environment)
    this.#savedLogStart = state.logStartOffset
  }

  get #background(): Background {
    this.#startedBackground ??= new Background(this.#environment.timers, (what, error) => {
      const { directory } = this.#state.identity
      this.#environment.logger.warn({ directory, error, what }, 'upkeep of a log failed')
    })
    return this.#startedBackground
  }

  /** Set after construction, because the writer needs this object. */
  attach(writer: LogWriter): void {
    this.#writer = writer
  }

  roll(nowMs: number, baseOffset: number): Segment {
    const { segments, producers, identity, config } = this.#state
    const closed = segments.active
    const snapshot = encodeSnapshot(producers.entries())
    const jitterMs = Math.floor(
      this.#environment.random() * Math.min(config.segmentJitterMs, config.segmentMs),
    )
    const next = new Segment(this.#environment.context, identity.directory, baseOffset, {
      createdMs: nowMs,
      jitterMs,
    })
    segments.push(next)
    this.#background.run('closing a segment', async () => {
      // Waits for success or failure: failed writes are undone, and then the segment is active
      // again.
      await this.#writer?.settled()
      await this.change(() => this.#finishSegment(closed, snapshot, next))
    })
    return next
  }

  async #finishSegment(closed: Segment, snapshot: Buffer, next: Segment): Promise<void> {
    const { segments, snapshots } = this.#state
    if (!segments.all.includes(next) || !this.#environment.online) return
    // If retention has deleted the segment, the snapshot is all that is left of its producers.
    if (segments.all.includes(closed)) await closed.freeze()
    const isOnly = this.#state.config.tiering !== null && segments.first === next
    await snapshots.write(next.baseOffset, snapshot, isOnly ? 'durable' : 'rebuildable')
    await this.#flusher.flushTo(next.baseOffset)
  }

  /** A new epoch alone needs nothing, so an election costs no file operation for each partition. */
  beforeWrite({ position }: WriteCycle): Promise<void> | undefined {
    const { isStartLowered, epochs } = this.#state
    const mustSeal = position === 0 && this.#flusher.segmentToSeal !== null
    if (mustSeal || isStartLowered) return this.#prepareWrite()
    if (epochs.version === this.#checkedEpochs) return undefined
    if (!epochs.isSavedBelow(this.#state.recoveryPoint)) return this.#prepareWrite()
    this.#checkedEpochs = epochs.version
    return undefined
  }

  /** Makes durable what recovery must find together with the next batches. */
  async #prepareWrite(): Promise<void> {
    if (this.#flusher.segmentToSeal !== null) {
      await this.#tasks.run(async () => this.#flusher.segmentToSeal?.seal())
    }
    if (this.#state.isStartLowered) await this.#checkpointLogStart()
    await this.#flusher.saveEpochsBelow(this.#state.recoveryPoint)
  }

  syncAfter(cycle: WriteCycle): Promise<void> | undefined {
    return this.#flusher.syncAfter(cycle)
  }

  onPublished({ segment }: WriteCycle): void {
    if (segment.hasLongIndexTail && !this.#isIndexWriteDue) {
      this.#isIndexWriteDue = true
      this.#background.run('writing an index', () => this.#writeIndex(segment))
    }
    const { flushMs } = this.#state.config
    if (flushMs === Number.MAX_SAFE_INTEGER || this.#isFlushDue) return
    if (!this.#flusher.hasUnflushed) return
    this.#isFlushDue = true
    this.#background.later('flushing', flushMs, () => {
      this.#isFlushDue = false
      return this.flush()
    })
  }

  async #writeIndex(segment: Segment): Promise<void> {
    try {
      await this.change(async () => {
        // The segment may have been removed while this task was queued.
        if (this.#state.segments.all.includes(segment)) await segment.writeFullIndexPages()
      })
    } finally {
      this.#isIndexWriteDue = false
    }
  }

  /** Flushes everything appended so far. */
  async flush(): Promise<void> {
    await this.#writer?.settled()
    this.#requireOnline()
    await this.change(() => this.#flusher.flushTo(this.#state.logEndOffset))
  }

  async flushClosed(): Promise<void> {
    await this.#writer?.settled()
    this.#requireOnline()
    await this.change(() => this.#flusher.flushTo(this.#state.segments.active.baseOffset))
  }

  async rollBack(): Promise<void> {
    await this.#whileBlocked('what the full disk did not take is undone', async () => {
      try {
        await this.#tasks.run(() =>
          truncateLog(this.#state, this.#environment, this.#state.logEndOffset),
        )
      } catch (error) {
        // The state in memory no longer matches the file.
        this.#environment.fail(error)
        throw storageError(`undoing writes to ${this.#state.identity.directory} failed`, error)
      }
    })
  }

  async truncateTo(offset: number): Promise<void> {
    await this.#truncate(async () => {
      const { logEndOffset, logStartOffset } = this.#state
      if (offset >= logEndOffset) {
        // A leader records its epoch before the first batch of it.
        this.#state.epochs.truncateFromEnd(logEndOffset)
        return
      }
      await this.#lowerRecoveryPoint(offset)
      await this.#lowerCleaned(offset)
      // No records remain, so the log restarts at `offset`. That may lie within a batch: then a
      // segment that begins below it would restore a wrong end after a crash.
      if (offset <= logStartOffset) return this.#restart(offset, await this.#keptProducers(offset))
      await truncateLog(this.#state, this.#environment, offset)
    })
  }

  /** A tiered log has records before its first segment, whose producers may still retry. */
  async #keptProducers(offset: number): Promise<Buffer | undefined> {
    const { config, segments } = this.#state
    if (config.tiering === null || offset < segments.first.baseOffset) return undefined
    return encodeSnapshot((await producersAt(this.#state, this.#environment, offset)).entries())
  }

  async restartAt(offset: number, producers?: Buffer): Promise<void> {
    await this.#truncate(async () => {
      await this.#lowerRecoveryPoint(0)
      await this.#lowerCleaned(0)
      await this.#restart(offset, producers)
    })
  }

  async #restart(offset: number, producers?: Buffer): Promise<void> {
    const { logStartOffset } = this.#state
    await restartLog(this.#state, this.#environment, offset, producers)
    // Otherwise, after a crash, the log would begin at the old start, behind the new records.
    if (offset < logStartOffset) this.#state.isStartLowered = true
    if (this.#state.isStartLowered) await this.#checkpointLogStart()
  }

  async #checkpointLogStart(): Promise<void> {
    const { logStartOffset } = this.#state
    await this.#environment.checkpointLogStartOffsets()
    this.#savedLogStart = logStartOffset
    if (logStartOffset <= this.#state.logStartOffset) this.#state.isStartLowered = false
  }

  /**
   * Durable before the truncation: the batches that will replace the removed ones are not on the
   * device yet.
   */
  async #lowerRecoveryPoint(offset: number): Promise<void> {
    const { recoveryPoint } = this.#state
    if (offset >= recoveryPoint) return
    this.#state.lowerRecoveryPoint(offset)
    await this.#environment.checkpointRecoveryPoints().catch((error: unknown) => {
      // Nothing is removed yet, and the next attempt must write the checkpoint, too.
      this.#state.flushed(recoveryPoint)
      throw error
    })
  }

  /** The batches that will replace the removed ones are not compacted yet. */
  async #lowerCleaned(offset: number): Promise<void> {
    const { cleanedTo } = this.#state
    if (offset >= cleanedTo) return
    this.#state.cleaned(offset)
    await this.#environment.checkpointCleanerOffsets().catch((error: unknown) => {
      this.#state.cleaned(cleanedTo)
      throw error
    })
  }

  async #truncate(change: () => Promise<void>): Promise<void> {
    this.#requireOnline()
    await this.#whileBlocked('the log is being cut', async () => {
      await this.#writer?.idle()
      await this.change(change)
    })
    this.#reader.forget()
  }

  async #whileBlocked(reason: string, change: () => Promise<void>): Promise<void> {
    this.#state.block(reason)
    try {
      await change()
    } finally {
      this.#state.unblock(reason)
    }
  }

  /**
   * Advances the log start past the expired segments, in memory, so that many logs can share the
   * checkpoint. Returns whether segments wait for `applyRetention`. Ends early when
   * `shouldContinue` returns false.
   */
  async expireSegments(shouldContinue: () => boolean): Promise<boolean> {
    this.#requireOnline()
    // This first pass may read old files to find their timestamps. It runs outside the queue,
    // because it can take long and must not delay other changes. An error will occur again below.
    const nowMs = this.#environment.clock.nowMs()
    const first = await decideRetention(this.#state, nowMs, shouldContinue).catch(() => null)
    if (first?.overdue !== undefined) this.onOverdue?.(first.overdue)
    if (first?.count === 0 || !shouldContinue()) return false
    return this.change(() =>
      this.#withOld(({ count }) => {
        if (count > 0) this.#state.advanceStart(endOf(this.#state, count - 1))
        return count > 0
      }),
    )
  }

  /**
   * Deletes segments that have expired or are below the log start, and returns their number. Also
   * deletes stray producer snapshots.
   */
  async applyRetention(): Promise<number> {
    this.#requireOnline()
    return this.change(async () => {
      const count = await this.#withOld((old) => this.#deleteOld(old))
      await this.#deleteStraySnapshots()
      return count
    })
  }

  /** Each shutdown leaves a snapshot within a segment. A start reads only the latest. */
  async #deleteStraySnapshots(): Promise<void> {
    const { segments, snapshots, blocked } = this.#state
    if (blocked !== null) return
    const isStray = (offset: number) => segments.at(segments.indexFor(offset)).baseOffset !== offset
    await snapshots.removeAt(new Set(snapshots.offsets.slice(0, -1).filter(isStray)))
  }

  /** Calls `use` with the segments that may go, before an append can change that. */
  async #withOld<T>(use: (old: RetentionDecision) => T | Promise<T>): Promise<T> {
    const state = this.#state
    const { nextOffset, segments } = state
    const active = segments.count - 1
    const { count, reason } = await decideRetention(state, this.#environment.clock.nowMs())
    if (state.blocked !== null) return use({ count: 0, reason })
    // Batches in progress, or appended since the decision, are not old, even if committed by now.
    const isAtRest = state.nextOffset === nextOffset && nextOffset === state.highWatermark
    return use({ count: isAtRest ? count : Math.min(count, active), reason })
  }

  async #deleteOld({ count, reason }: RetentionDecision): Promise<number> {
    const state = this.#state
    if (count === 0) return 0
    const saving = state.config.tiering && this.#saveProducersAt(endOf(state, count - 1))
    // The log continues in a new segment.
    if (count === state.segments.count) this.roll(this.#environment.clock.nowMs(), state.nextOffset)
    const removed = state.segments.removeFirst(count)
    state.advanceStart(state.segments.first.baseOffset)
    this.#reader.forget()
    const { topic, partition } = state.identity
    const fields = {
      topic,
      partition,
      segments: count,
      logStartOffset: state.wholeStartOffset,
      ...(state.tiered && { localStartOffset: state.logStartOffset }),
      reason,
    }
    this.#environment.logger.info(fields, 'old segments are deleted')
    if (saving) await saving
    await this.#saveLogStart()
    for (const segment of removed) {
      await segment.markDeleted()
      // One by one: if a power loss left a gap between segments, recovery would end the log there.
      await this.#environment.context.files.disk.syncDirectory(state.identity.directory)
    }
    await state.snapshots.removeBelow(state.segments.first.baseOffset)
    this.removeLater(removed)
    // An idle tiered log is usually empty, and not only a checkpoint should know where it ends.
    if (state.tiered) await state.segments.first.make()
    return count
  }

  /**
   * Segments leave a tiered log while their producers may still retry, and then no recovery could
   * rebuild this snapshot. Call while the log still has them. A full disk or a damaged segment must
   * not prevent their deletion.
   */
  async #saveProducersAt(offset: number): Promise<void> {
    const state = this.#state
    try {
      const isAtEnd = offset === state.nextOffset
      const producers = isAtEnd
        ? state.producers
        : await producersAt(state, this.#environment, offset)
      await state.snapshots.write(offset, encodeSnapshot(producers.entries()), 'durable')
    } catch (error) {
      const { directory } = state.identity
      this.#environment.logger.warn({ directory, error }, 'saving the producers of a log failed')
    }
  }

  /**
   * A full disk has no room for the checkpoint until segments are deleted. Then the name of the
   * first segment tells where the log begins.
   */
  async #saveLogStart(): Promise<void> {
    const { logStartOffset, isStartLowered } = this.#state
    if (logStartOffset === this.#savedLogStart && !isStartLowered) return
    try {
      await this.#checkpointLogStart()
    } catch (error) {
      if (!isDiskFull(error)) throw error
      this.#environment.noteFull(error)
      await this.#state.segments.first.make()
      await this.#environment.context.files.disk.syncDirectory(this.#state.identity.directory)
    }
  }

  removeLater(removed: readonly Segment[]): void {
    const delayMs = this.#state.config.fileDeleteDelayMs
    this.#reader.forget()
    for (const segment of removed) this.#leaving.add(segment)
    this.#background.later('removing old segments', delayMs, async () => {
      for (const segment of removed) {
        await this.#environment.segmentRemovals.run(() => segment.remove())
        this.#leaving.delete(segment)
      }
    })
  }

  async deleteRecords(beforeOffset: number): Promise<number> {
    this.#requireOnline()
    // An earlier request may have advanced the start, with a checkpoint that failed or is pending.
    if (this.#state.advanceStart(beforeOffset) || beforeOffset > this.#savedLogStart) {
      await this.#guard(() => this.#checkpointLogStart())
    }
    return this.#state.logStartOffset
  }

  /** Closes the log, leaving its files so that the next start need not scan them. */
  async close(): Promise<void> {
    this.#state.block('the log is closed')
    await this.#writer?.idle()
    await this.#startedBackground?.stop()
    await this.#tasks.run(async () => {
      const { segments, snapshots, producers, logEndOffset } = this.#state
      try {
        if (this.#environment.online) {
          await segments.active.freeze()
          await this.#flusher.flushTo(logEndOffset)
          await segments.active.seal()
          await this.#flusher.saveEpochsBelow(logEndOffset)
          this.#state.flushed(logEndOffset)
          if (!snapshots.offsets.includes(logEndOffset) && logEndOffset > 0) {
            await snapshots.write(logEndOffset, encodeSnapshot(producers.entries()), 'durable')
          }
        }
      } finally {
        for (const segment of segments.all) await segment.close()
      }
    })
  }

  /** Closes the files of a deleted log for good. */
  async retire(): Promise<void> {
    this.#state.block('the log is deleted')
    await this.#writer?.idle()
    await this.#startedBackground?.stop()
    await this.#tasks.run(async () => {
      for (const segment of [...this.#state.segments.all, ...this.#leaving]) await segment.retire()
    })
  }

  #requireOnline(): void {
    if (!this.#environment.online) {
      throw storageError(`the log directory of ${this.#state.identity.directory} is offline`)
    }
  }

  /** Runs a change of the log's files after the earlier ones. */
  change<T>(work: () => Promise<T>): Promise<T> {
    return this.#guard(() => this.#tasks.run(work))
  }

  /** Like `change`, for work that also uses other disks: the caller handles its errors. */
  runExclusively<T>(work: () => Promise<T>): Promise<T> {
    return this.#tasks.run(work)
  }

  /** A disk error takes the directory offline, unless the disk is full. */
  async #guard<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (error) {
      if (error instanceof BrokerError) throw error
      if (isDiskFull(error)) this.#environment.noteFull(error)
      else this.#environment.fail(error)
      throw storageError(`upkeep of ${this.#state.identity.directory} failed`, error)
    }
  }
}

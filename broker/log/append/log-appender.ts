// Appends batches to a log: checks them, assigns offsets and adds them to the active segment, all
// synchronously. Then the writer writes them to the file, and they become readable. A failed write
// undoes everything after the log's end.

import {
  baseOffset,
  batchSize,
  hasLogAppendTime,
  isControl,
  isPlain,
  lastOffset,
  lastOffsetDelta,
  leaderEpoch,
  maxTimestamp,
  noProducerId,
  producerId,
  recordCount,
  setBaseOffset,
  setLeaderEpoch,
} from '@samsa/proto/record/batch'
import { batchSizeAt, checkCrc } from '@samsa/proto/record/batches'
import { latestTimestampWithin } from '@samsa/proto/record/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { isDiskFull } from '../../disk/disk-errors.ts'
import { assert } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { inlineDecompressedBytesMax, relativeOffsetMax } from '../limits.ts'
import type { LogEnvironment } from '../log-environment.ts'
import { noRoomError, storageError, throwAsBrokerError } from '../log-errors.ts'
import type { LogState } from '../log-state.ts'
import type { Append, AppendOptions, WrittenBatches } from '../partition-log.ts'
import type { ProducerBatch } from '../producer/producer-entry.ts'
import type { BatchFacts, Segment } from '../segment/segment.ts'
import { type BatchCheck, checkBatch, checkSmallBatch } from './batch-check.ts'
import { LogWriter, type WriteCycle, type WriteHost } from './log-writer.ts'
import { alreadyWritten, type PendingWrite } from './pending-write.ts'

/** The file operations that appends trigger. */
export interface AppendMaintenance {
  /** Creates the next segment and closes the previous one in the background. */
  roll(nowMs: number, baseOffset: number): Segment
  /** Writes what must precede a batch, such as its leader epoch; undefined if there is nothing. */
  beforeWrite(cycle: WriteCycle): Promise<void> | undefined
  /** Syncs the segment if flush.messages requires it; undefined if not. */
  syncAfter(cycle: WriteCycle): Promise<void> | undefined
  onPublished(cycle: WriteCycle): void
  /** Undoes what is after the log's end, after a write to a full disk. */
  rollBack(): Promise<void>
}

export class LogAppender implements WriteHost {
  readonly writer: LogWriter
  onWritten: ((batches: WrittenBatches) => void) | null = null
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #maintenance: AppendMaintenance
  /** Whether followers may have batches beyond the log's end. */
  #isSentAhead = false

  constructor(state: LogState, environment: LogEnvironment, maintenance: AppendMaintenance) {
    this.#state = state
    this.#environment = environment
    this.#maintenance = maintenance
    this.writer = new LogWriter(this, environment.writeScheduler)
  }

  append(bytes: Buffer, options: AppendOptions): Append {
    this.#requireWritable()
    const { origin, leaderEpoch: epoch } = options
    const state = this.#state
    const nowMs = this.#appendMs()
    const isCopy = options.isBackground === true
    const isOwn = isCopy || options.afterSerial !== undefined
    // The size of a dead letter was accepted with its record, and its writer has the limits.
    const isLetter = isCopy && state.config.takesDeadLetters
    const config = isLetter ? { ...state.config, maxMessageBytes: 2 ** 31 - 1 } : state.config
    const check = {
      origin,
      config,
      nowMs,
      isCopy,
      isOwn,
      hold: options.hold,
      author: options.author,
    }
    const batch = checked(bytes, check, options.check)
    // The cluster's own producers are exempt from the memory limit: they are few and must not
    // stall.
    if (origin === 'client' && !isOwn) this.requireRoomFor(producerId(batch, 0))
    const offset = state.nextOffset
    const duplicate = state.producers.check(batch, origin, offset, options)
    if (duplicate !== undefined) return this.#duplicate(duplicate)
    if (isControl(batch, 0) && state.producers.isRepeatedMarker(batch)) return this.#repeated()
    options.admit?.(batch, offset)
    setBaseOffset(batch, 0, offset)
    setLeaderEpoch(batch, 0, epoch)
    // The check has corrected the timestamp in the header.
    const write = this.#add(batch, 0, batch.length, { nowMs, latest: maxTimestamp(batch, 0) })
    if (options.isBackground === true) this.writer.sliceLast()
    return new Appended(write, {
      baseOffset: offset,
      lastOffset: state.nextOffset - 1,
      // The time of the check, which may have been earlier, in another thread.
      logAppendTimeMs: hasLogAppendTime(batch, 0) ? Number(maxTimestamp(batch, 0)) : -1,
      logStartOffset: state.wholeStartOffset,
      duplicate: false,
    })
  }

  #appendMs(): number {
    const { clock } = this.#environment
    // Delays count from the append, and may end on a node with another clock.
    const { holdsRecords } = this.#state.config
    return holdsRecords && clock.latestMs !== undefined ? clock.latestMs() : clock.nowMs()
  }

  #duplicate(batch: ProducerBatch): Append {
    const { config, logEndOffset, wholeStartOffset: logStartOffset } = this.#state
    const isWritten = batch.lastOffset < logEndOffset
    // Writes complete in order, so the last queued one covers the original batch.
    return new Appended(isWritten ? alreadyWritten : this.#lastWrite(), {
      baseOffset: batch.lastOffset - batch.offsetDelta,
      lastOffset: batch.lastOffset,
      logAppendTimeMs:
        config.messageTimestampType === 'LogAppendTime' ? Number(batch.timestamp) : -1,
      logStartOffset,
      duplicate: true,
    })
  }

  /** A repeated marker is committed when everything in the log now is committed. */
  #repeated(): Append {
    const { nextOffset, logStartOffset } = this.#state
    return new Appended(this.#lastWrite(), {
      baseOffset: nextOffset - 1,
      lastOffset: nextOffset - 1,
      logAppendTimeMs: -1,
      logStartOffset,
      duplicate: true,
    })
  }

  /** The last queued write; a completed one if nothing is queued. */
  #lastWrite(): PendingWrite {
    return this.writer.lastWrite ?? alreadyWritten
  }

  appendAsFollower(records: Buffer): Append {
    this.#requireWritable()
    const state = this.#state
    this.#checkReplicated(records)
    const nowMs = this.#environment.clock.nowMs()
    const firstOffset = state.nextOffset
    let write = alreadyWritten
    for (let at = 0; at < records.length; at += batchSize(records, at)) {
      const latest = latestTimestampWithin(records, at, inlineDecompressedBytesMax)
      write = this.#add(records, at, batchSize(records, at), { nowMs, latest })
    }
    return new Appended(write, {
      baseOffset: firstOffset,
      lastOffset: state.nextOffset - 1,
      logAppendTimeMs: -1,
      logStartOffset: state.logStartOffset,
      duplicate: false,
    })
  }

  /**
   * Checks all batches before any is appended: valid, complete, and in order from the log's end on.
   * Gaps are allowed.
   */
  #checkReplicated(records: Buffer): void {
    let expected = this.#state.nextOffset
    try {
      for (let at = 0; at < records.length;) {
        const size = batchSizeAt(records, at)
        const first = size === 0 ? -1 : baseOffset(records, at)
        if (first < expected || lastOffsetDelta(records, at) < 0) {
          throw new BrokerError(
            'CORRUPT_MESSAGE',
            `a replicated batch at byte ${at} has offset ${first}, ${expected} was expected`,
          )
        }
        checkCrc(records, at)
        expected = lastOffset(records, at) + 1
        at += size
      }
    } catch (error) {
      throwAsBrokerError(error)
    }
  }

  /** Throws a BrokerError if the producer is new in this log and the node has no memory for it. */
  requireRoomFor(id: number): void {
    if (id === noProducerId || this.#state.producers.isCounted(id)) return
    if (this.#environment.admitProducer()) return
    // All clients retry this error, and in order.
    throw new BrokerError(
      'NOT_ENOUGH_REPLICAS',
      `the broker has no memory for producer ${id}, which is new in this partition: see its log`,
    )
  }

  #requireWritable(): void {
    const { identity, blocked } = this.#state
    if (!this.#environment.online)
      throw storageError(`the log directory of ${identity.directory} is offline`)
    if (blocked !== null) throw storageError(`${identity.directory}: ${blocked}`)
    const { fullReason } = this.#environment
    if (fullReason !== null) throw noRoomError(fullReason)
  }

  /**
   * Adds a batch that has its offset and epoch. `latest` is the largest timestamp of its records,
   * null if unknown.
   */
  #add(
    buffer: Buffer,
    at: number,
    size: number,
    { nowMs, latest }: { readonly nowMs: number; readonly latest: Timestamp | null },
  ): PendingWrite {
    const state = this.#state
    const last = lastOffset(buffer, at)
    // Checked before any state changes.
    assert(last >= state.nextOffset, () => `a batch ends at ${last}, before ${state.nextOffset}`)
    const facts: BatchFacts = {
      sizeBytes: size,
      lastOffset: last,
      maxTimestamp: maxTimestamp(buffer, at),
    }
    const { active } = state.segments
    const segment = active.mustRoll(facts, nowMs, state.config)
      ? this.#maintenance.roll(
          nowMs,
          Math.max(active.nextBaseOffset(state.nextOffset), last - relativeOffsetMax),
        )
      : active
    const epoch = leaderEpoch(buffer, at)
    if (epoch > state.epochs.latest) state.epochs.assign(epoch, baseOffset(buffer, at))
    const position = segment.add(buffer, at, size, state.config.indexIntervalBytes, latest)
    const aborted = state.producers.apply(buffer, at, nowMs)
    if (aborted !== null) segment.transactionIndex.append(aborted)
    const count = recordCount(buffer, at)
    if (count !== last + 1 - state.nextOffset || !isPlain(buffer, at)) state.plainFrom = last + 1
    state.assigned(last + 1)
    const bytes = size === buffer.length ? buffer : buffer.subarray(at, at + size)
    return this.writer.add(segment, position, bytes, count, last + 1)
  }

  beforeWrite(cycle: WriteCycle): Promise<void> | undefined {
    return this.#maintenance.beforeWrite(cycle)
  }

  beforePublish(cycle: WriteCycle): Promise<void> | undefined {
    const syncing = this.#maintenance.syncAfter(cycle)
    // Saving a new epoch needs room on the disk, so its first write may yet be undone.
    if (syncing !== undefined && this.#state.epochs.isSavedBelow(cycle.endOffset)) {
      this.#isSentAhead = this.onWritten !== null
      this.#reportWritten(cycle)
    }
    return syncing
  }

  publish(cycle: WriteCycle): void {
    this.#state.published(cycle.endOffset)
    this.#environment.noteWritten(cycle.bytes)
    this.#maintenance.onPublished(cycle)
    this.#isSentAhead = false
    this.#reportWritten(cycle)
  }

  #reportWritten({ endOffset, buffers, bytes }: WriteCycle): void {
    const [first] = buffers
    if (this.onWritten === null || first === undefined) return
    this.onWritten({ baseOffset: baseOffset(first, 0), endOffset, buffers, bytes })
  }

  async fail(cause: unknown): Promise<never> {
    const { identity } = this.#state
    // Followers could not tell batches that are undone from the next ones, with the same offsets
    // and leader epoch.
    if (isDiskFull(cause) && this.#environment.online && !this.#isSentAhead) {
      this.#environment.noteFull(cause)
      await this.#maintenance.rollBack()
      throw noRoomError(identity.directory, cause)
    }
    this.#environment.fail(cause)
    throw storageError(`writing to ${identity.directory} failed`, cause)
  }
}

function checked(batch: Buffer, check: BatchCheck, how: AppendOptions['check']): Buffer {
  if (how === 'done') return batch
  return how === 'small' ? checkSmallBatch(batch, check) : checkBatch(batch, check)
}

interface AppendedFields {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  readonly duplicate: boolean
}

/** The result of an append: its offsets, and the write that it is part of. */
export class Appended implements Append {
  readonly write: PendingWrite
  readonly baseOffset: number
  readonly lastOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  readonly duplicate: boolean

  constructor(write: PendingWrite, fields: AppendedFields) {
    this.write = write
    this.baseOffset = fields.baseOffset
    this.lastOffset = fields.lastOffset
    this.logAppendTimeMs = fields.logAppendTimeMs
    this.logStartOffset = fields.logStartOffset
    this.duplicate = fields.duplicate
  }

  get written(): Promise<void> {
    return this.write.promise
  }
}

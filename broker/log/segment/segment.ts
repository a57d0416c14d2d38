// One segment of a log: its files, its indexes and statistics of its batches. Tracks the size
// assigned to it and the size written; log-writer.ts writes the bytes, and segment-scan.ts reads
// them for recovery.

import {
  baseOffset,
  batchHeaderBytes,
  batchSize,
  isControl,
  isHolding,
  lastOffset,
  maxTimestamp,
  recordCount,
} from '@samsa/proto/record/batch'
import { latestTimestamp } from '@samsa/proto/record/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { isUnreadable } from '../../disk/disk-errors.ts'
import type { TimeIndexEntry } from '../index/time-index.ts'
import type { SegmentNames } from '../lifecycle/log-listing.ts'
import type { LogConfig } from '../log-config.ts'
import type { DecompressBatch } from '../partition-log.ts'
import { latestTimes } from '../read/hidden-times.ts'
import { type SegmentContext, SegmentFiles } from './segment-files.ts'

export interface SegmentCreation {
  readonly createdMs: number
  /** Subtracted from segment.ms, so that segments created together do not roll together. */
  readonly jitterMs: number
}

/** The properties that decide whether a batch still fits into the segment. */
export interface BatchFacts {
  readonly sizeBytes: number
  readonly lastOffset: number
  readonly maxTimestamp: Timestamp
}

/** The batches of a segment up to some position, and their index entries. */
export interface SegmentPrefix {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly offsetEntries: number
  readonly timeEntries: number
  readonly transactionEntries: number
}

export class Segment extends SegmentFiles {
  /**
   * Replaced at each `truncate`, so that earlier copies of the segment can be recognised as
   * outdated.
   */
  content: object = {}
  /** Bytes of all batches assigned to the segment. */
  sizeBytes = 0
  /** Readable bytes; less than sizeBytes while a write is in progress. */
  writtenBytes = 0
  /** Bytes known to be on the device. */
  syncedBytes = 0
  /** Another process may still append to it (shared-segments.ts), so it gets no more batches. */
  isShared = false
  /**
   * From this position on, every offset is known to have a record visible to consumers. Covers only
   * batches that this process added.
   */
  plainFrom = Number.POSITIVE_INFINITY
  /** From this position on, the batches that this process added have no transaction markers. */
  markersEnd = 0
  /** The offset after the last added batch; -1 if that is not the segment's last one. */
  #addedUpTo = -1
  /** The offset after the last batch that a truncation has kept; null if there is none. */
  #keptUpTo: number | null = null
  #createdMs: number
  readonly #jitterMs: number
  /**
   * Timestamp of the first batch, from which segment.ms counts. Null for an empty segment, or
   * before it is first needed.
   */
  #firstTimestamp: Timestamp | null = null
  #maxTimestamp: TimeIndexEntry | null = null
  /**
   * The largest record timestamp, if it exceeds those in the time index, which may rely on wrong
   * headers of compressed batches.
   */
  #hidden: TimeIndexEntry | null = null
  /** Up to this position, the batches have yet to be searched for such timestamps. */
  #doubtfulBytes = 0
  #bytesSinceIndexEntry = 0
  #isSealed = false

  constructor(
    context: SegmentContext,
    directory: string,
    firstOffset: number,
    creation: SegmentCreation,
    nameEnd = '',
  ) {
    super(context, directory, firstOffset, nameEnd)
    this.#createdMs = creation.createdMs
    this.#jitterMs = creation.jitterMs
  }

  /** When it was created, loaded or emptied. */
  get createdMs(): number {
    return this.#createdMs
  }

  /**
   * Takes the sizes from the existing files, and the timestamps from the time index: correct for a
   * segment that was closed properly. Does not open them, because the cleaner may discard it.
   */
  async load(): Promise<void> {
    this.#loaded(await this.file.sizeBytes())
    await this.offsetIndex.entries.load()
    await this.timeIndex.load()
    await this.transactionIndex.load()
  }

  /** Like `load`, but asks the disk only about the files that exist. */
  async loadKnown({ offsetIndex, timeIndex, transactionIndex }: SegmentNames): Promise<void> {
    // The loader reads the file next, so opening it here saves a call.
    this.#loaded(await this.file.use((file) => file.sizeBytes()))
    if (offsetIndex !== null) await this.offsetIndex.entries.load()
    if (timeIndex !== null) await this.timeIndex.load()
    if (transactionIndex !== null) await this.transactionIndex.load()
  }

  #loaded(sizeBytes: number): void {
    this.sizeBytes = sizeBytes
    this.writtenBytes = sizeBytes
    this.syncedBytes = sizeBytes
    this.#doubtfulBytes = sizeBytes
    this.#isSealed = true
  }

  /** Prepares a loaded segment for appends. */
  async activate(): Promise<void> {
    this.#isSealed = false
    await this.offsetIndex.entries.thaw()
    await this.timeIndex.entries.thaw()
    this.#maxTimestamp = await this.timeIndex.last()
    this.#firstTimestamp = await this.#readFirstTimestamp()
  }

  /** Null for a segment without batches. */
  async firstTimestamp(): Promise<Timestamp | null> {
    this.#firstTimestamp ??= await this.#readFirstTimestamp()
    return this.#firstTimestamp
  }

  async #readFirstTimestamp(): Promise<Timestamp | null> {
    if (this.writtenBytes < batchHeaderBytes) return null
    const header = Buffer.allocUnsafe(batchHeaderBytes)
    await this.file.use((file) => file.read(header, 0, batchHeaderBytes, 0))
    return maxTimestamp(header, 0)
  }

  /** The largest timestamp and the last offset of its batch; null if no batch has a timestamp. */
  async largestTimestamp(): Promise<TimeIndexEntry | null> {
    const known = this.#maxTimestamp ?? (await this.timeIndex.last())
    const hidden = this.#hidden
    return hidden !== null && hidden.timestamp > (known?.timestamp ?? -1) ? hidden : known
  }

  /** The time from which retention.ms counts. */
  async retentionTimestamp(): Promise<Timestamp> {
    const largest = await this.largestTimestamp()
    return largest !== null && largest.timestamp >= 0 ? largest.timestamp : this.writtenMs()
  }

  async writtenMs(): Promise<number> {
    const status = await this.disk.status(this.file.path)
    return status?.modifiedMs ?? this.#createdMs
  }

  /** Whether it has a record with at least this timestamp that its time index lacks. */
  async hidesSince(timestamp: Timestamp, decompressBatch?: DecompressBatch): Promise<boolean> {
    if (this.#doubtfulBytes > 0) {
      // Records are very unlikely to be newer than the file's modification time.
      if ((await this.writtenMs()) < timestamp) return false
      await this.#findHidden(decompressBatch)
    }
    return this.#hidden !== null && this.#hidden.timestamp >= timestamp
  }

  async #findHidden(decompressBatch: DecompressBatch | undefined): Promise<void> {
    const { content } = this
    let largest = await this.largestTimestamp()
    const known = largest
    const to = this.writtenBytes
    const scan = latestTimes({
      file: this.file,
      to,
      nextOffset: this.baseOffset,
      decompressBatch,
      onBatch: (timestamp, offset) => {
        if (timestamp > (largest?.timestamp ?? -1)) largest = { timestamp, offset }
      },
    })
    try {
      await scan
    } catch (error) {
      // Records behind an unreadable sector are ignored here; the scrubber handles the damage.
      if (!(error instanceof Error && isUnreadable(error))) throw error
    }
    // It may have been truncated or written to meanwhile.
    if (this.content !== content) return
    if (largest !== known) this.#hidden = largest
    if (this.#doubtfulBytes <= to) this.#doubtfulBytes = 0
  }

  /** Whether a batch must go into a new segment. */
  mustRoll(batch: BatchFacts, now: number, config: LogConfig): boolean {
    if (!this.offsetIndex.canHold(batch.lastOffset)) return true
    if (this.sizeBytes === 0) return false
    if (this.isShared) return true
    return (
      this.sizeBytes > config.segmentBytes - batch.sizeBytes ||
      this.offsetIndex.isFull(config.segmentIndexBytes) ||
      this.timeIndex.isFull(config.segmentIndexBytes) ||
      this.#waitedMs(batch.maxTimestamp, now) > longestMs(config) - this.#jitterMs
    )
  }

  /**
   * The base offset for the next segment. A truncation may leave the log's end beyond the last
   * batch, and a recovery would take a gap between segments for lost batches.
   */
  nextBaseOffset(nextOffset: number): number {
    return this.#addedUpTo < 0 ? (this.#keptUpTo ?? nextOffset) : nextOffset
  }

  /**
   * The segment's age, to compare with segment.ms. Timestamps ahead of the clock, such as those in
   * nanoseconds, are ignored.
   */
  #waitedMs(batchMaxTimestamp: Timestamp, now: number): number {
    const first = this.#firstTimestamp ?? -1
    if (first < 0 || first > now) return now - this.#createdMs
    return Number(batchMaxTimestamp > now ? now : batchMaxTimestamp) - Number(first)
  }

  /**
   * Adds a batch at the segment's end; returns its position in the file. `latest` is the largest
   * timestamp of its records, null if determining it takes too long.
   */
  add(
    batch: Buffer,
    at: number,
    size: number,
    indexIntervalBytes: number,
    latest: Timestamp | null = latestTimestamp(batch, at),
  ): number {
    const position = this.sizeBytes
    if (latest === null) this.#doubtfulBytes = position + size
    const timestamp = latest ?? maxTimestamp(batch, at)
    const last = lastOffset(batch, at)
    if (position === 0) this.#firstTimestamp = timestamp
    if (timestamp > (this.#maxTimestamp?.timestamp ?? -1)) {
      this.#maxTimestamp = { timestamp, offset: last }
    }
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(last, position)
      if (this.#maxTimestamp !== null) this.timeIndex.append(this.#maxTimestamp)
      this.#bytesSinceIndexEntry = 0
    }
    this.#bytesSinceIndexEntry += size
    this.sizeBytes = position + size
    this.#notePlain(batch, at, position)
    return position
  }

  #notePlain(batch: Buffer, at: number, position: number): void {
    const first = baseOffset(batch, at)
    const next = lastOffset(batch, at) + 1
    if (recordCount(batch, at) !== next - first || isHolding(batch, at)) {
      this.plainFrom = this.sizeBytes
    } else if (first !== this.#addedUpTo) {
      this.plainFrom = position
    }
    if (isControl(batch, at)) this.markersEnd = this.sizeBytes
    this.#addedUpTo = next
  }

  /** Ends appends: adds the largest timestamp to the time index and writes the indexes. */
  async freeze(): Promise<void> {
    if (this.#maxTimestamp !== null) this.timeIndex.append(this.#maxTimestamp)
    await this.offsetIndex.entries.freeze()
    await this.timeIndex.entries.freeze()
    await this.transactionIndex.writeAll()
  }

  /** Forces the written bytes to the device, without the indexes. */
  async sync(): Promise<void> {
    const written = this.writtenBytes
    if (this.syncedBytes >= written) return
    await this.file.use((file) => file.sync())
    this.syncedBytes = written
  }

  /** Whether the indexes are complete and on the device, so that a restart may trust them. */
  get isSealed(): boolean {
    return this.#isSealed
  }

  /** Like `freeze`, and forces the indexes to the device. */
  async seal(): Promise<void> {
    await this.freeze()
    await this.syncIndexes()
    this.#isSealed = true
  }

  /** Clears the indexes and statistics, to be rebuilt by a scan with `add`. */
  async reset(): Promise<void> {
    this.#isSealed = false
    await this.offsetIndex.entries.truncate(0)
    await this.timeIndex.truncate(0)
    await this.transactionIndex.truncate(0)
    await this.timeIndex.last()
    this.sizeBytes = 0
    this.#firstTimestamp = null
    this.#maxTimestamp = null
    this.#bytesSinceIndexEntry = 0
    this.#hidden = null
    this.#doubtfulBytes = 0
  }

  /** The batches so far. Adds their largest timestamp to the time index, for `resetTo`. */
  markPrefix(): SegmentPrefix {
    if (this.#maxTimestamp !== null) this.timeIndex.append(this.#maxTimestamp)
    return {
      baseOffset: this.baseOffset,
      sizeBytes: this.sizeBytes,
      offsetEntries: this.offsetIndex.entries.count,
      timeEntries: this.timeIndex.entries.count,
      transactionEntries: this.transactionIndex.count,
    }
  }

  /** Like `reset`, for a scan that begins after the prefix. */
  async resetTo(prefix: SegmentPrefix): Promise<void> {
    // By count, because a crash may have left any bytes behind these entries.
    await this.offsetIndex.entries.truncate(prefix.offsetEntries)
    await this.timeIndex.truncate(prefix.timeEntries)
    await this.transactionIndex.truncate(prefix.transactionEntries)
    this.#loaded(prefix.sizeBytes)
    await this.activate()
  }

  /**
   * Truncates the file and indexes, ready for appends. `position` is the start of the batch that
   * contains `offset`, or the file's end.
   */
  async truncate(offset: number, position: number, now: number): Promise<void> {
    this.#isSealed = false
    this.content = {}
    // Set together with `content`, or a move to another directory would copy the bytes being
    // removed and take them for the new content.
    this.writtenBytes = position
    await this.offsetIndex.truncateTo(offset)
    await this.timeIndex.truncateTo(offset)
    await this.transactionIndex.truncateTo(offset)
    await this.file.truncate(position)
    this.#addedUpTo = -1
    this.sizeBytes = position
    this.syncedBytes = position
    this.#bytesSinceIndexEntry = 0
    this.#hidden = null
    this.#doubtfulBytes = position
    if (position === 0) {
      this.#createdMs = now
      if (this.isShared) await this.recreate()
    }
    this.#firstTimestamp = await this.#readFirstTimestamp()
    await this.#readLastBatches()
  }

  /**
   * Finds where the batches end, and the largest timestamp: the time index covers the batches up
   * to the last entry of the offset index, so the later ones are read.
   */
  async #readLastBatches(): Promise<void> {
    let keptUpTo: number | null = null
    let largest = await this.timeIndex.last()
    const from = await this.offsetIndex.positionAtMost(this.writtenBytes - 1)
    const header = Buffer.allocUnsafe(batchHeaderBytes)
    for (let at = from; at + batchHeaderBytes <= this.writtenBytes;) {
      await this.file.use((file) => file.read(header, 0, batchHeaderBytes, at))
      const timestamp = maxTimestamp(header, 0)
      if (timestamp > (largest?.timestamp ?? -1))
        largest = { timestamp, offset: lastOffset(header, 0) }
      keptUpTo = lastOffset(header, 0) + 1
      at += Math.max(batchHeaderBytes, batchSize(header, 0))
    }
    this.#keptUpTo = keptUpTo
    this.#maxTimestamp = largest
  }

  /** Truncates a closed segment after its last batch. */
  async truncateTail(position: number): Promise<void> {
    await this.file.truncate(position)
    this.sizeBytes = position
    this.writtenBytes = position
    this.syncedBytes = position
  }

  /** Replaces an empty file, which another process may have open, by a new one. */
  async recreate(): Promise<void> {
    await this.file.close()
    await this.disk.remove(this.file.path)
    await this.make()
    this.isShared = false
  }
}

/**
 * The log rolls at least every max.compaction.lag.ms, because the active segment is not compacted.
 */
function longestMs({ cleanupPolicy, segmentMs, maxCompactionLagMs }: LogConfig): number {
  return cleanupPolicy.compact ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs
}

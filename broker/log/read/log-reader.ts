// Reads a log across its segments: records by offset, the aborted transactions of a range, offsets
// by timestamp.

import {
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchSize,
  lastOffset,
} from '@samsa/proto/record/batch'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import type { AbortedTxn } from '../index/transaction-index.ts'
import type {
  Excerpt,
  LogRange,
  LogRead,
  RangeOptions,
  ReadOptions,
  TailOptions,
} from '../partition-log.ts'
import { overlapsNext } from '../segment/batch-order.ts'
import type { Segment } from '../segment/segment.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import { findRange } from '../segment/segment-range.ts'
import { behindSegment, readSegment, type SegmentRead } from '../segment/segment-reader.ts'
import { readTail } from '../segment/segment-tail.ts'
import { abortedSince, readForConsumer, type StoredRead } from './consumer-reader.ts'
import { withoutHeld } from './held-records.ts'
import { ReadHints } from './read-hints.ts'
import { type FoundRecord, firstRecordSince, type TimestampSearch } from './time-lookup.ts'
import { UnseenRuns } from './unseen-runs.ts'

/** With the default index.interval.bytes, each batch starts this close to an index entry. */
const searchedBytes = 4096 + batchHeaderBytes
const allocateNew = (size: number): Buffer => Buffer.allocUnsafe(size)
const noRecords = Buffer.alloc(0)
const noAborted: readonly AbortedTxn[] = []

type Order = Pick<LogRead, 'isOutOfOrder'>

export class LogReader {
  readonly #segments: SegmentList
  #hints = new ReadHints()
  #unseen = new UnseenRuns()

  constructor(segments: SegmentList) {
    this.#segments = segments
  }

  /**
   * Discards the remembered positions after the segments changed. Reads in progress update the old
   * ones.
   */
  forget(): void {
    this.#hints = new ReadHints()
    this.#unseen = new UnseenRuns()
  }

  /** `upTo` must not exceed the log's end. */
  async read(options: ReadOptions): Promise<LogRead> {
    if (options.forConsumer === true) {
      return readForConsumer((stored) => this.readStored(stored), this.#unseen, options)
    }
    const { records, nextOffset, aborted, isOutOfOrder } = await this.readStored(options)
    const read = { records, nextOffset, abortedTransactions: abortedSince(records, aborted) }
    return isOutOfOrder === true ? { ...read, isOutOfOrder } : read
  }

  readTail(options: TailOptions): LogRead | null {
    return readTail(this.#segments.active, this.#hints, options)
  }

  findRange(options: RangeOptions): Promise<LogRange | null> | null {
    const { offset, maxBytes, upTo, through } = options
    const segments = this.#segments.all.slice(this.#segments.indexFor(offset))
    const [segment] = segments
    if (segment === undefined) return null
    const hasAborted = options.abortedTransactions
      ? async (to: number) => (await abortedWithin(segments, offset, to)).length > 0
      : null
    return findRange(segment, this.#hints, { offset, maxBytes, upTo, through, hasAborted })
  }

  async readExcerpt(excerpt: Excerpt): Promise<Buffer | null> {
    const segment = this.#segments.all[this.#segments.indexFor(excerpt.lastOffset)]
    return segment === undefined ? null : readExcerpt(segment, excerpt)
  }

  async readStored(options: ReadOptions): Promise<StoredRead & Order> {
    // One snapshot of the list for both the records and the aborted transactions: retention may
    // remove segments meanwhile.
    const segments = this.#segments.all.slice(this.#segments.indexFor(options.offset))
    const found = options.offset < options.upTo ? await this.#readRecords(segments, options) : null
    const records = found?.records ?? noRecords
    const nextOffset = found?.nextOffset ?? options.offset
    const aborted = options.abortedTransactions
      ? await abortedWithin(segments, options.offset, nextOffset)
      : null
    const hasEmpty = found?.hasEmpty ?? false
    if (found?.hasHeld !== true || options.forConsumer !== true) {
      return { records, nextOffset, hasEmpty, aborted, isOutOfOrder: found?.isOutOfOrder ?? false }
    }
    return { records: withoutHeld(records), nextOffset, hasEmpty: true, aborted }
  }

  abortedWithin(from: number, to: number): Promise<readonly AbortedTxn[]> {
    return abortedWithin(this.#segments.all.slice(this.#segments.indexFor(from)), from, to)
  }

  async #readRecords(
    segments: readonly Segment[],
    options: ReadOptions,
  ): Promise<(SegmentRead & Order) | null> {
    const { offset, maxBytes, minOneBatch, upTo, allocate = allocateNew } = options
    const hints = this.#hints
    // After compaction, a segment may have no batch at or after the offset: continue with the next
    // one.
    for (const segment of segments) {
      if (segment.baseOffset >= upTo) return null
      const from = Math.max(offset, segment.baseOffset)
      const request = { offset: from, maxBytes, minOneBatch, upTo, allocate }
      const read = await readSegment(segment, hints, request)
      if (read === behindSegment) continue
      if (options.checkOrder !== true) return read
      const following = segments[segments.indexOf(segment) + 1]
      return { ...read, isOutOfOrder: await overlapsNext(read, { segment, following }) }
    }
    return null
  }

  /**
   * Not less than the size of the batches in the range, and up to about an index interval more at
   * each end; or at least `enough`. Only the ends of the range are looked up in an index.
   */
  async bytesWithin(offset: number, upTo: number, enough: number): Promise<number> {
    let bytes = 0
    const segments = this.#segments.all.slice(this.#segments.indexFor(offset))
    for (const [at, segment] of segments.entries()) {
      if (segment.baseOffset >= upTo || bytes >= enough) break
      const isWhole = (segments[at + 1]?.baseOffset ?? Number.POSITIVE_INFINITY) <= upTo
      const end = isWhole ? null : (await segment.offsetIndex.lookup(upTo)).nextPosition
      const start = segment.baseOffset >= offset ? 0 : await this.#positionOf(offset, segment)
      bytes += Math.max(0, (end ?? segment.writtenBytes) - start)
    }
    return bytes
  }

  /** The position of the batch with that offset, or of one shortly before it. */
  async #positionOf(offset: number, segment: Segment): Promise<number> {
    const hinted = this.#hints.find(offset, segment)
    return hinted >= 0 ? hinted : (await segment.offsetIndex.lookup(offset)).position
  }

  async firstRecordSince(search: TimestampSearch): Promise<FoundRecord | null> {
    const { timestamp } = search
    for (const segment of this.#segments.all) {
      const largest = await segment.largestTimestamp()
      const mayHold =
        largest === null
          ? segment.hidesSince(timestamp, search.decompressBatch)
          : largest.timestamp >= timestamp
      if (!(await mayHold)) continue
      const found = await firstRecordSince(segment, search)
      if (found !== null) return found
    }
    return null
  }

  async recordWithLargestTimestamp(
    among: Omit<TimestampSearch, 'timestamp'>,
  ): Promise<FoundRecord | null> {
    let best: Timestamp = -1
    let holder: Segment | null = null
    for (const segment of this.#segments.all) {
      let largest = await segment.largestTimestamp()
      if (largest === null && (await segment.hidesSince(0, among.decompressBatch))) {
        largest = await segment.largestTimestamp()
      }
      if (largest === null || largest.timestamp <= best) continue
      best = largest.timestamp
      holder = segment
    }
    return holder === null ? null : firstRecordSince(holder, { ...among, timestamp: best })
  }
}

async function abortedWithin(
  segments: readonly Segment[],
  from: number,
  to: number,
): Promise<readonly AbortedTxn[]> {
  if (to <= from) return noAborted
  const found: AbortedTxn[] = []
  for (const segment of segments) {
    const isLast = await collectAborted(segment, from, to, found)
    if (isLast) break
  }
  return found.sort((a, b) => a.firstOffset - b.firstOffset)
}

/** True if later transactions cannot overlap the range. */
async function collectAborted(
  segment: Segment,
  from: number,
  to: number,
  found: AbortedTxn[],
): Promise<boolean> {
  if (segment.transactionIndex.count === 0) return false
  for await (const entries of segment.transactionIndex.since(from)) {
    for (const entry of entries) {
      if (entry.firstOffset < to) found.push(entry)
      if (entry.lastStableOffset >= to) return true
    }
  }
  return false
}

/**
 * Reads a range of bytes from a stored batch without the rest of it, for a reader that knows where
 * its records lie. Checks nothing but bounds: the batch's checksum does not hold for an excerpt.
 */
async function readExcerpt(segment: Segment, excerpt: Excerpt): Promise<Buffer | null> {
  const { position } = await segment.offsetIndex.lookup(excerpt.lastOffset)
  if (position < 0) return null
  return segment.file.use(async (file) => {
    const near = Buffer.allocUnsafe(searchedBytes)
    const count = await file.read(near, 0, searchedBytes, position)
    const at = findHeader(near.subarray(0, count), excerpt.lastOffset)
    if (at < 0 || batchHeaderBytes + excerpt.end > batchSize(near, at)) return null
    const size = excerpt.end - excerpt.start
    const batch = Buffer.allocUnsafe(batchHeaderBytes + size)
    near.copy(batch, 0, at, at + batchHeaderBytes)
    batch.writeInt32BE(batch.length - batchLengthOverheadBytes, batchField.batchLength)
    const from = position + at + batchHeaderBytes + excerpt.start
    return (await file.read(batch, batchHeaderBytes, size, from)) === size ? batch : null
  })
}

function findHeader(bytes: Buffer, requestedLastOffset: number): number {
  for (let at = 0; at + batchHeaderBytes <= bytes.length; at += batchSize(bytes, at)) {
    if (batchSize(bytes, at) < batchHeaderBytes) break
    if (lastOffset(bytes, at) === requestedLastOffset) return at
  }
  return -1
}

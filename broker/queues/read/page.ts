// A read of a log with its batches decompressed and checked, and without markers and aborted
// records. It has no object for a record until a reader takes one, so a cached page costs little
// more than its bytes, and the garbage collector nothing.

import { firstWhere } from '@samsa/base/search'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { type DecodedRecord, recordTimestamp } from '@samsa/proto/record/records'
import type { DecompressBatch, LogRead } from '../../log/partition-log.ts'
import { assert } from '../../runtime/assert.ts'
import { foundRecords } from '../share-partition/found-records.ts'
import { type BatchReader, readBatches } from '../share-partition/select/read-batches.ts'
import type { FoundBatch } from '../share-partition/types.ts'
import { type Span } from './cache.ts'
import { objectBytes, pageBytesMax, partRecordsMax } from './limits.ts'

/** A few records that follow each other in the decompressed bytes of a batch. */
interface Part {
  readonly batch: FoundBatch
  readonly payload: Buffer
  readonly start: number
  end: number
  lastOffset: number
}

/** Records as their batch has them, decompressed. */
export interface Run {
  readonly header: Buffer
  readonly records: Buffer
}

export interface Page extends Span {
  /** If the batch at `to` cannot be read, the offset after that batch. */
  readonly damagedTo: number | null
  /** Those from the offset on. Their buffers are shared: nobody may change them. */
  records(offset: number): Generator<DecodedRecord, void, void>
  /** The same without an object for each record. The first may begin before the offset. */
  runs(offset: number): Run[]
}

/** Works in time slices, and has large batches decompressed in another thread. */
export async function openPage(
  from: number,
  read: LogRead,
  decompress: DecompressBatch,
): Promise<Page> {
  const { records: batches } = read
  const parts: Part[] = []
  let [to, next, unpackedBytes] = [read.nextOffset, from, 0]
  let damagedTo: number | null = null
  const reader: BatchReader = {
    isKnown({ first, last }) {
      if (unpackedBytes >= pageBytesMax && first > from) to = Math.min(to, first)
      return first >= to || last < from
    },
    *read(batch, payload) {
      if (payload.buffer !== batches.buffer) unpackedBytes += payload.length
      const last = Math.min(batch.last, to - 1)
      let part: Part | undefined
      for (const cursor = new RecordCursor(payload); cursor.next();) {
        const { recordStart: start, recordEnd: end, count } = cursor
        const offset = batch.first + cursor.offsetDelta
        if (count % 1024 === 0) yield
        // The records of a compressed batch may have been appended without a check.
        if (offset < next || offset < batch.first || offset > last) continue
        next = offset + 1
        if (part?.end !== start || count % partRecordsMax === 0) {
          part = { batch, payload, start, end, lastOffset: offset }
          parts.push(part)
        }
        part.end = end
        part.lastOffset = offset
      }
    },
    leave({ first, last }) {
      to = Math.max(first, next)
      if (to <= last) damagedTo = last + 1
    },
  }
  await readBatches(foundRecords(from, read).batches, batches, reader, decompress)
  assert(from <= next && next <= to, 'a page has a record outside its offsets')
  const sizeBytes = batches.buffer.byteLength + unpackedBytes + (1 + parts.length) * objectBytes
  return {
    from,
    to,
    damagedTo,
    sizeBytes,
    records: (offset) => recordsOf(parts, batches, offset),
    runs: (offset) =>
      parts
        .filter(({ lastOffset }) => lastOffset >= offset)
        .map(({ batch, payload, start, end }) => ({
          header: batches.subarray(batch.at, batch.at + batchHeaderBytes),
          records: payload.subarray(start, end),
        })),
  }
}

function* recordsOf(parts: readonly Part[], batches: Buffer, from: number) {
  for (
    let at = firstWhere(parts, ({ lastOffset }) => lastOffset >= from);
    at < parts.length;
    at++
  ) {
    const { batch, payload, start, end } = parts[at] as Part
    const isWhole = start === 0 && end === payload.length
    const cursor = new RecordCursor(isWhole ? payload : payload.subarray(start, end))
    while (cursor.next()) {
      const offset = batch.first + cursor.offsetDelta
      if (offset < from) continue
      const timestampMs = recordTimestamp(cursor, batches, batch.at)
      yield {
        offset,
        timestampMs,
        key: cursor.key(),
        value: cursor.value(),
        headers: cursor.headers(),
      }
    }
  }
}

/** What a response still takes. The last record may exceed the bytes. */
export interface Room {
  records: number
  bytes: number
}

export const isFull = ({ records, bytes }: Room) => records <= 0 || bytes <= 0

/** Takes records out of `room`. Returns them, and the offset at which the reader goes on. */
export function takeRecords(
  page: Page,
  offset: number,
  room: Room,
  isWanted: (offset: number) => boolean = () => true,
) {
  const records: DecodedRecord[] = []
  for (const record of page.records(offset)) {
    if (isFull(room)) return { records, nextOffset: record.offset }
    if (!isWanted(record.offset)) continue
    records.push(record)
    room.records--
    room.bytes -= sizeOf(record)
  }
  return { records, nextOffset: page.to }
}

/** About what the record takes in a batch. */
export function sizeOf({ key, value, headers }: Pick<DecodedRecord, 'key' | 'value' | 'headers'>) {
  let bytes = 8 + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += 2 + header.key.length + (header.value?.length ?? 0)
  return bytes
}

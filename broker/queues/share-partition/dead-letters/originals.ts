// Reads records by offset, to copy them into dead letters. Records that were deleted, are delayed
// or cannot be decompressed are skipped: their dead letters have only headers.

import { baseOffset, batchHeaderBytes, batchSize, compressionId } from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { RecordError } from '@samsa/proto/record/record-error'
import { type DecompressBatch, type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import { readForConsumer } from '../../../partition/io/read.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { foundRecords } from '../found-records.ts'
import { decompressed } from '../select/read-batches.ts'
import type { OffsetRange } from '../types.ts'
import type { Original } from './dead-letter.ts'

/** `ranges` must ascend. Each batch is decoded once, however many ranges lie in it. */
export async function* originals(
  log: PartitionLog,
  ranges: readonly OffsetRange[],
  decompressBatch: DecompressBatch,
  { committed = false } = {},
): AsyncGenerator<readonly [offset: number, Original], void, void> {
  let [index, offset] = [0, wholeLog(log).logStartOffset]
  for (;;) {
    while ((ranges[index]?.last ?? offset) < offset) index++
    const next = ranges[index]
    if (next === undefined) return
    offset = Math.max(offset, next.first)
    const read = await readAt(log, offset, committed)
    const { records, nextOffset } = read
    for (const { at } of foundRecords(offset, read).batches) {
      const batch = records.subarray(at, at + batchSize(records, at))
      const payload = await payloadOf(batch, decompressBatch)
      if (payload === null) continue
      const base = baseOffset(records, at)
      for (const cursor of readable(payload)) {
        const found = base + cursor.offsetDelta
        while ((ranges[index]?.last ?? found) < found) index++
        const range = ranges[index]
        if (range === undefined) return
        if (found < Math.max(offset, range.first)) continue
        yield [found, { key: cursor.key(), value: cursor.value(), headers: cursor.headers() }]
      }
    }
    // The log may have deleted some meanwhile.
    const following = Math.max(nextOffset, wholeLog(log).logStartOffset)
    if (following <= offset) return
    offset = following
  }
}

async function readAt(log: PartitionLog, offset: number, committed: boolean) {
  const nothing = { records: Buffer.alloc(0), nextOffset: offset, abortedTransactions: null }
  if (offset >= log.highWatermark) return nothing
  try {
    // One batch at a time: only one record of it may be wanted.
    const read = { offset, maxBytes: 1, minOneBatch: true, committed }
    return await readForConsumer(log, { ...read, allocate: (size) => Buffer.allocUnsafe(size) })
  } catch (error) {
    // The log start offset has passed `offset` meanwhile.
    if (error instanceof BrokerError && error.kafkaError === 'OFFSET_OUT_OF_RANGE') return nothing
    throw error
  }
}

async function payloadOf(batch: Buffer, decompressBatch: DecompressBatch): Promise<Buffer | null> {
  const isPlain = compressionId(batch, 0) === compressionIds.none
  return isPlain ? batch.subarray(batchHeaderBytes) : decompressed(batch, decompressBatch)
}

/** Yields the records before the first unreadable one. */
function* readable(payload: Buffer): Generator<RecordCursor, void> {
  const cursor = new RecordCursor(payload)
  try {
    while (cursor.next()) yield cursor
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
  }
}

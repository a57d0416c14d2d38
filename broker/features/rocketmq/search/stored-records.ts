// Passes over the committed records of a log on this node, with those that are held, and makes no
// object for a record. Works in time slices.

import {
  batchSize,
  computedCrc,
  isCarried,
  isHolding,
  maxTimestamp,
  storedCrc,
} from '@samsa/proto/record/batch'
import { delayOf, isHeldBack } from '@samsa/proto/record/delay'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { type DecodedRecord, recordTimestamp } from '@samsa/proto/record/records'
import { type DecompressBatch, type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import { readForConsumer } from '../../../partition/io/read.ts'
import { withoutCarried } from '../../../queues/held/carried.ts'
import { foundRecords } from '../../../queues/share-partition/found-records.ts'
import {
  type BatchReader,
  readBatches,
} from '../../../queues/share-partition/select/read-batches.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import { readBytes } from './limits.ts'
import type { Range } from './run.ts'

export interface Source {
  readonly log: PartitionLog
  readonly decompress: DecompressBatch
  /** The buffer of the last read, which the next one overwrites: new ones cost collections. */
  spare?: Buffer | undefined
}

export interface Visitor {
  /** False for the decompressed records of a batch that need no look. */
  readonly wants?: ((payload: Buffer) => boolean) | undefined
  onRecord(cursor: RecordCursor, offset: number, batch: Buffer): void
  /** Of a batch that cannot be read. */
  onDamage(offset: number): void
}

/** Makes one read at the start of the range. Resolves with its size, and the offset after it. */
export async function visitNext(
  source: Source,
  { from, to }: Range,
  visitor: Visitor,
): Promise<{ readonly nextOffset: number; readonly sizeBytes: number }> {
  const { log, decompress } = source
  let { spare } = source
  const allocate = (sizeBytes: number) => {
    source.spare = spare && spare.length >= sizeBytes ? spare : Buffer.allocUnsafe(sizeBytes)
    spare = undefined
    return source.spare
  }
  // A read from the page cache may not yield to the event loop.
  await nextIteration()
  const start = Math.max(from, wholeLog(log).logStartOffset)
  if (start >= to) return { nextOffset: to, sizeBytes: 0 }
  const maxBytes = to - start === 1 ? 1 : readBytes
  const terms = { maxBytes, minOneBatch: true, committed: true, isStored: true, allocate }
  const read = await readForConsumer(log, { ...terms, offset: start })
  const { records } = read
  const reader: BatchReader = {
    isKnown: ({ first }) => first >= to,
    *read({ first, at }, payload) {
      const batch = records.subarray(at, at + batchSize(records, at))
      if (computedCrc(batch, 0) !== storedCrc(batch, 0)) {
        visitor.onDamage(first)
        return
      }
      if (visitor.wants?.(payload) === false) return
      for (const cursor = new RecordCursor(payload); cursor.next();) {
        const offset = first + cursor.offsetDelta
        if (offset >= start && offset < to) visitor.onRecord(cursor, offset, batch)
        if (cursor.count % 256 === 0) yield
      }
    },
    leave: ({ first }) => visitor.onDamage(first),
  }
  await readBatches(foundRecords(start, read).batches, records, reader, decompress)
  // No batch is left if the log was truncated within a gap of offsets.
  const nextOffset = read.nextOffset > start ? Math.min(read.nextOffset, to) : to
  return { nextOffset, sizeBytes: records.length }
}

/** Its buffers are views of the batch. `isHeld`: consumers do not get it at this offset. */
export function storedRecord(
  cursor: RecordCursor,
  offset: number,
  batch: Buffer,
): DecodedRecord & { readonly isHeld: boolean } {
  const isCopy = isCarried(batch, 0)
  const headers = isCopy ? withoutCarried(cursor.headers()) : cursor.headers()
  const appendedMs = Number(maxTimestamp(batch, 0))
  const isHeld = isHolding(batch, 0) && (isCopy || isHeldBack(delayOf(headers), appendedMs))
  const timestampMs = recordTimestamp(cursor, batch)
  return { offset, timestampMs, key: cursor.key(), value: cursor.value(), headers, isHeld }
}

// Finds offsets by timestamp (ListOffsets): the first record with at least a timestamp, and the one
// with the largest. Large batches are decompressed by `unpack` in another thread, and searched in
// steps that yield to the event loop.

import { baseOffset, batchSize, compressionId, lastOffset } from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { DecompressionLimitError } from '@samsa/proto/record/record-error'
import { latestTimestampWithin, recordCursor, recordTimestamp } from '@samsa/proto/record/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { inlineCompressedBytesMax, inlineDecompressedBytesMax, recordsPerStep } from '../limits.ts'
import type { DecompressBatch } from '../partition-log.ts'
import type { Segment } from '../segment/segment.ts'
import { locateBatch } from '../segment/segment-locate.ts'
import { scanBatches } from '../segment/segment-scan.ts'

export interface FoundRecord {
  readonly offset: number
  readonly timestamp: Timestamp
}

/** The search: the first record at or after an offset with at least this timestamp. */
export interface TimestampSearch {
  readonly timestamp: Timestamp
  readonly fromOffset: number
  readonly decompressBatch: DecompressBatch | undefined
}

export async function firstRecordSince(
  segment: Segment,
  search: TimestampSearch,
): Promise<FoundRecord | null> {
  const before = await segment.timeIndex.lastBefore(search.timestamp)
  const indexed = before === null ? segment.baseOffset : before.offset
  let position = await locateBatch(segment, Math.max(indexed, search.fromOffset))
  for (;;) {
    const batch = await nextCandidate(segment, position, search)
    if (batch === null) return null
    const found = await firstInBatch(batch.bytes, search)
    if (found !== null) return found
    position = batch.position + batch.bytes.length
  }
}

/** The first batch from that position that may contain such a record. */
async function nextCandidate(
  segment: Segment,
  from: number,
  { timestamp, fromOffset }: TimestampSearch,
): Promise<{ readonly bytes: Buffer; readonly position: number } | null> {
  let candidate: { bytes: Buffer; position: number } | null = null
  await scanBatches({
    file: segment.file,
    from,
    to: segment.writtenBytes,
    nextOffset: segment.baseOffset,
    checkCrc: false,
    onBatch: (buffer, at, position, size) => {
      if (lastOffset(buffer, at) < fromOffset) return true
      const latest = latestTimestampWithin(buffer, at, inlineDecompressedBytesMax)
      if (latest !== null && latest < timestamp) return true
      // The scan ends here and does not reuse its buffer.
      candidate = { bytes: buffer.subarray(at, at + size), position }
      return false
    },
  })
  return candidate
}

export async function firstInBatch(
  batch: Buffer,
  search: TimestampSearch,
): Promise<FoundRecord | null> {
  const here = cursorHere(batch, search.decompressBatch !== undefined)
  if (here !== null) return inTimeSlices(firstOf(here, batch, search))
  const decompressed = (await search.decompressBatch?.(batch)) ?? batch
  return inTimeSlices(firstOf(recordCursor(decompressed), batch, search))
}

/** Null if decompressing here would block the event loop and another thread can do it. */
function cursorHere(batch: Buffer, canLeave: boolean): RecordCursor | null {
  if (!canLeave || compressionId(batch, 0) === compressionIds.none) return recordCursor(batch)
  if (batchSize(batch, 0) > inlineCompressedBytesMax) return null
  try {
    return recordCursor(batch, 0, inlineDecompressedBytesMax)
  } catch (error) {
    if (error instanceof DecompressionLimitError) return null
    throw error
  }
}

function* firstOf(
  cursor: RecordCursor,
  batch: Buffer,
  { timestamp: target, fromOffset }: TimestampSearch,
): Generator<void, FoundRecord | null, void> {
  const base = baseOffset(batch, 0)
  while (cursor.next()) {
    const timestamp = recordTimestamp(cursor, batch)
    const offset = base + cursor.offsetDelta
    if (timestamp >= target && offset >= fromOffset) return { offset, timestamp }
    if (cursor.count % recordsPerStep === 0) yield
  }
  return null
}

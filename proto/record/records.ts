// The records of a batch, decompressed if necessary: as a cursor without an object per record, or
// as plain objects. For code that needs single records (validation, compaction, timestamp look-up,
// coordinators, tools). Keys, values and headers are views: a caller that keeps one must copy it.

import {
  baseOffset,
  baseTimestamp,
  batchHeaderBytes,
  batchSize,
  compressionId,
  hasDeleteHorizon,
  hasLogAppendTime,
  maxTimestamp,
  noTimestamp,
} from './batch.ts'
import { batchPositions } from './batches.ts'
import { compressionIds, decompress } from './compression/codecs.ts'
import { decompressedBytesMaxDefault } from './limits.ts'
import { RecordCursor, type RecordHeader } from './record-cursor.ts'
import { DecompressionLimitError, RecordError } from './record-error.ts'
import { addToTimestamp, type Timestamp } from './timestamp.ts'

export interface DecodedRecord {
  offset: number
  timestampMs: Timestamp
  key: Buffer | null
  value: Buffer | null
  headers: RecordHeader[]
}

/** A cursor before the first record of the batch at `position`. Throws RecordError on damage. */
export function recordCursor(
  buffer: Buffer,
  position = 0,
  outputBytesMax = decompressedBytesMaxDefault,
): RecordCursor {
  const start = position + batchHeaderBytes
  const content = buffer.subarray(start, position + batchSize(buffer, position))
  const codec = compressionId(buffer, position)
  return new RecordCursor(decompress(codec, content, outputBytesMax))
}

/**
 * The timestamp of the cursor's record, which the batch gives for all of them under LogAppendTime.
 */
export function recordTimestamp(cursor: RecordCursor, buffer: Buffer, position = 0): Timestamp {
  if (hasLogAppendTime(buffer, position)) return maxTimestamp(buffer, position)
  return addToTimestamp(baseTimestamp(buffer, position), cursor.timestampDelta)
}

/**
 * The largest timestamp of a stored batch's records. The header has it, unless the batch was
 * appended without a check of its records: then it has the producer's value, and some producers
 * write none, or the last record's. The records are read only if the batch is compressed and its
 * header's value is missing or below the base timestamp.
 */
export function latestTimestamp(buffer: Buffer, position = 0): Timestamp {
  const found = latestTimestampWithin(buffer, position, decompressedBytesMaxDefault)
  return found ?? maxTimestamp(buffer, position)
}

/** Like `latestTimestamp`; null if more than `outputBytesMax` would have to be decompressed. */
export function latestTimestampWithin(
  buffer: Buffer,
  position: number,
  outputBytesMax: number,
): Timestamp | null {
  const claimed = maxTimestamp(buffer, position)
  const isDoubtful = claimed === noTimestamp || claimed < baseTimestamp(buffer, position)
  if (!isDoubtful || compressionId(buffer, position) === compressionIds.none) return claimed
  if (hasLogAppendTime(buffer, position) || hasDeleteHorizon(buffer, position)) return claimed
  let latest = claimed
  try {
    const cursor = recordCursor(buffer, position, outputBytesMax)
    while (cursor.next()) {
      const timestamp = recordTimestamp(cursor, buffer, position)
      if (timestamp > latest) latest = timestamp
    }
  } catch (error) {
    if (error instanceof DecompressionLimitError) return null
    // A batch with unreadable records is kept as it is.
    if (!(error instanceof RecordError)) throw error
  }
  return latest
}

/** The records of the batch at `position`. */
export function* batchRecords(
  buffer: Buffer,
  position = 0,
  outputBytesMax = decompressedBytesMaxDefault,
): Generator<DecodedRecord, void> {
  const cursor = recordCursor(buffer, position, outputBytesMax)
  const firstOffset = baseOffset(buffer, position)
  while (cursor.next()) {
    yield {
      offset: firstOffset + cursor.offsetDelta,
      timestampMs: recordTimestamp(cursor, buffer, position),
      key: cursor.key(),
      value: cursor.value(),
      headers: cursor.headers(),
    }
  }
}

/** The records of all whole batches of a records field, those of control batches included. */
export function* decodeRecords(
  buffer: Buffer,
  outputBytesMax = decompressedBytesMaxDefault,
): Generator<DecodedRecord, void> {
  for (const position of batchPositions(buffer)) {
    yield* batchRecords(buffer, position, outputBytesMax)
  }
}

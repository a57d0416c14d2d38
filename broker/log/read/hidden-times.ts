// Determines the largest record timestamp of each batch in a segment, because some clients write
// none in the header, or that of the last record. Yields to the event loop, and leaves the
// decompression of large batches to `unpack`.

import { lastOffset, maxTimestamp } from '@samsa/proto/record/batch'
import {
  latestTimestamp,
  latestTimestampWithin,
  recordCursor,
  recordTimestamp,
} from '@samsa/proto/record/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { BrokerError } from '../../runtime/errors.ts'
import { inTimeSlices, TimeSlices } from '../../runtime/time-slices.ts'
import { inlineDecompressedBytesMax, recordsPerStep } from '../limits.ts'
import type { DecompressBatch } from '../partition-log.ts'
import { type ScanOptions, scanBatches } from '../segment/segment-scan.ts'

/** Bytes per read; the part not processed before a pause is read again. */
const chunkBytes = 64 * 1024

export interface TimesOptions extends Pick<ScanOptions, 'file' | 'to' | 'nextOffset'> {
  /** Decompresses large batches in another thread; without it, all are decompressed here. */
  readonly decompressBatch: DecompressBatch | undefined
  readonly onBatch: (latest: Timestamp, lastOffset: number) => void
}

/** Calls `onBatch` with the largest timestamp of each batch, from the segment's start. */
export async function latestTimes({
  decompressBatch,
  onBatch,
  ...range
}: TimesOptions): Promise<void> {
  const slices = new TimeSlices()
  for (let from = 0; ;) {
    const stop: { batch: Buffer | null; isPaused: boolean } = { batch: null, isPaused: false }
    let count = 0
    const { position } = await scanBatches({
      ...range,
      from,
      checkCrc: false,
      chunkBytes,
      onBatch: (buffer, at, _position, size) => {
        if (count++ === 0) slices.begin()
        else stop.isPaused = slices.isOver
        if (stop.isPaused) return false
        const latest =
          decompressBatch === undefined
            ? latestTimestamp(buffer, at)
            : latestTimestampWithin(buffer, at, inlineDecompressedBytesMax)
        if (latest === null) stop.batch = buffer.subarray(at, at + size)
        else onBatch(latest, lastOffset(buffer, at))
        return latest !== null
      },
    })
    const { batch, isPaused } = stop
    if (batch === null && !isPaused) return
    from = position
    if (batch !== null && decompressBatch !== undefined) {
      onBatch(await latestInside(batch, decompressBatch), lastOffset(batch, 0))
      from += batch.length
    }
    if (slices.isOver) await slices.next()
  }
}

export async function latestInside(
  batch: Buffer,
  decompressBatch: DecompressBatch,
): Promise<Timestamp> {
  try {
    return await inTimeSlices(latestOf(batch, await decompressBatch(batch)))
  } catch (error) {
    // The records cannot be decompressed, so the header's timestamp is used.
    if (error instanceof BrokerError) return maxTimestamp(batch, 0)
    throw error
  }
}

function* latestOf(batch: Buffer, decompressed: Buffer): Generator<void, Timestamp, void> {
  let latest = maxTimestamp(batch, 0)
  const cursor = recordCursor(decompressed)
  while (cursor.next()) {
    const timestamp = recordTimestamp(cursor, batch)
    if (timestamp > latest) latest = timestamp
    if (cursor.count % recordsPerStep === 0) yield
  }
  return latest
}

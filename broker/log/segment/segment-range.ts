// Finds a range of batches that can be sent straight from the segment file, using the index and a
// few batch headers. Applies to consumers that are more than one read behind, and to batches in the
// page cache that have a visible record at every offset (`Segment.plainFrom`); segment-reader.ts
// handles all other reads.

import {
  baseOffset,
  batchField,
  batchHeaderBytes,
  batchMagic,
  batchSize,
  lastOffset,
} from '@samsa/proto/record/batch'
import { rangeBytesMax, rangeBytesMin } from '../limits.ts'
import type { LogRange, RangeOptions } from '../partition-log.ts'
import type { ReadHints } from '../read/read-hints.ts'
import type { Segment } from './segment.ts'

export interface SegmentRangeOptions extends Omit<RangeOptions, 'abortedTransactions'> {
  /** Whether the consumer must be told of aborted transactions below this offset. */
  readonly hasAborted: ((nextOffset: number) => Promise<boolean>) | null
}

/** Null (usually returned synchronously) if the batches must be read instead. */
export function findRange(
  segment: Segment,
  hints: ReadHints,
  options: SegmentRangeOptions,
): Promise<LogRange | null> | null {
  const { offset, maxBytes } = options
  if (maxBytes < rangeBytesMin || !segment.file.hasCacheAccess) return null
  const hinted = offset === segment.baseOffset ? 0 : hints.find(offset, segment)
  const earliest = hinted >= 0 ? hinted : earliestStart(segment, options)
  if (!mayStartAt(earliest, segment, options)) return null
  return findFrom(segment, hints, options, hinted)
}

function earliestStart(segment: Segment, { through }: SegmentRangeOptions): number {
  return through === undefined ? segment.plainFrom : Math.max(segment.plainFrom, segment.markersEnd)
}

function mayStartAt(position: number, segment: Segment, options: SegmentRangeOptions): boolean {
  const isPlain = position >= earliestStart(segment, options)
  return isPlain && position + options.maxBytes < segment.writtenBytes
}

async function findFrom(
  segment: Segment,
  hints: ReadHints,
  options: SegmentRangeOptions,
  hinted: number,
): Promise<LogRange | null> {
  const { offset, maxBytes, upTo, through, hasAborted } = options
  const { file, offsetIndex } = segment
  // A hint is the file position where an earlier read ended. Without one, the offset must be in an
  // indexed batch; ranges that are limited by bytes always end just before such a batch.
  const start = hinted >= 0 ? hinted : await offsetIndex.positionOfFirstSince(offset)
  if (!mayStartAt(start, segment, options)) return null
  const bytesMax = Math.min(maxBytes, rangeBytesMax)
  const end =
    through === undefined
      ? await offsetIndex.positionAtMost(start + bytesMax)
      : endOfBatch(segment, await offsetIndex.positionOfFirstSince(through), through)
  if (end - start < bytesMax / 2 || end - start > bytesMax) return null
  // If the page cache has both ends, it nearly always has the rest; the sender checks that.
  const first = headerAt(segment, start)
  const nextOffset = headerAt(segment, end)?.base ?? -1
  if (first === null || first.base > offset || first.last < offset) return null
  if (nextOffset <= first.last || nextOffset > upTo) return null
  if (start < earliestStart(segment, options)) return null
  const records = file.range(start, end - start)
  if (hasAborted !== null && (await hasAborted(nextOffset))) return null
  hints.move(offset, nextOffset, segment, end)
  return { records, nextOffset, recordCount: nextOffset - first.base }
}

/** Where the batch at `position` ends; -1 unless it has `offset`: small batches are not indexed. */
function endOfBatch(segment: Segment, position: number, offset: number): number {
  const batch = position < 0 ? null : headerAt(segment, position)
  if (batch === null || batch.base > offset || batch.last < offset) return -1
  return position + batch.sizeBytes
}

interface Header {
  readonly base: number
  readonly last: number
  readonly sizeBytes: number
}

/** Null if the page cache has no header of a batch there. */
function headerAt(segment: Segment, position: number): Header | null {
  const header = Buffer.allocUnsafe(batchHeaderBytes)
  if (!segment.file.readNow(header, position)) return null
  if (header.readInt8(batchField.magic) !== batchMagic) return null
  const sizeBytes = batchSize(header, 0)
  return { base: baseOffset(header, 0), last: lastOffset(header, 0), sizeBytes }
}

// Finds a range of batches that can be sent straight from the segment file, using the index and two
// batch headers. Applies to consumers that are more than one read behind, and to batches in the
// page cache that have a visible record at every offset (`Segment.plainFrom`); segment-reader.ts
// handles all other reads.

import {
  baseOffset,
  batchField,
  batchHeaderBytes,
  batchMagic,
  lastOffset,
} from '@samsa/proto/record/batch'
import { rangeBytesMax, rangeBytesMin } from './limits.ts'
import type { LogRange, RangeOptions } from './partition-log.ts'
import type { ReadHints } from './read-hints.ts'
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
  const earliest = hinted >= 0 ? hinted : segment.plainFrom
  if (earliest < segment.plainFrom || earliest + maxBytes >= segment.writtenBytes) return null
  return findFrom(segment, hints, options, hinted)
}

async function findFrom(
  segment: Segment,
  hints: ReadHints,
  { offset, maxBytes, upTo, hasAborted }: SegmentRangeOptions,
  hinted: number,
): Promise<LogRange | null> {
  const { file, offsetIndex } = segment
  // A hint is the file position where an earlier read ended. Without one, the offset must be in an
  // indexed batch; ranges always end just before such a batch.
  const start = hinted >= 0 ? hinted : await offsetIndex.positionOfFirstSince(offset)
  if (start < segment.plainFrom || start + maxBytes >= segment.writtenBytes) return null
  const bytesMax = Math.min(maxBytes, rangeBytesMax)
  const end = await offsetIndex.positionAtMost(start + bytesMax)
  if (end - start < bytesMax / 2) return null
  // If the page cache has both ends, it nearly always has the rest; the sender checks that.
  const first = offsetsAt(segment, start)
  const nextOffset = offsetsAt(segment, end)?.base ?? -1
  if (first === null || first.base > offset || first.last < offset) return null
  if (nextOffset <= first.last || nextOffset > upTo || start < segment.plainFrom) return null
  const records = file.range(start, end - start)
  if (hasAborted !== null && (await hasAborted(nextOffset))) return null
  hints.move(offset, nextOffset, segment, end)
  return { records, nextOffset, recordCount: nextOffset - first.base }
}

/** Null if the page cache has no header of a batch there. */
function offsetsAt(segment: Segment, position: number): { base: number; last: number } | null {
  const header = Buffer.allocUnsafe(batchHeaderBytes)
  if (!segment.file.readNow(header, position)) return null
  if (header.readInt8(batchField.magic) !== batchMagic) return null
  return { base: baseOffset(header, 0), last: lastOffset(header, 0) }
}

// Finds the exact position of a batch in a segment, by scanning from the position in the index. A
// wrong index makes it slower, never incorrect.

import { baseOffset, lastOffset } from '@samsa/proto/record/batch'
import { NoBatchError } from '../log-errors.ts'
import type { Segment } from './segment.ts'
import { type ScanResult, scanBatches } from './segment-scan.ts'

/**
 * The start of the batch with `offset`, or of the first one after it; the end of the segment if
 * there is none.
 */
export async function locateBatch(segment: Segment, offset: number): Promise<number> {
  const { position } = await segment.offsetIndex.lookup(offset)
  const isPlausible = position > 0 && position < segment.writtenBytes
  const scan = await walk(segment, isPlausible ? position : 0, offset)
  if (scan.damage === null && !scan.isPastOffset) return scan.position
  return walkFromStart(segment, offset)
}

export async function walkFromStart(segment: Segment, offset: number): Promise<number> {
  const scan = await walk(segment, 0, offset)
  if (scan.damage !== null) throw new NoBatchError(segment.file.path, scan.position)
  return scan.position
}

/** `isPastOffset`: the batch at `from` begins after the offset, so an earlier one may have it. */
async function walk(
  segment: Segment,
  from: number,
  offset: number,
): Promise<ScanResult & { readonly isPastOffset: boolean }> {
  let isPastOffset = false
  const scan = await scanBatches({
    file: segment.file,
    from,
    to: segment.writtenBytes,
    nextOffset: segment.baseOffset,
    checkCrc: false,
    onBatch: (buffer, at, position) => {
      if (from > 0 && position === from) isPastOffset = baseOffset(buffer, at) > offset
      return lastOffset(buffer, at) < offset
    },
  })
  return { ...scan, isPastOffset }
}

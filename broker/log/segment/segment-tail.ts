// Reads the last batches of the active segment for a consumer that keeps up: synchronously, by one
// copy from the page cache. Most fetches are of this kind, and the asynchronous steps of
// segment-reader.ts, which handles all others, cost several times as much as the copy.

import {
  baseOffset,
  batchField,
  batchHeaderBytes,
  batchMagic,
  batchSize,
  lastOffset,
} from '@samsa/proto/record/batch'
import { tailBytesMax } from '../limits.ts'
import type { LogRead, TailOptions } from '../partition-log.ts'
import type { ReadHints } from '../read/read-hints.ts'
import type { Segment } from './segment.ts'

/** Null if the batches need any other step, or look damaged. */
export function readTail(segment: Segment, hints: ReadHints, options: TailOptions): LogRead | null {
  const { offset, maxBytes, upTo, abortedTransactions } = options
  const position = hints.find(offset, segment)
  const size = segment.writtenBytes - position
  if (position < segment.plainFrom || size > Math.min(maxBytes, tailBytesMax)) return null
  const mayBeAborted = position < segment.markersEnd && segment.transactionIndex.count > 0
  if ((abortedTransactions && mayBeAborted) || !segment.file.hasCacheAccess) return null
  const buffer = options.allocate(size).subarray(0, size)
  if (!segment.file.readNow(buffer, position)) return null
  let end = 0
  let nextOffset = offset
  while (nextOffset < upTo) {
    if (!isBatchAt(buffer, end) || baseOffset(buffer, end) !== nextOffset) return null
    nextOffset = lastOffset(buffer, end) + 1
    end += batchSize(buffer, end)
  }
  if (nextOffset > upTo) return null
  hints.move(offset, nextOffset, segment, position + end)
  const records = end === size ? buffer : buffer.subarray(0, end)
  return { records, nextOffset, abortedTransactions: abortedTransactions ? [] : null }
}

function isBatchAt(buffer: Buffer, at: number): boolean {
  const rest = buffer.length - at
  if (rest < batchHeaderBytes || buffer[at + batchField.magic] !== batchMagic) return false
  const size = batchSize(buffer, at)
  return size >= batchHeaderBytes && size <= rest
}

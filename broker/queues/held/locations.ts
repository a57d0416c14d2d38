// Where a record that waits for its delivery lies within a large batch, and which reads a delivery
// needs. The records of a batch fall due at different times, and reading the whole batch for each
// would cost a thousand times their size. A location is only a hint: its bytes are used only if the
// checksum matches. Pure.

import {
  batchField,
  batchHeaderBytes,
  batchSize,
  compressionId,
  computedCrc,
  lastOffset,
  storedCrc,
} from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { crc32c } from '@samsa/proto/record/crc32c'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import type { Excerpt } from '../../log/partition-log.ts'

export interface Location extends Excerpt {
  /**
   * Checksum of the batch's header and the record; 0 if the batch is compressed, and read whole.
   */
  readonly checksum: number
}

/** An excerpt, or the whole batches of some ascending offsets. */
export type Read = Excerpt | { readonly offsets: readonly number[] }

/** Copying up to this many unneeded bytes is cheaper than a separate read. */
export const smallBatchBytes = 8 * 1024
const nearOffsets = 16

/** Returns what locates each record of the batch; null for a small or damaged batch. */
export function locator(batches: Buffer, at: number): (cursor: RecordCursor) => Location | null {
  const size = batchSize(batches, at)
  if (size <= smallBatchBytes || !isIntact(batches, at)) return () => null
  const last = lastOffset(batches, at)
  if (compressionId(batches, at) !== compressionIds.none) {
    const whole = { lastOffset: last, start: 0, end: size - batchHeaderBytes, checksum: 0 }
    return () => whole
  }
  const checksumOf = checksummer(batches, at)
  return (cursor) => {
    const { recordStart: start, recordEnd: end } = cursor
    return { lastOffset: last, start, end, checksum: checksumOf(cursor) }
  }
}

export function isIntact(batches: Buffer, at: number): boolean {
  return computedCrc(batches, at) === storedCrc(batches, at)
}

export function checksummer(batches: Buffer, at: number): (cursor: RecordCursor) => number {
  const ofHeader = crc32c(batches, at + batchField.attributes, at + batchHeaderBytes)
  return ({ payload, recordStart, recordEnd }) => crc32c(payload, recordStart, recordEnd, ofHeader)
}

/**
 * Records that lie close together share a read. The reads come in the order in which `offsets`
 * first needs them, because a record that is read before its turn must be copied (outgoing.ts).
 */
export function planReads(offsets: readonly number[], located: Map<number, Location>): Read[] {
  const readOf = new Map<number, Read>()
  let run: { offsets: number[] } | null = null
  let excerpt = { lastOffset: -1, start: 0, end: 0 }
  for (const offset of offsets.toSorted((a, b) => a - b)) {
    const location = located.get(offset)
    if (location === undefined) {
      if (run === null || offset - (run.offsets.at(-1) ?? 0) > nearOffsets) run = { offsets: [] }
      run.offsets.push(offset)
      readOf.set(offset, run)
      continue
    }
    const { lastOffset, start, end } = location
    if (excerpt.lastOffset !== lastOffset || start - excerpt.end > smallBatchBytes) {
      excerpt = { lastOffset, start, end }
    }
    excerpt.end = end
    readOf.set(offset, excerpt)
  }
  return [...new Set(offsets.map((offset) => readOf.get(offset) as Read))]
}

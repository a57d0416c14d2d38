// Finds batches in a downloaded object, as a read of a segment would. Never changes the object.

import {
  batchSize,
  isHolding,
  lastOffset,
  leaderEpoch,
  recordCount,
} from '@samsa/proto/record/batch'
import { latestTimestampWithin } from '@samsa/proto/record/records'
import { inlineDecompressedBytesMax } from '../../../log/limits.ts'
import type { ReadOptions } from '../../../log/partition-log.ts'
import type { StoredRead } from '../../../log/read/consumer-reader.ts'
import { withoutHeld } from '../../../log/read/held-records.ts'
import {
  type FoundRecord,
  firstInBatch,
  type TimestampSearch,
} from '../../../log/read/time-lookup.ts'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import type { DataObject } from './formats.ts'

export const allocateNew = (size: number): Buffer => Buffer.allocUnsafe(size)

/** Of the batch with that offset, or of the next one. */
export function positionOf({ records, positions }: DataObject, offset: number): number {
  let at = positions.findLast((entry) => entry.offset <= offset)?.position ?? 0
  while (at < records.length && lastOffset(records, at) < offset) at += batchSize(records, at)
  return at
}

export function readObject(object: DataObject, options: ReadOptions): StoredRead {
  const { offset, maxBytes, minOneBatch, upTo, allocate = allocateNew } = options
  const stored = object.records
  const from = positionOf(object, offset)
  let [to, nextOffset, hasEmpty, hasHeld] = [from, offset, false, false]
  while (to < stored.length && lastOffset(stored, to) < upTo) {
    const end = to + batchSize(stored, to)
    if (end - from > maxBytes && !(minOneBatch && to === from)) break
    hasEmpty ||= recordCount(stored, to) === 0
    hasHeld ||= isHolding(stored, to)
    nextOffset = lastOffset(stored, to) + 1
    to = end
  }
  const records = to === from ? Buffer.alloc(0) : allocate(to - from).subarray(0, to - from)
  stored.copy(records, 0, from, to)
  const aborted = options.abortedTransactions
    ? object.aborted.filter(
        (txn) => to > from && txn.lastOffset >= offset && txn.firstOffset < nextOffset,
      )
    : null
  if (!hasHeld || options.forConsumer !== true) return { records, nextOffset, hasEmpty, aborted }
  return { records: withoutHeld(records), nextOffset, hasEmpty: true, aborted }
}

export async function firstInObject(
  object: DataObject,
  search: TimestampSearch,
): Promise<(FoundRecord & { readonly leaderEpoch: number }) | null> {
  const { records } = object
  const slices = new TimeSlices()
  const from = positionOf(object, search.fromOffset)
  for (let at = from; at < records.length; at += batchSize(records, at)) {
    if (slices.isOver) await slices.next()
    const latest = latestTimestampWithin(records, at, inlineDecompressedBytesMax)
    if (latest !== null && latest < search.timestamp) continue
    const found = await firstInBatch(records.subarray(at, at + batchSize(records, at)), search)
    if (found !== null) return { ...found, leaderEpoch: leaderEpoch(records, at) }
  }
  return null
}

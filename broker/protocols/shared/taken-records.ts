// Takes the records that an owner has locked out of their batches, for the protocols that send
// single records.

import { openPage, type Room, takeRecords } from '../../queues/read/page.ts'
import { type AckType, ackTypes } from '../../queues/share-partition/acknowledgements.ts'
import type {
  AcquiredRecords,
  SharePartition,
} from '../../queues/share-partition/share-partition.ts'
import { assert } from '../../runtime/assert.ts'

export function batchOf(type: AckType, firstOffset: number, lastOffset = firstOffset) {
  return { firstOffset, lastOffset, acknowledgeTypes: [ackTypes.indexOf(type)] }
}

export function giveBack(
  partition: SharePartition,
  owner: number,
  offsets: readonly number[],
): void {
  const ranges = offsets.map((offset) => ({ first: offset, last: offset }))
  partition.change((core, settings) => core.settle(owner, ranges, 'unseen', settings))
}

/**
 * Gives back what there is no room for, and finishes offsets that have no record. The records of a
 * damaged batch stay locked, so that the group gives them up in the end.
 */
export async function takenRecords(
  partition: SharePartition,
  owner: number,
  { batches, ranges }: AcquiredRecords,
  room: Room = { records: Infinity, bytes: Infinity },
) {
  assert(Buffer.isBuffer(batches), 'no range of a file was asked for')
  const counts = new Map<number, number>()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) counts.set(offset, deliveryCount)
  }
  const [from = 0, last = 0] = [ranges[0]?.firstOffset, ranges.at(-1)?.lastOffset]
  const read = { records: batches, nextOffset: last + 1, abortedTransactions: null }
  const page = await openPage(from, read, (batch) => partition.decompressBatch(batch))
  const { records, nextOffset } = takeRecords(page, from, room, (offset) => counts.has(offset))
  const deliveryCounts = records.map(({ offset }) => counts.get(offset) ?? 0)
  for (const { offset } of records) counts.delete(offset)
  const left = [...counts.keys()]
  const gaps = left.filter((offset) => offset < nextOffset)
  const backFrom = nextOffset === page.to ? (page.damagedTo ?? nextOffset) : nextOffset
  const back = left.filter((offset) => offset >= backFrom)
  if (back.length > 0) giveBack(partition, owner, back)
  const isDamaged = gaps.length + back.length < left.length
  const finished = gaps.map((offset) => batchOf('gap', offset))
  if (finished.length > 0) await partition.acknowledge(owner, finished)
  return { records, deliveryCounts, isDamaged }
}

// A share partition's position: what its state says of the records, without the epochs of one
// cluster. Restores and mirrors carry it to a log that may end earlier. Pure.

import { DecodeError } from '@samsa/proto/wire/errors'
import { mergeBatches } from './merge-batches.ts'
import type { Progress, StateBatch } from './persister.ts'
import { decodeSnapshot, encodeSnapshot } from './state-records.ts'

export interface SharePosition extends Progress {
  readonly startOffset: number
}

/** Null if it stays. New records get the offsets from `end` on, and must not count as finished. */
export function loweredPosition(position: SharePosition, end: number): SharePosition | null {
  const { startOffset, batches } = position
  if (startOffset <= end && batches.every((one) => one.lastOffset < end)) return null
  return {
    ...position,
    startOffset: Math.min(startOffset, end),
    batches: batches
      .filter(({ firstOffset }) => firstOffset < end)
      .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, end - 1) })),
  }
}

/** For each record, the one that has come further. */
export function furthestOf(one: SharePosition, other: SharePosition): SharePosition {
  const startOffset = Math.max(one.startOffset, other.startOffset)
  return {
    startOffset,
    deliveryMark: Math.max(one.deliveryMark ?? -1, other.deliveryMark ?? -1),
    batches: mergeBatches(one.batches, other.batches, startOffset),
  }
}

/** Kafka's field has 32 bits; more records can be finished behind one that waits for days. */
export const completeCountMax = 2 ** 31 - 1

export function completeCountOf(batches: readonly StateBatch[]): number {
  const finished = batches.filter(({ deliveryState }) => deliveryState === 2 || deliveryState === 4)
  const count = finished.reduce((sum, one) => sum + one.lastOffset - one.firstOffset + 1, 0)
  return Math.min(count, completeCountMax)
}

const ofNoCluster = { snapshotEpoch: 0, stateEpoch: 0, leaderEpoch: 0, createdMs: 0, writtenMs: 0 }

/** As the value of a snapshot. Equal positions have equal bytes. */
export function encodePosition({ startOffset, batches, deliveryMark = -1 }: SharePosition): Buffer {
  return encodeSnapshot({
    ...ofNoCluster,
    startOffset,
    deliveryCompleteCount: -1,
    deliveryMark: deliveryMark > 0 ? deliveryMark : -1,
    batches: mergeBatches([], batches, startOffset),
  })
}

/** The bytes come from another cluster. Throws a DecodeError. */
export function decodePosition(bytes: Buffer): SharePosition {
  const { startOffset, batches, deliveryMark = -1 } = decodeSnapshot(bytes)
  const isInOrder = ({ firstOffset, lastOffset }: StateBatch, index: number) =>
    firstOffset <= lastOffset && firstOffset > (batches[index - 1]?.lastOffset ?? startOffset - 1)
  if (!batches.every(isInOrder)) throw new DecodeError('ranges of offsets that do not ascend', 0)
  return { startOffset, batches, deliveryMark }
}

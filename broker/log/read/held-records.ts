// Hides held records from consumers: delayed records, records that cancel one, half messages (which
// wait for their producer's commit or rollback), and the records that decide those. On a topic with
// queue.enable they stay where they were written, and held/ appends the messages again when they
// are due. See docs/guides/delayed-messages.md.

import {
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchSize,
  computedCrc,
  isCarried,
  isHolding,
  maxTimestamp,
  setHolding,
  storedCrc,
  updateCrc,
} from '@samsa/proto/record/batch'
import { delayOf, isHeldBack } from '@samsa/proto/record/delay'
import { RecordCursor } from '@samsa/proto/record/record-cursor'

/** Removes the held records in place and returns the rest; a batch may be left empty. */
export function withoutHeld(records: Buffer): Buffer {
  let to = 0
  for (let at = 0; at < records.length;) {
    const size = batchSize(records, at)
    if (to < at) records.copyWithin(to, at, at + size)
    at += size
    to += isHolding(records, to) ? reduced(records.subarray(to, to + size)) : size
  }
  return records.subarray(0, to)
}

/** Returns the batch's new size. */
function reduced(batch: Buffer): number {
  // Leave a damaged batch for the client to detect: a new checksum would hide the damage.
  if (computedCrc(batch, 0) !== storedCrc(batch, 0)) return batch.length
  const appendedMs = Number(maxTimestamp(batch, 0))
  const cursor = new RecordCursor(batch.subarray(batchHeaderBytes))
  let [count, end] = [0, batchHeaderBytes]
  while (!isCarried(batch, 0) && cursor.next()) {
    if (cursor.headerCount > 0 && isHeldBack(delayOf(cursor.headers()), appendedMs)) continue
    const { recordStart, recordEnd } = cursor
    const [from, to] = [recordStart + batchHeaderBytes, recordEnd + batchHeaderBytes]
    if (end < from) batch.copyWithin(end, from, to)
    end += to - from
    count++
  }
  batch.writeInt32BE(count, batchField.recordCount)
  batch.writeInt32BE(end - batchLengthOverheadBytes, batchField.batchLength)
  setHolding(batch, 0, false)
  updateCrc(batch, 0)
  return end
}

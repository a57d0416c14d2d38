// Makes a source's batches ours, and compares them with those that were copied earlier. Pure.

import { producerIdMax } from '@samsa/controller/limits'
import {
  baseOffset,
  baseSequence,
  batchField,
  batchSize,
  compressionId,
  hasDeleteHorizon,
  isControl,
  isHolding,
  lastOffset,
  producerId,
  recordCount,
  setLeaderEpoch,
  storedCrc,
  updateCrc,
} from '@samsa/proto/record/batch'
import { batchSizeAt, checkCrc } from '@samsa/proto/record/batches'
import { decodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { delayOf } from '@samsa/proto/record/delay'
import { RecordError } from '@samsa/proto/record/record-error'
import { recordCursor } from '@samsa/proto/record/records'

/** The bit of a producer id's upper half that no id of this cluster has. */
const mirroredBit = producerIdMax / 2 ** 32

/**
 * Gives the whole batches our leader epoch, and producer ids that no client here can get; returns
 * them as a view. Throws a RecordError for a damaged batch, and for one of an old format. Only
 * batches as a Samsa stores them (`isStored`) may have held records.
 */
export function adopt(records: Buffer, leaderEpoch: number, { isStored = false } = {}): Buffer {
  let at = 0
  for (let size = batchSizeAt(records, 0); size > 0; size = batchSizeAt(records, at)) {
    // A new checksum must not hide damage, and the log must not meet a marker that it cannot read.
    checkCrc(records, at)
    if (isControl(records, at)) decodeEndTransactionMarker(records, at)
    if (isHolding(records, at)) checkHeld(records, at, isStored)
    if (!Number.isSafeInteger(lastOffset(records, at) + 1)) {
      throw new RecordError('INVALID_RECORD', 'a batch has attributes or offsets out of range')
    }
    setLeaderEpoch(records, at, leaderEpoch)
    const upper = records.readInt32BE(at + batchField.producerId)
    if (upper >= 0) {
      records.writeInt32BE((upper % mirroredBit) + mirroredBit, at + batchField.producerId)
      updateCrc(records, at)
    }
    at += size
  }
  return records.subarray(0, at)
}

/** Consumers' reads parse such a batch, and rely on the check of its first leader. */
function checkHeld(records: Buffer, at: number, isStored: boolean): void {
  if (!isStored || compressionId(records, at) !== 0) {
    throw new RecordError('INVALID_RECORD', 'a batch has attributes or offsets out of range')
  }
  for (const cursor = recordCursor(records, at); cursor.next();) delayOf(cursor.headers())
}

/**
 * After a failing back, a transaction that began here goes on in the source's batches. They get the
 * id that it has here, up to its marker; `open` then loses that id.
 */
export function continueOwn(records: Buffer, open: Set<number>): void {
  for (let at = 0; open.size > 0 && at < records.length; at += batchSize(records, at)) {
    const id = producerId(records, at) % producerIdMax
    if (!open.has(id)) continue
    records.writeBigInt64BE(BigInt(id), at + batchField.producerId)
    updateCrc(records, at)
    if (isControl(records, at)) open.delete(id)
  }
}

/** Whether two adopted batches that share an offset were one, before either side compacted it. */
export function isSameBatch(
  a: Buffer,
  b: Buffer,
  { isCompacted }: { isCompacted: boolean },
): boolean {
  const same = (field: (batch: Buffer, at: number) => unknown) => field(a, 0) === field(b, 0)
  // Such a batch only stands for a gap, or for hidden records.
  if (recordCount(a, 0) === 0 || recordCount(b, 0) === 0) return true
  if (![baseOffset, lastOffset, producerId, baseSequence].every(same)) return false
  const isCleaned = (batch: Buffer) =>
    hasDeleteHorizon(batch, 0) ||
    recordCount(batch, 0) <= lastOffset(batch, 0) - baseOffset(batch, 0)
  return same(storedCrc) || (isCompacted && [a, b].some(isCleaned))
}

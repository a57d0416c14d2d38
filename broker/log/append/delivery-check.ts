// Checks that a record which is accepted for later delivery will be accepted where it goes, with
// the headers that its delivery adds. Its producer can be told only now.

import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import { deliveredHeaders } from '@samsa/proto/record/delay'
import { recordHeadersMax } from '@samsa/proto/record/limits'
import type { RecordCursor, RecordHeader } from '@samsa/proto/record/record-cursor'
import { RecordError } from '@samsa/proto/record/record-error'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { LogConfig } from '../log-config.ts'
import { compressionFor } from './packing.ts'

export interface Delivery {
  /** The batch that the records came in. */
  readonly batch: Buffer
  readonly nowMs: number
  /** The compression that they wait in, and are delivered with. */
  readonly compression: CompressionType
  readonly target: LogConfig
}

/** More than a delivery adds to a record. */
const addedBytesMax = batchHeaderBytes + 128
const addedHeadersMax = 2
/** No codec makes data larger than this, so a smaller record fits without a trial. */
const growthMax = 1.25

/** `headers` are those that the cursor's record is stored with. Throws a RecordError. */
export function checkDelivery(
  cursor: RecordCursor,
  headers: readonly RecordHeader[],
  { batch, nowMs, compression, target }: Delivery,
): void {
  if (cursor.keySize < 0 && target.cleanupPolicy.compact) {
    throw new RecordError('INVALID_RECORD', 'it needs a key: delivery.target is compacted')
  }
  if (headers.length + addedHeadersMax > recordHeadersMax) {
    throw new RecordError('INVALID_RECORD', 'it has no room for the headers of its delivery')
  }
  const bytesMax = Math.min(target.maxMessageBytes, target.segmentBytes)
  if ((cursor.recordEnd - cursor.recordStart + addedBytesMax) * growthMax <= bytesMax) return
  const record: RecordInput = {
    key: cursor.key(),
    value: cursor.value(),
    timestampMs: nowMs,
    headers: deliveredHeaders(headers, {
      appendedMs: nowMs,
      createdMs: recordTimestamp(cursor, batch),
    }),
  }
  const bytes = Math.max(
    encodeBatch([record], { compression }).length,
    storedBytes(record, compression, target),
  )
  if (bytes <= bytesMax) return
  const text = `it has ${bytes} bytes when it is delivered, more than max.message.bytes`
  throw new RecordError('MESSAGE_TOO_LARGE', `${text} (${bytesMax}) there`)
}

/** The size after the target's own compression; 0 if it stores the batch as it comes. */
function storedBytes(record: RecordInput, provided: CompressionType, target: LogConfig): number {
  const packing = compressionFor(provided, target)
  if (packing === null) return 0
  const level = packing.level === undefined ? {} : { compressionLevel: packing.level }
  return encodeBatch([record], { compression: packing.compression, ...level }).length
}

// Makes a producer's batch anew with changed records. The producer, its sequence and the offsets
// stay, so the producer notices nothing.

import { baseSequence, isTransactional, producerEpoch, producerId } from './batch.ts'
import { BatchBuilder, type RecordInput } from './batch-builder.ts'
import type { CompressionType } from './compression/codecs.ts'
import { RecordCursor } from './record-cursor.ts'
import { type DecodedRecord, recordTimestamp } from './records.ts'

interface RebuildOptions {
  readonly compression: CompressionType
  readonly change: (record: Omit<DecodedRecord, 'offset'>) => RecordInput
}

/** `payload` is the batch's records, decompressed. */
export function rebuilt(
  batch: Buffer,
  payload: Buffer,
  { compression, change }: RebuildOptions,
): Buffer {
  const producer = {
    producerId: producerId(batch, 0),
    producerEpoch: producerEpoch(batch, 0),
    baseSequence: baseSequence(batch, 0),
    isTransactional: isTransactional(batch, 0),
  }
  const builder = new BatchBuilder({ ...producer, compression }, payload.length)
  const cursor = new RecordCursor(payload)
  while (cursor.next()) {
    const [key, value, headers] = [cursor.key(), cursor.value(), cursor.headers()]
    builder.append(change({ key, value, headers, timestampMs: recordTimestamp(cursor, batch) }))
  }
  return builder.build()
}

// How the records of a page travel to the tables' thread: in one buffer, so that the broker's main
// thread makes no object for a record. Each run is its length, its batch's header and its records.

import { baseOffset, batchHeaderBytes } from '@samsa/proto/record/batch'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { type DecodedRecord, recordTimestamp } from '@samsa/proto/record/records'
import type { Run } from '../../queues/read/page.ts'

const lengthBytes = 4

export function packRecords(runs: readonly Run[]): Uint8Array {
  const size = runs.reduce((sum, { records }) => sum + records.length, 0)
  const packed = Buffer.allocUnsafeSlow(size + runs.length * (lengthBytes + batchHeaderBytes))
  let at = 0
  for (const { header, records } of runs) {
    at = packed.writeInt32BE(records.length, at)
    at += header.copy(packed, at)
    at += records.copy(packed, at)
  }
  return packed
}

export function* unpackRecords(bytes: Uint8Array, from: number): Generator<DecodedRecord> {
  const packed = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let at = 0; at < packed.length;) {
    const header = at + lengthBytes
    const [first, start] = [baseOffset(packed, header), header + batchHeaderBytes]
    at = start + packed.readInt32BE(at)
    for (const cursor = new RecordCursor(packed.subarray(start, at)); cursor.next();) {
      const offset = first + cursor.offsetDelta
      if (offset < from) continue
      const timestampMs = recordTimestamp(cursor, packed, header)
      const [key, value, headers] = [cursor.key(), cursor.value(), cursor.headers()]
      yield { offset, timestampMs, key, value, headers }
    }
  }
}

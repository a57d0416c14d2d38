// Batches of records without keys, and the values of records as text. For batches with keys and a
// fixed time see `batchOf` in disk/log-fixture.ts.

import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'

/** The records carry the current time unless the options give one. */
export function keylessBatch(
  values: readonly (string | Buffer)[],
  options: BatchOptions & { timestampMs?: number } = {},
): Buffer {
  const { timestampMs = Date.now(), ...batch } = options
  return encodeBatch(
    values.map((value) => ({ key: null, value: Buffer.from(value), timestampMs })),
    batch,
  )
}

/** A null value becomes undefined. */
export function valuesOf(
  records: Iterable<{ readonly value: Buffer | null }>,
): (string | undefined)[] {
  return Array.from(records, ({ value }) => value?.toString())
}

/** The values in encoded batches. */
export function valuesIn(batches: Buffer): (string | undefined)[] {
  return valuesOf(decodeRecords(batches))
}

// Timestamps of records. Producers may choose any 64-bit integer, even nanoseconds, so a timestamp
// is a number if that is exact, and otherwise a bigint. The two compare directly (<, >=), and equal
// values have the same type; sums need the functions here.

import { EncodeError } from '../wire/errors.ts'

/** Usually milliseconds since 1970; -1 for none. */
export type Timestamp = number | bigint

/** `timestamp + delta`, which wraps around at 64 bits, as in Java. */
export function addToTimestamp(timestamp: Timestamp, delta: Timestamp): Timestamp {
  if (typeof timestamp === 'number' && typeof delta === 'number') {
    const sum = timestamp + delta
    if (Number.isSafeInteger(sum)) return sum
  }
  return exactTimestamp(BigInt(timestamp) + BigInt(delta))
}

/** The delta from `from` to `to`: the inverse of `addToTimestamp`. */
export function timestampDelta(from: Timestamp, to: Timestamp): Timestamp {
  if (typeof from === 'number' && typeof to === 'number') {
    const delta = to - from
    if (Number.isSafeInteger(delta)) return delta
  }
  return exactTimestamp(BigInt(to) - BigInt(from))
}

/** The low 64 bits. */
export function exactTimestamp(value: bigint): Timestamp {
  const wrapped = BigInt.asIntN(64, value)
  const number = Number(wrapped)
  return Number.isSafeInteger(number) ? number : wrapped
}

/** Validates a caller's timestamp; throws an EncodeError unless it is a 64-bit integer. */
export function checkedTimestamp(value: Timestamp): Timestamp {
  if (Number.isSafeInteger(value)) return value
  const big = typeof value === 'bigint' || Number.isInteger(value) ? BigInt(value) : null
  if (big === null || BigInt.asIntN(64, big) !== big) {
    throw new EncodeError(`${value} is not a timestamp (a 64-bit integer)`)
  }
  return exactTimestamp(big)
}

// Zigzag varints as records use them: their sizes, and writing one at a position of a buffer.
// 64-bit values are plain numbers where they can be, because BigInt costs an allocation each: below
// 2^52 zigzag keeps them exact.

import { EncodeError } from '../wire/errors.ts'
import type { Timestamp } from './timestamp.ts'

/** Bytes of a 32-bit zigzag varint. */
export function varintSize(value: number): number {
  const raw = ((value << 1) ^ (value >> 31)) >>> 0
  if (raw < 0x80) return 1
  if (raw < 0x4000) return 2
  if (raw < 0x20_0000) return 3
  return raw < 0x1000_0000 ? 4 : 5
}

/** Writes a 32-bit zigzag varint and returns the position after it. */
export function writeVarint(buffer: Buffer, value: number, position: number): number {
  let raw = ((value << 1) ^ (value >> 31)) >>> 0
  let at = position
  while (raw > 0x7f) {
    buffer[at++] = (raw & 0x7f) | 0x80
    raw >>>= 7
  }
  buffer[at++] = raw
  return at
}

/** Bytes of a 64-bit zigzag varint. */
export function varlongSize(value: Timestamp): number {
  const raw = zigzag(value)
  if (typeof raw === 'bigint') return Math.ceil(raw.toString(2).length / 7)
  let size = 1
  for (let rest = raw; rest >= 128; rest = Math.floor(rest / 128)) size++
  return size
}

/** Writes a 64-bit zigzag varint and returns the position after it. */
export function writeVarlong(buffer: Buffer, value: Timestamp, position: number): number {
  const raw = zigzag(value)
  let at = position
  if (typeof raw === 'bigint') {
    let rest = raw
    for (; rest >= 128n; rest >>= 7n) buffer[at++] = Number(rest & 0x7fn) | 0x80
    buffer[at++] = Number(rest)
    return at
  }
  let rest = raw
  for (; rest >= 128; rest = Math.floor(rest / 128)) buffer[at++] = (rest % 128) | 0x80
  buffer[at++] = rest
  return at
}

/** The unsigned zigzag value; a bigint where a number would not be exact. */
function zigzag(value: Timestamp): number | bigint {
  if (typeof value === 'number') {
    const raw = value < 0 ? -2 * value - 1 : 2 * value
    if (Number.isSafeInteger(raw)) return raw
    if (!Number.isInteger(value)) throw new EncodeError(`${value} is out of range for a varint`)
  }
  const big = BigInt(value)
  return BigInt.asUintN(64, (big << 1n) ^ (big >> 63n))
}

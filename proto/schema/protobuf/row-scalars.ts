// The columns of Protobuf's scalar types, and their values at a cursor. Pure.

import { utf8Of } from '../row-reading.ts'
import type { Primitive } from '../rows.ts'
import type { Scalar } from './scalars.ts'
import type { FieldCursor } from './wire.ts'

/** `read` returns undefined for a string that is not UTF-8. */
type ScalarColumn = readonly [type: Primitive, zero: unknown, read: (at: FieldCursor) => unknown]

export const scalarColumns: Readonly<Record<Scalar, ScalarColumn>> = {
  int32: ['int', 0, int32Of],
  int64: ['long', 0n, (at) => BigInt.asIntN(64, uint64Of(at))],
  uint32: ['long', 0n, (at) => BigInt(int32Of(at) >>> 0)],
  uint64: ['decimal(20,0)', 0n, uint64Of],
  bool: ['boolean', false, (at) => bitsOf(at.bytes, at.start, at.end) !== 0],
  sint32: ['int', 0, sint32Of],
  sint64: ['long', 0n, sint64Of],
  fixed32: ['long', 0n, ({ bytes, start }) => BigInt(bytes.readUInt32LE(start))],
  sfixed32: ['int', 0, ({ bytes, start }) => bytes.readInt32LE(start)],
  fixed64: ['decimal(20,0)', 0n, ({ bytes, start }) => bytes.readBigUInt64LE(start)],
  sfixed64: ['long', 0n, ({ bytes, start }) => bytes.readBigInt64LE(start)],
  float: ['float', 0, ({ bytes, start }) => bytes.readFloatLE(start)],
  double: ['double', 0, ({ bytes, start }) => bytes.readDoubleLE(start)],
  string: ['string', '', ({ bytes, start, end }) => utf8Of(bytes, start, end)],
  bytes: ['binary', Buffer.alloc(0), (at) => at.value()],
}

/** A varint of up to this many bytes is a safe integer. */
const quickBytes = 7

function bitsOf(bytes: Buffer, start: number, end: number): number {
  let value = 0
  for (let at = end - 1; at >= start; at--) value = value * 128 + ((bytes[at] ?? 0) & 127)
  return value
}

/** Higher bits are dropped, as by every Protobuf parser. */
export function int32Of({ bytes, start, end }: FieldCursor): number {
  return bitsOf(bytes, start, Math.min(end, start + quickBytes)) | 0
}

function uint64Of({ bytes, start, end }: FieldCursor): bigint {
  const middle = start + quickBytes
  if (end <= middle) return BigInt(bitsOf(bytes, start, end))
  const high = BigInt(bitsOf(bytes, middle, end)) << 49n
  return BigInt.asUintN(64, high | BigInt(bitsOf(bytes, start, middle)))
}

function sint32Of(at: FieldCursor): number {
  const value = int32Of(at)
  return (value >>> 1) ^ -(value & 1)
}

function sint64Of(at: FieldCursor): bigint {
  const value = uint64Of(at)
  return (value >> 1n) ^ -(value & 1n)
}

// Protobuf's encoding without a schema: numbered fields, each with a wire type and bytes.

import { depthMax } from '../limits.ts'
import { SchemaError } from '../schema-error.ts'
import { fieldNumberMax } from './limits.ts'

export const wireTypes = { varint: 0, i64: 1, len: 2, group: 3, groupEnd: 4, i32: 5 } as const

/** Steps through fields without allocating. Throws a SchemaError for malformed bytes. */
export class FieldCursor {
  number = 0
  wireType = 0
  at = 0
  /** The bounds of the current value within `bytes`. */
  start = 0
  end = 0
  readonly bytes: Buffer

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  /** The bytes of the current value, without its length or the end of its group. */
  value(): Buffer {
    return this.bytes.subarray(this.start, this.end)
  }

  next(): boolean {
    if (this.at === this.bytes.length) return false
    this.#field(this.varint(), 0)
    return true
  }

  /** For the values of a packed field, which have no tags. */
  nextValue(wireType: number): boolean {
    if (this.at === this.bytes.length) return false
    this.#skip(wireType)
    return true
  }

  /** Exact up to 2^53. */
  varint(): number {
    let value = 0
    for (let unit = 1; unit < 2 ** 70; unit *= 128) {
      const byte = this.bytes[this.at++]
      if (byte === undefined) throw new SchemaError('it ends within a number')
      value += (byte & 127) * unit
      if (byte < 128) return value
    }
    throw new SchemaError('a number has too many bytes')
  }

  #field(tag: number, depth: number): void {
    const number = Math.floor(tag / 8)
    if (number < 1 || number > fieldNumberMax) throw new SchemaError(`${number} is no field number`)
    if (tag % 8 === wireTypes.group) this.#skipGroup(number * 8 + wireTypes.groupEnd, depth)
    else this.#skip(tag % 8)
    this.number = number
    this.wireType = tag % 8
  }

  #skipGroup(endTag: number, depth: number): void {
    requireDepth(depth)
    const start = this.at
    let end = start
    for (let tag = this.varint(); tag !== endTag; tag = this.varint()) {
      this.#field(tag, depth + 1)
      end = this.at
    }
    this.start = start
    this.end = end
  }

  #skip(wireType: number): void {
    const length = wireType === wireTypes.len ? this.varint() : 0
    this.start = this.at
    if (wireType === wireTypes.varint) this.varint()
    else if (wireType === wireTypes.len) this.at += length
    else if (wireType === wireTypes.i64) this.at += 8
    else if (wireType === wireTypes.i32) this.at += 4
    else throw new SchemaError(`a field has the wire type ${wireType}`)
    if (this.at > this.bytes.length) throw new SchemaError('it ends within a field')
    this.end = this.at
  }
}

export function requireDepth(depth: number): void {
  if (depth > depthMax) throw new SchemaError(`it is nested more than ${depthMax} levels deep`)
}

export function varint(value: number | bigint): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128)
  return Buffer.from([...bytes, Number(rest)])
}

export function tagged({ number }: { number: number }, wireType: number, value: Buffer): Buffer {
  const parts = [varint(number * 8 + wireType), value]
  if (wireType === wireTypes.len) parts.splice(1, 0, varint(value.length))
  if (wireType === wireTypes.group) parts.push(varint(number * 8 + wireTypes.groupEnd))
  return Buffer.concat(parts)
}

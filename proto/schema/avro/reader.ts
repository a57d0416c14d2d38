// Reads the numbers, strings and bytes of Avro's binary encoding, and never past their end.

import { utf8Of } from '../row-reading.ts'
import { SchemaError } from '../schema-error.ts'

/** A long of up to this many bytes is a safe integer. */
const quickBytes = 7

export class AvroReader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get left(): number {
    return this.#bytes.length - this.#at
  }

  byte(): number {
    const byte = this.#bytes[this.#at++]
    if (byte === undefined) throw new SchemaError('the record ends too early for its schema')
    return byte
  }

  boolean(): boolean {
    const byte = this.byte()
    if (byte > 1) throw new SchemaError(`the record has ${byte} where its schema has a boolean`)
    return byte === 1
  }

  int(): number {
    const value = this.long()
    if (typeof value === 'number' && value === (value | 0)) return value
    throw new SchemaError(`the record has ${value} where its schema has an int`)
  }

  /** Returns a bigint if a number would lose precision. */
  long(): number | bigint {
    let value = 0
    let unit = 1
    for (let count = 0; count < quickBytes; count++) {
      const byte = this.byte()
      value += (byte & 127) * unit
      if (byte < 128) return value % 2 === 0 ? value / 2 : -(value + 1) / 2
      unit *= 128
    }
    let large = BigInt(value)
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.byte()
      large |= BigInt(byte & 127) << shift
      if (byte >= 128) continue
      const signed = BigInt.asIntN(64, (large >> 1n) ^ -(large & 1n))
      const number = Number(signed)
      return Number.isSafeInteger(number) ? number : signed
    }
    throw new SchemaError('a number in the record has too many bytes')
  }

  /** A size, a count or an index. */
  size(): number {
    const size = this.long()
    if (typeof size === 'number' && size >= 0) return size
    throw new SchemaError(`the record has a size of ${size}: it was written by another schema`)
  }

  oneOf<T>(choices: readonly T[]): T {
    const choice = choices[this.size()]
    if (choice !== undefined) return choice
    throw new SchemaError('the record has a union branch or an enum symbol that its schema lacks')
  }

  sized(): Buffer {
    return this.fixed(this.size())
  }

  /** Undefined for a string that is not UTF-8. */
  text(): string | undefined {
    return utf8Of(this.#bytes, this.#skip(this.size()), this.#at)
  }

  float(): number {
    return this.#bytes.readFloatLE(this.#skip(4))
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.#skip(8))
  }

  fixed(size: number): Buffer {
    return this.#bytes.subarray(this.#skip(size), this.#at)
  }

  /** Returns where the skipped bytes begin. */
  #skip(size: number): number {
    if (size > this.left) throw new SchemaError('the record ends too early for its schema')
    this.#at += size
    return this.#at - size
  }
}

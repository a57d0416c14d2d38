// Encodes AMQP's primitive types. Unlike Kafka's writer it has a single buffer, because frames and
// tables begin with a size that is known only at their end.

import { EncodeError } from '../wire/errors.ts'
import { shortStringBytesMax } from './limits.ts'
import { bytesOfText } from './strings.ts'

export class AmqpWriter {
  /** The bytes written. Lower it to discard the last ones. */
  size = 0
  #buffer: Buffer

  constructor(sizeBytes = 256) {
    this.#buffer = Buffer.allocUnsafe(sizeBytes)
  }

  /** Makes room for that many more bytes. */
  reserve(bytes: number): void {
    if (this.size + bytes <= this.#buffer.length) return
    const grown = Buffer.allocUnsafe(Math.max(this.#buffer.length * 2, this.size + bytes))
    this.#buffer.copy(grown, 0, 0, this.size)
    this.#buffer = grown
  }

  /** Like the next two, for signed and unsigned values. */
  int8(value: number): void {
    this.reserve(1)
    this.#buffer[this.size++] = value
  }

  int16(value: number): void {
    this.reserve(2)
    this.#buffer[this.size++] = value >> 8
    this.#buffer[this.size++] = value
  }

  int32(value: number): void {
    this.int16(value >> 16)
    this.int16(value)
  }

  int64(value: number | bigint): void {
    const isNumber = typeof value === 'number'
    this.int32(isNumber ? Math.floor(value / 2 ** 32) : Number(value >> 32n))
    this.int32(isNumber ? value : Number(value & 0xffff_ffffn))
  }

  float32(value: number): void {
    this.reserve(4)
    this.size = this.#buffer.writeFloatBE(value, this.size)
  }

  float64(value: number): void {
    this.reserve(8)
    this.size = this.#buffer.writeDoubleBE(value, this.size)
  }

  bytes(value: Buffer): void {
    this.reserve(value.length)
    this.#buffer.set(value, this.size)
    this.size += value.length
  }

  longString(value: Buffer): void {
    this.int32(value.length)
    this.bytes(value)
  }

  shortString(value: string): void {
    this.reserve(1 + 3 * value.length)
    const start = this.size + 1
    const length = value.isWellFormed()
      ? this.#buffer.utf8Write(value, start, 3 * value.length)
      : bytesOfText(value).copy(this.#buffer, start)
    if (length > shortStringBytesMax) throw new EncodeError(`a short string of ${length} bytes`)
    this.#buffer[this.size] = length
    this.size = start + length
  }

  /** Leaves room for a size of 32 bits. Returns the argument for `endSized`. */
  beginSized(): number {
    this.int32(0)
    return this.size
  }

  endSized(start: number): void {
    this.#buffer.writeUInt32BE(this.size - start, start - 4)
  }

  toBuffer(): Buffer {
    return this.#buffer.subarray(0, this.size)
  }
}

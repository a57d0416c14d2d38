// Encodes the primitive types of the Kafka protocol. Owns a growing buffer and a list of finished
// chunks. Large byte fields are added by reference, so that fetched batches reach the socket
// without a copy: they must not be changed until the chunks have been sent.

import { EncodeError } from './errors.ts'
import { saturated } from './int64.ts'

/** Byte fields of at least this size are added by reference; copying smaller ones is cheaper. */
const referenceBytesMin = 1024
const initialBytes = 512
/**
 * A buffer with this many bytes is not enlarged, but followed by another, because copying a large
 * buffer blocks the event loop.
 */
const fullBytes = 64 * 1024

/** Bytes that are not in memory; the sender of a message knows where they are. */
export interface ExternalBytes {
  readonly length: number
}

export class Writer {
  #buffer: Buffer
  #position = 0
  #chunkStart = 0
  #chunks: (Buffer | ExternalBytes)[] = []
  #hasExternal = false
  #finishedBytes = 0

  constructor(sizeBytes = initialBytes) {
    this.#buffer = Buffer.allocUnsafe(sizeBytes)
  }

  /** Bytes written so far, including those added by reference. */
  get size(): number {
    return this.#finishedBytes + this.#position - this.#chunkStart
  }

  #room(size: number): number {
    const start = this.#position
    if (start + size > this.#buffer.length) this.#grow(size)
    const at = this.#position
    this.#position = at + size
    return at
  }

  #grow(size: number): void {
    if (this.#position - this.#chunkStart >= fullBytes) this.#endChunk()
    const pending = this.#position - this.#chunkStart
    const usual = Math.min(this.#buffer.length, fullBytes) * 2
    const grown = Buffer.allocUnsafe(Math.max(usual, pending + size))
    this.#buffer.copy(grown, 0, this.#chunkStart, this.#position)
    this.#buffer = grown
    this.#position = pending
    this.#chunkStart = 0
  }

  /** Reserves the byte first, because that may replace the buffer. */
  #byte(value: number): void {
    const at = this.#room(1)
    this.#buffer[at] = value
  }

  boolean(value: boolean): void {
    this.#byte(value ? 1 : 0)
  }

  int8(value: number): void {
    const at = this.#room(1)
    this.#buffer.writeInt8(value, at)
  }

  int16(value: number): void {
    const at = this.#room(2)
    this.#buffer.writeInt16BE(value, at)
  }

  uint16(value: number): void {
    const at = this.#room(2)
    this.#buffer.writeUInt16BE(value, at)
  }

  int32(value: number): void {
    const at = this.#room(4)
    this.#buffer.writeInt32BE(value, at)
  }

  uint32(value: number): void {
    const at = this.#room(4)
    this.#buffer.writeUInt32BE(value, at)
  }

  /** Values above 2^53, such as sums of times, are written as the largest exact integer. */
  int64(value: number): void {
    const exact = Number.isSafeInteger(value) ? value : saturated(value)
    const at = this.#room(8)
    this.#buffer.writeInt32BE(Math.floor(exact / 0x1_0000_0000), at)
    this.#buffer.writeUInt32BE(exact >>> 0, at + 4)
  }

  exactInt64(value: number | bigint): void {
    if (typeof value === 'bigint') this.bigint64(value)
    else this.int64(value)
  }

  bigint64(value: bigint): void {
    const at = this.#room(8)
    this.#buffer.writeBigInt64BE(value, at)
  }

  float64(value: number): void {
    const at = this.#room(8)
    this.#buffer.writeDoubleBE(value, at)
  }

  /** UNSIGNED_VARINT: 32 bits. */
  unsignedVarint(value: number): void {
    let rest = value >>> 0
    while (rest > 0x7f) {
      this.#byte((rest & 0x7f) | 0x80)
      rest >>>= 7
    }
    this.#byte(rest)
  }

  /** VARINT: zigzag, 32 bits. */
  varint(value: number): void {
    this.unsignedVarint((value << 1) ^ (value >> 31))
  }

  /** VARLONG: zigzag, 64 bits. */
  varlong(value: number): void {
    if (!Number.isSafeInteger(value)) throw new EncodeError(`${value} is not a safe integer`)
    // Twice the value may exceed 2^53, so the sign is combined with the lowest six bits.
    const unsigned = value < 0 ? -value - 1 : value
    let low = (unsigned % 64) * 2 + (value < 0 ? 1 : 0)
    let rest = Math.floor(unsigned / 64)
    while (rest > 0) {
      this.#byte(low | 0x80)
      low = rest % 128
      rest = Math.floor(rest / 128)
    }
    this.#byte(low)
  }

  bigVarlong(value: bigint): void {
    let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n))
    while (rest > 0x7fn) {
      this.#byte(Number(rest & 0x7fn) | 0x80)
      rest >>= 7n
    }
    this.#byte(Number(rest))
  }

  uuid(value: string): void {
    const at = this.#room(16)
    // Also checks the length, because the rest of a longer text would be ignored.
    if (value.length !== 22 || this.#buffer.write(value, at, 16, 'base64url') !== 16) {
      throw new EncodeError(`'${value}' is not a UUID of 22 base64 characters`)
    }
  }

  /** A string's length; -1 for null. */
  stringLength(length: number, compact: boolean): void {
    if (compact) return this.unsignedVarint(length + 1)
    if (length > 0x7fff)
      throw new EncodeError(`a string of ${length} bytes does not fit the version`)
    this.int16(length)
  }

  /** The length of bytes, records or an array; -1 for null. */
  length(length: number, compact: boolean): void {
    if (compact) this.unsignedVarint(length + 1)
    else this.int32(length)
  }

  text(value: string, byteLength: number): void {
    const at = this.#room(byteLength)
    this.#buffer.utf8Write(value, at, byteLength)
  }

  bytes(value: Buffer): void {
    if (value.length < referenceBytesMin) {
      const at = this.#room(value.length)
      value.copy(this.#buffer, at)
      return
    }
    this.#refer(value)
  }

  /** A value after its size as an UNSIGNED_VARINT, as in a tagged field. */
  sized<T>(codec: { write(writer: Writer, value: T): void }, value: T): void {
    const sizeAt = this.#room(1)
    const buffer = this.#buffer
    const chunkStart = this.#chunkStart
    const chunkCount = this.#chunks.length
    const finishedBytes = this.#finishedBytes
    const start = this.size
    codec.write(this, value)
    const size = this.size - start
    if (size <= 0x7f && buffer === this.#buffer) {
      buffer[sizeAt] = size
      return
    }
    // The size needs more than its one byte, or that byte has moved: go back and write both again.
    this.#buffer = buffer
    this.#position = sizeAt
    this.#chunkStart = chunkStart
    this.#chunks.length = chunkCount
    this.#finishedBytes = finishedBytes
    this.unsignedVarint(size)
    codec.write(this, value)
  }

  /** Only for a message that is ended by `finishParts`. */
  external(value: ExternalBytes): void {
    this.#hasExternal = true
    this.#refer(value)
  }

  #refer(value: Buffer | ExternalBytes): void {
    this.#endChunk()
    this.#chunks.push(value)
    this.#finishedBytes += value.length
  }

  #endChunk(): void {
    if (this.#position === this.#chunkStart) return
    const chunk = this.#buffer.subarray(this.#chunkStart, this.#position)
    this.#chunks.push(chunk)
    this.#finishedBytes += chunk.length
    this.#chunkStart = this.#position
  }

  /** Overwrites an int32 at `position` in the first chunk, such as the frame size. */
  static patchInt32(chunks: readonly ExternalBytes[], position: number, value: number): void {
    const first = chunks[0]
    if (!Buffer.isBuffer(first)) throw new EncodeError('nothing was written')
    first.writeInt32BE(value, position)
  }

  /** All chunks in order, for a vectored write. The writer must not be used afterwards. */
  finish(): Buffer[] {
    if (this.#hasExternal) throw new EncodeError('some of the bytes are not in memory')
    return this.finishParts() as Buffer[]
  }

  /** Like `finish`, with the external bytes in their places. */
  finishParts(): (Buffer | ExternalBytes)[] {
    this.#endChunk()
    return this.#chunks
  }

  /** Everything as a single buffer; copies the fields added by reference. */
  toBuffer(): Buffer {
    const chunks = this.finish()
    return chunks.length === 1 && chunks[0] !== undefined ? chunks[0] : Buffer.concat(chunks)
  }
}

declare global {
  interface Buffer {
    utf8Write(value: string, offset: number, length: number): number
  }
}

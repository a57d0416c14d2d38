// A Protobuf reader that returns 64-bit integers as bigints. The default reader's result depends on
// process-wide settings of protobufjs, which proto/grpc/protobuf.ts changes so that it returns
// numbers.

import protobuf from 'protobufjs'

const sevenBits = 7n

export class ExactReader extends protobuf.BufferReader {
  override int64(): never {
    return BigInt.asIntN(64, this.#varint()) as never
  }

  override uint64(): never {
    return BigInt.asUintN(64, this.#varint()) as never
  }

  override sint64(): never {
    const value = BigInt.asUintN(64, this.#varint())
    return ((value >> 1n) ^ -(value & 1n)) as never
  }

  override fixed64(): never {
    return this.#fixed64().readBigUInt64LE() as never
  }

  override sfixed64(): never {
    return this.#fixed64().readBigInt64LE() as never
  }

  #varint(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += sevenBits) {
      const byte = this.pos < this.len ? this.buf[this.pos++] : undefined
      if (byte === undefined) throw new RangeError('it ends within a number')
      value |= BigInt(byte & 127) << shift
      if (byte < 128) return value
    }
    throw new RangeError('a number has too many bytes')
  }

  #fixed64(): Buffer {
    if (this.len - this.pos < 8) throw new RangeError('it ends within a number')
    this.pos += 8
    return Buffer.from(this.buf.subarray(this.pos - 8, this.pos))
  }
}

// The runtime of the modules in gen/: protobufjs, with 64-bit integers as checked numbers. All
// generated modules import it, because it must be set up before they load.

import protobuf from 'protobufjs/minimal.js'
import { useNumbers } from './longs.ts'

type Reader = InstanceType<typeof protobuf.Reader>
type ReadInteger = (this: Reader) => number

useNumbers()

/** Seven bytes of a varint have 49 bits, which always fit into a number. */
const quickBytes = 7

/** Reads a short varint; returns null without reading if it may be longer. */
function readQuick(reader: Reader): number | null {
  const { buf, pos, len } = reader
  const end = Math.min(pos + quickBytes, len)
  let value = 0
  let unit = 1
  for (let at = pos; at < end; at++) {
    const byte = buf[at] ?? 0
    value += (byte & 127) * unit
    if (byte < 128) {
      reader.pos = at + 1
      return value
    }
    unit *= 128
  }
  return null
}

/** Fails for a value above 2^53: rounding would return another offset. */
function checked(read: ReadInteger): ReadInteger {
  return function readChecked() {
    const value = read.call(this)
    if (!Number.isSafeInteger(value)) throw new RangeError(`${value} is not a safe integer`)
    return value
  }
}

const reader = protobuf.Reader.prototype as unknown as Record<string, ReadInteger>
for (const name of ['int64', 'uint64'] as const) {
  const readSlowly = checked(reader[name] as ReadInteger)
  reader[name] = function readInteger() {
    return readQuick(this) ?? readSlowly.call(this)
  }
}
for (const name of ['sint64', 'fixed64', 'sfixed64'] as const) {
  reader[name] = checked(reader[name] as ReadInteger)
}

export { protobuf }

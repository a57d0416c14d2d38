// Field tables with RabbitMQ's types, which differ from the specification's. A value keeps its wire
// type, so that it reaches a consumer as it was published. Decoding throws only DecodeError, and
// strings are views of the input.

import { Reader } from '../wire/reader.ts'
import { tableDepthMax } from './limits.ts'
import { readName } from './strings.ts'
import { AmqpWriter } from './writer.ts'

export type FieldValue =
  | { readonly type: 't'; readonly value: boolean }
  /** Signed and unsigned integers of 8, 16 and 32 bits; float and double. */
  | { readonly type: 'b' | 'B' | 's' | 'u' | 'I' | 'i' | 'f' | 'd'; readonly value: number }
  /** A signed integer of 64 bits; seconds since 1970. */
  | { readonly type: 'l' | 'T'; readonly value: bigint }
  /** A decimal: `value` divided by 10 to the power of `scale`. */
  | { readonly type: 'D'; readonly value: number; readonly scale: number }
  /** A string, which need not be UTF-8; bytes. */
  | { readonly type: 'S' | 'x'; readonly value: Buffer }
  | { readonly type: 'A'; readonly value: readonly FieldValue[] }
  | { readonly type: 'F'; readonly value: FieldTable }
  | { readonly type: 'V'; readonly value: null }

export type FieldTable = ReadonlyMap<string, FieldValue>

export const emptyTable: FieldTable = new Map()

export function decodeTable(bytes: Buffer): FieldTable {
  return readTable(new Reader(bytes))
}

export function encodeTable(table: FieldTable): Buffer {
  const writer = new AmqpWriter()
  writeTable(writer, table)
  return writer.toBuffer()
}

/** Of several fields with one name the first counts, as in RabbitMQ's look-ups. */
export function readTable(reader: Reader, depth = 0): FieldTable {
  const fields = contentOf(reader, depth)
  if (fields.remaining === 0) return emptyTable
  const table = new Map<string, FieldValue>()
  while (fields.remaining > 0) {
    const name = readName(fields)
    const value = readValue(fields, String.fromCharCode(fields.uint8()), depth + 1)
    if (!table.has(name)) table.set(name, value)
  }
  return table
}

function readArray(reader: Reader, depth: number): FieldValue[] {
  const items = contentOf(reader, depth)
  const array = []
  while (items.remaining > 0) {
    array.push(readValue(items, String.fromCharCode(items.uint8()), depth + 1))
  }
  return array
}

function contentOf(reader: Reader, depth: number): Reader {
  if (depth >= tableDepthMax) reader.fail(`tables are nested more than ${tableDepthMax} deep`)
  const start = reader.take(reader.uint32())
  return new Reader(reader.buffer, start, reader.position)
}

export function readValue(reader: Reader, type: string, depth: number): FieldValue {
  switch (type) {
    case 'S':
    case 'x':
      return { type, value: reader.bytes(reader.uint32()) }
    case 't':
      return { type, value: reader.boolean() }
    case 'b':
      return { type, value: reader.int8() }
    case 'B':
      return { type, value: reader.uint8() }
    case 's':
      return { type, value: reader.int16() }
    case 'u':
      return { type, value: reader.uint16() }
    case 'I':
      return { type, value: reader.int32() }
    case 'i':
      return { type, value: reader.uint32() }
    // py-amqp writes L, on which other clients close their connection.
    case 'L':
    case 'l':
      return { type: 'l', value: reader.bigint64() }
    case 'T':
      return { type, value: reader.bigint64() }
    case 'f':
      return { type, value: reader.buffer.readFloatBE(reader.take(4)) }
    case 'd':
      return { type, value: reader.float64() }
    case 'D':
      return { type, scale: reader.uint8(), value: reader.int32() }
    case 'A':
      return { type, value: readArray(reader, depth) }
    case 'F':
      return { type, value: readTable(reader, depth) }
    case 'V':
      return { type, value: null }
    default:
      return reader.fail(`unknown field type ${JSON.stringify(type)}`)
  }
}

export function writeTable(writer: AmqpWriter, table: FieldTable): void {
  const start = writer.beginSized()
  for (const [name, field] of table) {
    writer.shortString(name)
    writer.int8(field.type.charCodeAt(0))
    writeValue(writer, field)
  }
  writer.endSized(start)
}

function writeArray(writer: AmqpWriter, array: readonly FieldValue[]): void {
  const start = writer.beginSized()
  for (const field of array) {
    writer.int8(field.type.charCodeAt(0))
    writeValue(writer, field)
  }
  writer.endSized(start)
}

/** A value without its type. */
export function encodeValue(field: FieldValue): Buffer {
  const writer = new AmqpWriter()
  writeValue(writer, field)
  return writer.toBuffer()
}

function writeValue(writer: AmqpWriter, field: FieldValue): void {
  switch (field.type) {
    case 'S':
    case 'x':
      return writer.longString(field.value)
    case 't':
    case 'b':
    case 'B':
      return writer.int8(Number(field.value))
    case 's':
    case 'u':
      return writer.int16(field.value)
    case 'I':
    case 'i':
      return writer.int32(field.value)
    case 'l':
    case 'T':
      return writer.int64(field.value)
    case 'f':
      return writer.float32(field.value)
    case 'd':
      return writer.float64(field.value)
    case 'D':
      writer.int8(field.scale)
      return writer.int32(field.value)
    case 'A':
      return writeArray(writer, field.value)
    case 'F':
      return writeTable(writer, field.value)
    case 'V':
      return
  }
}

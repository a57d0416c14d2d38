// Avro's container files, of which Iceberg's manifests and their lists are made. A block is encoded
// like the items of an array, so the registry's codec does the rest.

import { randomBytes } from 'node:crypto'
import { deflateRawSync, inflateRawSync, zstdDecompressSync } from 'node:zlib'
import { lazyModule } from '@samsa/proto/record/compression/lazy-module'
import { AvroReader } from '@samsa/proto/schema/avro/reader'
import { AvroSchema } from '@samsa/proto/schema/avro/schema'
import { AvroWriter } from '@samsa/proto/schema/avro/writer'
import type { RowType } from '@samsa/proto/schema/rows'
import { exactJson } from './metadata.ts'

const magic = Buffer.from('Obj\x01')
const syncBytes = 16
/** A block is decoded at once, so this bounds the memory of a large file. */
const blockRecordsMax = 50
const endOfArray = Buffer.of(0)

const snappy = lazyModule('snappy')
const codecs: Readonly<Record<string, (block: Buffer) => Buffer>> = {
  null: (block) => block,
  deflate: (block) => inflateRawSync(block),
  zstandard: (block) => zstdDecompressSync(block),
  // A checksum follows the block.
  snappy: (block) => snappy().uncompressSync(block.subarray(0, -4)) as Buffer,
}

function arrayOf(items: string): AvroSchema {
  return new AvroSchema({ type: 'AVRO', text: `{"type":"array","items":${items}}`, references: [] })
}

export function writeAvroFile(
  schema: object,
  header: Readonly<Record<string, string>>,
  records: readonly object[],
): Buffer {
  const text = JSON.stringify(schema)
  const [codec, writer, sync] = [arrayOf(text), new AvroWriter(), randomBytes(syncBytes)]
  const entries = Object.entries({ ...header, 'avro.schema': text, 'avro.codec': 'deflate' })
  writer.bytes(magic)
  writer.long(entries.length)
  for (const part of entries.flat()) writer.sized(Buffer.from(part))
  writer.bytes(endOfArray)
  writer.bytes(sync)
  for (let at = 0; at < records.length; at += blockRecordsMax) {
    const reader = new AvroReader(codec.encode(exactJson(records.slice(at, at + blockRecordsMax))))
    writer.long(reader.size())
    writer.sized(deflateRawSync(reader.fixed(reader.left - endOfArray.length)))
    writer.bytes(sync)
  }
  return writer.end()
}

/** Records become objects, with the values of proto/schema/rows.ts. */
export function* readAvroFile(bytes: Buffer): Generator<object> {
  const reader = new AvroReader(bytes)
  if (!reader.fixed(magic.length).equals(magic)) throw new Error('it is no file of Avro')
  const header = new Map<string, string>()
  for (let count = reader.int(); count !== 0; count = reader.int()) {
    if (count < 0) reader.size()
    for (let left = Math.abs(count); left > 0; left--) {
      header.set(reader.sized().toString(), reader.sized().toString())
    }
  }
  const sync = reader.fixed(syncBytes)
  const codec = arrayOf(header.get('avro.schema') ?? '')
  const decompress = codecs[header.get('avro.codec') ?? 'null']
  if (decompress === undefined) throw new Error(`${header.get('avro.codec')} is an unknown codec`)
  while (reader.left > 0) {
    const count = new AvroWriter()
    count.long(reader.size())
    const block = Buffer.concat([count.end(), decompress(reader.sized()), endOfArray])
    if (!reader.fixed(syncBytes).equals(sync)) throw new Error('it is damaged')
    const { type, values } = codec.row(block, { valuesMax: Number.POSITIVE_INFINITY })
    yield* (named(type, values) as { value: object[] }).value
  }
}

function named(type: RowType, value: unknown): unknown {
  if (value === null || typeof type === 'string' || type.type === 'map') return value
  const items = value as unknown[]
  if (type.type === 'list') return items.map((item) => named(type.element, item))
  return Object.fromEntries(type.fields.map((one, at) => [one.name, named(one.type, items[at])]))
}

// Avro interoperability: our codec reads what avsc writes, and vice versa. No input makes our
// decoder run for long or throw anything but its typed error.

import { SchemaError } from '@samsa/proto/schema/schema-error'
import avsc from 'avsc'
import { assert, property, uint8Array } from 'fast-check'
import { expect, it } from 'vitest'
import { avro } from '../../../support/schemas/avro.ts'

const schema = {
  type: 'record',
  name: 'All',
  fields: [
    { name: 'a', type: ['null', 'int', 'string'] },
    { name: 'b', type: ['long', 'double', { type: 'array', items: 'boolean' }] },
    { name: 'c', type: { type: 'map', values: ['bytes', 'null'] } },
    { name: 'd', type: { type: 'fixed', name: 'Four', size: 4 } },
    { name: 'e', type: { type: 'array', items: { type: 'enum', name: 'E', symbols: ['X', 'Y'] } } },
    { name: 'f', type: ['null', 'All'] },
    { name: 'g', type: { type: 'array', items: 'null' } },
  ],
}
const theirs = avsc.Type.forSchema(schema as never, { wrapUnions: 'always' })
const ours = avro(JSON.stringify(schema))

it('reads what avsc writes, and writes what avsc reads', () => {
  for (let run = 0; run < 300; run++) {
    const bytes = theirs.toBuffer(theirs.random())
    const json = ours.decode(bytes)
    const written = ours.encode(json)
    ours.check(bytes)
    expect(theirs.toString(theirs.fromBuffer(written))).toBe(
      theirs.toString(theirs.fromBuffer(bytes)),
    )
  }
})

it('decodes random bytes to valid JSON, or throws SchemaError', async () => {
  await assert(
    property(uint8Array({ maxLength: 200 }), (bytes) => {
      try {
        JSON.parse(ours.decode(Buffer.from(bytes)))
      } catch (error) {
        expect(error).toBeInstanceOf(SchemaError)
      }
    }),
    { numRuns: 2_000 },
  )
})

it('rejects an array that declares a huge number of zero-byte items', () => {
  const nulls = avro('{"type":"array","items":"null"}')
  const endless = Buffer.from([0xfe, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 0])
  expect(() => nulls.decode(endless)).toThrow(SchemaError)
  expect(() => nulls.check(endless)).toThrow(SchemaError)
})

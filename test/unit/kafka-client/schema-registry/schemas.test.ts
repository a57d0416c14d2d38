// Encoding and decoding records with a registry's schemas, and registries that fail or send invalid
// responses.

import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import { linesOf } from '@samsa/kafka-client/schema-registry/version'
import { framed } from '@samsa/proto/schema/framed'
import avro from 'avsc'
import protobuf from 'protobufjs'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { MockRegistry } from '../../../support/schema-registry.ts'

// As in `samsa dev`, whose console shares protobufjs and its settings with the node.
await import('@samsa/proto/grpc/protobuf')

let registry: MockRegistry
let schemas: Schemas

beforeEach(async () => {
  registry = await MockRegistry.start()
  schemas = new Schemas(new SchemaRegistry({ url: registry.url, user: null, tls: {} }))
})
afterEach(async () => await registry.close())

const order = {
  type: 'record',
  name: 'Order',
  namespace: 'shop',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ],
} as const

const registered = { id: 7, subject: 'orders-value', version: 1, schema: JSON.stringify(order) }

async function read(value: Buffer | null) {
  const record = { topic: 't', key: null, value, headers: [] }
  const first = schemas.read(record, 'value')
  if (first?.kind !== 'unknown') return first
  await schemas.load([first.key])
  return schemas.read(record, 'value')
}

it('reads an Avro record as JSON, with readable decimals and timestamps', async () => {
  registry.schemas.push(registered)
  const bytes = avro.Type.forSchema(order as never).toBuffer({
    id: 5,
    note: 'two\nlines',
    price: Buffer.from([0x04, 0xe2]),
    at: 1_700_000_000_123,
  })
  const json = '{"id":5,"note":"two\\nlines","price":"12.50","at":"2023-11-14T22:13:20.123Z"}'
  expect(await read(framed(7, bytes))).toEqual({ kind: 'record', id: 7, type: 'AVRO', json })
  await read(framed(7, bytes))
  expect(registry.asked).toEqual(['/schemas/ids/7'])
})

it("encodes JSON with a subject's latest schema, and refuses invalid input", async () => {
  registry.schemas.push({ ...registered, id: 3, schema: '"string"' }, { ...registered, version: 2 })
  const write = await schemas.writer('orders-value')
  const json = '{"id":9007199254740993,"note":null,"price":"-0.05","at":"2023-11-14T22:13:20.123Z"}'
  const bytes = write(Buffer.from(json))
  expect(await read(bytes)).toMatchObject({ id: 7, json })
  const fails = (text: string) => () => write(Buffer.from(text))
  expect(fails('{"id":1.5,"price":"1","at":0}')).toThrow('id is not a whole number of 64 bits')
  expect(fails('{"id":1,"price":"1.005","at":0}')).toThrow('price is not')
  expect(fails('{"id":1,"at":0}')).toThrow('price is missing, and has no default')
  expect(fails('{"id":1,"colour":1}')).toThrow('has a field colour')
  expect(fails('id=1')).toThrow('it is not valid JSON')
})

it.each([
  ['long', 'timestamp-millis', '9223372036854775807'],
  ['long', 'timestamp-micros', '-9223372036854775808'],
  ['long', 'local-timestamp-millis', '253402300800000'],
  ['int', 'date', '2147483647'],
  ['int', 'date', '2932897'],
  ['int', 'time-millis', '86400000'],
  ['long', 'time-micros', '-1'],
])('shows the raw %s of an out-of-range %s: %s', async (type, logicalType, json) => {
  registry.schemas.push({ ...registered, schema: JSON.stringify({ type, logicalType }) })
  const write = await schemas.writer('orders-value')
  expect(await read(write(Buffer.from(json)))).toMatchObject({ kind: 'record', json })
})

it('reads schemas that refer to others', async () => {
  const address = { type: 'record', name: 'Address', fields: [{ name: 'city', type: 'City' }] }
  registry.schemas.push(
    {
      id: 1,
      subject: 'city',
      version: 1,
      schema: '{"type":"enum","name":"City","symbols":["Ulm"]}',
    },
    {
      id: 2,
      subject: 'address',
      version: 1,
      schema: JSON.stringify(address),
      references: [{ name: 'City', subject: 'city', version: 1 }],
    },
    {
      id: 3,
      subject: 'people',
      version: 1,
      schema: '{"type":"array","items":"Address"}',
      references: [{ name: 'Address', subject: 'address', version: 1 }],
    },
  )
  const write = await schemas.writer('3')
  const json = '[{"city":"Ulm"}]'
  expect(await read(write(Buffer.from(json)))).toMatchObject({ json })
})

const proto = `syntax = "proto3";
package shop;
import "google/protobuf/timestamp.proto";
import "city.proto";
message Order { int64 order_id = 1; google.protobuf.Timestamp at = 2; City city = 3; }
message Other { message Inner { repeated sint64 deltas = 1; } }`

it('reads and writes Protobuf messages, and reads nested message types', async () => {
  registry.schemas.push(
    {
      id: 1,
      subject: 'city.proto',
      version: 1,
      schema: 'syntax = "proto3"; package shop; enum City { NONE = 0; ULM = 1; }',
      schemaType: 'PROTOBUF',
    },
    {
      id: 2,
      subject: 'orders-value',
      version: 1,
      schema: proto,
      schemaType: 'PROTOBUF',
      references: [{ name: 'city.proto', subject: 'city.proto', version: 1 }],
    },
  )
  const write = await schemas.writer('orders-value')
  const json = '{"orderId":"9007199254740993","at":"2026-01-02T03:04:05Z","city":"ULM"}'
  expect(await read(write(Buffer.from(json)))).toMatchObject({ type: 'PROTOBUF', json })
  const numbers = protobuf.Writer.create().uint32(10).fork().sint64(-3).sint64(4).ldelim().finish()
  // Two zigzag-encoded indexes: the second message, then its first nested message.
  const inner = Buffer.concat([Buffer.of(4, 2, 0), numbers])
  expect(await read(framed(2, inner))).toMatchObject({ json: '{"deltas":["-3","4"]}' })
  expect(() => write(Buffer.from('{"orderId":"x"}'))).toThrow('it is not a valid Order')
})

it('reports why a record is unreadable, and asks for a missing schema only once', async () => {
  expect(await read(framed(9, Buffer.of(0)))).toEqual({
    kind: 'unreadable',
    id: 9,
    reason: 'the schema registry has no schema 9',
  })
  await read(framed(9, Buffer.of(0)))
  expect(registry.asked).toHaveLength(1)
  registry.schemas.push(registered)
  const short = await read(framed(7, Buffer.of(2, 2, 200)))
  expect(short).toMatchObject({ kind: 'unreadable', reason: expect.stringContaining('schema 7') })
  expect(await read(Buffer.from('text'))).toBeUndefined()
  expect(await read(null)).toBeUndefined()
})

it('follows no redirect, and refuses an HTML response', async () => {
  const elsewhere = await MockRegistry.start()
  registry.respond = (response) => {
    response.writeHead(302, { location: elsewhere.url.href }).end()
  }
  expect(await read(framed(1, Buffer.of(0)))).toMatchObject({
    reason: expect.stringMatching(/status 302/),
  })
  expect(elsewhere.asked).toEqual([])
  await elsewhere.close()
  registry.respond = (response) => response.end('<html>')
  expect(await read(framed(2, Buffer.of(0)))).toMatchObject({
    reason: expect.stringMatching(/not a schema registry with/),
  })
})

it('does not indent a schema that this would blow up', () => {
  const schema = `${'['.repeat(200)}${'0,'.repeat(20_000)}0${']'.repeat(200)}`
  expect(linesOf({ schema })).toHaveLength(1)
  expect(linesOf({ schema: JSON.stringify({ doc: `"${schema}` }) })).toHaveLength(3)
})

it('gives up on an endless response', async () => {
  registry.respond = (response) => {
    const write = () => {
      while (response.write(Buffer.alloc(100_000, 'a'))) continue
      response.once('drain', write)
    }
    write()
  }
  expect(await read(framed(1, Buffer.of(0)))).toMatchObject({
    reason: expect.stringMatching(/too large/),
  })
})

it('sends basic authentication, and keeps the path of the registry URL', async () => {
  const url = new URL('/apis/ccompat/v7/', registry.url)
  const user = { name: 'reader', password: 'secret' }
  await new Schemas(new SchemaRegistry({ url, user, tls: {} })).load(['4'])
  expect(registry.asked).toEqual(['/apis/ccompat/v7/schemas/ids/4'])
  expect(registry.headers[0]?.authorization).toBe('Basic cmVhZGVyOnNlY3JldA==')
})

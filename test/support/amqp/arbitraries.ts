// Random messages with all types of fields, and with the names and bytes that need care.

import type { FieldTable, FieldValue } from '@samsa/proto/amqp/field-table'
import { type Message, type Properties, propertyTable } from '@samsa/proto/amqp/message'
import { textOfBytes } from '@samsa/proto/amqp/strings'
import * as fc from 'fast-check'

const bytes = fc.uint8Array({ maxLength: 20 }).map((array) => Buffer.from(array))
const text = fc.string({ unit: 'binary' })
const long = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
const signed = (bits: number) => fc.integer({ min: -(2 ** (bits - 1)), max: 2 ** (bits - 1) - 1 })

const name = fc.oneof(
  text,
  fc.constantFrom('__proto__', 'a,b', 'a%2Cb', 'I:a', 'content-type', '__dlq.errors.topic'),
  fc.constantFrom('x-delay-ms', 'X-Half-Id', 'x-ttl-ms', 'x-priority', 'x-routing-key'),
  fc.constantFrom('amqp.types', 'amqp.exchange', 'amqp.user-id', 'amqp.header.x-ttl-ms'),
)

function typed<const Type, Value>(type: Type, values: fc.Arbitrary<Value>) {
  return values.map((value) => ({ type, value }))
}

const { table } = fc.letrec<{ table: FieldTable; field: FieldValue }>((tie) => ({
  table: fc.array(fc.tuple(name, tie('field')), { maxLength: 6 }).map((all) => new Map(all)),
  field: fc.oneof(
    { maxDepth: 3 },
    typed('S', bytes),
    typed('x', bytes),
    typed('t', fc.boolean()),
    typed('b', signed(8)),
    typed('B', fc.nat(255)),
    typed('s', signed(16)),
    typed('u', fc.nat(65_535)),
    typed('I', signed(32)),
    typed('i', fc.nat(2 ** 32 - 1)),
    typed('l', long),
    typed('T', long),
    typed('f', fc.float()),
    typed('d', fc.double()),
    fc.tuple(typed('D', signed(32)), fc.nat(255)).map(([field, scale]) => ({ ...field, scale })),
    typed('V', fc.constant(null)),
    typed('A', fc.array(tie('field'), { maxLength: 3 })),
    typed('F', tie('table')),
  ),
}))

const values = {
  text: fc.oneof(
    text,
    fc.nat().map(String),
    bytes.map((each) => textOfBytes(each)),
  ),
  octet: fc.nat(255),
  seconds: long,
  table,
}
const properties = fc.record<Record<string, unknown>, never>(
  Object.fromEntries(propertyTable.map((property) => [property.name, values[property.type]])),
  { requiredKeys: [] },
) as fc.Arbitrary<Properties>

export const anyMessage: fc.Arbitrary<Message> = fc.record({
  exchange: text,
  routingKey: text,
  properties,
  body: bytes,
})

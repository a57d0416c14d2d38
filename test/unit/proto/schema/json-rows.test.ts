// JSON records as rows: the columns of a schema, exact numbers, undeclared properties, and limits.

import { jsonRecordBytesMax } from '@samsa/proto/schema/limits'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { expect, it } from 'vitest'
import { draft2020, jsonSchema } from '../../../support/schemas/json.ts'
import { outline } from '../../../support/tables/row-outline.ts'

const [string, integer] = [{ type: 'string' }, { type: 'integer' }]
const time = { ...string, format: 'date-time' }
const object = (properties: object) => ({ type: 'object', properties })

function rowOf(schema: unknown, text: string) {
  const { type, values } = jsonSchema(schema).row(Buffer.from(text))
  return [outline(type), values]
}

it.each([
  [integer, '1.0', 'long', 1n],
  [integer, '9007199254740993', 'long', 9007199254740993n],
  [integer, '9.007199254740993e15', 'long', 9007199254740993n],
  [{ type: ['integer', 'number', 'null'] }, '1', 'double', 1],
  [{ type: 'number', const: 1 }, '1', 'double', 1],
  [{ const: 1 }, '1', 'long', 1n],
  [{ enum: [1, 2.5, null] }, 'null', 'double', null],
  [{ enum: [1, 'a'] }, '"a"', 'string', '"a"'],
  [{ ...time, $schema: draft2020 }, '"1970-01-01t01:00:00.1234567+01:00"', 'timestamptz', 123_456n],
  [{ anyOf: [{ type: 'null' }, time] }, '"1969-12-31T23:59:60Z"', 'timestamptz', 0n],
  [{ anyOf: [string, time] }, '"soon"', 'string', 'soon'],
  [{ ...string, format: 'date' }, '"1969-12-31"', 'date', -1],
  [true, '[1e400, 0.12345678901234567890123]', 'string', '[1e400,0.12345678901234567890123]'],
  [
    { type: 'object' },
    '{"__proto__":12345678901234567890}',
    'string',
    '{"__proto__":12345678901234567890}',
  ],
  [{ type: 'array' }, '["a",null]', '[string]', ['"a"', null]],
  [{ items: [integer, integer], additionalItems: false }, '[1,2]', '[long]', [1n, 2n]],
  [{ type: 'object', additionalProperties: integer }, '{"a":1}', '<string, long>', [['a', 1n]]],
  [{ type: 'object', additionalProperties: true }, '{"a":1}', 'string', '{"a":1}'],
  [{ anyOf: [{ properties: { a: string } }, string] }, '"a"', 'string', '"a"'],
  [{ $ref: '#' }, '1', 'string', '1'],
])('puts the root %j into the field "value"', (schema, text, type, value) => {
  expect(rowOf(schema, text)).toEqual([`{value: ${type}}`, [value]])
})

it('merges the properties of allOf, oneOf and references', () => {
  const oneOf = [
    object({ b: integer, c: string }),
    object({ b: integer, c: integer }),
    { type: 'null' },
  ]
  const schema = jsonSchema(
    { allOf: [{ $ref: 'base' }, { oneOf }] },
    { base: object({ a: string }) },
  )
  const { type, values } = schema.row(Buffer.from('{"c":"x","b":1}'))
  expect([outline(type), values]).toEqual(['{a: string, b: long, c: string}', [null, 1n, '"x"']])
})

it('has JSON text where a schema recurs, but not where a base is shared', () => {
  const based = (more: object) => ({ allOf: [{ $ref: '#/$defs/base' }, object(more)] })
  const schema = {
    ...based({ inner: based({}), all: { type: 'array', items: { $ref: '#' } } }),
    $defs: { base: object({ id: integer }) },
  }
  expect(rowOf(schema, '{"inner":{"id":1},"all":[{"id":2}]}')).toEqual([
    '{id: long, inner: {id: long}, all: [string]}',
    [null, [1n], ['{"id":2}']],
  ])
})

it('gives only records with undeclared properties the wider type', () => {
  const schema = jsonSchema(
    object({ constructor: string, in: object({ other_properties: integer }) }),
  )
  const row = (text: string) => schema.row(Buffer.from(text))
  const wide = row('{"in":{"__proto__":12345678901234567890,"x":null}}')
  expect(outline(wide.type)).toBe(
    '{constructor: string, in: {other_properties: long, other_properties_: string}, other_properties: string}',
  )
  expect(wide.values).toEqual([null, [null, '{"__proto__":12345678901234567890,"x":null}'], null])
  expect(row('{"toString":1}').type).toBe(wide.type)
  expect(row('{}').type).toBe(row('{"in":{}}').type)
  expect(row('{}').values).toEqual([null, null])
})

it.each([
  [integer, '1.5'],
  [integer, '9223372036854775808'],
  [integer, '1e400'],
  [string, '1'],
  [string, '"\\ud800"'],
  [time, '"2026-01-31T14:05"'],
  [time, '"2026-02-30T14:05:09Z"'],
  [object({ x: string }), '[]'],
  [{ type: 'array' }, '{}'],
])('names the path of a value that does not fit %j: %s', (type, text) => {
  const schema = object({ a: { type: 'array', items: object({ b: type }) } })
  expect(() => rowOf(schema, `{"a":[{"b":${text}}]}`)).toThrow(/^a\[\]\.b: the value must be/)
})

it('limits bytes, values and depth', () => {
  const list = jsonSchema({ type: 'array', items: integer })
  const many = Buffer.from(`[${'0,'.repeat(250_000)}0]`)
  expect(() => list.row(many)).toThrow('more than 250000 values')
  expect(list.row(many, { valuesMax: Infinity }).values[0]).toHaveLength(250_001)
  expect(() => list.row(Buffer.from('[]'.padEnd(jsonRecordBytesMax + 1)))).toThrow('only up to')
  expect(() => list.row(Buffer.from('22ff22', 'hex'))).toThrow('not UTF-8')
  const deep = `${'['.repeat(100_000)}1e400${']'.repeat(100_000)}`
  expect(() => rowOf(true, deep)).toThrow(SchemaError)
})

it('ends for definitions that double at each level', () => {
  const doubled = (make: (next: object) => object) => {
    const levels = Array.from({ length: 60 }, (_, at) => make({ $ref: `#/$defs/${at + 1}` }))
    return {
      $ref: '#/$defs/0',
      $defs: Object.fromEntries([...levels, object({ a: string })].entries()),
    }
  }
  const wide = doubled((next) => object({ a: next, b: next }))
  expect(() => rowOf(wide, '{}')).toThrow('more than 1000 columns')
  const narrow = doubled((next) => ({ anyOf: [next, { allOf: [next, object({ a: string })] }] }))
  expect(rowOf(narrow, '{}')).toEqual(['{a: string}', [null]])
})

it('gives a time without a zone a type without one, and leaves the other times theirs', () => {
  const text = '{"a": "1970-01-01T00:00:01", "b": "1970-01-01T01:00:02+01:00"}'
  expect(rowOf(object({ a: time, b: time }), text)).toEqual([
    '{a: timestamp, b: timestamptz}',
    [1_000_000n, 2_000_000n],
  ])
})

const amount = {
  type: 'number',
  title: 'org.apache.kafka.connect.data.Decimal',
  'connect.parameters': { scale: '8', 'connect.decimal.precision': '20' },
}
const variable = { ...object({ scale: integer }), title: 'io.debezium.data.VariableScaleDecimal' }

it.each([
  [amount, '123456789012.12345678', 'decimal(20,8)', 12345678901212345678n],
  [{ oneOf: [{ type: 'null' }, amount] }, '1e-7', 'decimal(20,8)', 10n],
  [amount, '"BM4="', 'decimal(20,8)', 1230n],
  [amount, '1.000000000000000000001', 'string', '1.000000000000000000001'],
  [variable, '{"scale": 2, "value": "BM4="}', 'decimal(38,18)', 1230n * 10n ** 16n],
  [{ ...integer, title: 'org.apache.kafka.connect.data.Timestamp' }, '1', 'timestamptz', 1000n],
  [{ ...integer, title: 'io.debezium.time.Date' }, '-1', 'date', -1],
])("reads Connect's %j from %s", (schema, text, type, value) => {
  expect(rowOf(object({ a: schema }), `{"a": ${text}}`)).toEqual([`{a: ${type}}`, [value]])
})

// Avro records as rows: what the generated schemas of the property test lack, and the limits.

import { AvroWriter } from '@samsa/proto/schema/avro/writer'
import { expect, it } from 'vitest'
import { avro } from '../../../support/schemas/avro.ts'
import { outline } from '../../../support/tables/row-outline.ts'

const record = (name: string, fields: Record<string, unknown> = {}) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})
const schemaOf = (schema: unknown) => avro(JSON.stringify(schema))
const hex = (text: string) => Buffer.from(text, 'hex')
const decimal = (precision?: number) => ({
  type: 'bytes',
  logicalType: 'decimal',
  precision,
  scale: 2,
})

function rowOf(schema: unknown, payload: string | Buffer) {
  const parsed = schemaOf(schema)
  const { type, values } = parsed.row(
    typeof payload === 'string' ? parsed.encode(payload) : payload,
  )
  return [outline(type), values]
}

function long(value: bigint): Buffer {
  const writer = new AvroWriter()
  writer.long(value)
  return writer.end()
}

it.each([
  ['null', '', 'string', null],
  [['null'], '00', 'string', null],
  [['string', 'null'], '000261', 'string', 'a'],
  [['null', 'int', 'string'], '040261', '{int: int, string: string}', [null, 'a']],
  [['null', 'int', 'string'], '00', '{int: int, string: string}', null],
  [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, '02', 'string', 'B'],
  [{ type: 'fixed', name: 'F', size: 2 }, '0102', 'binary', hex('0102')],
  [
    { type: 'fixed', name: 'F', size: 16, logicalType: 'uuid' },
    '123e4567e89b12d3a456426614174000',
    'string',
    '123e4567-e89b-12d3-a456-426614174000',
  ],
  ['bytes', '0102', 'binary', hex('0102')],
  [decimal(4), 'ff38', 'decimal(4,2)', -200n],
  [decimal(39), 'ff38', 'string', '-2.00'],
  [decimal(), 'ff38', 'string', '-2.00'],
  [{ type: 'string', logicalType: 'date' }, '0261', 'string', 'a'],
  [{ type: 'map', values: 'int' }, '0402610202610400', '<string, int>', [['a', 2]]],
  [{ type: 'array', items: 'int' }, '010202020400', '[int]', [1, 2]],
])('puts the root %j into the field "value"', (schema, payload, type, value) => {
  expect(rowOf(schema, hex(payload))).toEqual([`{value: ${type}}`, [value]])
})

it('gives each record of a root union its own type, and null the first', () => {
  const schema = schemaOf(['null', record('A', { a: 'int' }), record('B')])
  const rows = ['00', '0202', '04'].map((one) => schema.row(hex(one)))
  const types = rows.map(({ type }) => type)
  expect(types.map(outline)).toEqual(['{a: int}', '{a: int}', '{is_set: boolean}'])
  expect(types[0]).toBe(types[1])
  expect(rows.map(({ values }) => values)).toEqual([[null], [1], [true]])
})

it('tells apart branches with the same short name', () => {
  const schema = record('R', { u: [record('a.X', { n: 'int' }), record('b.X', { n: 'int' })] })
  expect(rowOf(schema, hex('0202'))).toEqual(['{u: {X: {n: int}, b_X: {n: int}}}', [[null, [1]]]])
})

it('has JSON text where a type recurs, but not where it is only used again', () => {
  const point = record('P', { x: 'int' })
  const schema = record('Node', { a: point, b: 'P', next: ['null', 'Node'] })
  const inner = '{"a":{"x":3},"b":{"x":4},"next":null}'
  expect(rowOf(schema, `{"a":{"x":1},"b":{"x":2},"next":${inner}}`)).toEqual([
    '{a: {x: int}, b: {x: int}, next: string}',
    [[1], [2], inner],
  ])
})

it.each([
  ['int', long(2n ** 31n), 'out of range'],
  ['string', hex('02ff'), 'not UTF-8'],
  [{ type: 'map', values: 'null' }, hex('0202ff00'), 'not UTF-8'],
  [decimal(2), hex('0264'), 'too many digits'],
  [decimal(2), hex('029c'), 'too many digits'],
  [{ type: 'int', logicalType: 'time-millis' }, long(86_400_000n), 'within a day'],
  [{ type: 'long', logicalType: 'time-micros' }, long(-1n), 'within a day'],
  [{ type: 'long', logicalType: 'timestamp-millis' }, long(2n ** 54n), 'out of range'],
])('names the field whose value does not fit %j', (type, payload, problem) => {
  const schema = record('R', { a: record('A', { b: type }) })
  expect(() => rowOf(schema, payload)).toThrow(new RegExp(`^a\\.b: .*${problem}`))
})

it('keeps its bounds within a recurring type', () => {
  const schema = record('N', { s: 'string', next: ['null', 'N'] })
  expect(() => rowOf(schema, hex('000202ff00'))).toThrow('not UTF-8')
  expect(() => rowOf(schema, hex(`${'0002'.repeat(60)}0000`))).toThrow('levels deep')
})

it('refuses bytes that are left over, and far more values than bytes', () => {
  expect(() => rowOf('int', hex('0202'))).toThrow('left over')
  expect(() => rowOf({ type: 'array', items: 'null' }, long(2n ** 40n))).toThrow('more values than')
})

it('takes 250,000 values, or as many as the caller allows', () => {
  const schema = schemaOf({ type: 'array', items: 'int' })
  const payload = (count: number) => Buffer.concat([long(BigInt(count)), Buffer.alloc(count + 1)])
  expect(schema.row(payload(250_000)).values[0]).toHaveLength(250_000)
  expect(() => schema.row(payload(250_001))).toThrow('more than 250000 values')
  expect(schema.row(payload(250_001), { valuesMax: Infinity }).values[0]).toHaveLength(250_001)
})

it('takes 1,000 columns, and refuses types that double at each level', () => {
  const flat = (length: number) =>
    record('R', Object.fromEntries(Array.from({ length }, (_, at) => [`f${at}`, 'int'])))
  expect(schemaOf(flat(1000)).row(Buffer.alloc(1000)).type.fields).toHaveLength(1000)
  expect(() => schemaOf(flat(1001)).row(Buffer.alloc(1001))).toThrow('more than 1000 columns')
  let doubled = record('T0')
  for (let level = 1; level < 60; level++) {
    doubled = record(`T${level}`, { a: doubled, b: `T${level - 1}` })
  }
  expect(() => rowOf(doubled, hex(''))).toThrow('more than 1000 columns')
})

const debezium = (type: string, name: string) => ({
  type,
  'connect.name': `io.debezium.time.${name}`,
})
const numeric = record('io.debezium.data.VariableScaleDecimal', { scale: 'int', value: 'bytes' })

it.each([
  [debezium('int', 'Date'), long(20_484n), 'date', 20_484],
  [debezium('long', 'Timestamp'), long(-1n), 'timestamp', -1000n],
  [debezium('long', 'MicroTimestamp'), long(5n), 'timestamp', 5n],
  [debezium('long', 'MicroTime'), long(5n), 'time', 5n],
  [debezium('long', 'NanoTimestamp'), long(5n), 'long', 5n],
  [debezium('string', 'ZonedTimestamp'), '"1970-01-01T00:00:01Z"', 'timestamptz', 1_000_000n],
  [numeric, hex('040404ce'), 'decimal(38,18)', 1230n * 10n ** 16n],
  // MySQL's times, Postgres' infinity, and more places than the column has.
  [debezium('long', 'MicroTime'), long(-5n), 'long', -5n],
  [debezium('string', 'ZonedTimestamp'), '"infinity"', 'string', 'infinity'],
  [numeric, hex('280201'), 'string', '0.00000000000000000001'],
])("reads Debezium's %j", (type, plain, column, value) => {
  const payload = typeof plain === 'string' ? `{"a": ${plain}}` : plain
  expect(rowOf(record('R', { a: type }), payload)).toEqual([`{a: ${column}}`, [value]])
})

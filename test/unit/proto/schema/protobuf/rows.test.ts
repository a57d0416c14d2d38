// Protobuf messages as rows: presence, the rules for fields that occur twice, and limits.

import { tagged, wireTypes } from '@samsa/proto/schema/protobuf/wire'
import { expect, it } from 'vitest'
import { parseProto } from '../../../../support/protobuf-samples.ts'
import { outline } from '../../../../support/tables/row-outline.ts'

const imports = ['timestamp', 'wrappers', 'struct']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join(' ')
const schemaOf = (body: string, head = 'syntax = "proto3";') =>
  parseProto(`${head} package p; ${imports} ${body}`, {})
const payloadOf = (hex: string) => Buffer.from(`00${hex.replaceAll(' ', '')}`, 'hex')
const proto2 = 'syntax = "proto2";'

function rowOf(fields: string, hex: string, head?: string) {
  const { type, values } = schemaOf(`message M { ${fields} }`, head).row(payloadOf(hex))
  return [outline(type), values]
}

it('has a type for each message, with the names of the text and numbers', () => {
  const schema = schemaOf(
    'message A { int32 first_one = 3; message In { bool b = 1; } } message B {}',
  )
  expect(schema.row(Buffer.of(0)).type.fields).toEqual([
    { name: 'first_one', type: 'int', number: 'p.A#3' },
  ])
  expect(schema.row(Buffer.of(2, 2)).values).toEqual([true])
  expect(schema.row(Buffer.of(4, 0, 0, 8, 1)).values).toEqual([true])
  expect(schema.row(Buffer.of(4, 0, 0)).type.fields[0]?.number).toBe('p.A.In#1')
})

it('gives absent fields their zero, or null if they have presence', () => {
  const implicit = `int64 a = 1; string b = 2; E c = 3; repeated int32 d = 4; map<int32, E> e = 5;
    enum E { FIRST = 0; }`
  expect(rowOf(implicit, '')[1]).toEqual([0n, '', 'FIRST', [], []])
  const explicit = 'optional int32 a = 1; oneof o { int32 b = 2; } M c = 3;'
  expect(rowOf(explicit, '')[1]).toEqual([null, null, null])
  expect(rowOf('optional int32 a = 1 [default = 7];', '', proto2)[1]).toEqual([null])
  const edition = 'int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT];'
  expect(rowOf(edition, '', 'edition = "2023";')[1]).toEqual([null, 0])
})

it.each([
  ['the last value', 'int32 a = 1;', '0801 0802', [2]],
  ['no unknown fields', 'int32 a = 1;', '1001 1a0161 23 0801 24', [0]],
  ['packed values and others', 'repeated sint32 a = 1;', '0801 0a020203 0804', [[-1, 1, -2, 2]]],
  ['the last member of a oneof', 'oneof o { int32 a = 1; int32 b = 2; }', '1001 0800', [0, null]],
  [
    'merged messages',
    'N n = 1; message N { int32 a = 1; int32 b = 2; repeated int32 c = 3; }',
    '0a0408011801 0a0410021802',
    [[1, 2, [1, 2]]],
  ],
  [
    'nothing of a message that another member has replaced',
    'oneof o { N n = 1; int32 x = 2; } message N { int32 a = 1; int32 b = 2; }',
    '0a020801 1005 0a021002',
    [[0, 2], null],
  ],
  [
    'the last of equal keys, and zeros in entries',
    'map<int64, string> m = 1;',
    '0a050801120161 0a00 0a050801120162',
    [
      [
        [1n, 'b'],
        [0n, ''],
      ],
    ],
  ],
  [
    'the first alias, or the digits',
    'repeated E e = 1; enum E { option allow_alias = true; A = 0; B = 0; }',
    '0a020009',
    [['A', '9']],
  ],
])('has %s', (_, fields, hex, values) => {
  expect(rowOf(fields, hex)[1]).toEqual(values)
})

it('reads groups', () => {
  const fields = 'repeated group G = 1 { optional int32 a = 2; }'
  expect(rowOf(fields, '0b10010c 0b0c', proto2)).toEqual(['{g: [{a: int}]}', [[[1], [null]]]])
})

it('unwraps the well-known types, and has JSON text for open and recurring ones', () => {
  const schema = schemaOf(`message M { google.protobuf.Timestamp t = 1;
    google.protobuf.UInt64Value u = 2; google.protobuf.BoolValue b = 3;
    google.protobuf.Struct s = 4; google.protobuf.Value v = 5; repeated M more = 6; }`)
  const json =
    '{"t":"1969-12-31T23:59:59.5Z","u":"0","s":{"a":[1,null]},"v":"x","more":[{"b":true}]}'
  const { type, values } = schema.row(schema.encode(json))
  expect(outline(type)).toBe(
    '{t: timestamptz, u: decimal(20,0), b: boolean, s: string, v: string, more: [string]}',
  )
  expect(values).toEqual([-500_000n, 0n, null, '{"a":[1,null]}', '"x"', ['{"b":true}']])
})

it.each([
  ['string a = 1;', '0a01ff', 'a: the string is not UTF-8'],
  ['N n = 1; message N { string a = 1; }', '0a020801', 'n.a: the value is not of the type string'],
  ['google.protobuf.Timestamp t = 1;', '0a0a08808080808080808001', 't: the value is out of range'],
  ['google.protobuf.Timestamp t = 1;', '0a06108094ebdc03', 't: its nanos'],
  ['M m = 1; string s = 2;', '0a031201ff', 'not UTF-8'],
])('refuses a value that does not fit %s', (fields, hex, problem) => {
  expect(() => rowOf(fields, hex)).toThrow(problem)
})

it('limits the values and the depth, also within JSON text', () => {
  const schema = schemaOf('message M { repeated int32 a = 1; M m = 2; }')
  const wrapped = (number: number, body: Buffer) => tagged({ number }, wireTypes.len, body)
  const row = (body: Buffer, options = {}) =>
    schema.row(Buffer.concat([Buffer.of(0), body]), options)
  const many = wrapped(1, Buffer.alloc(250_000))
  expect(() => row(many)).toThrow('more than 250000 values')
  expect(() => row(wrapped(2, many))).toThrow('more than 250000 values')
  expect(row(many, { valuesMax: Infinity }).values[0]).toHaveLength(250_000)
  let deep: Buffer = Buffer.alloc(0)
  for (let level = 0; level < 102; level++) deep = wrapped(2, deep)
  expect(() => row(deep)).toThrow('levels deep')
})

it('refuses messages that double at each level', () => {
  const levels = Array.from(
    { length: 60 },
    (_, at) => `message T${at} { T${at + 1} a = 1; T${at + 1} b = 2; }`,
  )
  const schema = schemaOf(`${levels.join(' ')} message T60 {}`)
  expect(() => schema.row(payloadOf(''))).toThrow('more than 1000 columns')
})

// Each rule by which one JSON Schema can read another's records.

import { expect, it } from 'vitest'
import { jsonSchema } from '../../../support/schemas/json.ts'

const [string, number, integer] = [{ type: 'string' }, { type: 'number' }, { type: 'integer' }]
const open = (properties: object, more = {}) => ({ type: 'object', properties, ...more })
const closed = (properties: object, more = {}) =>
  open(properties, { additionalProperties: false, ...more })
const list = (value: object) =>
  closed({ value, next: { oneOf: [{ type: 'null' }, { $ref: '#' }] } })
const onCondition = (key: string, rules: object) => ({ if: { minimum: 1 }, [key]: rules })

function problems(reader: unknown, writer: unknown): string {
  return jsonSchema(reader).incompatibilities(jsonSchema(writer)).join('\n')
}

type Row = [loose: unknown, tight: unknown, message: string]

const limits = (keys: string, loose: number, tight: number) =>
  keys.split(' ').flatMap((key): Row[] => [
    [{ [key]: loose }, { [key]: tight }, key],
    [{}, { [key]: tight }, key],
  ])

it.each<Row>([
  [true, false, 'the reader does not'],
  [{}, string, 'any type'],
  [number, integer, '$: the reader takes integer, but the writer allows number'],
  [{ type: ['string', 'null'] }, string, 'allows null'],
  [{ enum: [1, 2] }, { const: 1 }, 'value 2'],
  [string, { enum: ['a'] }, '"enum"'],
  ...limits('minimum exclusiveMinimum minLength minItems minProperties multipleOf', 2, 4),
  ...limits('maximum exclusiveMaximum maxLength maxItems maxProperties', 4, 2),
  [{ minimum: 1 }, { exclusiveMinimum: 1 }, 'exclusiveMinimum'],
  [{ maximum: 1 }, { maximum: 1, exclusiveMaximum: true }, 'exclusiveMaximum'],
  [{}, { pattern: 'a' }, '"pattern": "a"'],
  [{}, { format: 'date' }, '"format"'],
  [{ uniqueItems: false }, { uniqueItems: true }, 'uniqueItems'],
  [{}, { contains: string }, 'contains'],
  [{ items: number }, { items: integer }, '$[]:'],
  [{ items: [string] }, { items: [string, string] }, '$[1]:'],
  [{ items: [string] }, { items: [string], additionalItems: false }, '$[]:'],
  [{ prefixItems: [{}, {}], items: false }, { prefixItems: [{}], items: false }, '$[1]:'],
  [open({ a: open({ b: number }) }), open({ a: open({ b: integer }) }), '$.a.b:'],
  [open({}), open({ a: string }), '$.a: only the reader has this property'],
  [closed({ a: string }), closed({}), '$.a: the writer allows it'],
  [open({}), closed({}), 'additionalProperties'],
  [{ additionalProperties: number }, { additionalProperties: integer }, 'additionalProperties'],
  [
    open({ a: number }, { additionalProperties: integer }),
    open({}, { additionalProperties: integer }),
    '$.a:',
  ],
  [closed({}, { patternProperties: { '^a': number } }), closed({ ab: integer }), '$.ab:'],
  [{ patternProperties: { a: number } }, { patternProperties: { a: integer } }, '$./a/:'],
  [
    open({ a: string }, { unevaluatedProperties: false }),
    open({}, { unevaluatedProperties: false }),
    '$.a:',
  ],
  [{}, { allOf: [open({})], unevaluatedProperties: false }, 'cannot be checked'],
  [{ propertyNames: { maxLength: 2 } }, { propertyNames: { maxLength: 1 } }, 'propertyNames'],
  [{}, { required: ['a'] }, '$.a: the writer may leave it out'],
  [{ dependencies: { a: ['b'] } }, { dependentRequired: { a: ['b', 'c'] } }, '$(with a).c:'],
  [{}, { dependencies: { a: { minProperties: 2 } } }, '$(with a):'],
  [{ oneOf: [string, number] }, string, 'allows number'],
  [{ anyOf: [string, number] }, { anyOf: [string] }, "lacks the writer's type number"],
  [{ oneOf: [open({ a: string }), open({ b: string })] }, { oneOf: [open({ a: string })] }, '$.a:'],
  [{ anyOf: [number, integer] }, { oneOf: [number, integer] }, '"oneOf"'],
  [{ allOf: [string] }, { allOf: [string, { minLength: 1 }] }, 'minLength'],
  [{ not: integer }, { not: number }, '"not"'],
  [onCondition('then', number), onCondition('then', integer), '$(then):'],
  [onCondition('else', number), onCondition('else', integer), '$(else):'],
  [list(number), list(integer), '$.value:'],
])('%j reads %j, but not the reverse', (loose, tight, message) => {
  expect(problems(loose, tight)).toBe('')
  expect(problems(tight, loose)).toContain(message)
})

it.each<[unknown, unknown]>([
  [string, { ...string, title: 'a', default: '', 'connect.index': 1, minimum: 3, minLength: 0 }],
  [string, { $ref: '#/definitions/a', definitions: { a: string } }],
  [{ type: ['string', 'number'] }, { oneOf: [number, string] }],
  [open({}), open({ a: {} })],
  [open({ a: string }), open({ a: { ...string, default: '' } }, { required: ['a'] })],
  [open({ a: string, b: number }), { allOf: [open({ a: string }), open({ b: number })] }],
])('%j and %j read each other', (one, other) => {
  expect(problems(one, other) + problems(other, one)).toBe('')
})

it.each<[unknown, unknown]>([
  [string, number],
  [{ pattern: 'a' }, { pattern: 'a+' }],
  [{ multipleOf: 2 }, { multipleOf: 3 }],
  [
    { if: string, else: false },
    { if: number, else: false },
  ],
])('neither of %j and %j reads the other', (one, other) => {
  expect([problems(one, other), problems(other, one)]).not.toContain('')
})

it.each([
  [open({ a: string }), open({}), 0],
  [closed({}), closed({ a: string }), 0],
  [open({ a: string }, { required: ['a'] }), open({}), 1],
  [closed({}), closed({ a: string }, { required: ['a'] }), 1],
  [open({ a: string }), open({ a: number }), 1],
])('leniently, %j reads %j with %i problems', (reader, writer, count) => {
  expect(jsonSchema(reader).incompatibilities(jsonSchema(writer), true)).toHaveLength(count)
})

it('compares what references define', () => {
  const version = (a: object) => jsonSchema({ $ref: 'a' }, { a })
  expect(version(integer).incompatibilities(version(number))).toHaveLength(1)
})

it('forgets what passed only because a failing pair was assumed to pass', () => {
  const [a, b] = [{ $ref: '#/$defs/a' }, { $ref: '#/$defs/b' }]
  const version = (first: object, value: object) =>
    open({ first, second: open({ b }) }, { $defs: { a: open({ b, value }), b: open({ a }) } })
  expect(problems(version({ anyOf: [a, true] }, integer), version(a, number))).toContain(
    '$.second.b.a.value:',
  )
})

it.each(['anyOf', 'oneOf'])('widens integer to number within %s, and not back', (keyword) => {
  const nullable = (type: string) => jsonSchema({ [keyword]: [{ type }, { type: 'null' }] })
  expect(nullable('number').incompatibilities(nullable('integer'))).toEqual([])
  expect(nullable('number').incompatibilities(jsonSchema({ type: 'integer' }))).toEqual([])
  expect(nullable('integer').incompatibilities(nullable('number'))).toHaveLength(1)
})

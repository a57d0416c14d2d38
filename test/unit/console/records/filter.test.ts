// Which records a search by key, text or field finds.

import { filteredBytesMax, schemasRequestedMax, searchTextMax } from '@samsa/console/limits'
import { columnsOf, filterOf, type Search } from '@samsa/console/records/filter'
import { RecordFields } from '@samsa/console/records/record-fields'
import type { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import { parseSchema } from '@samsa/proto/schema/parse'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const nothing: Search = { key: '', find: '', field: '' }
const order = `{"id":9007199254740993,"status":"Paid","total":99.5,"gift":false,"note":null,
  "at":"2026-01-31","customer":{"city":"Köln"},"items":[{"sku":"a"},{"sku":"b"}],"tags":["x","y"]}`

function recordOf(value: string | Buffer | null) {
  const headers = [{ key: 'x.Source', value: Buffer.from('Shop') }]
  return {
    topic: 't',
    key: Buffer.from('{"n":7}'),
    value: value === null ? null : Buffer.from(value),
    headers,
  }
}

function verdictOf(search: Partial<Search>, value: string | null = order) {
  return filterOf({ ...nothing, ...search }, null)(recordOf(value))
}

it.each(['paid', 'KÖLN', '"N"', 'x.source', 'SHOP'])('finds the text %s in any case', (find) => {
  expect(verdictOf({ find })).toBe('match')
})

it('takes text as text, and a key only as it is', () => {
  expect(verdictOf({ find: 'P.id' })).toBe('no match')
  expect(verdictOf({ key: '{"n":7}' })).toBe('match')
  expect(verdictOf({ key: '{"N":7}' })).toBe('no match')
  expect(verdictOf({ key: '{"n":7}', find: 'paid', field: 'total > 100' })).toBe('no match')
})

it.each([
  ['status = paid', 'status = pai'],
  ['value.status=="PAID"', 'Status = paid'],
  ['status ~ AI', 'status ~ ia'],
  ['status != open', 'missing != open'],
  ['total < 100', 'total > 100'],
  ['total >= 99.50', 'total > 99.5'],
  ['total <= 1e2', 'status > 5'],
  ['id = 9007199254740993', 'id = 9007199254740992'],
  ['gift = false', 'gift = true'],
  ['note = null', 'missing = null'],
  ['at > 2026-01-09', 'at < 2026-01-09'],
  ['customer.city = köln', 'customer ~ object'],
  ['items.sku = b', 'items.sku != b'],
  ['items.0.sku = a', 'items.0.sku = b'],
  ['tags = y', 'tags.length = 2'],
  ['customer.city = Köln and total > 99', 'customer.city = Köln and total > 100'],
  ['total > 100 OR status = paid', 'total > 100 or status = open'],
  ['gift = false or total > 100 and tags = z', '(gift = false or total > 100) and tags = z'],
  ['((tags = x)and(tags = y))', 'status = "paid or total > 1"'],
  ['"customer"."city" = \'Köln\'', '"customer.city" = Köln'],
  ['status != or', 'status = paid in full'],
  ['key.n = 7', 'n = 7'],
  ['headers.x.Source = shop', 'constructor.name = Object'],
])('matches the field filter %s, but not %s', (holds, fails) => {
  expect([holds, fails].map((field) => verdictOf({ field }))).toEqual(['match', 'no match'])
})

it('tells of a value whose fields it cannot read', () => {
  const field = 'a = 1'
  expect(verdictOf({ field }, 'plain')).toBe('unreadable')
  expect(verdictOf({ field }, `{"a":1}${' '.repeat(filteredBytesMax)}`)).toBe('unreadable')
  expect(verdictOf({ field }, null)).toBe('no match')
  expect(verdictOf({ field }, '['.repeat(100_000) + ']'.repeat(100_000))).toBe('no match')
})

it.each([
  'status',
  '= paid',
  'status =',
  'a..b = 1',
  'a ! 1',
  'a => 1',
  'a === 1',
  'a = 1 and',
  'a = 1 or b',
  'a = 1 b = 2',
  'a = 1 && b = 2',
  'a=1,b=2',
  '(a = 1',
  'a = 1)',
  '()',
  'not a = 1',
  'a = "x',
  'a = "x" y',
  'a <> 1',
  'a in (1, 2)',
])("refuses the field filter '%s' with examples", (field) =>
  expect(() => verdictOf({ field })).toThrow('customer.country = DE'),
)

it('is unreadable only if the conditions that can be read do not decide', () => {
  const fields = ['or headers.x.Source = shop', 'and key.n = 8', 'and key.n = 7', 'or key.n = 8']
  const verdicts = fields.map((rest) => verdictOf({ field: `a = 1 ${rest}` }, 'plain'))
  expect(verdicts).toEqual(['match', 'no match', 'unreadable', 'unreadable'])
})

it('says where a filter is wrong', () => {
  expect(() => verdictOf({ field: 'a = 1 and total 5' })).toThrow('(contains) at “5”')
})

it('takes any text as a filter, or refuses it as bad input', async () => {
  const piece = fc.constantFrom(...'a . = ! < ~ ( ) " \' \\ , and or 1'.split(' '), ' ')
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      try {
        verdictOf({ field: pieces.join('') })
      } catch (error) {
        expect(error).toMatchObject({ status: 400 })
      }
    }),
  )
  expect(() => verdictOf({ field: '('.repeat(searchTextMax) })).toThrow('needs a field')
})

it('gives the fields of a record as columns', () => {
  const fields = new RecordFields(recordOf(order), null)
  const columns = columnsOf('id, items.sku,customer, note, missing, key.n, headers.x.Source')
  expect(columns.map((one) => [one.title, fields.textAt(one)])).toEqual([
    ['id', '9007199254740993'],
    ['items.sku', 'a, b'],
    ['customer', '{city: Köln}'],
    ['note', 'null'],
    ['missing', null],
    ['key.n', '7'],
    ['headers.x.Source', 'Shop'],
  ])
  expect(() => columnsOf('id total')).toThrow('needs a comma')
  expect(() => columnsOf('a,b,c,d,e,f,g,h,i')).toThrow('at most 8')
})

it('refuses a text that is too long', () => {
  expect(() => verdictOf({ find: 'a'.repeat(searchTextMax + 1) })).toThrow('at most')
})

it('searches what a schema decodes, and asks for a bounded number of schemas', () => {
  const read = ({ value }: { value: Buffer }) => {
    const id = value[0] ?? 0
    return id === 1 ? { kind: 'record', json: '{"size":"LARGE"}' } : { kind: 'unknown', key: id }
  }
  const reader = { schemas: { read } as unknown as Schemas, missing: new Set<string>() }
  const byField = filterOf({ ...nothing, field: 'size = large' }, reader)
  expect(byField(recordOf(Buffer.of(1)))).toBe('match')
  expect(filterOf({ ...nothing, find: 'large' }, reader)(recordOf(Buffer.of(1)))).toBe('match')
  for (let id = 2; id < 32; id++) expect(byField(recordOf(Buffer.of(id)))).toBe('unreadable')
  expect(reader.missing.size).toBe(schemasRequestedMax)
})

it('finds any string of any JSON value by its own field', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.string(), (other, text) => {
      const value = JSON.stringify({ other, a: text })
      expect(verdictOf({ field: `a = ${JSON.stringify(text)}` }, value)).toBe('match')
    }),
  )
})

it.each([
  ['{"c":"7"}', 'c = 007', 'c = "007"'],
  ['{"c":"1.10"}', 'c = "1.10"', 'c = "1.1"'],
  ['{"c":"late"}', 'c = “late”', 'c = ‘soon’'],
  ['{"c":"late"}', '$.c = late', '$.c = soon'],
  ['{"key":{"n":1}}', '$.key.n = 1', '$.key.n = 7'],
  ['{"i":[{"s":"A1"},{"s":"B"}]}', 'i[0].s = A1 and i[*].s = B', 'i[1].s = A1'],
  ['{"a b":[[1,2]]}', '"a b"[0][1] = 2', '"a b"[0][0] = 2'],
  [`{"p":${Math.fround(19.99)}}`, 'p = 19.99 and p >= 19.99', 'p < 19.99'],
  ['{"p":0.5}', 'p = 0.50', 'p = 0.50000001'],
  ['plain', 'key ~ 7 and value = plain', 'key ~ 8'],
  ['{"key":"own"}', 'key = own', 'key ~ 7'],
  ['{"at":"2027-01-05T10:00:00.000Z"}', 'at >= 2027-01-05T10:00:00Z', 'at > 2027-01-05T10:00Z'],
  [
    '{"at":"2027-01-05T10:00:00Z"}',
    'at = 2027-01-05T11:00:00+01:00',
    'at > 2027-01-05T09:30-01:00',
  ],
  [
    '{"at":"2027-01-05T10:00:00.000001Z"}',
    'at > 2027-01-05T10:00:00Z',
    'at = 2027-01-05T10:00:00Z',
  ],
])('finds %s by %s, and not by %s', (value, right, wrong) => {
  expect([right, wrong].map((field) => verdictOf({ field }, value))).toEqual(['match', 'no match'])
})

it("finds Protobuf's implicit values, and its fields by their declared names", async () => {
  const text = `syntax = "proto3";
    message User { string user_name = 1; bool paid = 2; repeated Item items = 3;
      optional int32 age = 4; }
    message Item { int64 unit_count = 1; Size size = 2; enum Size { SMALL = 0; LARGE = 1; } }`
  const codec = await parseSchema({ type: 'PROTOBUF', text, references: [] })
  const json = codec.decodeToSearch?.(codec.encode('{"userName":"ann","items":[{}]}')) ?? ''
  const found = 'user_name = ann and userName = ann and paid = false and items.unit_count = 0'
  expect(verdictOf({ field: `${found} and items.size = small` }, json)).toBe('match')
  expect(verdictOf({ field: 'age = 0' }, json)).toBe('no match')
})

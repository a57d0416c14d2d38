// The index of a headers exchange finds what a comparison with every binding finds.

import { HeaderIndex, matchesHeaders } from '@samsa/broker/features/rabbitmq/routing/header-index'
import type { FieldTable, FieldValue } from '@samsa/proto/amqp/field-table'
import { longField, tableFromJson, textField } from '@samsa/proto/amqp/field-values'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const value = fc.constantFrom<FieldValue>(
  ...['', '1', 'true', 'b=1', 'ä'].map(textField),
  { type: 'x', value: Buffer.from('1') },
  { type: 'S', value: Buffer.from([0xff]) },
  { type: 'S', value: Buffer.from([0xfe]) },
  longField(1),
  { type: 'I', value: 1 },
  { type: 'd', value: 1 },
  { type: 'D', value: 10, scale: 1 },
  { type: 't', value: true },
  { type: 'V', value: null },
  { type: 'A', value: [longField(1)] },
  { type: 'F', value: tableFromJson({ a: 1 }) },
)
const fields = fc.array(fc.tuple(fc.constantFrom('', 'a', 'b', 'a=b', 'x-a'), value), {
  maxLength: 3,
})
const mode = fc.constantFrom(null, 'all', 'any', 'all-with-x', 'any-with-x')
const binding = fc.tuple(fields, mode, fc.boolean()).map(([some, match, isRemoved]) => ({
  arguments: new Map(match === null ? some : [...some, ['x-match', textField(match)]]),
  isRemoved,
}))

it('finds each matching binding once, and no other', async () => {
  const bindings = fc.array(binding, { maxLength: 40, size: 'max' })
  const property = fc.property(bindings, fields, (all, given) => {
    const index = new HeaderIndex<(typeof all)[number]>()
    for (const one of all) index.add('', one)
    for (const one of all) if (one.isRemoved) index.delete('', one)
    const headers = new Map(given)
    const places = (some: typeof all) => some.map((one) => all.indexOf(one)).sort((a, b) => a - b)
    const wanted = all.filter((one) => !one.isRemoved && matchesHeaders(one.arguments, headers))
    expect(places(index.match(headers))).toEqual(places(wanted))
  })
  await fc.assert(property, { numRuns: 1000 })
})

it('compares a message with few of many bindings, also if all have a header in common', () => {
  const index = new HeaderIndex<{ arguments: FieldTable }>()
  const read = new Set<number>()
  for (let shop = 0; shop < 1000; shop++) {
    const table = tableFromJson({ type: 'order', shop })
    index.add('', {
      get arguments() {
        read.add(shop)
        return table
      },
    })
  }
  read.clear()
  expect(index.match(tableFromJson({ type: 'order', shop: 5 }))).toHaveLength(1)
  expect(read.size).toBeLessThanOrEqual(2)
})

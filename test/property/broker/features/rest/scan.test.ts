// The scanner of JSON agrees with JSON.parse, and cuts a text into the values that it has.

import {
  compact,
  itemsOf,
  jsonIn,
  membersOf,
  ObjectStream,
} from '@samsa/broker/features/rest/json/scan'
import { jsonDepthMax } from '@samsa/broker/features/rest/limits'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const value = fc.jsonValue({ stringUnit: 'binary' })
const indent = fc.constantFrom('', ' ', '\t', '\r\n ')
const textOf = (json: unknown, space: string) => Buffer.from(JSON.stringify(json, null, space))
const plain = (json: unknown) => JSON.stringify(json)

function parses(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

it('takes exactly the texts that JSON.parse takes', async () => {
  const token = fc.constantFrom(
    ...'{}[],:"\\ \n-+.0123eEu/a\t'.split(''),
    'true',
    'null',
    '"a"',
    '\\u00e9',
    '"a":',
  )
  const changed = fc.tuple(value, fc.nat(), fc.nat(2), token).map(([json, at, cut, put]) => {
    const chars = Array.from(plain(json))
    return chars.toSpliced(at % (chars.length + 1), cut, put).join('')
  })
  const soup = fc.array(token, { maxLength: 8 }).map((tokens) => tokens.join(''))
  const agrees = (text: string) => (jsonIn(Buffer.from(text)) !== null) === parses(text)
  await fc.assert(fc.property(fc.oneof(soup, changed), agrees), { numRuns: 5_000 })
})

it('refuses what is not UTF-8, or nested too deeply', () => {
  const nested = (depth: number) => Buffer.from('['.repeat(depth) + ']'.repeat(depth))
  expect(jsonIn(Buffer.of(0x22, 0xff, 0x22))).toBeNull()
  expect(jsonIn(nested(jsonDepthMax))).not.toBeNull()
  expect(jsonIn(nested(jsonDepthMax + 1))).toBeNull()
})

it('finds the items and members, and removes only the space between tokens', async () => {
  await fc.assert(
    fc.property(fc.array(value), fc.dictionary(fc.string(), value), indent, (list, map, space) => {
      const items = Array.from(itemsOf(textOf(list, space)), (one) => String(compact(one)))
      expect(items).toEqual(list.map(plain))
      const members = Array.from(membersOf(textOf(map, space)), ([name, one]) => [
        name,
        String(compact(one)),
      ])
      expect(members).toEqual(Object.entries(map).map(([name, one]) => [name, plain(one)]))
    }),
  )
})

it('cuts a stream into its objects, wherever its chunks end', async () => {
  const objects = fc.array(fc.dictionary(fc.string(), value))
  await fc.assert(
    fc.property(objects, indent, fc.integer({ min: 1, max: 40 }), (all, space, size) => {
      const bytes = Buffer.from(all.map(plain).join(space))
      const stream = new ObjectStream()
      const found: Buffer[] = []
      for (let at = 0; at < bytes.length; at += size) {
        found.push(...stream.push(bytes.subarray(at, at + size)))
      }
      expect(found.map(String)).toEqual(all.map(plain))
      expect([stream.isBroken, stream.pendingBytes]).toEqual([false, 0])
    }),
  )
})

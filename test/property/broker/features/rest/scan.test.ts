// The scanner of JSON agrees with JSON.parse, and cuts a text into the values that it has.

import { type Json, jsonIn, ObjectStream } from '@samsa/broker/features/rest/json/scan'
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

function rebuilt(json: Json): unknown {
  if (json.kind === 'array') return Array.from(json.items(), rebuilt)
  if (json.kind === 'object') {
    return Object.fromEntries(Array.from(json.members(), ([name, one]) => [name, rebuilt(one)]))
  }
  return json.kind === 'string' ? json.text : JSON.parse(String(json))
}

it('finds the items and members, and removes only the space between tokens', async () => {
  const nested = fc.array(fc.dictionary(fc.string(), fc.array(value)))
  await fc.assert(
    fc.property(fc.oneof(value, nested), indent, fc.boolean(), (given, space, isCut) => {
      const padded = Buffer.concat([Buffer.from(space), textOf(given, space), Buffer.from(space)])
      const json = jsonIn(padded, { isCut }) as Json
      expect(plain(rebuilt(json))).toBe(plain(given))
      expect([String(json), String(json.compact())]).toEqual([plain(given), plain(given)])
      expect(json.bytes).toEqual(textOf(given, space))
    }),
  )
})

it('cuts a text that has more long values than it remembers', () => {
  const given = Array.from({ length: 40_000 }, (_, at) => [String(at).repeat(50).slice(0, 50)])
  expect(plain(rebuilt(jsonIn(textOf({ given }, ''), { isCut: true }) as Json))).toBe(
    plain({ given }),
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

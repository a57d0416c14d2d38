// Frames and messages survive encoding, however the bytes are split.

import { SocketAddress } from 'node:net'
import { type Command, encodeHead } from '@samsa/proto/rocketmq/command'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import { propertiesBytesMax } from '@samsa/proto/rocketmq/limits'
import { decodeProperties, encodeProperties } from '@samsa/proto/rocketmq/message'
import { CommandParser } from '@samsa/proto/rocketmq/parser'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const text = fc.string({ unit: fc.constantFrom(...Array.from('a "\\é€😀\u0001\u0002')) })
const command = fc.record({
  code: fc.nat(32_767),
  opaque: fc.integer(),
  flag: fc.nat(3),
  format: fc.constantFrom('json', 'binary'),
  remark: text,
  fields: fc.dictionary(text, text),
  body: fc.nat(3_000).map((size) => Buffer.alloc(size, 'body')),
})

it('commands come out of the parser as they were encoded, and keep their bodies', async () => {
  await fc.assert(
    fc.property(fc.array(command), fc.integer({ min: 1, max: 5_000 }), (commands, pieceBytes) => {
      const bytes = Buffer.concat(commands.flatMap((one) => [encodeHead(one), one.body]))
      const [parser, parsed] = [new CommandParser(), [] as Command[]]
      for (let at = 0; at < bytes.length; at += pieceBytes) {
        parser.add(bytes.subarray(at, at + pieceBytes))
        for (let next = parser.next(); next !== null; next = parser.next()) parsed.push(next)
      }
      const plain = parsed.map((one) => ({ ...one, fields: Object.fromEntries(one.fields) }))
      expect(plain).toMatchObject(commands)
      expect(parser.pendingBytes).toBe(0)
    }),
  )
})

it('no name or value becomes another property, or makes the properties too long', async () => {
  const value = fc.oneof(text, fc.constant('€'.repeat(6_000)))
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, value)), (pairs) => {
      const properties = new Map(pairs)
      const encoded = encodeProperties(properties)
      expect(Buffer.byteLength(encoded)).toBeLessThanOrEqual(propertiesBytesMax)
      for (const [name, found] of decodeProperties(encoded))
        expect(found).toBe(properties.get(name))
    }),
  )
})

it('an address of either family keeps its bytes and its port', async () => {
  const plain = (address: string) => new SocketAddress({ address, family: 'ipv6' }).address
  await fc.assert(
    fc.property(fc.ipV4(), fc.ipV6(), fc.nat(65_535), (v4, v6, port) => {
      const [short, long] = [hostBytes(`${v4}:${port}`), hostBytes(`[${v6}]:${port}`)]
      expect([short.subarray(0, 4).join('.'), short.readInt32BE(4)]).toEqual([v4, port])
      const groups = long.toString('hex', 0, 16).match(/.{4}/g) ?? []
      expect([plain(groups.join(':')), long.readInt32BE(16)]).toEqual([plain(v6), port])
    }),
  )
})

// Methods, properties and field tables against amqplib's codec, which is generated from RabbitMQ's
// specification.

import { createRequire } from 'node:module'
import { decodeTable, encodeTable } from '@samsa/proto/amqp/field-table'
import { sameValue, tableFromJson, tableToJson, textField } from '@samsa/proto/amqp/field-values'
import { messageFrames, methodFrame, propertiesIn } from '@samsa/proto/amqp/frames'
import { tableDepthMax } from '@samsa/proto/amqp/limits'
import { methodTable, readMethod } from '@samsa/proto/amqp/methods'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import { describe, expect, it } from 'vitest'

interface Definitions {
  info(id: number): { name: string; args: { name: string; type: string }[] }
  encodeMethod(id: number, channel: number, fields: object): Buffer
  encodeProperties(classId: number, channel: number, size: number, fields: object): Buffer
}

// The package does not export it.
const theirs: Definitions = createRequire(createRequire(import.meta.url).resolve('amqplib'))(
  './lib/defs.js',
)

const plain = (name: string) => name.toLowerCase().replace(/[.-]/g, '')
const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex')

function samplesFor(id: number) {
  const entries = theirs.info(id).args.map(({ name, type }, index) => {
    const byType: Record<string, unknown> = {
      bit: index % 2 === 0,
      shortstr: `${name}é`,
      longstr: Buffer.from(name),
      longlong: 2 ** 40 + 2 ** 31,
      table: { text: 'a', list: [-1, -300, 70_000, 2 ** 40, 0.5, true, null], inner: {} },
    }
    return [name, byType[type] ?? 200 + index] as const
  })
  return Object.fromEntries(entries)
}

function shown(value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value)
  return value instanceof Map ? tableToJson(value) : value
}

describe("AMQP's codec", () => {
  it('has the names, values and bytes of amqplib for all 64 methods', () => {
    expect(Object.keys(methodTable)).toHaveLength(64)
    for (const [name, [classId, methodId, fields]] of Object.entries(methodTable)) {
      const id = (classId << 16) + methodId
      const info = theirs.info(id)
      expect(plain(info.name)).toBe(plain(name))
      expect(info.args.map((field) => [plain(field.name), field.type])).toEqual(
        Object.entries(fields).map(([key, type]) => [
          key === 'reserved' ? expect.any(String) : plain(key),
          type,
        ]),
      )
      const frame = theirs.encodeMethod(id, 7, samplesFor(id))
      const method = readMethod(new Reader(frame.subarray(7, -1)))
      expect(Object.values(method).map(shown)).toEqual([name, ...Object.values(samplesFor(id))])
      expect(methodFrame(7, method)).toEqual(frame)
    }
  })

  it('has the names, values and bytes of amqplib for all properties', () => {
    const frame = theirs.encodeProperties(60, 7, 0, samplesFor(60))
    const properties = propertiesIn(frame.subarray(7, -1))
    const entries = Object.entries(properties).map(([name, value]) => [name, shown(value)])
    expect(entries).toEqual(Object.entries(samplesFor(60)))
    const message = { properties, body: Buffer.alloc(0) }
    const ours = messageFrames(
      { channel: 7, frameBytesMax: 4096 },
      { name: 'basic.publish' },
      message,
    )
    expect(ours.subarray(-frame.length)).toEqual(frame)
  })

  it('leaves out the largest headers where properties do not fit a frame', () => {
    const headers = tableFromJson({ small: 'a', large: 'b'.repeat(3000), middle: 'c'.repeat(2000) })
    const method = { name: 'basic.deliver' } as const
    const message = { properties: { headers }, body: Buffer.alloc(0) }
    const frames = messageFrames({ channel: 1, frameBytesMax: 4096 }, method, message)
    const sent = propertiesIn(frames.subarray(methodFrame(1, method).length + 7, -1))
    expect([...(sent.headers?.keys() ?? [])]).toEqual(['small', 'middle'])
  })
})

describe('a field table', () => {
  it("turns py-amqp's type L into l, with all its bits", () => {
    const table = decodeTable(hex('0000000b 0161 4c 7fffffffffffffff'))
    expect(encodeTable(table)).toEqual(hex('0000000b 0161 6c 7fffffffffffffff'))
  })

  it.each([
    ['an unknown type', '00000003 0161 5a'],
    ['a name that is not UTF-8', '00000003 01ff 56'],
    ['a value that ends after the table', '00000004 0161 49 00000001'],
  ])('is refused with %s', (_name, bytes) => {
    expect(() => decodeTable(hex(bytes))).toThrow(DecodeError)
  })

  it('has the same greatest depth on the wire and in JSON', () => {
    const nested = (depth: number): object => (depth === 1 ? {} : { a: nested(depth - 1) })
    const value = decodeTable(encodeTable(tableFromJson(nested(tableDepthMax))))
    expect(() => tableFromJson(nested(tableDepthMax + 1))).toThrow('nested')
    expect(() => decodeTable(encodeTable(new Map([['a', { type: 'F', value }]])))).toThrow('nested')
  })

  it('compares numbers by value, and not with text', () => {
    const long = (value: bigint) => ({ type: 'l', value }) as const
    expect(sameValue({ type: 'b', value: 5 }, long(5n))).toBe(true)
    expect(sameValue(long(2n ** 60n), long(2n ** 60n + 1n))).toBe(false)
    expect(sameValue(long(5n), textField('5'))).toBe(false)
  })
})

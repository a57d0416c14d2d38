// MQTT's packets against those of mqtt-packet, and filters against their definition.

import { isValidFilter, matches } from '@samsa/proto/mqtt/names'
import { Outgoing } from '@samsa/proto/mqtt/outgoing'
import { PacketParser } from '@samsa/proto/mqtt/parser'
import * as fc from 'fast-check'
import { generate, type Packet } from 'mqtt-packet'
import { expect, it } from 'vitest'

const text = fc.string({
  unit: fc.constantFrom(...Array.from('a /é€😀\ufeff\ufffd')),
  minLength: 1,
})
const id = fc.integer({ min: 1, max: 0xffff })
const identifier = fc.integer({ min: 1, max: 2 ** 28 - 1 })
const qos = fc.constantFrom(0, 1, 2)
const version = fc.constantFrom(3, 4, 5)
const bytes = fc.oneof(fc.nat(200), fc.nat(20_000)).map((size) => Buffer.alloc(size, 'payload'))
const message = fc.record({
  name: text,
  payload: bytes,
  qos,
  retain: fc.boolean(),
  properties: fc.record({
    payloadFormat: fc.nat(1),
    expirySeconds: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
    contentType: text,
    responseTopic: text,
    correlationData: text.map((one) => Buffer.from(one)),
    userProperties: fc.array(fc.tuple(fc.constant('key'), text), { minLength: 1 }),
  }),
})
type Sample = typeof message extends fc.Arbitrary<infer Value> ? Value : never

function theirs({ name, properties, ...rest }: Sample) {
  const { payloadFormat, expirySeconds, userProperties, ...same } = properties
  const translated = {
    payloadFormatIndicator: payloadFormat === 1,
    messageExpiryInterval: expirySeconds,
    ...same,
    userProperties: { key: userProperties.map(([, value]) => value) },
  }
  return { ...rest, topic: name, properties: translated }
}

function parse(input: Buffer, pieceBytes = input.length) {
  const parser = new PacketParser()
  const packets = []
  for (let at = 0; at < input.length; at += pieceBytes) {
    parser.add(input.subarray(at, at + pieceBytes))
    for (let one = parser.next(1e5); one !== null; one = parser.next(1e5)) packets.push(one)
  }
  return packets
}

/** Comparing buffers is slow. */
const withText = (value: unknown) =>
  JSON.parse(
    JSON.stringify(value, function (this: Record<string, unknown>, key, one) {
      return Buffer.isBuffer(this[key]) ? String(this[key]) : one
    }),
  )

it('reads what clients write, however it is split', async () => {
  const pieces = fc.integer({ min: 1, max: 500 })
  await fc.assert(
    fc.property(version, message, id, text, pieces, (version, sample, messageId, word, piece) => {
      const options = { protocolVersion: version }
      const protocolId = version === 3 ? 'MQIsdp' : 'MQTT'
      const user = { clientId: word, username: word, password: Buffer.from(word) }
      const will = theirs(sample)
      const sent: Packet[] = [
        { cmd: 'connect', protocolId, ...options, ...user, keepalive: messageId, will },
        { cmd: 'publish', ...will, messageId, dup: false },
        { cmd: 'subscribe', messageId, subscriptions: [{ topic: word, qos: sample.qos }] },
        { cmd: 'unsubscribe', messageId, unsubscriptions: [word, '#'] },
        { cmd: 'pubrel', messageId },
        { cmd: 'disconnect' },
      ]
      const read = parse(Buffer.concat(sent.map((one) => generate(one, options))), piece)
      const ours = withText(version === 5 ? sample : { ...sample, properties: {} })
      const logIn = { clientId: word, user: word, password: word }
      expect(withText(read)).toMatchObject([
        { version, ...logIn, keepAliveSeconds: messageId, will: ours },
        { ...ours, packetId: sample.qos === 0 ? 0 : messageId },
        { packetId: messageId, subscriptions: [{ filter: word, qos: sample.qos }] },
        { packetId: messageId, filters: [word, '#'] },
        { type: 'pubrel', packetId: messageId, reason: 0 },
        { type: 'disconnect', reason: 0 },
      ])
    }),
  )
})

it('writes each form of a message as mqtt-packet does', async () => {
  const identifiers = fc.array(identifier, { maxLength: 2 })
  const form = fc.record({ version, qos, retain: fc.boolean(), packetId: id, identifiers })
  await fc.assert(
    fc.property(message, fc.array(form), (sample, forms) => {
      const outgoing = new Outgoing(sample)
      for (const one of forms) {
        const delivery = { ...one, dup: one.qos > 0 && one.packetId % 2 === 0 }
        const packet = { ...theirs(sample), ...delivery, messageId: one.packetId }
        if (one.identifiers.length > 0) {
          Object.assign(packet.properties, { subscriptionIdentifier: one.identifiers })
        }
        const expected = generate({ cmd: 'publish', ...packet }, { protocolVersion: one.version })
        const written = Buffer.concat([outgoing.head(one.version, delivery), outgoing.tail])
        expect(written.toString('hex')).toBe(expected.toString('hex'))
      }
    }),
  )
})

it.each([
  ['a length of five bytes', '30 8080808000', 0x81],
  ['a padded length', 'c0 8000', 0x81],
  ['a size beyond the limit, at once', '30 ffff7f', 0x95],
  ['invalid UTF-8', '30 04 0001ff 00', 0x81],
  ['a surrogate', '30 06 0003eda080 00', 0x81],
  ['U+0000', '30 04 000100 00', 0x81],
  ['a repeated property', '30 08 000161 04 0100 0100', 0x82],
  ['a misplaced property', '30 06 000161 02 1701', 0x82],
  ['a property that reaches into the payload', '30 06 000161 01 0100', 0x81],
  ['bytes after the last field', 'c0 01 00', 0x81],
])('refuses %s', (_, hex, reason) => {
  const connect = generate({ cmd: 'connect', protocolVersion: 5, clientId: 'c' })
  const input = Buffer.concat([connect, Buffer.from(hex.replaceAll(' ', ''), 'hex')])
  expect(() => parse(input)).toThrow(expect.objectContaining({ reason }))
})

it('skips the payload of an oversized PUBLISH before 5.0, however it is split', async () => {
  const property = fc.property(qos, fc.integer({ min: 1, max: 17 }), (level, power) => {
    const head = { cmd: 'publish', qos: level, messageId: 7, dup: false, retain: false } as const
    const input = Buffer.concat([
      generate({ cmd: 'connect', clientId: 'c' }),
      generate({ ...head, topic: 'large', payload: Buffer.alloc(1e5) }),
      generate({ ...head, topic: 'small', payload: 'a' }),
    ])
    expect(parse(input, 2 ** power + 1).slice(1)).toMatchObject([
      { name: 'large', packetId: level === 0 ? 0 : 7, refusal: { reason: 0x95 } },
      { name: 'small', payload: Buffer.from('a') },
    ])
  })
  await fc.assert(property, { numRuns: 30 })
})

it('checks and matches filters level by level', async () => {
  const of = (...levels: string[]) =>
    fc.array(fc.constantFrom('', 'a', 'ab', '$a', ...levels), { minLength: 1, maxLength: 3 })
  const property = fc.property(of('+', '+', '#', 'a+', '#a'), of(), (filter, name) => {
    fc.pre(filter.join('/') !== '' && name.join('/') !== '')
    const isOpen = filter.at(-1) === '#'
    const fixed = isOpen ? filter.slice(0, -1) : filter
    const isValid = fixed.every((level) => level === '+' || !/[+#]/.test(level))
    const isMatch =
      (isOpen ? name.length >= fixed.length : name.length === fixed.length) &&
      fixed.every((level, at) => level === '+' || level === name[at]) &&
      (name[0] !== '$a' || filter[0] === '$a')
    if (isValidFilter(filter.join('/')) !== isValid) return false
    return !isValid || matches(filter.join('/'), name.join('/')) === isMatch
  })
  await fc.assert(property, { numRuns: 3000 })
})

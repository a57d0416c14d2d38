// Arbitrary definitions and password hashes, for tests of their codecs.

import * as fc from 'fast-check'

const text = fc.string({ unit: 'grapheme', maxLength: 10 })
const flag = fc.boolean()
const bytes = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((array) => Buffer.from(array))
const flags = { isDurable: flag, isAutoDelete: flag }
const common = <const T>(type: T) => ({
  type: fc.constant(type),
  vhost: text,
  name: text,
  id: text,
  arguments: bytes,
  isRemoved: flag,
  mirrorId: text,
})

export const definitions = [
  fc.record(common('vhost')),
  fc.record({ ...common('exchange'), ...flags, exchangeType: text, isInternal: flag }),
  fc.record({
    ...common('queue'),
    ...flags,
    topic: text,
    topicId: bytes.map((id) => id.toString('base64url')),
    groupId: text,
    isAdopted: flag,
    exclusiveTo: text,
    declarer: text,
    declarerHost: text,
  }),
  fc.record({
    ...common('binding'),
    source: text,
    sourceId: text,
    destination: text,
    destinationId: text,
    isToQueue: flag,
    routingKey: text,
  }),
  fc.record({
    ...common('policy'),
    pattern: text,
    applyTo: text,
    priority: fc.integer(),
    ttlSinceMs: fc.nat(),
  }),
  fc.record({ ...common('userSetting'), user: text, kind: text, key: text }),
]

export const hashFields = { algorithm: text, salt: bytes, digest: bytes }

// Messages as records, and records of any producer as messages.

import {
  recordBytes,
  toMessage,
  toRecord,
  unexpired,
} from '@samsa/broker/features/mqtt/feed/records'
import {
  decodeRetained,
  encodeRetained,
  readRecord,
} from '@samsa/broker/features/mqtt/retained/records'
import type { Message } from '@samsa/proto/mqtt/message'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it } from 'vitest'

const message: Message = {
  name: 'küche/licht',
  payload: Buffer.from('on'),
  qos: 2,
  retain: true,
  properties: {
    payloadFormat: 1,
    expirySeconds: 10,
    contentType: 'text/plain',
    responseTopic: 'answers/1',
    correlationData: Buffer.of(0, 255),
    userProperties: ['b', 'X-Delay-Cancel', 'mqtt.user.a', 'b'].map((name, at) => [name, `${at}`]),
  },
}
const record = toRecord(message, 'lamp', 1000)
const read = toMessage({ ...record, headers: [...record.headers], offset: 0 }, message.name, 't')

it('keeps all of a message, also as a retained one', () => {
  expect(read).toEqual({
    ...message,
    topic: 't',
    offset: 0,
    publisher: 'lamp',
    expiresAtMs: 11_000,
  })
  for (const one of [read, { ...read, key: 'other/name' }]) {
    expect(decodeRetained(encodeRetained(one))).toEqual(one)
  }
  expect(encodeBatch([record]).length).toBeLessThanOrEqual(batchHeaderBytes + recordBytes(record))
})

it('keeps the stored formats, and escapes user properties that the broker would act on', () => {
  const headers = [
    'mqtt.qos=2',
    'mqtt.client-id=lamp',
    'mqtt.retain=1',
    'x-ttl-ms=10000',
    'mqtt.payload-format=1',
    'content-type=text/plain',
    'mqtt.response-topic=answers/1',
    'mqtt.correlation-data=\0\xff',
    'b=0',
    'mqtt.user.X-Delay-Cancel=1',
    'mqtt.user.mqtt.user.a=2',
    'b=3',
    'topic=t',
  ]
    .map((text) => text.split('='))
    .map(([key = '', value = '']) => ({ key, value: Buffer.from(value, 'latin1') }))
  const value = encodeBatch([
    { key: Buffer.from('küche/licht'), value: Buffer.from('on'), timestampMs: 1000, headers },
  ])
  expect(record.headers).toEqual(headers.slice(0, -1))
  expect(encodeRetained(read)).toEqual(value)
  expect(readRecord({ key: Buffer.from('m:a'), value })).toEqual({
    kind: 'message',
    name: 'a',
    value,
  })
  const progress = { key: Buffer.from('p:id:0:0'), value: Buffer.from('{"origin":1,"position":2}') }
  expect(readRecord(progress)).toEqual({
    kind: 'progress',
    source: 'id:0:0',
    progress: { origin: 1, position: 2 },
  })
})

it('counts the expiry down', () => {
  expect(unexpired(read, 1999)).toBe(read)
  expect(unexpired(read, 10_999)?.properties.expirySeconds).toBe(1)
  expect(unexpired(read, 11_000)).toBeNull()
})

it("leaves out a producer's headers that are private, or would make a packet malformed", () => {
  const texts = {
    'mqtt.qos': '7',
    'amqp.routing': '{}',
    'mqtt.response-topic': '#',
    'a\0': '',
    b: '\0',
    c: '\xff',
    d: 'ok',
  }
  const headers = Object.entries({ ...texts, 'mqtt.correlation-data': 'x'.repeat(65_536) }).map(
    ([key, text]) => ({ key, value: Buffer.from(text, 'latin1') }),
  )
  const got = toMessage({ offset: 0, timestampMs: -1, value: null, headers }, 'n', 't')
  expect([got.qos, got.payload.length]).toEqual([1, 0])
  expect(got.properties).toEqual({ userProperties: [['d', 'ok']] })
})

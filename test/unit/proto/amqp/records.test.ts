// The stored form of messages, and what AMQP's consumers get for a Kafka producer's record.

import { tableFromJson, textField } from '@samsa/proto/amqp/field-values'
import { messageToRecord, recordToMessage } from '@samsa/proto/amqp/records'
import { describe, expect, it } from 'vitest'

function received(given: Record<string, string>) {
  const headers = Object.entries(given).map(([key, text]) => ({ key, value: Buffer.from(text) }))
  const origin = { queue: 'orders', partition: 2, offset: 7 }
  return recordToMessage({ key: Buffer.of(0xff), value: null, headers }, origin)
}

describe('messages as records', () => {
  it('stores properties and headers as text', () => {
    const headers = tableFromJson({ task: 'add', retries: 3, eta: null, 'x-delay-ms': true })
    const properties = { contentType: 'text/plain', headers, priority: 200, expiration: '060' }
    const body = Buffer.from('a')
    const record = messageToRecord({ exchange: 'shop', routingKey: 'new', properties, body })
    expect(record.headers.map(({ key, value }) => `${key}=${String(value)}`)).toEqual([
      'amqp.exchange=shop',
      'x-routing-key=new',
      'content-type=text/plain',
      'task=add',
      'retries=3',
      'eta=null',
      'amqp.header.x-delay-ms=true',
      'amqp.types=l:retries,t:x-delay-ms',
      'amqp.priority=200',
      'amqp.expiration=060',
      'x-ttl-ms=60',
      'x-priority=9',
    ])
  })

  it("shows a Kafka producer's record as persistent, with its key and place", () => {
    const headers = new Map<string, unknown>([
      ['trace', textField('b')],
      ['x-kafka-key', { type: 'x', value: Buffer.of(0xff) }],
      ['x-kafka-partition', { type: 'I', value: 2 }],
      ['x-kafka-offset', { type: 'l', value: 7n }],
    ])
    expect(received({ 'amqp.reply-to': 'a', trace: 'b' })).toEqual({
      exchange: '',
      routingKey: 'orders',
      properties: { deliveryMode: 2, replyTo: 'a', headers },
      body: Buffer.alloc(0),
    })
  })

  it('leaves out what AMQP cannot carry, and takes a value of a wrong type as text', () => {
    const long = 'é'.repeat(128)
    const { exchange, properties } = received({
      'amqp.exchange': long,
      'amqp.priority': '256',
      'content-type': long,
      [long]: 'a',
      'amqp.types': 'b:count,F:table',
      count: '128',
      table: 'none',
    })
    expect(exchange).toBe('')
    expect(properties).toEqual({ headers: tableFromJson({ count: '128', table: 'none' }) })
  })
})

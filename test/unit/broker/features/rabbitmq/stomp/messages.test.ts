// The headers of a MESSAGE for a message that AMQP has published.

import { headersOf } from '@samsa/broker/features/rabbitmq/stomp/messages'
import { textField } from '@samsa/proto/amqp/field-values'
import { expect, it } from 'vitest'

it('prefers a header to a property of its name, as RabbitMQ does, but for the checked user-id', () => {
  const headers = new Map(['content-type', 'user-id'].map((name) => [name, textField('header')]))
  const properties = { contentType: 'property', userId: 'property', headers }
  const message = { exchange: '', routingKey: 'q', properties, body: Buffer.alloc(0) }
  expect(Object.fromEntries(headersOf(message))).toMatchObject({
    'content-type': 'header',
    'user-id': 'property',
  })
})

it('prefers a property to a header of a type that RabbitMQ leaves out', () => {
  const half = { type: 'f', value: 0.5 } as const
  const headers = new Map(['content-type', 'weight'].map((name) => [name, half]))
  const properties = { contentType: 'property', headers }
  const message = { exchange: '', routingKey: 'q', properties, body: Buffer.alloc(0) }
  expect(Object.fromEntries(headersOf(message))).toMatchObject({
    'content-type': 'property',
    weight: '0.5',
  })
})

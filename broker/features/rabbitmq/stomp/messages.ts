// Converts between the headers of SEND and MESSAGE and the properties of a message. Pure.

import type { FieldValue } from '@samsa/proto/amqp/field-table'
import { textField, valueToJson } from '@samsa/proto/amqp/field-values'
import { type Message, type Properties, persistentDeliveryMode } from '@samsa/proto/amqp/message'
import type { Headers } from '@samsa/proto/stomp/frame'
import { destinationOf, replyDestination } from './destinations.ts'
import { flagIn, integerIn, invalidHeader, short } from './headers.ts'

const textProperties = [
  ['content-type', 'contentType'],
  ['content-encoding', 'contentEncoding'],
  ['correlation-id', 'correlationId'],
  ['reply-to', 'replyTo'],
  ['expiration', 'expiration'],
  ['amqp-message-id', 'messageId'],
  ['type', 'type'],
  ['user-id', 'userId'],
  ['app-id', 'appId'],
] as const

/** Never an application's: a publisher could forge what the server vouches for. */
const reserved: ReadonlySet<string> = new Set([
  'ack',
  'content-length',
  'destination',
  'message-id',
  'receipt',
  'redelivered',
  'subscription',
  'transaction',
  'user-id',
])
const ofProperties: ReadonlySet<string> = new Set([
  ...textProperties.map(([header]) => header),
  'persistent',
  'priority',
  'timestamp',
])

const transientDeliveryMode = 1

export function propertiesOf(headers: Headers): Properties {
  if (headers.has('message-id')) {
    throw invalidHeader('message-id', "is not allowed on 'SEND': use amqp-message-id")
  }
  const properties: Properties = { priority: integerIn(headers, 'priority', { max: 255 }) }
  for (const [header, name] of textProperties) properties[name] = short(header, headers.get(header))
  const isPersistent = flagIn(headers, 'persistent')
  if (isPersistent !== undefined) {
    properties.deliveryMode = isPersistent ? persistentDeliveryMode : transientDeliveryMode
  }
  const timestamp = integerIn(headers, 'timestamp')
  if (timestamp !== undefined) properties.timestamp = BigInt(timestamp)
  const table = new Map<string, FieldValue>()
  for (const [name, value] of headers) {
    if (!reserved.has(name) && !ofProperties.has(name))
      table.set(short(name, name), textField(value))
  }
  if (table.size > 0) properties.headers = table
  return properties
}

/** Strings, ints and longs. As in RabbitMQ, such a header wins over a property of its name. */
const winningTypes: ReadonlySet<string> = new Set(['S', 'I', 'l'])

/** Tables and arrays, such as x-death, are left out, as in RabbitMQ. */
export function headersOf(message: Message): Map<string, string> {
  const { properties } = message
  const headers = new Map([['destination', destinationOf(message)]])
  for (const [header, name] of textProperties) {
    const value = properties[name]
    if (value !== undefined)
      headers.set(header, name === 'replyTo' ? replyDestination(value) : value)
  }
  const { deliveryMode, priority, timestamp } = properties
  if (deliveryMode === persistentDeliveryMode) headers.set('persistent', 'true')
  if (priority !== undefined) headers.set('priority', String(priority))
  if (timestamp !== undefined) headers.set('timestamp', String(timestamp))
  for (const [name, field] of properties.headers ?? []) {
    // The broker has checked the property user-id, so no header may replace it.
    if (headers.has(name) && (name === 'user-id' || !winningTypes.has(field.type))) continue
    const value = typeof field.value === 'bigint' ? field.value : valueToJson(field)
    if (!reserved.has(name) && typeof value !== 'object') headers.set(name, String(value))
  }
  return headers
}

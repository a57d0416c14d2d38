// RabbitMQ's destinations: the exchange and key that each stands for, and the queue that its use
// declares. Pure.

import { hash } from 'node:crypto'
import type { FieldValue } from '@samsa/proto/amqp/field-table'
import { longField, textField } from '@samsa/proto/amqp/field-values'
import type { Message } from '@samsa/proto/amqp/message'
import { type Headers, StompError } from '@samsa/proto/stomp/frame'
import { flagIn, integerIn, invalidHeader, short } from './headers.ts'

export const tempQueuePrefix = '/temp-queue/'
const replyQueuePrefix = '/reply-queue/'
const topicExchange = 'amq.topic'

export interface Destination {
  /** A `queue` is declared at its first use. Each subscriber of an `exchange` gets a queue. */
  readonly kind: 'queue' | 'existing-queue' | 'exchange'
  readonly exchange: string
  readonly routingKey: string
}

const forms: readonly (readonly [RegExp, Destination['kind'], exchange?: string])[] = [
  [/^(?:\/queue\/)?(?<key>[^/]+)$/, 'queue'],
  [/^\/topic\/(?<key>[^/]+)$/, 'exchange', topicExchange],
  [/^\/exchange\/(?<name>[^/]+)(?:\/(?<key>[^/]*))?$/, 'exchange'],
  [/^\/amq\/queue\/(?<key>[^/]+)$/, 'existing-queue'],
  [/^\/reply-queue\/(?<key>.+)$/s, 'existing-queue'],
]

export function parseDestination(text: string): Destination {
  for (const [form, kind, exchange = ''] of forms) {
    const groups = form.exec(text)?.groups
    if (groups === undefined) continue
    const { name = exchange, key = '' } = groups
    return { kind, exchange: decoded(name), routingKey: decoded(key) }
  }
  throw new StompError(
    'Invalid destination',
    `'${text}' is not a valid destination. Use /queue/NAME, /amq/queue/NAME, /topic/KEY or ` +
      '/exchange/NAME/KEY, with %2F for a slash in a name or key',
  )
}

const decoded = (part: string) => short('destination', part.replaceAll('%2F', '/'))
const encoded = (part: string) => part.replaceAll('/', '%2F')

export function destinationOf({ exchange, routingKey }: Message): string {
  const key = encoded(routingKey)
  if (exchange === '') return `/queue/${key}`
  if (exchange === topicExchange) return `/topic/${key}`
  return `/exchange/${encoded(exchange)}${key === '' ? '' : `/${key}`}`
}

/** A client of AMQP names a queue; one of STOMP may have named any destination. */
export function replyDestination(replyTo: string): string {
  const isDestination = /^\/(queue|topic|exchange|amq\/queue|reply-queue)\//.test(replyTo)
  return isDestination ? replyTo : replyQueuePrefix + replyTo
}

export function isDurable(headers: Headers): boolean {
  return flagIn(headers, 'durable') ?? flagIn(headers, 'persistent') ?? false
}

/** The declaration of `/queue/NAME`. */
export function sharedQueue(queue: string, headers: Headers) {
  return {
    queue,
    passive: false,
    durable: true,
    exclusive: flagIn(headers, 'exclusive') ?? false,
    autoDelete: flagIn(headers, 'auto-delete') ?? false,
    arguments: queueArguments(headers),
  }
}

/** The declaration of a subscriber's own queue. One without a name ends with the connection. */
export function ownQueue(headers: Headers) {
  const durable = isDurable(headers)
  const named = short('x-queue-name', headers.get('x-queue-name'))
  const common = sharedQueue(named ?? (durable ? durableName(headers) : ''), headers)
  const exclusive = common.exclusive || common.queue === ''
  return { ...common, durable, exclusive, autoDelete: flagIn(headers, 'auto-delete') ?? true }
}

/** Stored queues have this name, so it must never change. */
function durableName(headers: Headers): string {
  if (!headers.has('id')) throw invalidHeader('id', 'is required for durable subscriptions')
  const identity = JSON.stringify([headers.get('destination'), headers.get('id')])
  return `stomp-subscription-${hash('sha256', identity).slice(0, 32)}`
}

const numberArguments = [
  'x-delivery-limit',
  'x-expires',
  'x-max-length',
  'x-max-length-bytes',
  'x-max-priority',
  'x-message-ttl',
  'x-stream-filter-size-bytes',
  'x-stream-max-segment-size-bytes',
]
const textArguments = [
  'x-dead-letter-exchange',
  'x-dead-letter-routing-key',
  'x-max-age',
  'x-overflow',
  'x-queue-type',
]

function queueArguments(headers: Headers): Map<string, FieldValue> {
  const table = new Map<string, FieldValue>()
  for (const [name, text] of headers) {
    if (textArguments.includes(name)) table.set(name, textField(text))
    if (numberArguments.includes(name)) table.set(name, longField(integerIn(headers, name) ?? 0))
    if (name === 'x-single-active-consumer') {
      table.set(name, { type: 't', value: flagIn(headers, name) === true })
    }
  }
  return table
}

/** Of a subscription. It begins at `first`, `last`, `next`, `offset=N` or `timestamp=SECONDS`. */
export function streamArguments(headers: Headers): Map<string, FieldValue> {
  const table = new Map<string, FieldValue>()
  const [start, filter] = [headers.get('x-stream-offset'), headers.get('x-stream-filter')]
  if (start !== undefined) {
    const [, kind, number = ''] = /^(offset|timestamp)=(\d{1,15})$/.exec(start) ?? []
    const type = kind === 'offset' ? 'l' : 'T'
    table.set('x-stream-offset', kind ? { type, value: BigInt(number) } : textField(start))
  }
  if (filter !== undefined) {
    table.set('x-stream-filter', { type: 'A', value: filter.split(',').map(textField) })
  }
  const value = flagIn(headers, 'x-stream-match-unfiltered')
  if (value !== undefined) table.set('x-stream-match-unfiltered', { type: 't', value })
  return table
}

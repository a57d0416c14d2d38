// Checks declarations by themselves, and against what exists under their name. Pure; throws
// MessagingError.

import type { TopicImage } from '@samsa/controller/image'
import { reservedPrefix } from '@samsa/controller/topology/definitions'
import type { FieldTable, FieldValue } from '@samsa/proto/amqp/field-table'
import { sameValue, textOf, valueToJson } from '@samsa/proto/amqp/field-values'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { described, MessagingError, type Named, preconditionFailed } from '../errors.ts'
import {
  checkArguments,
  delayedType,
  exchangeRules,
  hashRules,
  hashType,
  invalidArgument,
  oneOf,
  queueRules,
  queueTypes,
  routingTypes,
  streamKeys,
} from './arguments.ts'
import type {
  BindingDeclaration,
  ExchangeDeclaration,
  Queue,
  QueueDeclaration,
  RoutingType,
} from './model.ts'

/** The management API and STOMP can send what AMQP could not. */
export function checkText(what: string, text: string): void {
  if (text.isWellFormed() && Buffer.byteLength(text) <= shortStringBytesMax) return
  throw preconditionFailed(`a ${what} must be UTF-8 of at most ${shortStringBytesMax} bytes`)
}

export function checkVhost(name: string): void {
  checkText('name', name)
  if (name === '') throw preconditionFailed('a vhost needs a name')
}

export function checkNotDefault(exchange: string): void {
  if (exchange !== '') return
  throw new MessagingError('ACCESS_REFUSED', 'operation not permitted on the default exchange')
}

function checkNewName(kind: Named['kind'], name: string): void {
  checkText('name', name)
  if (!name.startsWith(reservedPrefix)) return
  const why = `${kind} name '${name}' contains reserved prefix '${reservedPrefix}*'`
  throw new MessagingError('ACCESS_REFUSED', why)
}

export function queueType(table: FieldTable): Queue['type'] {
  const declared = textOf(table.get('x-queue-type'))
  return queueTypes.find((type) => type === declared) ?? 'classic'
}

const onlyOfStreams = streamKeys.map((key) => `x-${key}`)
const alsoOfStreams = ['x-queue-type', 'x-max-length-bytes', 'x-queue-leader-locator', 'x-topic']

function fitsType(key: string, type: Queue['type']): boolean {
  if (onlyOfStreams.includes(key)) return type === 'stream'
  return type !== 'stream' || alsoOfStreams.includes(key) || !queueRules.has(key)
}

const onlyOfQuorum = [
  'x-dead-letter-strategy',
  'x-max-in-memory-bytes',
  'x-max-in-memory-length',
  'x-quorum-initial-group-size',
]
const onlyOfClassic = ['x-queue-master-locator', 'x-queue-mode', 'x-queue-version']

/** As in RabbitMQ, a queue is declared again whatever its other arguments say. */
function isCompared(key: string, type: Queue['type']): boolean {
  if (key === 'x-queue-type' || key === 'x-consumer-timeout' || !fitsType(key, type)) return false
  return !(type === 'classic' ? onlyOfQuorum : onlyOfClassic).includes(key)
}

const typeRules = new Map([['x-queue-type', oneOf(...queueTypes)]])

export function checkQueue(vhost: string, desired: QueueDeclaration, known?: QueueDeclaration) {
  const { name, arguments: table, isDurable, isExclusive, isAutoDelete } = desired
  const owner = described({ kind: 'queue', vhost, name })
  checkArguments(table, known === undefined ? queueRules : typeRules, owner)
  if (known !== undefined) {
    // An exclusive queue ends with its connection, whatever it was declared as.
    if (!isExclusive) checkSame('durable', owner, isDurable, known.isDurable)
    checkSame('auto_delete', owner, isAutoDelete, known.isAutoDelete)
    checkSame('x-queue-type', owner, queueType(table), queueType(known.arguments))
    const keys = [...queueRules.keys()].filter((key) => isCompared(key, queueType(table)))
    checkSameArguments(keys, owner, table, known.arguments)
    return
  }
  checkNewName('queue', name)
  if (table.has('x-dead-letter-routing-key') && !table.has('x-dead-letter-exchange')) {
    throw invalidArgument('x-dead-letter-routing-key', owner, 'routing_key_but_no_dlx_defined')
  }
  if (isExclusive && table.has('x-topic')) {
    throw invalidArgument('x-topic', owner, 'an exclusive queue has no topic: use auto-delete')
  }
  const type = queueType(table)
  const foreign = [...table.keys()].find((key) => !fitsType(key, type))
  if (foreign !== undefined) throw invalidArgument(foreign, owner, `not for the queue type ${type}`)
  if (type === 'classic') return
  const properties = {
    'auto-delete': isAutoDelete,
    'exclusive-owner': isExclusive,
    'non-durable': !isDurable,
    'server-named': name === '',
  }
  for (const [property, isSet] of Object.entries(properties)) {
    if (isSet) throw preconditionFailed(`invalid property '${property}' for ${owner}`)
  }
}

export function checkOnePartition(stream: Named, topic: TopicImage | undefined): void {
  if (topic === undefined || topic.partitions.length === 1) return
  throw preconditionFailed(
    `${described(stream)} is a stream, whose offsets are those of one partition, and the topic ` +
      `${topic.name} has more: read that by a classic queue, or with Kafka's clients`,
  )
}

export function routingOf(type: string, table: FieldTable): RoutingType | undefined {
  const routing = type === delayedType ? textOf(table.get('x-delayed-type')) : type
  return routingTypes.find((known) => known === routing)
}

export function checkExchange(
  vhost: string,
  desired: ExchangeDeclaration,
  known?: ExchangeDeclaration,
) {
  const { name, type, arguments: table } = desired
  const owner = described({ kind: 'exchange', vhost, name })
  if (routingOf(type, table) === undefined) {
    throw type === delayedType
      ? invalidArgument('x-delayed-type', owner, `expected ${routingTypes.join(' or ')}`)
      : preconditionFailed(`unknown exchange type '${type}'`)
  }
  checkNotDefault(name)
  checkArguments(table, exchangeRules, owner)
  if (routingOf(type, table) === hashType) {
    checkArguments(table, hashRules, owner)
    if ([...hashRules.keys()].every((key) => table.has(key))) {
      throw preconditionFailed('hash-header and hash-property are mutually exclusive')
    }
  }
  if (known === undefined) {
    checkNewName('exchange', name)
    return
  }
  checkSame('type', owner, type, known.type)
  checkSame('durable', owner, desired.isDurable, known.isDurable)
  checkSame('auto_delete', owner, desired.isAutoDelete, known.isAutoDelete)
  checkSame('internal', owner, desired.isInternal, known.isInternal)
  checkSame('x-delayed-type', owner, routingOf(type, table), routingOf(type, known.arguments))
  checkSameArguments(exchangeRules.keys(), owner, table, known.arguments)
}

const headersRules = new Map([['x-match', oneOf('all', 'any', 'all-with-x', 'any-with-x')]])

/** `routing` is that of the source, if it is known. */
export function checkBinding(desired: BindingDeclaration, routing?: RoutingType): void {
  checkNotDefault(desired.source)
  if (desired.destinationKind === 'exchange') checkNotDefault(desired.destination)
  checkText('routing key', desired.routingKey)
  if (routing === hashType && !/^\+?0*[1-9]\d{0,14}$/.test(desired.routingKey)) {
    throw preconditionFailed('the binding key of a consistent hash is a weight: an integer above 0')
  }
  checkArguments(desired.arguments, routing === 'headers' ? headersRules : new Map(), 'a binding')
}

function checkSame<T extends string | boolean>(key: string, owner: string, desired?: T, known?: T) {
  if (desired !== known) throw inequivalent(key, owner, `'${desired}'`, `'${known}'`)
}

function checkSameArguments(
  keys: Iterable<string>,
  owner: string,
  desired: FieldTable,
  known: FieldTable,
): void {
  const shown = (field?: FieldValue) =>
    field === undefined ? 'none' : `'${textOf(field) ?? JSON.stringify(valueToJson(field))}'`
  for (const key of keys) {
    if (sameValue(desired.get(key), known.get(key))) continue
    throw inequivalent(key, owner, shown(desired.get(key)), shown(known.get(key)))
  }
}

function inequivalent(key: string, owner: string, desired: string, known: string): Error {
  return preconditionFailed(
    `inequivalent arg '${key}' for ${owner}: received ${desired} but current is ${known}`,
  )
}

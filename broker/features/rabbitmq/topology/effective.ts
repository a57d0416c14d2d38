// Makes the objects of model.ts from their records, with the settings that follow from arguments
// and policy. As in RabbitMQ the lower of two limits counts, and otherwise the argument. Pure.

import type { RecordOf } from '@samsa/controller/records/record'
import { decodeTable, emptyTable } from '@samsa/proto/amqp/field-table'
import { integerOf, textOf } from '@samsa/proto/amqp/field-values'
import { delayedType } from './arguments.ts'
import { queueType, routingOf } from './declarations.ts'
import type { Binding, Exchange, Policy, Queue } from './model.ts'
import { matcherOf } from './policies.ts'

/** Returns of a message to a quorum queue, as in RabbitMQ. */
const quorumDeliveryLimit = 20
/** Lower ones are all normal in a quorum queue, as in RabbitMQ. */
const quorumHighPriority = 5

const builtIn = [
  ['', 'direct'],
  ['amq.direct', 'direct'],
  ['amq.fanout', 'fanout'],
  ['amq.headers', 'headers'],
  ['amq.match', 'headers'],
  ['amq.topic', 'topic'],
] as const

export function builtInExchanges(vhost: string): Exchange[] {
  return builtIn.map(([name, type]) => ({
    kind: 'exchange',
    id: `${name}:${vhost}`,
    vhost,
    name,
    type,
    isDurable: true,
    isAutoDelete: false,
    isInternal: false,
    arguments: emptyTable,
    routing: type,
    isDelayed: false,
    alternate: null,
    policy: null,
  }))
}

export function exchangeOf(record: RecordOf<'exchange'>): Exchange {
  const { id, vhost, name, exchangeType: type, isDurable, isAutoDelete, isInternal } = record
  const table = decodeTable(record.arguments)
  return exchangeUnder(null, {
    kind: 'exchange',
    id,
    vhost,
    name,
    type,
    isDurable,
    isAutoDelete,
    isInternal,
    arguments: table,
    routing: routingOf(type, table) ?? 'direct',
    isDelayed: type === delayedType,
  })
}

export function exchangeUnder(
  policy: Policy | null,
  exchange: Omit<Exchange, 'alternate' | 'policy'>,
): Exchange {
  const key = 'alternate-exchange'
  const alternate = textOf(exchange.arguments.get(key) ?? policy?.definition.get(key))
  return { ...exchange, alternate, policy }
}

/** `nodeId` is that of a queue in memory. */
export function queueOf(record: RecordOf<'queue'>, nodeId: number | null): Queue {
  const { id, vhost, name, isDurable, isAutoDelete, topic, topicId, groupId, exclusiveTo } = record
  const table = decodeTable(record.arguments)
  return queueUnder({
    kind: 'queue',
    policy: null,
    operatorPolicy: null,
    id,
    vhost,
    name,
    type: queueType(table),
    isDurable,
    isAutoDelete,
    isExclusive: exclusiveTo !== '',
    exclusiveTo,
    arguments: table,
    topic,
    isAdopted: record.isAdopted,
    isReadOnly: table.has('x-topic'),
    store: nodeId === null ? { kind: 'topic', topicId, groupId } : { kind: 'memory', nodeId },
  })
}

export function queueUnder(
  queue: Omit<Queue, 'settings' | 'deadLetters' | 'consumerTimeoutMs'>,
): Queue {
  const policies = [queue.operatorPolicy, queue.policy].filter((policy) => policy !== null)
  const declared = (key: string) =>
    [queue.arguments.get(`x-${key}`), ...policies.map((one) => one.definition.get(key))].filter(
      Boolean,
    )
  const text = (key: string) => textOf(declared(key)[0])
  const limit = (key: string) => {
    const values = declared(key).map((field) => integerOf(field) ?? -1)
    return values.length === 0 ? null : Math.min(...values.filter((value) => value >= 0))
  }
  // A queue must not make the producers of a topic fail that it only has adopted.
  const length = (key: string) => (queue.isAdopted ? null : limit(key)) ?? Infinity
  const exchange = text('dead-letter-exchange')
  const overflow = text('overflow') ?? 'drop-head'
  const isQuorum = queue.type === 'quorum'
  const isSingleActive = declared('single-active-consumer')[0]?.value === true
  const priorityMax = limit('max-priority')
  const returnsMax = isQuorum ? quorumDeliveryLimit : Infinity
  const takesRefused = overflow === 'reject-publish-dlx'
  const routingKey = text('dead-letter-routing-key')
  const ttlMs = limit('message-ttl') ?? Infinity
  const ownTtlMs = integerOf(queue.arguments.get('x-message-ttl')) ?? Infinity
  const withTtl = policies.filter(({ definition }) => definition.has('message-ttl'))
  const earlier = { untilMs: Math.max(0, ...withTtl.map((one) => one.ttlSinceMs)), ttlMs: ownTtlMs }
  return {
    ...queue,
    deadLetters: exchange === null ? null : { exchange, routingKey, takesRefused },
    consumerTimeoutMs: limit('consumer-timeout'),
    settings: {
      ttlMs,
      earlierTtl: ttlMs < ownTtlMs ? earlier : undefined,
      // RabbitMQ's other queues keep such a message until it is the head.
      dropsUndelivered: ttlMs === 0 && exchange === null && !isQuorum,
      expiresMs: limit('expires') ?? Infinity,
      isAutoDelete: queue.isAutoDelete,
      isSingleActive,
      activatesByPriority: isSingleActive && isQuorum,
      deliveriesMax: (limit('delivery-limit') ?? returnsMax) + 1,
      priorityMax: priorityMax ?? 0,
      highPriorityFrom: isQuorum && priorityMax === null ? quorumHighPriority : undefined,
      lengthMax: length('max-length'),
      bytesMax: length('max-length-bytes'),
      overflow: overflow === 'drop-head' ? overflow : 'reject',
      hasDeadLetters: exchange !== null,
    },
  }
}

export function bindingOf(record: RecordOf<'binding'>): Binding {
  const { vhost, name, source, sourceId, destination, destinationId, routingKey } = record
  const destinationKind = record.isToQueue ? 'queue' : 'exchange'
  const ends = { source, sourceId, destination, destinationId, destinationKind } as const
  return { vhost, name, ...ends, routingKey, arguments: decodeTable(record.arguments) }
}

export function policyOf(record: RecordOf<'policy'>): Policy {
  const { vhost, name, pattern, applyTo, priority, ttlSinceMs } = record
  const definition = decodeTable(record.arguments)
  const matches = matcherOf(pattern)
  return { vhost, name, pattern, applyTo, priority, definition, matches, ttlSinceMs }
}

// Finds the queues for a message: through bindings, further exchanges and alternate ones. Pure.

import type { FieldTable } from '@samsa/proto/amqp/field-table'
import { textOf, valueToJson } from '@samsa/proto/amqp/field-values'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import type { Properties } from '@samsa/proto/amqp/message'
import { preconditionFailed } from '../errors.ts'
import type { Catalog } from '../topology/catalog.ts'
import { routingStepsMax } from '../topology/limits.ts'
import type { Binding, Exchange, Queue } from '../topology/model.ts'
import { HashIndex } from './hash-index.ts'
import { HeaderIndex } from './header-index.ts'
import { TopicTrie } from './topic-trie.ts'

type Target = Queue | Exchange

interface Search {
  readonly catalog: Catalog
  readonly keys: readonly string[]
  readonly headers: FieldTable
  readonly properties: Properties
  steps: number
}

/**
 * Returns each queue once. With `delays`, delayed exchanges are returned instead of followed.
 * Throws a MessagingError if the keys are too many.
 */
export function route(
  catalog: Catalog,
  exchange: Exchange,
  keys: readonly string[],
  headers: FieldTable,
  delays = false,
  properties: Properties = {},
): readonly Target[] {
  if (delays && exchange.isDelayed) return [exchange]
  const search = { catalog, keys, headers, properties, steps: 0 }
  const first = targetsOf(exchange, search)
  if (first.length === 1 && first[0]?.kind === 'queue') return first
  const ends: Target[] = []
  const reached = new Set(first)
  // The loop also visits the targets that it adds.
  for (const target of reached) {
    if (target.kind === 'queue' || (delays && target.isDelayed)) ends.push(target)
    else if (target !== exchange) for (const next of targetsOf(target, search)) reached.add(next)
  }
  return ends
}

/** The exchanges that `route` leads the message through, with the first. */
export function passedExchanges(
  ...[catalog, exchange, keys, headers, delays = false, properties = {}]: Parameters<typeof route>
): Exchange[] {
  const search = { catalog, keys, headers, properties, steps: 0 }
  const passed: Exchange[] = []
  const reached = new Set<Target>([exchange])
  for (const target of reached) {
    if (target.kind === 'queue' || (delays && target.isDelayed)) continue
    passed.push(target)
    for (const next of targetsOf(target, search)) reached.add(next)
  }
  return passed
}

function targetsOf(exchange: Exchange, search: Search): Target[] {
  const { catalog, keys } = search
  const targets: Target[] = []
  if (exchange.name === '') {
    for (const key of keys) {
      const queue = catalog.queue(exchange.vhost, key)
      if (queue?.isReadOnly === false) targets.push(queue)
    }
    return targets
  }
  for (const { destinationId } of matching(exchange, search)) {
    const target = catalog.queueById(destinationId) ?? catalog.exchangeById(destinationId)
    if (target !== undefined) targets.push(target)
  }
  // As in RabbitMQ, the default exchange routes only what is published to it.
  if (targets.length > 0 || !exchange.alternate) return targets
  const alternate = catalog.exchange(exchange.vhost, exchange.alternate)
  return alternate === undefined ? targets : [alternate]
}

function matching(exchange: Exchange, search: Search): Iterable<Binding> {
  const { catalog, keys, headers } = search
  if (exchange.routing === 'fanout') return catalog.bindingsFrom(exchange.id)
  const index = catalog.keyIndex(exchange)
  if (index instanceof HeaderIndex) return index.match(headers)
  if (index instanceof HashIndex) return index.match(hashedPart(exchange, search))
  const found: Binding[] = []
  for (const key of keys) {
    // Publishers are refused such a key, but the dead letter of a Kafka record can have one.
    if (key.length > shortStringBytesMax) continue
    if (++search.steps + found.length > routingStepsMax) {
      throw preconditionFailed('the routing keys in CC and BCC are too many for these bindings')
    }
    if (index instanceof TopicTrie) search.steps += index.match(key, found)
    else for (const binding of index.get(key)) found.push(binding)
  }
  search.steps += found.length
  return found
}

/** As in RabbitMQ, all messages that lack it go to one destination. */
function hashedPart({ arguments: table }: Exchange, { keys, headers, properties }: Search): string {
  const header = textOf(table.get('hash-header'))
  if (header !== null) {
    const field = headers.get(header)
    return field === undefined ? '' : (textOf(field) ?? JSON.stringify(valueToJson(field)))
  }
  const property = textOf(table.get('hash-property'))
  if (property === 'correlation_id') return properties.correlationId ?? ''
  if (property === 'message_id') return properties.messageId ?? ''
  return String((property === 'timestamp' ? properties.timestamp : keys[0]) ?? '')
}

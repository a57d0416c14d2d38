// The routes of queues. Tools read a missing count as 0, and autoscalers then stop all workers, so
// a request fails if a count is unknown, unless it says `partial=true` or `disable_stats=true`.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import type { MessageStats, QueueInfo } from '@samsa/proto/kafka/management'
import { described } from '../errors.ts'
import { route } from '../routing/route.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Exchange, Queue } from '../topology/model.ts'
import {
  api,
  asMutation,
  type Call,
  inVhost,
  isSet,
  nodeName,
  putResponse,
  type Routes,
  vhostsOf,
} from './call.ts'
import { consumers } from './connections.ts'
import { type Counted, lengthOf, totals } from './counts.ts'
import { ApiError, found, unlessUnknown } from './errors.ts'
import { declarationJson, queueOf } from './json.ts'
import { detailsTimeoutMs, estimatedKeysMax } from './limits.ts'
import { listed } from './lists.ts'
import { shownName } from './policies.ts'

export const queueRoutes: Routes = {
  'GET queues/detailed': (call) =>
    list(call.messaging.catalog.hasVhost('detailed') ? inVhost(call, 'detailed') : call),
  'GET queues/:vhost?': list,
  'GET queues/:vhost/:name': async (call, queue) => {
    const pending = views(call, [visibleQueue(call, queue)])
    const [[shown], details] = await Promise.all([pending, consumerDetails(call, queue)])
    return { ...found(shown, `queue '${queue}'`), consumer_details: details }
  },
  'GET queues/:vhost/:name/dead-letter-queues': (call, name) =>
    views(call, deadLetterQueues(call, visibleQueue(call, name))),
  'PUT queues/:vhost/:name': async (call, name) => {
    const { actor, messaging } = call
    const hasExisted = messaging.catalog.queue(actor.vhost, name) !== undefined
    const declare = () => messaging.topology.declareQueue(actor, queueOf(name, call.body()))
    await (hasExisted ? declare() : asMutation(call, declare))
    return putResponse(hasExisted)
  },
  'DELETE queues/:vhost/:name': async (call, name) => {
    visibleQueue(call, name)
    const conditions = { ifUnused: isSet(call, 'if-unused'), ifEmpty: isSet(call, 'if-empty') }
    await asMutation(call, () => call.messaging.topology.deleteQueue(call.actor, name, conditions))
  },
  'DELETE queues/:vhost/:name/contents': async ({ actor, messaging }, name) => {
    const queue = messaging.topology.findQueueToConsume(actor, name, api)
    const count = await messaging.push.purge(queue.id)
    messaging.rights.changed(actor, { api, change: `purge ${count} of ${described(queue)}` })
  },
}

function list(call: Call) {
  return listed(call, visibleQueues(call), (some) => views(call, some))
}

/** Autoscalers need only the counts, so a broker that does not answer must not fail them. */
async function consumerDetails(call: Call, queue: string) {
  if (isSet(call, 'disable_stats')) return undefined
  return await consumers(call, { queue, timeoutMs: detailsTimeoutMs }).catch(unlessUnknown)
}

export function visibleQueues(call: Call): Queue[] {
  const { catalog, rights } = call.messaging
  const all = vhostsOf(call).flatMap((vhost) => catalog.queues(vhost))
  return all.filter((queue) => rights.may(call.actor, 'describe', queue))
}

/** Also one that is exclusive to a connection. */
export function visibleQueue({ actor, messaging }: Call, name: string): Queue {
  const named = { kind: 'queue', vhost: actor.vhost, name } as const
  messaging.rights.check(actor, 'describe', named, api)
  return found(messaging.catalog.queue(actor.vhost, name), described(named))
}

async function views(call: Call, queues: readonly Queue[]): Promise<QueueInfo[]> {
  const { counts, messaging } = call
  const isBare = isSet(call, 'disable_stats')
  if (isBare && !isSet(call, 'enable_queue_totals')) return queues.map((one) => view(call, one))
  const isPartial = isSet(call, 'partial')
  const needsRates = !isPartial && !isBare
  const all = await (needsRates ? counts.withRates(queues) : counts.of(queues))
  const left = queues.filter(({ id }) => messaging.catalog.queueById(id) !== undefined)
  return left.map((queue) => {
    const counted = all.get(queue)
    if (counted && (counted.rates || !needsRates)) {
      return { ...view(call, queue), state: 'running', ...sumOf([counted]) }
    }
    if (isPartial) return { ...view(call, queue), state: 'down' }
    const fix = 'try again, or leave them out by ?partial=true'
    throw new ApiError(503, `the counts of ${described(queue)} are not known now: ${fix}`)
  })
}

function view({ services }: Call, queue: Queue): QueueInfo {
  const { store, policy, operatorPolicy, topic } = queue
  const [partition] = services.metadata().topicsByName.get(topic)?.partitions ?? []
  const leader = store.kind === 'memory' ? store.nodeId : (partition?.leader ?? -1)
  return {
    ...declarationJson(queue),
    // Tools compare these with what RabbitMQ would show.
    arguments: { ...tableToJson(queue.arguments), 'x-queue-type': queue.type },
    durable: queue.isDurable && !queue.isExclusive,
    internal: false,
    ...(leader >= 0 && { node: nodeName(leader), leader: nodeName(leader) }),
    ...(partition && {
      members: partition.replicas.map(nodeName),
      online: partition.isr.map(nodeName),
    }),
    operator_policy: operatorPolicy && shownName(operatorPolicy),
    exclusive: queue.isExclusive,
    policy: policy?.name ?? null,
    effective_policy_definition: effectiveDefinition(queue),
    samsa_store:
      store.kind === 'topic' ? { topic, group: store.groupId, is_adopted: queue.isAdopted } : null,
  }
}

function effectiveDefinition({ policy, operatorPolicy }: Queue) {
  const definition = tableToJson(policy?.definition ?? emptyTable)
  for (const [key, value] of Object.entries(
    tableToJson(operatorPolicy?.definition ?? emptyTable),
  )) {
    const own = definition[key]
    const isLower =
      typeof own === 'number' && own >= 0 && (Number(value) < 0 || own < Number(value))
    if (!isLower) definition[key] = value
  }
  return definition
}

export function sumOf(all: readonly Counted[]) {
  const sum = (part: (one: Counted) => number) => all.reduce((total, one) => total + part(one), 0)
  const message_stats: MessageStats = {}
  for (const [name, key] of totals) {
    message_stats[name] = sum(({ stats }) => stats[key])
    const rate = sum(({ rates }) => rates?.[`${name}_details`]?.rate ?? Number.NaN)
    if (!Number.isNaN(rate)) message_stats[`${name}_details`] = { rate }
  }
  const growth = sum((one) => one.growth ?? Number.NaN)
  return {
    messages: sum(({ stats }) => lengthOf(stats)),
    ...(!Number.isNaN(growth) && { messages_details: { rate: growth } }),
    messages_ready: sum(({ stats }) => stats.ready),
    messages_unacknowledged: sum(({ stats }) => stats.unacked),
    messages_dlx: sum(({ stats }) => stats.refused),
    message_bytes: sum(({ stats }) => stats.readyBytes + stats.unackedBytes),
    message_bytes_ready: sum(({ stats }) => stats.readyBytes),
    message_bytes_unacknowledged: sum(({ stats }) => stats.unackedBytes),
    consumers: sum(({ stats }) => stats.consumers),
    message_stats,
  }
}

/** A binding with wildcards stands for the keys of the dead-letter exchange that it may match. */
function likelyKeys(catalog: Catalog, queue: Queue, deadLetters: Exchange): string[] {
  const all = catalog.bindings(queue.vhost)
  const own = all.filter((one) => one.destinationId === queue.id)
  const patterns = own.flatMap(({ source, routingKey }) => {
    const type = catalog.exchange(queue.vhost, source)?.type
    if (type === 'direct') return []
    return type !== 'topic' ? ['#'] : /[*#]/.test(routingKey) ? [routingKey] : []
  })
  const distinct = [...new Set(patterns)].slice(0, estimatedKeysMax)
  const matched = all
    .filter(({ sourceId }) => sourceId === deadLetters.id)
    .map(({ routingKey }) => routingKey)
    .filter((key) => distinct.some((pattern) => mayOverlap(pattern, key)))
  return [
    queue.name,
    ...own.map(({ routingKey }) => routingKey),
    ...matched.slice(0, estimatedKeysMax),
  ]
}

/** Compares only up to the first #. */
function mayOverlap(one: string, other: string): boolean {
  const [a, b] = [one.split('.'), other.split('.')]
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    if (a[at] === '#' || b[at] === '#') return true
    if (a[at] === undefined || b[at] === undefined) return false
    if (a[at] !== b[at] && a[at] !== '*' && b[at] !== '*') return false
  }
  return true
}

/** An estimate: without a key for dead letters, it assumes those of the queue's bindings. */
function deadLetterQueues({ actor, messaging }: Call, queue: Queue): Queue[] {
  const { catalog, rights } = messaging
  const { vhost, deadLetters } = queue
  const exchange = deadLetters && catalog.exchange(vhost, deadLetters.exchange)
  if (!exchange) return []
  const keys =
    deadLetters.routingKey === null
      ? likelyKeys(catalog, queue, exchange)
      : [deadLetters.routingKey]
  return route(catalog, exchange, keys, emptyTable)
    .filter((target) => target.kind === 'queue')
    .filter((target) => target.id !== queue.id && rights.may(actor, 'describe', target))
}

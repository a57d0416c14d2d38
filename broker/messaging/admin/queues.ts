// The routes of queues. Tools read a missing count as 0, and autoscalers then stop all workers, so
// a request fails if a count is unknown, unless it says `partial=true` or `disable_stats=true`.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import type { MessageStats, QueueInfo } from '@samsa/proto/kafka/management'
import { described } from '../errors.ts'
import { route } from '../routing/route.ts'
import type { Queue } from '../topology/model.ts'
import { api, type Call, isSet, nodeName, putAnswer, type Routes, vhostsOf } from './call.ts'
import { type Counted, totals } from './counts.ts'
import { ApiError, found } from './errors.ts'
import { declarationJson, queueOf } from './json.ts'
import { listed } from './lists.ts'

export const queueRoutes: Routes = {
  'GET queues/:vhost?': (call) => listed(call, visibleQueues(call), (some) => views(call, some)),
  'GET queues/:vhost/:name': async (call, name) =>
    found((await views(call, [visibleQueue(call, name)]))[0], `queue '${name}'`),
  'GET queues/:vhost/:name/dead-letter-queues': (call, name) =>
    views(call, deadLetterQueues(call, visibleQueue(call, name))),
  'PUT queues/:vhost/:name': async (call, name) => {
    const { actor, messaging } = call
    const hasExisted = messaging.catalog.queue(actor.vhost, name) !== undefined
    await messaging.topology.declareQueue(actor, queueOf(name, call.body()))
    return putAnswer(hasExisted)
  },
  'DELETE queues/:vhost/:name': async (call, name) => {
    visibleQueue(call, name)
    const conditions = { ifUnused: isSet(call, 'if-unused'), ifEmpty: isSet(call, 'if-empty') }
    await call.messaging.topology.deleteQueue(call.actor, name, conditions)
  },
  'DELETE queues/:vhost/:name/contents': async ({ actor, messaging }, name) => {
    const queue = messaging.topology.findQueue(actor, name, 'read', api)
    const count = await messaging.push.purge(queue.id)
    messaging.rights.changed(actor, { api, change: `purge ${count} of ${described(queue)}` })
  },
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
  const { store, policy, topic } = queue
  const leader =
    store.kind === 'memory'
      ? store.nodeId
      : (services.metadata().topicsById.get(store.topicId)?.partitions[0]?.leader ?? -1)
  return {
    ...declarationJson(queue),
    ...(leader >= 0 && { node: nodeName(leader) }),
    exclusive: queue.isExclusive,
    policy: policy?.name ?? null,
    effective_policy_definition: tableToJson(policy?.definition ?? emptyTable),
    samsa_store: store.kind === 'topic' ? { topic, group: store.groupId } : null,
  }
}

export function sumOf(all: readonly Counted[]) {
  const sum = (part: (one: Counted) => number) => all.reduce((total, one) => total + part(one), 0)
  const message_stats: MessageStats = {}
  for (const [name, key] of totals) {
    message_stats[name] = sum(({ stats }) => stats[key])
    const rate = sum(({ rates }) => rates?.[`${name}_details`]?.rate ?? Number.NaN)
    if (!Number.isNaN(rate)) message_stats[`${name}_details`] = { rate }
  }
  return {
    messages: sum(({ stats }) => stats.ready + stats.unacked + stats.refused),
    messages_ready: sum(({ stats }) => stats.ready),
    messages_unacknowledged: sum(({ stats }) => stats.unacked),
    messages_dlx: sum(({ stats }) => stats.refused),
    consumers: sum(({ stats }) => stats.consumers),
    message_stats,
  }
}

/** An estimate: without a key for dead letters, it assumes those of the queue's bindings. */
function deadLetterQueues({ actor, messaging }: Call, queue: Queue): Queue[] {
  const { catalog, rights } = messaging
  const { vhost, deadLetters } = queue
  const exchange = deadLetters && catalog.exchange(vhost, deadLetters.exchange)
  if (!exchange) return []
  const bindings = catalog.bindings(vhost).filter((one) => one.destinationId === queue.id)
  const keys =
    deadLetters.routingKey === null
      ? [queue.name, ...bindings.map(({ routingKey }) => routingKey)]
      : [deadLetters.routingKey]
  return route(catalog, exchange, keys, emptyTable)
    .filter((target) => target.kind === 'queue')
    .filter((target) => target.id !== queue.id && rights.may(actor, 'describe', target))
}

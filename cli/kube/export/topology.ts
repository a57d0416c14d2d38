// Exports queues, exchanges with their bindings, and policies. What goes away with its clients is
// left out, because the operator would declare it again.

import { durableConfigs } from '@samsa/broker/config/queues'
import { ownTopicConfigs } from '@samsa/broker/features/rabbitmq/topology/new-records'
import { defaultVhost, reservedPrefix } from '@samsa/controller/topology/definitions'
import type { Cluster } from '@samsa/kafka-client/cluster'
import {
  type BindingInfo,
  callManagement,
  listQueues,
  type QueueInfo,
} from '@samsa/kafka-client/queues/queues'
import { kafkaExchange } from '@samsa/operator/resources/kafka-exchange'
import { kafkaPolicy } from '@samsa/operator/resources/kafka-policy'
import { kafkaQueue } from '@samsa/operator/resources/kafka-queue'
import { kafkaTopic } from '@samsa/operator/resources/kafka-topic'
import { compact, type PlainObject } from '@samsa/operator/strimzi/fields'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import { unlessEmpty } from '../resource-parts.ts'
import { type Exported, listOf } from './exported.ts'
import { configOf, ownTopicOf, type Topics } from './topics.ts'

interface Named {
  readonly vhost: string
  readonly name: string
}

interface Exchange
  extends Named,
    Pick<QueueInfo, 'type' | 'durable' | 'auto_delete' | 'arguments'> {
  readonly internal: boolean
}

interface Policy {
  readonly pattern: string
  readonly 'apply-to': string
  readonly priority: number
  readonly definition: PlainObject
}

/** The parts of a definitions.json, and the queues with their topics. */
export interface Topology {
  readonly vhosts: readonly { readonly name: string; readonly metadata: PlainObject }[]
  readonly users: readonly { readonly name: string; readonly limits?: PlainObject }[]
  readonly topic_permissions?: readonly { readonly user: string }[]
  readonly queues: readonly QueueInfo[]
  readonly exchanges: readonly Exchange[]
  readonly bindings: readonly BindingInfo[]
  readonly policies: readonly (Named & Policy)[]
  readonly parameters: readonly (Named & { readonly component: string; readonly value: Policy })[]
}

export async function readTopology(cluster: Cluster): Promise<Topology> {
  const definitions = await callManagement<Topology>(cluster, 'GET', '/api/definitions')
  return { ...definitions, queues: await listQueues(cluster) }
}

const titleOf = (noun: string, { vhost, name }: Named) =>
  `${noun} ${name}${vhost === defaultVhost ? '' : ` in vhost ${vhost}`}`

function sortedBy<T>(items: readonly T[], partsOf: (item: T) => unknown): T[] {
  return items
    .map((item) => [JSON.stringify(partsOf(item)), item] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, item]) => item)
}

const sorted = <T extends Named>(all: readonly T[]) => sortedBy(all, (one) => [one.vhost, one.name])

export function exportTopology(topology: Topology, topics: Topics, exported: Exported): void {
  const passing = new Set<string>()
  const leavePassing = (noun: string, one: Named) => {
    passing.add(titleOf(noun, one))
    exported.leave(titleOf(noun, one), 'it goes away with its clients, and so do its bindings')
  }
  for (const queue of sorted(topology.queues)) {
    const isPassing =
      queue.exclusive ||
      queue.auto_delete ||
      queue.name.startsWith(reservedPrefix) ||
      'x-expires' in queue.arguments ||
      'expires' in queue.effective_policy_definition
    const { vhost, name } = queue
    if (isPassing && !exported.specOf({ kind: kafkaQueue.kind, vhost, name }))
      leavePassing('queue', queue)
    else exportQueue(queue, topics, exported)
  }
  for (const { vhost, name, auto_delete: isPassing } of sorted(topology.exchanges)) {
    if (isPassing && !exported.specOf({ kind: kafkaExchange.kind, vhost, name })) {
      leavePassing('exchange', { vhost, name })
    }
  }
  exportExchanges(topology, passing, exported)
  for (const policy of sorted(topology.policies)) exportPolicy(policy, false, exported)
  for (const { component, value, ...key } of sorted(topology.parameters)) {
    if (component === 'operator_policy') exportPolicy({ ...value, ...key }, true, exported)
    else exported.leave(`vhost ${key.vhost}`, 'its limits stay in the cluster')
  }
  reportSettings(topology, exported)
}

function reportSettings(topology: Topology, exported: Exported): void {
  for (const { name, metadata } of topology.vhosts) {
    const set = compact({ ...metadata, description: metadata['description'] || undefined })
    if (set === undefined) continue
    exported.leave(`vhost ${name}`, `its ${Object.keys(set).join(', ')} stay in the cluster`)
  }
  for (const { name, limits = {} } of topology.users) {
    if (unlessEmpty(limits)) exported.leave(`user ${name}`, 'its limits stay in the cluster')
  }
  for (const { user } of topology.topic_permissions ?? []) {
    exported.leave(`user ${user}`, 'its topic permissions stay in the cluster')
  }
}

function exportQueue(queue: QueueInfo, topics: Topics, exported: Exported): void {
  const { vhost, name, type, durable, samsa_store: store } = queue
  const { 'x-queue-type': _, ...rest } = queue.arguments
  if (store !== null) exported.groups.add(store.group)
  const hasKafkaTopic = store && exported.specOf({ kind: kafkaTopic.kind, name: store.topic })
  exported.add(
    kafkaQueue.spec,
    { kind: kafkaQueue.kind, vhost, name },
    {
      type,
      durable,
      arguments: unlessEmpty(rest),
      topicConfig: hasKafkaTopic ? undefined : changedConfigs(queue, topics),
      groupConfig: configOf(topics.groupConfigs.get(store?.group ?? '')),
    },
  )
}

/** Without those that the brokers give to the topic of such a queue. */
function changedConfigs(queue: QueueInfo, { facts }: Topics): PlainObject | undefined {
  const topic = facts.get(ownTopicOf(queue) ?? '')
  if (topic === undefined) return undefined
  const table = tableFromJson({ ...queue.arguments, 'x-queue-type': queue.type })
  const usual: Record<string, unknown> = {
    ...ownTopicConfigs(queue.samsa_store?.group ?? '', table),
    ...durableConfigs(topic.partitions[0]?.replicas.length ?? 0, 1),
    // Every durable queue has it, as a default or from its declaration.
    ...(queue.durable && { 'flush.messages': 1 }),
  }
  // Those of a stream follow its arguments and policies.
  const ofStream =
    queue.type === 'stream' ? ['retention.ms', 'retention.bytes', 'segment.bytes'] : []
  const changed = Object.entries(topic.config).filter(
    ([key, value]) => String(usual[key]) !== value && !ofStream.includes(key),
  )
  return configOf(Object.fromEntries(changed))
}

function exportExchanges(topology: Topology, passing: ReadonlySet<string>, exported: Exported) {
  const sourceOf = ({ vhost, source }: BindingInfo) => ({ vhost, name: source })
  const lasting = topology.bindings.filter(
    ({ vhost, destination_type: noun, destination: name }) =>
      !passing.has(titleOf(noun, { vhost, name })),
  )
  const bySource = Map.groupBy(lasting, (one) => titleOf('exchange', sourceOf(one)))
  const builtIn = lasting.map(sourceOf).filter(({ name }) => name.startsWith(reservedPrefix))
  const all = new Map<string, Named & Partial<Exchange>>(
    sorted([...topology.exchanges, ...builtIn]).map((one) => [titleOf('exchange', one), one]),
  )
  for (const [title, exchange] of all) {
    if (passing.has(title)) continue
    const subject = { kind: kafkaExchange.kind, vhost: exchange.vhost, name: exchange.name }
    const known = exported.specOf(subject)
    const named = new Set(listOf(known?.['bindings']).map(bindingKey))
    const bindings = (bySource.get(title) ?? []).map(bindingOf).filter((binding) => {
      const report = (why: string) =>
        exported.leave(title, `its binding ${JSON.stringify(binding)} ${why}`)
      // kubectl drops a null, and the rest would be a further binding that matches more.
      const hasNull = Object.values(binding['arguments'] ?? {}).includes(null)
      if (hasNull) report('has an argument without a value, and stays in the cluster')
      else if (known && !named.has(bindingKey(binding))) report('is missing in its KafkaExchange')
      return !hasNull
    })
    exported.add(kafkaExchange.spec, subject, {
      type: exchange.type,
      durable: exchange.durable,
      internal: exchange.internal || undefined,
      arguments: unlessEmpty(exchange.arguments ?? {}),
      bindings: sortedBy(bindings, bindingKey),
    })
  }
}

function bindingOf(binding: BindingInfo): PlainObject {
  const { destination, destination_type: type, routing_key: routingKey } = binding
  return {
    destination,
    ...(type !== 'queue' && { destinationType: type }),
    ...(routingKey !== '' && { routingKey }),
    ...compact({ arguments: unlessEmpty(binding.arguments) }),
  }
}

function bindingKey(binding: PlainObject): string {
  const { destination, destinationType = 'queue', routingKey = '', arguments: table } = binding
  const fields = sortedBy(Object.entries(table ?? {}), ([name]) => name)
  return JSON.stringify([destinationType, destination, routingKey, fields])
}

function exportPolicy(policy: Named & Policy, isOperatorPolicy: boolean, exported: Exported): void {
  const { vhost, name, pattern, 'apply-to': applyTo, priority, definition } = policy
  const subject = { kind: kafkaPolicy.kind, vhost, name, isOperatorPolicy }
  exported.add(kafkaPolicy.spec, subject, {
    pattern,
    applyTo,
    priority: priority || undefined,
    definition,
  })
}

// Reads a cluster's topics and the configs of its groups, and exports them as KafkaTopics.

import { catalog } from '@samsa/broker/features/table'
import { claimConfig } from '@samsa/controller/schemas-topic'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { IncompatibleError, throwIfError } from '@samsa/kafka-client/errors'
import { configResourcesMax } from '@samsa/kafka-client/limits'
import { describeMirrors } from '@samsa/kafka-client/mirror/requests'
import type { QueueInfo } from '@samsa/kafka-client/queues/queues'
import { describeConfigs, resourceTypes } from '@samsa/kafka-client/topics/configs'
import { listReassignments } from '@samsa/kafka-client/topics/partitions'
import type { TopicFacts } from '@samsa/operator/cluster/admin'
import { topicFacts } from '@samsa/operator/cluster/topic-facts'
import { kafkaTopic } from '@samsa/operator/resources/kafka-topic'
import { tableConfigNames } from '@samsa/operator/resources/topic-table'
import { compact, type PlainObject } from '@samsa/operator/strimzi/fields'
import { unlessEmpty } from '../resource-parts.ts'
import type { Exported } from './exported.ts'

type Configs = Readonly<Record<string, string>>

export interface Topics {
  readonly facts: ReadonlyMap<string, TopicFacts>
  /** Their partitions list the old replicas and the new. */
  readonly moving: ReadonlySet<string>
  readonly mirrored: ReadonlySet<string>
  readonly groupConfigs: ReadonlyMap<string, Configs>
}

export async function readTopics(cluster: Cluster): Promise<Topics> {
  const all = await cluster.retrying(() => cluster.refresh(null))
  const names = all
    .map(({ name }) => name)
    .filter((name) => !catalog.internalTopics.has(name))
    .sort()
  const facts = new Map<string, TopicFacts>()
  for (let from = 0; from < names.length; from += configResourcesMax) {
    const some = names.slice(from, from + configResourcesMax)
    const found = await cluster.retrying(() => topicFacts(cluster, some))
    for (const [index, one] of found.entries()) {
      if (one instanceof Error) throw one
      if (one !== null) facts.set(some[index] ?? '', one)
    }
  }
  const mirrored = (await describeMirrors(cluster))
    .flatMap(({ topics }) => topics)
    .filter(({ state }) => state !== 'promoted')
  return {
    facts,
    moving: new Set((await listReassignments(cluster)).map(({ topic }) => topic)),
    mirrored: new Set(mirrored.map(({ name }) => name)),
    groupConfigs: await groupConfigsOf(cluster),
  }
}

async function groupConfigsOf(cluster: Cluster): Promise<Map<string, Configs>> {
  const found = new Map<string, Configs>()
  const request = { resourceTypes: [resourceTypes.group] }
  const { response } = await cluster.retrying(() => cluster.toAny('listConfigResources', request))
  throwIfError(response.errorCode, 'the configs of groups')
  for (const name of response.configResources.map(({ resourceName }) => resourceName).sort()) {
    const own = (await describeConfigs(cluster, { type: 'group', name }, null))
      .filter(({ source }) => source === 'group')
      .map((config) => [config.name, config.value ?? ''] as const)
    if (own.length > 0) found.set(name, Object.fromEntries(own))
  }
  return found
}

/** Sorted, and with integers as people write them. */
export function configOf(configs: Configs = {}): PlainObject | undefined {
  const entries = Object.entries(configs)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => {
      // Kubernetes reads such a field as an integer of 32 bits.
      const isInteger = String(Number(value) | 0) === value
      return [key, isInteger ? Number(value) : value]
    })
  return unlessEmpty(Object.fromEntries(entries))
}

function configAndTable(configs: Configs): PlainObject {
  const {
    [tableConfigNames.enabled]: enabled,
    [tableConfigNames.valueFormat]: valueFormat,
    [tableConfigNames.commitInterval]: intervalMs,
    ...others
  } = configs
  // Brokers keep a value as it was written, such as TRUE, which the field would change.
  if (enabled !== 'true' && enabled !== 'false') return { config: configOf(configs) }
  const commitInterval = intervalMs && `${Number(intervalMs)}ms`
  const table = compact({ enabled: enabled === 'true', valueFormat, commitInterval })
  return { config: configOf(others), table }
}

/** The topic that was made for the queue, and goes with it. */
export function ownTopicOf({ samsa_store: store }: QueueInfo): string | undefined {
  if (store !== null && store.is_adopted === undefined) {
    throw new IncompatibleError(
      'these brokers do not tell whose the topic of a queue is: upgrade them',
    )
  }
  return store?.is_adopted === false ? store.topic : undefined
}

export function exportTopics(topics: Topics, queues: readonly QueueInfo[], exported: Exported) {
  const ofQueues = new Set(queues.map(ownTopicOf))
  const groupsOfQueues = new Set(queues.map(({ samsa_store: store }) => store?.group))
  for (const [name, { partitions, config }] of topics.facts) {
    const subject = { kind: kafkaTopic.kind, name }
    if (ofQueues.has(name) || config[claimConfig] === 'true' || exported.specOf(subject)) continue
    if (topics.mirrored.has(name)) {
      exported.leave(`topic ${name}`, 'it follows a mirror: export it after the promotion')
      continue
    }
    const [count = 0, ...others] = new Set(partitions.map(({ replicas }) => replicas.length))
    const isSettled = others.length === 0 && !topics.moving.has(name)
    const hasReplicas = isSettled && count >= Number(config['min.insync.replicas'] ?? 1)
    if (!hasReplicas) {
      const why = isSettled
        ? 'it has fewer than min.insync.replicas'
        : 'their number is not settled'
      exported.note(`topic ${name}`, `is without replicas: ${why}`)
    }
    const groups = (config['queue.groups']?.split(',') ?? [])
      .map((group) => group.trim())
      .filter((group) => topics.groupConfigs.has(group))
      .filter((group) => !groupsOfQueues.has(group) && !exported.groups.has(group))
    for (const group of groups) exported.groups.add(group)
    exported.add(kafkaTopic.spec, subject, {
      partitions: partitions.length,
      replicas: hasReplicas ? count : undefined,
      ...configAndTable(config),
      groups: groups.map((group) => ({
        name: group,
        config: configOf(topics.groupConfigs.get(group)),
      })),
    })
  }
}

/** Call it after topics and queues, which take the configs of their groups. */
export function reportOtherGroups({ groupConfigs }: Topics, exported: Exported): void {
  for (const group of groupConfigs.keys()) {
    if (exported.groups.has(group)) continue
    exported.leave(`group ${group}`, 'add its configs to the groups of a KafkaTopic that it reads')
  }
}

// What a queue is, and the defaults that follow from it (docs/concepts/queues.md). A share group is
// a queue of a topic if the topic's queue.groups names it, or if an AMQP queue stores its messages
// there. Nothing is copied at a declaration, so no later change of other configs undoes it. Pure.

import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import type { RecordOf } from '@samsa/controller/records/record'
import { isView, namedGroups, queueReplicas, queuesOnTopic } from '@samsa/controller/topology/state'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { textOf } from '@samsa/proto/amqp/field-values'
import type { BrokerConfig } from './broker-config.ts'
import { initialReplicationFactor } from './internal-topics.ts'
import type { Overrides } from './layers.ts'
import type { TopicConfig } from './topic-configs.ts'

const none: Overrides = new Map()
/** A majority of three. A topic with a single replica needs only that. */
const inSyncMin = 2

export type Configs = Readonly<Record<string, string | number | boolean>>
export type ReplicaDefaults = Pick<BrokerConfig, 'defaultReplicationFactor' | 'minInsyncReplicas'>

/** What a declaration gives a topic. The first makes headers count, such as those of delays. */
export function queueConfigs(groupId: string): Configs {
  return { 'queue.enable': true, 'queue.groups': groupId }
}

/** For a new topic whose confirmed messages must outlast a node. */
export function durableTopic(
  image: MetadataImage,
  { defaultReplicationFactor, minInsyncReplicas }: ReplicaDefaults,
  configs: Configs,
  replicasMin = 0,
) {
  const wanted = Math.max(queueReplicas, defaultReplicationFactor, replicasMin)
  const replicationFactor = initialReplicationFactor(wanted, image)
  const all = { ...configs, ...durableConfigs(replicationFactor, minInsyncReplicas) }
  return { replicationFactor, configs: entriesOf(all) }
}

export function durableConfigs(replicas: number, minInsyncReplicas: number): Configs {
  return {
    'cleanup.policy': 'delete',
    'min.insync.replicas': inSyncOf(replicas, minInsyncReplicas),
    'unclean.leader.election.enable': false,
  }
}

export function entriesOf(configs: Configs): { name: string; value: string }[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value: String(value) }))
}

/** Why a topic could not keep the messages of a queue; null if it can. */
export function unfitness(
  config: Pick<TopicConfig, 'cleanupPolicy' | 'deliveryTarget' | 'isMirror'>,
): string | null {
  if (config.cleanupPolicy.compact) return 'is compacted'
  if (config.isMirror) return 'is a mirror'
  return config.deliveryTarget === '' ? null : 'has a delivery.target'
}

/** A stream has no share group that could finish its messages. */
export function keepsMessages(queue: RecordOf<'queue'>): boolean {
  return !isView(queue) && textOf(decodeTable(queue.arguments).get('x-queue-type')) !== 'stream'
}

/**
 * The defaults that a topic has because of its queues. Its own configs come first, except that the
 * groups here are all of its queues.
 */
export function queueTopicDefaults(
  image: MetadataImage,
  topic: string,
  { minInsyncReplicas }: Pick<BrokerConfig, 'minInsyncReplicas'>,
): Overrides {
  const own = configOverrides(image, 'topic', topic)
  const named = namedGroups(own)
  const declared = queuesOnTopic(image, topic).filter((queue) => !isView(queue))
  // A message is finished once its dead letter is confirmed.
  const takesDeadLetters = /true/i.test(own.get('errors.deadletterqueue.group.enable') ?? '')
  if (named.length === 0 && declared.length === 0 && !takesDeadLetters) return none
  const groups = new Set([...named, ...declared.filter(keepsMessages).map((one) => one.groupId)])
  const defaults = new Map(groups.size === 0 ? [] : [['queue.groups', [...groups].join()]])
  const isDurable =
    declared.some((one) => one.isDurable) ||
    named.some((group) => !declared.some((one) => one.groupId === group))
  if (isDurable || takesDeadLetters) defaults.set('flush.messages', '1')
  const inSync = inSyncOf(replicasOf(image, topic), minInsyncReplicas)
  if (isDurable) defaults.set('min.insync.replicas', String(inSync))
  return defaults
}

/** Without those that a reassignment is adding. */
export function replicasOf({ topicsByName }: MetadataImage, topic: string): number {
  const first = topicsByName.get(topic)?.partitions[0]
  return first === undefined ? 0 : first.replicas.length - first.addingReplicas.length
}

function inSyncOf(replicas: number, minInsyncReplicas: number): number {
  return Math.max(inSyncMin, Math.floor(replicas / 2) + 1, minInsyncReplicas)
}

/**
 * The defaults of a queue's group, where Kafka's would lose messages, deliver aborted ones, or
 * leave thousands of workers without a message.
 */
export function queueGroupDefaults(own: Overrides): Overrides {
  const hasDeadLetters = (own.get('errors.deadletterqueue.topic.name') ?? '') !== ''
  const isLimited = hasDeadLetters || own.has('share.delivery.count.limit')
  return new Map([
    ['share.isolation.level', 'read_committed'],
    ['share.delivery.count.limit.enable', String(isLimited)],
    [
      'share.partition.max.record.locks.enable',
      String(own.has('share.partition.max.record.locks')),
    ],
  ])
}

/** Those that any topic's queue.groups names. It visits all configs. */
export function allNamedGroups({ configs }: MetadataImage): ReadonlySet<string> {
  return new Set([...configs.values()].flatMap(namedGroups))
}

/** The topics that have got or lost an AMQP queue, which changes their defaults. */
export function topicsOfChangedQueues(
  before: MetadataImage['queuesByGroup'],
  after: MetadataImage['queuesByGroup'],
): string[] {
  if (before === after) return []
  return [...after.keysChangedSince(before)].flatMap((groupId) =>
    [before, after].flatMap((queues) => queues.get(groupId)?.topic ?? []),
  )
}

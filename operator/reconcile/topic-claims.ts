// Who may manage a topic: of two KafkaTopics the older, and after it whoever still names the topic.
// Pure.

import { internalRefusal } from '../cluster/sync-topic.ts'
import { configTexts } from '../config-texts.ts'
import { keyOf } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaQueue } from '../resources/kafka-queue.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { bad, type Finding } from '../status/conditions.ts'
import {
  clusterKeyOf,
  isStaying,
  namespaceRefusal,
  nonTenantRefusal,
  olderRival,
} from './cluster-ref.ts'
import { foreignNames, isTopicForQueues, outsideTenant, tenantOf } from './tenant-limits.ts'
import { desiredConfigs } from './topic-table.ts'
import { isSame } from './write-status.ts'

export interface TopicIndex {
  /** All KafkaTopics with that topic name, of all clusters. */
  readonly topicsNamed: (name: string) => Iterable<KafkaTopic>
  /** All KafkaQueues that have that topic or would take it, of all clusters. */
  readonly queuesOn?: (name: string) => Iterable<KafkaQueue>
}

export function nameInKafka({ spec, metadata }: KafkaTopic): string {
  return spec.topicName ?? metadata.name
}

export function refusalOf(
  index: TopicIndex,
  topic: KafkaTopic,
  cluster: KafkaCluster,
): Finding | null {
  const refusal = nameRefusal(topic, cluster)
  if (refusal !== null) return refusal
  const tenant = tenantOf(cluster, topic.metadata.namespace)
  const foreign = tenant === undefined ? [] : foreignNames(tenant, topic.spec)
  if (tenant !== undefined && foreign.length > 0) return outsideTenant(tenant, foreign)
  const name = nameInKafka(topic)
  const internal = internalRefusal(name)
  if (internal !== null) return bad('InternalTopic', internal)
  // Each would revert the other's configs.
  const listed = cluster.spec.topics?.find((one) => one.name === name)
  if (listed !== undefined && !isSame(configTexts(listed.config), desiredConfigs(topic))) {
    const text = `topic ${name} has other configs in ${listOf(cluster)}: remove it there`
    return bad('ResourceConflict', text)
  }
  const older = olderRival(topic, claimsOn(index, cluster, name))
  if (older === null) return null
  const owner = `KafkaTopic ${keyOf(older)}`
  return bad('ResourceConflict', `topic ${name} belongs to ${owner}, which is older`)
}

/** What still names the topic of a deleted KafkaTopic, in words; null if nothing does. */
export function successorOf(
  index: TopicIndex,
  topic: KafkaTopic,
  cluster: KafkaCluster,
): string | null {
  // The index may not know of the deletion yet.
  const topicsNamed = (name: string) =>
    [...index.topicsNamed(name)].filter((one) => one.metadata.uid !== topic.metadata.uid)
  const name = nameInKafka(topic)
  return declarerOf({ ...index, topicsNamed }, cluster, name) ?? readerOf(index, cluster, name)
}

/** The KafkaTopic or list that names the topic and is not being deleted, in words. */
export function declarerOf(index: TopicIndex, cluster: KafkaCluster, name: string): string | null {
  const staying = claimsOn(index, cluster, name).find(isStaying)
  if (staying !== undefined) return `KafkaTopic ${keyOf(staying)}`
  return cluster.spec.topics?.some((one) => one.name === name) === true ? listOf(cluster) : null
}

/** The same for a KafkaQueue, which a deletion of the topic would take with it. */
export function readerOf(index: TopicIndex, cluster: KafkaCluster, name: string): string | null {
  // One that has had no pass yet counts, too: after a pause, the deletion is due at once.
  const mayRead = ({ metadata: { namespace }, status }: KafkaQueue) => {
    const tenant = tenantOf(cluster, namespace)
    if (status?.topicName === name) return true
    return tenant ? isTopicForQueues(tenant, name) : nonTenantRefusal(cluster, namespace) === null
  }
  const staying = [...(index.queuesOn?.(name) ?? [])].find(
    (one) => clusterKeyOf(one) === keyOf(cluster) && isStaying(one) && mayRead(one),
  )
  return staying === undefined ? null : `KafkaQueue ${keyOf(staying)}`
}

function nameRefusal(topic: KafkaTopic, cluster: KafkaCluster): Finding | null {
  const claim = { kind: 'topic', name: nameInKafka(topic) } as const
  return namespaceRefusal(cluster, topic.metadata.namespace, claim)
}

function claimsOn({ topicsNamed }: TopicIndex, cluster: KafkaCluster, name: string): KafkaTopic[] {
  return [...topicsNamed(name)].filter(
    (one) => clusterKeyOf(one) === keyOf(cluster) && nameRefusal(one, cluster) === null,
  )
}

const listOf = ({ metadata }: KafkaCluster) => `spec.topics of KafkaCluster ${metadata.name}`

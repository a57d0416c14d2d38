// Who may manage a topic: of two KafkaTopics the older, and after it whoever still names the topic.
// Pure.

import { asText, internalRefusal } from '../cluster/keep-topic.ts'
import { keyOf } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { bad, type Finding } from '../status/conditions.ts'
import { clusterKeyOf, namespaceRefusal, olderRival } from './cluster-ref.ts'
import { foreignNames, outsideTenant, tenantOf } from './tenant-limits.ts'
import { isSame } from './write-status.ts'

export interface TopicIndex {
  /** All KafkaTopics with that topic name, of all clusters. */
  readonly topicsNamed: (name: string) => Iterable<KafkaTopic>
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
  if (listed !== undefined && !isSame(asText(listed.config), asText(topic.spec.config))) {
    const text = `topic ${name} has other configs in ${listOf(cluster)}: remove it there`
    return bad('ResourceConflict', text)
  }
  const older = olderRival(topic, rivalsOf(index, topic, cluster))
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
  const rivals = rivalsOf(index, topic, cluster)
  const staying = rivals.find(({ metadata }) => metadata.deletionTimestamp === undefined)
  if (staying !== undefined) return `KafkaTopic ${keyOf(staying)}`
  const isListed = cluster.spec.topics?.some(({ name }) => name === nameInKafka(topic)) === true
  return isListed ? listOf(cluster) : null
}

function nameRefusal(topic: KafkaTopic, cluster: KafkaCluster): Finding | null {
  const claim = { kind: 'topic', name: nameInKafka(topic) } as const
  return namespaceRefusal(cluster, topic.metadata.namespace, claim)
}

function rivalsOf({ topicsNamed }: TopicIndex, topic: KafkaTopic, cluster: KafkaCluster) {
  return [...topicsNamed(nameInKafka(topic))].filter(
    (one) =>
      one.metadata.uid !== topic.metadata.uid &&
      clusterKeyOf(one) === clusterKeyOf(topic) &&
      nameRefusal(one, cluster) === null,
  )
}

const listOf = ({ metadata }: KafkaCluster) => `spec.topics of KafkaCluster ${metadata.name}`

// The end of a KafkaTopic with deletionPolicy Delete: hands its topic over, or deletes it. The
// finalizer exists only for that policy, and does not block the deletion once the cluster is gone.

import type { ClusterAdmin } from '../cluster/admin.ts'
import type { KubeClient } from '../kube/client.ts'
import { isNotFound } from '../kube/errors.ts'
import type { EventRecorder, KubeEvent } from '../kube/event-recorder.ts'
import { keyOf, kinds } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaTopic, kafkaTopic } from '../resources/kafka-topic.ts'
import { bad, type Finding, unknown } from '../status/conditions.ts'
import { recordWithCluster } from './cluster-ref.ts'
import { isDeletionDue } from './deletion-delay.ts'
import { holdOf } from './hold.ts'
import type { Patience } from './patience.ts'
import { nameInKafka, refusalOf, successorOf, type TopicIndex } from './topic-claims.ts'

export const topicFinalizer = 'samsa.io/topic'

export interface TopicDeletionOptions extends TopicIndex {
  readonly client: KubeClient
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  readonly events: EventRecorder
  readonly patience: Patience
  readonly wallMs: () => number
}

export async function keepFinalizer(
  { client }: TopicDeletionOptions,
  topic: KafkaTopic,
  signal: AbortSignal,
): Promise<void> {
  const { finalizers = [] } = topic.metadata
  const isWanted = topic.spec.deletionPolicy === 'Delete'
  if (isWanted === finalizers.includes(topicFinalizer)) return
  const others = finalizers.filter((name) => name !== topicFinalizer)
  const next = isWanted ? [...others, topicFinalizer] : others
  const { resourceVersion } = topic.metadata
  const patch = { metadata: { finalizers: next, resourceVersion } }
  await client.merge(kinds.kafkaTopic, topic, patch, signal)
}

/** Handles a deleted KafkaTopic. Returns what it has to wait for; null when done. */
export async function finalize(
  options: TopicDeletionOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster | undefined,
  signal: AbortSignal,
): Promise<Finding | null> {
  const { uid, finalizers = [] } = topic.metadata
  if (!finalizers.includes(topicFinalizer)) return null
  // Without the cluster there is nothing to delete, and waiting would block the namespace.
  const isThere = cluster !== undefined && cluster.metadata.deletionTimestamp === undefined
  if (isThere && topic.spec.deletionPolicy !== 'Retain') {
    const waitsFor =
      holdOf(kafkaTopic, topic, cluster) ?? (await giveUpTopic(options, topic, cluster, signal))
    if (waitsFor !== null) return waitsFor
  }
  options.patience.forget(uid)
  const patch = { metadata: { finalizers: finalizers.filter((one) => one !== topicFinalizer) } }
  try {
    await options.client.merge(kinds.kafkaTopic, topic, patch, signal)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
  return null
}

async function giveUpTopic(
  options: TopicDeletionOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<Finding | null> {
  const { metadata, spec } = topic
  const name = nameInKafka(topic)
  const tell = (type: KubeEvent['type'], reason: string, note: string) =>
    recordWithCluster(options.events, topic, cluster, { type, reason, action: 'Delete', note })
  // A policy of a newer release, which the user has chosen to do without.
  if (spec.deletionPolicy !== 'Delete') return null
  const successor = successorOf(options, topic, cluster)
  if (successor !== null) {
    const note = `topic ${name} passes from KafkaTopic ${keyOf(topic)} to ${successor}`
    await tell('Normal', 'TopicHandedOver', note)
    return null
  }
  if (refusalOf(options, topic, cluster) !== null) return null
  if (!isDeletionDue(metadata, options.wallMs(), spec.deletionDelaySeconds)) {
    const unless = 'unless another resource names it or deletionPolicy becomes Retain'
    return bad('DeletionDelayed', `topic ${name} is deleted after deletionDelaySeconds, ${unless}`)
  }
  try {
    const admin = options.adminOf(cluster)
    const present = await admin.topic(name, signal)
    if (present === null) return null
    // First, so that an operator that is killed in between leaves no deletion without an event.
    const why = `KafkaTopic ${keyOf(topic)} was deleted with deletionPolicy Delete`
    await tell('Normal', 'DeletingTopic', `deleting topic ${name} (${present.topicId}): ${why}`)
    await admin.deleteTopic(name, signal)
  } catch (error) {
    if (signal.aborted) throw error
    const why = error instanceof Error ? error.message : String(error)
    // After a while the topic is left in the cluster, so that the namespace is not blocked.
    const isOver = options.patience.isOver(metadata.uid, options.wallMs())
    if (!isOver) return unknown('ClusterUnreachable', why)
    await tell('Warning', 'TopicLeftBehind', `topic ${name} stays in the cluster: ${why}`)
  }
  return null
}

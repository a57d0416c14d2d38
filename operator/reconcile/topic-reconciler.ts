// Reconciles a KafkaTopic: creates the topic, adds partitions, moves replicas, sets configs, and
// deletes it if its policy says so. Of two resources for one topic, the older applies. A finalizer
// exists only if the deletion policy requires it, and does not block the deletion once the cluster
// is gone.

import { AdminError, type ClusterAdmin } from '../cluster/admin.ts'
import { asText, internalRefusal, type KeptTopic, keepTopic } from '../cluster/keep-topic.ts'
import { labelKeys } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { isNotFound, isUnavailable, isUndeclared } from '../kube/errors.ts'
import { deletingRecords, type EventRecorder } from '../kube/event-recorder.ts'
import { kinds } from '../kube/objects.ts'
import type { Pod } from '../observe/pods.ts'
import { nodeIdOf } from '../observe/volumes.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { planReplicas } from '../rollout/replica-moves.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import { withMachines } from '../steps/machines.ts'
import type { Pass } from '../steps/step.ts'
import { clusterKeyOf, homeOf, namespaceRefusal, olderRival } from './cluster-ref.ts'
import type { Patience } from './patience.ts'
import { isSame, writeStatus } from './write-status.ts'

export const topicFinalizer = 'samsa.io/topic'

/** How often to check for changes made directly in the cluster. */
const driftCheckMs = 120_000
const againMs = 2_000

export interface TopicReconcilerOptions {
  readonly client: KubeClient
  readonly clusterOf: (namespace: string, name: string) => KafkaCluster | undefined
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  /** All KafkaTopics with that topic name, of all clusters. */
  readonly topicsNamed: (name: string) => Iterable<KafkaTopic>
  readonly events: EventRecorder
  readonly patience: Patience
  readonly wallMs: () => number
}

interface Outcome {
  readonly finding: Finding
  readonly againMs: number | null
  readonly status?: Partial<NonNullable<KafkaTopic['status']>>
}

/** Returns the delay until the next pass; null: after a change, or at the periodic resync. */
export async function reconcileTopic(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  signal: AbortSignal,
): Promise<number | null> {
  const cluster = clusterOf(options, topic)
  if (topic.metadata.deletionTimestamp !== undefined) {
    return await finalize(options, topic, cluster, signal)
  }
  const outcome = await keep(options, topic, cluster, signal)
  const said = { findings: new Map([['Ready', outcome.finding]]), fields: outcome.status }
  try {
    await writeStatus(options, kinds.kafkaTopic, topic, said, signal)
  } catch (error) {
    if (!isUndeclared(error)) throw error
    // Older CRDs cannot record adopted configs. Without the id, the next pass adopts them again.
    const { topicId: _id, adoptedConfigs: _configs, ...fields } = outcome.status ?? {}
    await writeStatus(options, kinds.kafkaTopic, topic, { ...said, fields }, signal)
  }
  return outcome.againMs
}

export function nameInKafka({ spec, metadata }: KafkaTopic): string {
  return spec.topicName ?? metadata.name
}

function clusterOf(options: TopicReconcilerOptions, topic: KafkaTopic): KafkaCluster | undefined {
  const { namespace, name } = homeOf(topic)
  return options.clusterOf(namespace, name)
}

async function keep(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster | undefined,
  signal: AbortSignal,
): Promise<Outcome> {
  if (cluster === undefined) {
    const { name } = topic.spec.clusterRef
    return {
      finding: bad('ClusterNotFound', `there is no KafkaCluster ${name}`),
      againMs: driftCheckMs,
    }
  }
  const refusal = refusalOf(options, topic, cluster)
  if (refusal !== null) return { finding: refusal, againMs: driftCheckMs }
  await keepFinalizer(options, topic, signal)
  const admin = options.adminOf(cluster)
  try {
    const announce = (note: string) => options.events.record(topic, deletingRecords(note))
    const keeper = { admin, brokerConfig: cluster.spec.config ?? {}, announce, signal }
    const wanted = { ...topic.spec, name: nameInKafka(topic) }
    const kept = await keepTopic(keeper, wanted, topic.status ?? {})
    const problem = kept.problem ?? (await keepGroups(admin, topic, signal))
    return await moveReplicas(
      { admin, client: options.client, cluster },
      topic,
      { ...kept, problem },
      signal,
    )
  } catch (error) {
    if (signal.aborted || isUnavailable(error)) throw error
    const text = error instanceof Error ? error.message : String(error)
    return { finding: unknown('ClusterUnreachable', text), againMs }
  }
}

/** Sets the configs of the spec's groups. Returns the first error message; null if none. */
async function keepGroups(
  admin: ClusterAdmin,
  { spec: { groups = [] } }: KafkaTopic,
  signal: AbortSignal,
): Promise<string | null> {
  let problem: string | null = null
  for (const { name, config } of groups) {
    try {
      await admin.setGroupConfig(name, asText(config), signal)
    } catch (error) {
      if (!(error instanceof AdminError) || error.code === 'UNREACHABLE') throw error
      problem ??= error.message
    }
  }
  return problem
}

function refusalOf(
  { topicsNamed }: TopicReconcilerOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster,
): Finding | null {
  const refusal = namespaceRefusal(cluster, topic.metadata.namespace)
  if (refusal !== null) return refusal
  const name = nameInKafka(topic)
  const internal = internalRefusal(name)
  if (internal !== null) return bad('InternalTopic', internal)
  // Each would revert the other's configs.
  const listed = cluster.spec.topics?.find((one) => one.name === name)
  if (listed !== undefined && !isSame(asText(listed.config), asText(topic.spec.config))) {
    const where = `spec.topics of KafkaCluster ${cluster.metadata.name}`
    return bad('ResourceConflict', `topic ${name} has other configs in ${where}: remove it there`)
  }
  const key = clusterKeyOf(topic)
  const rivals = [...topicsNamed(name)].filter(
    (one) =>
      clusterKeyOf(one) === key && namespaceRefusal(cluster, one.metadata.namespace) === null,
  )
  const older = olderRival(topic, rivals)
  if (older === null) return null
  const owner = `${older.metadata.namespace}/${older.metadata.name}`
  return bad('ResourceConflict', `topic ${name} belongs to KafkaTopic ${owner}, which is older`)
}

async function moveReplicas(
  { admin, client, cluster }: Pick<Pass, 'admin' | 'client' | 'cluster'>,
  topic: KafkaTopic,
  kept: KeptTopic,
  signal: AbortSignal,
): Promise<Outcome> {
  const { facts, known, problem, reassigning } = kept
  const status = {
    topicName: nameInKafka(topic),
    ...known,
    ...(facts !== null && {
      partitions: facts.partitions.length,
      replicas: facts.partitions[0]?.replicas.length ?? 0,
    }),
    ...(reassigning > 0 && { reassigning }),
  }
  const refusal = problem === null ? null : bad('Refused', problem)
  if (reassigning === 0) {
    return { finding: refusal ?? good('Ready'), againMs: driftCheckMs, status }
  }
  const live = await admin.describe(signal)
  const { name, namespace } = cluster.metadata
  const where = { namespace, labelSelector: `${labelKeys.cluster}=${name}` }
  const { items } = await client.list<Pod>(kinds.pod, where, signal)
  const pods = new Map(items.map((pod) => [nodeIdOf(pod) ?? -1, pod]))
  const plan = planReplicas(
    withMachines({ pods }, live),
    nameInKafka(topic),
    topic.spec.replicas ?? 1,
  )
  if (plan.problem !== null) {
    return { finding: bad('TooFewBrokers', plan.problem), againMs: driftCheckMs, status }
  }
  if (live.reassigning === 0) await admin.reassign(plan.moves, null, signal)
  const text = `replicas of ${reassigning} partitions are being changed`
  return { finding: refusal ?? bad('Reassigning', text), againMs, status }
}

async function keepFinalizer(
  { client }: TopicReconcilerOptions,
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

async function finalize(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster | undefined,
  signal: AbortSignal,
): Promise<number | null> {
  const { uid, finalizers = [] } = topic.metadata
  if (!finalizers.includes(topicFinalizer)) return null
  const isGoing = cluster === undefined || cluster.metadata.deletionTimestamp !== undefined
  const mayDelete = !isGoing && refusalOf(options, topic, cluster) === null
  // Without the cluster there is nothing to delete, and waiting would block the namespace.
  if (mayDelete && topic.spec.deletionPolicy === 'Delete') {
    try {
      await deleteTopic(options.adminOf(cluster), nameInKafka(topic), signal)
    } catch (error) {
      if (signal.aborted) throw error
      // After a while the topic is left in the cluster, so that the namespace is not blocked.
      if (!options.patience.isOver(uid, options.wallMs())) return againMs
      const why = error instanceof Error ? error.message : String(error)
      const note = `topic ${nameInKafka(topic)} stays in the cluster: ${why}`
      const event = { type: 'Warning', reason: 'TopicLeftBehind', action: 'Delete', note } as const
      await options.events.record(topic, event)
    }
  }
  options.patience.forget(uid)
  const left = finalizers.filter((one) => one !== topicFinalizer)
  const patch = { metadata: { finalizers: left } }
  try {
    await options.client.merge(kinds.kafkaTopic, topic, patch, signal)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
  return null
}

async function deleteTopic(admin: ClusterAdmin, name: string, signal: AbortSignal): Promise<void> {
  if ((await admin.topic(name, signal)) !== null) await admin.deleteTopic(name, signal)
}

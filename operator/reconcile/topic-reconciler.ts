// Reconciles a KafkaTopic: creates the topic, adds partitions, moves replicas and sets configs.
// topic-claims.ts decides whether it may, and deletion.ts handles its end.

import { AdminError, type ClusterAdmin } from '../cluster/admin.ts'
import type { TopicLoss } from '../cluster/lost-topic.ts'
import { type KeptTopic, morePartitions, syncTopic } from '../cluster/sync-topic.ts'
import { configTexts } from '../config-texts.ts'
import { labelKeys } from '../desired/names.ts'
import { isUnavailable, isUndeclared } from '../kube/errors.ts'
import { deletingRecords, topicLost } from '../kube/event-recorder.ts'
import { kinds, type Pod } from '../kube/objects.ts'
import { nodeIdOf } from '../observe/volumes.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaTopic, kafkaTopic } from '../resources/kafka-topic.ts'
import { planReplicas } from '../rollout/replica-moves.ts'
import { bad, type Finding, good, unknown, withReplaced } from '../status/conditions.ts'
import { withMachines } from '../steps/machines.ts'
import type { Pass } from '../steps/step.ts'
import { homeOf, recordWithCluster } from './cluster-ref.ts'
import { type DeletionOptions, finalize, type Holding, reconcileFinalizer } from './deletion.ts'
import { suspensionOf } from './suspension.ts'
import { nameInKafka, refusalOf, successorOf, type TopicIndex } from './topic-claims.ts'
import { desiredConfigs, tableRefusal } from './topic-table.ts'
import { writeStatus } from './write-status.ts'

export const topicFinalizer = 'samsa.io/topic'

/** How often to check for changes made directly in the cluster. */
const driftCheckMs = 120_000
const restoreCheckMs = 15_000
const requeueAfterMs = 2_000

export interface TopicReconcilerOptions extends DeletionOptions, TopicIndex {
  readonly clusterOf: (namespace: string, name: string) => KafkaCluster | undefined
}

interface Outcome {
  readonly finding: Finding
  readonly requeueAfterMs: number | null
  readonly status?: Partial<NonNullable<KafkaTopic['status']>>
  readonly loss?: TopicLoss | null
}

/** Returns the delay until the next pass; null: after a change, or at the periodic resync. */
export async function reconcileTopic(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  signal: AbortSignal,
): Promise<number | null> {
  const cluster = clusterOf(options, topic)
  const isDeleted = topic.metadata.deletionTimestamp !== undefined
  const outcome = await (isDeleted ? leave : keep)(options, topic, cluster, signal)
  if (outcome === null) return null
  const report = { findings: findingsOf(topic, outcome), fields: outcome.status }
  try {
    await writeStatus(options, kinds.kafkaTopic, topic, report, signal)
  } catch (error) {
    if (!isUndeclared(error)) throw error
    // Older CRDs cannot record adopted configs. Without the id, the next pass adopts them again.
    const { topicId: _id, adoptedConfigs: _configs, ...fields } = outcome.status ?? {}
    await writeStatus(options, kinds.kafkaTopic, topic, { ...report, fields }, signal)
  }
  return outcome.requeueAfterMs
}

function findingsOf({ status }: KafkaTopic, { finding, loss }: Outcome): Map<string, Finding> {
  return withReplaced(finding, loss, status?.conditions)
}

function holdingOf(index: TopicIndex, topic: KafkaTopic, signal: AbortSignal): Holding {
  const name = nameInKafka(topic)
  return {
    resource: topic,
    kind: kinds.kafkaTopic,
    definition: kafkaTopic,
    finalizer: topicFinalizer,
    what: `topic ${name}`,
    successor: (cluster) => successorOf(index, topic, cluster),
    isOwn: (cluster) => refusalOf(index, topic, cluster) === null,
    async remove({ admin, announce }) {
      const present = await admin.topic(name, signal)
      if (present === null) return null
      await announce(`topic ${name} (${present.topicId})`)
      await admin.deleteTopic(name, signal)
      return null
    },
  }
}

function clusterOf(options: TopicReconcilerOptions, topic: KafkaTopic): KafkaCluster | undefined {
  const { namespace, name } = homeOf(topic)
  return options.clusterOf(namespace, name)
}

async function leave(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster | undefined,
  signal: AbortSignal,
): Promise<Outcome | null> {
  const finding = await finalize(options, holdingOf(options, topic, signal), cluster, signal)
  return finding && { finding, requeueAfterMs }
}

async function keep(
  options: TopicReconcilerOptions,
  topic: KafkaTopic,
  cluster: KafkaCluster | undefined,
  signal: AbortSignal,
): Promise<Outcome> {
  const hold = suspensionOf(kafkaTopic, topic, cluster)
  if (hold !== null) return { finding: hold, requeueAfterMs: driftCheckMs }
  if (cluster === undefined) {
    const { name } = topic.spec.clusterRef
    return {
      finding: bad('ClusterNotFound', `there is no KafkaCluster ${name}`),
      requeueAfterMs: driftCheckMs,
    }
  }
  const refusal = refusalOf(options, topic, cluster)
  if (refusal !== null) return { finding: refusal, requeueAfterMs: driftCheckMs }
  await reconcileFinalizer(options, holdingOf(options, topic, signal), signal)
  const ofTable = tableRefusal(topic, cluster)
  if (ofTable !== null) return { finding: ofTable, requeueAfterMs: driftCheckMs }
  const admin = options.adminOf(cluster)
  try {
    const announce = (note: string) => options.events.record(topic, deletingRecords(note))
    const { annotations } = topic.metadata
    const keeper = {
      admin,
      brokerConfig: cluster.spec.config ?? {},
      annotations,
      announce,
      nowMs: options.wallMs(),
      signal,
    }
    const desired = { ...topic.spec, name: nameInKafka(topic), config: desiredConfigs(topic) }
    const kept = await syncTopic(keeper, desired, topic.status ?? {})
    const { loss } = kept
    if (loss?.reason === 'TopicRestoring')
      return { finding: bad(loss.reason, loss.note), requeueAfterMs }
    if (loss !== null) await recordWithCluster(options.events, topic, cluster, topicLost(loss))
    if (loss?.reason === 'TopicVanished') {
      return { finding: bad(loss.reason, loss.note), requeueAfterMs: restoreCheckMs }
    }
    if (loss?.reason === 'TopicRestored')
      return { finding: bad('TopicRestoring', loss.note), requeueAfterMs, loss }
    const problem = kept.problem ?? (await reconcileGroups(admin, topic, signal))
    const target = { admin, client: options.client, cluster }
    return { ...(await moveReplicas(target, topic, { ...kept, problem }, signal)), loss }
  } catch (error) {
    if (signal.aborted || isUnavailable(error)) throw error
    const text = error instanceof Error ? error.message : String(error)
    return { finding: unknown('ClusterUnreachable', text), requeueAfterMs }
  }
}

/** Sets the configs of the spec's groups. Returns the first error message; null if none. */
async function reconcileGroups(
  admin: ClusterAdmin,
  { spec: { groups = [] } }: KafkaTopic,
  signal: AbortSignal,
): Promise<string | null> {
  let problem: string | null = null
  for (const { name, config } of groups) {
    try {
      await admin.setGroupConfig(name, configTexts(config), signal)
    } catch (error) {
      if (!(error instanceof AdminError) || error.code === 'UNREACHABLE') throw error
      problem ??= error.message
    }
  }
  return problem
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
    const more = morePartitions({ ...topic.spec, name: status.topicName }, kept)
    const ready = more === null ? good('Ready') : good('PartitionsDiffer', more)
    return { finding: refusal ?? ready, requeueAfterMs: driftCheckMs, status }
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
    return { finding: bad('TooFewBrokers', plan.problem), requeueAfterMs: driftCheckMs, status }
  }
  if (live.reassigning === 0) await admin.reassign(plan.moves, null, signal)
  const text = `replicas of ${reassigning} partitions are being changed`
  return { finding: refusal ?? bad('Reassigning', text), requeueAfterMs, status }
}

// Collects a snapshot of a cluster. Only reads. Each step has a time limit, and a step that fails
// leaves its reason in the snapshot and does not affect the others.

import { type Acl, listAcls } from '@samsa/kafka-client/access/acls'
import { bucketStatus } from '@samsa/kafka-client/bucket/requests'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import { describeMirrors } from '@samsa/kafka-client/mirror/requests'
import { lastRule, listRules } from '@samsa/kafka-client/mqtt'
import {
  type ClusterState,
  describeCluster,
  finalizedFeatures,
} from '@samsa/kafka-client/nodes/cluster-state'
import { describeLoad } from '@samsa/kafka-client/nodes/load'
import { describeQuorum } from '@samsa/kafka-client/nodes/quorum'
import { describeTables } from '@samsa/kafka-client/tables'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import {
  describePartitions,
  listReassignments,
  markOffline,
  type PartitionState,
} from '@samsa/kafka-client/topics/partitions'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { attempt } from './attempt.ts'
import { type CollectedBroker, collectBroker } from './collect-broker.ts'
import { collectGroups } from './collect-groups.ts'
import { collectOffsets, type Offsets } from './collect-offsets.ts'
import { collectTransactions } from './collect-transactions.ts'
import { defaultObserveMs, defaultTimeoutMs } from './limits.ts'
import { known, type Part, type RuleSnapshot, type Snapshot, unknown, valueOr } from './snapshot.ts'

export interface CollectOptions {
  /** The time limit of each step. */
  readonly timeoutMs?: number
  /** How long groups with waiting records have to commit. With 0 their progress is not checked. */
  readonly observeMs?: number
}

/** Rejects if no broker answers within the cluster's request timeout. */
export async function collectSnapshot(
  cluster: Cluster,
  { timeoutMs = defaultTimeoutMs, observeMs = defaultObserveMs }: CollectOptions = {},
): Promise<Snapshot> {
  const step = <T>(run: () => Promise<T>) => attempt(timeoutMs, run)
  const after = async <I, T>(input: Part<I>, run: (value: I) => Promise<T>) =>
    input.kind === 'known' ? await step(() => run(input.value)) : input
  const { state, listsFenced } = await collectState(cluster)
  const isSamsa = state.features.some(({ name }) => name.startsWith('samsa.'))
  const ofSamsa = async <T>(run: () => Promise<T>) =>
    isSamsa ? await step(run) : unknown('unsupported', 'the cluster is not Samsa')
  const [listed, collected] = await Promise.all([
    step(() => describePartitions(cluster, null)),
    Promise.all(state.brokers.map((broker) => collectBroker(cluster, broker, timeoutMs))),
  ])
  const brokers = collected.map(({ broker }) => broker)
  const silent = new Set(brokers.filter((one) => one.features.kind !== 'known').map(({ id }) => id))
  const [offsets, minInsync, backup, rules, mirrors, tables, load, acls] = await Promise.all([
    after(listed, (partitions) => collectOffsets(cluster, partitions, silent)),
    after(listed, (partitions) => collectMinInsync(cluster, partitions)),
    ofSamsa(() => bucketStatus(cluster)),
    ofSamsa(() => collectRules(cluster)),
    ofSamsa(() => describeMirrors(cluster)),
    ofSamsa(async () => (await describeTables(cluster)) ?? []),
    ofSamsa(() => describeLoad(cluster)),
    step(() => collectAcls(cluster)),
  ])
  const [groups, transactions] = await Promise.all([
    offsets.kind === 'known'
      ? collectGroups(cluster, { offsets: offsets.value, silent, timeoutMs, observeMs })
      : offsets,
    after(offsets, (value) => collectTransactions(cluster, value)),
  ])
  // Last: without a quorum, these requests hold up all later ones on their connection.
  const [quorum, reassignments] = await Promise.all([
    step(() => describeQuorum(cluster)),
    step(() => listReassignments(cluster)),
  ])
  return {
    atMs: Date.now(),
    isSamsa,
    state,
    listsFenced,
    brokers,
    quorum,
    reassignments,
    ...withOffsets(listed, offsets),
    hiddenTopics: whyTopicsMayLack(valueOr(listed, []), collected),
    minInsync,
    backup,
    load,
    acls,
    groups,
    transactions,
    rules,
    mirrors,
    tables,
  }
}

/** The first version of DescribeCluster that includes fenced brokers. */
const fencedSince = 2

async function collectState(
  cluster: Cluster,
): Promise<{ state: ClusterState; listsFenced: boolean }> {
  await cluster.retrying(() => cluster.refresh([]))
  if (await cluster.serves('describeCluster')) {
    const body = { includeClusterAuthorizedOperations: false }
    const { version } = await cluster.retrying(() => cluster.toAny('describeCluster', body))
    return { state: await describeCluster(cluster), listsFenced: version >= fencedSince }
  }
  const brokers = cluster.brokers.map((broker) => ({ ...broker, fenced: false }))
  const features = await finalizedFeatures(cluster)
  return { state: { clusterId: cluster.clusterId ?? '', brokers, features }, listsFenced: false }
}

function withOffsets(listed: Snapshot['partitions'], offsets: Part<Offsets>) {
  if (offsets.kind === 'unknown') return { partitions: listed, unprobedCount: offsets }
  const { unusable, unreadCount } = offsets.value
  const partitions = known(markOffline(valueOr(listed, []), unusable))
  return { partitions, unprobedCount: known(unreadCount) }
}

async function collectMinInsync(cluster: Cluster, partitions: readonly PartitionState[]) {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const values = await topicConfig(cluster, topics, 'min.insync.replicas')
  return new Map([...values].map(([topic, value]) => [topic, Number(value)]))
}

async function collectAcls(cluster: Cluster): Promise<Acl[]> {
  try {
    return await listAcls(cluster, {})
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'SECURITY_DISABLED') return []
    throw error
  }
}

async function collectRules(cluster: Cluster): Promise<RuleSnapshot[]> {
  // The first client creates the default topic.
  const rules = (await listRules(cluster)).filter(({ topic }) => topic !== lastRule.topic)
  if (rules.length === 0) return []
  const { response } = await cluster.toAny('metadata', {
    topics: [...new Set(rules.map(({ topic }) => topic))].map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  const codes = new Map(response.topics.map(({ name, errorCode }) => [name, errorCode]))
  return rules.map(({ filter, topic }) => {
    if (codes.get(topic) === errorCodes.NONE) return { filter, topic, topicState: 'exists' }
    const isMissing = codes.get(topic) === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    return { filter, topic, topicState: isMissing ? 'missing' : 'hidden' }
  })
}

/** Brokers leave out the topics that a user may not describe, without a sign. */
function whyTopicsMayLack(
  partitions: readonly PartitionState[],
  collected: readonly CollectedBroker[],
): string | null {
  if (collected.some(({ broker }) => valueOr(broker.settings, null)?.hasAuthorizer === false)) {
    return null
  }
  if (collected.every(({ broker }) => broker.disks.kind === 'unknown')) {
    return 'topics and groups that this user may not describe are left out'
  }
  const seen = new Set([...partitions.map(({ topic }) => topic), '__cluster_metadata'])
  const hidden = new Set(
    collected.flatMap(({ topics }) => [...topics].filter((one) => !seen.has(one))),
  )
  return hidden.size === 0 ? null : `this user may not describe ${counted(hidden.size, 'topic')}`
}

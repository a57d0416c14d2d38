// Surveys a cluster with standard Kafka requests: nodes, partitions, disks, end offsets, groups and
// their offsets. Data that this user may not see is omitted, or null where that matters.

import { bucketStatusIfAny } from '@samsa/kafka-client/bucket/requests'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { isRetriable, KafkaError, UnreachableError } from '@samsa/kafka-client/errors'
import { positionsOfGroups, topicsOf } from '@samsa/kafka-client/groups/group-lag'
import type { GroupOffset } from '@samsa/kafka-client/groups/group-offsets'
import { type ListedGroup, listGroups } from '@samsa/kafka-client/groups/groups'
import { type ClusterState, describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { type BrokerSizes, replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { describeQuorum, type Quorum } from '@samsa/kafka-client/nodes/quorum'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { earliestTimestamp, latestTimestamp } from '@samsa/kafka-client/records/offsets'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import {
  describePartitions,
  listReassignments,
  markOffline,
  type PartitionState,
  withoutBrokers,
} from '@samsa/kafka-client/topics/partitions'

export const shareStateTopic = '__share_group_state'

export interface Survey {
  readonly timeMs: number
  readonly state: ClusterState
  /** `refuses`: this user may not describe the cluster. */
  readonly controller: 'answers' | 'refuses' | 'silent'
  /** Brokers that the metadata lists although they do not answer. */
  readonly silent?: ReadonlySet<number>
  readonly quorum: Quorum | null
  readonly partitions: readonly PartitionState[]
  /** By partition, such as 'orders-3'. */
  readonly ends: ReadonlyMap<string, number>
  /** Only of topics that a group reads. */
  readonly starts?: ReadonlyMap<string, number>
  readonly sizes: ReadonlyMap<number, BrokerSizes>
  readonly reassigning: number
  readonly bucketProblems?: readonly string[]
  readonly minInsync: ReadonlyMap<string, number>
  readonly groups: readonly ListedGroup[]
  /** False if the brokers have not listed them. */
  readonly areGroupsWhole?: boolean
  readonly committed: ReadonlyMap<string, readonly GroupOffset[]>
  /** By group: the topics of its members. */
  readonly assigned?: ReadonlyMap<string, readonly string[]>
}

export interface Surveyed {
  readonly cluster: Cluster
  /** A client with a short timeout, for the controller: the survey must not wait long for it. */
  readonly prompt: Cluster
  /** Brokers that are known not to answer, and are not asked. */
  readonly silent: ReadonlySet<number>
}

/** `minInsync`: known min.insync.replicas by topic; it is requested for the other topics. */
export async function takeSurvey(
  { cluster, prompt, silent }: Surveyed,
  timeMs: number,
  minInsync: ReadonlyMap<string, number>,
): Promise<Survey> {
  const state = await describeCluster(cluster)
  const ofController = await callController(prompt)
  const listed = await describePartitions(cluster, null)
  const described = withoutSilent(listed, { ...ofController, silent })
  const led = described
    .filter(({ leader }) => !silent.has(leader))
    .map(({ topic, index, leader }) => ({ topic, partition: index, leader }))
  const { offsets, unusable } = await logEnds(cluster, led, latestTimestamp)
  const up = state.brokers
    .filter(({ id, fenced }) => !fenced && !silent.has(id))
    .map(({ id }) => id)
  const sizes = await unlessRefused(replicaSizes(cluster, up), new Map<number, BrokerSizes>())
  const listedGroups = await unlessRefused(listGroups(cluster, silent), null)
  const groups = listedGroups ?? []
  // A broker would wait half a minute for the state of a share group in an offline partition.
  const isStateThere = described.every(({ topic, index }) => {
    return topic !== shareStateTopic || offsets.has(`${topic}-${index}`)
  })
  const pending = groups.filter(({ type }) => isStateThere || type.toLowerCase() !== 'share')
  const positions = [...(await positionsOfGroups(cluster, pending))]
  const read = new Set(positions.flatMap(([, position]) => topicsOf(position)))
  const ofRead = led.filter(({ topic }) => read.has(topic))
  const starts = await logEnds(cluster, ofRead, earliestTimestamp)
  // A silent broker would hold up the response, and is a problem already.
  const mayAsk = silent.size === 0 && ofController.controller !== 'refuses'
  const bucket = mayAsk ? await bucketStatusIfAny(cluster) : null
  return {
    timeMs,
    state,
    ...ofController,
    silent,
    partitions: markOffline(described, unusable),
    ends: offsets,
    starts: starts.offsets,
    bucketProblems: bucket?.problems ?? [],
    sizes,
    minInsync: await withNewTopics(cluster, described, minInsync),
    groups,
    areGroupsWhole: listedGroups !== null,
    committed: new Map(positions.map(([groupId, { offsets: all }]) => [groupId, all])),
    assigned: new Map(positions.map(([groupId, { assigned }]) => [groupId, assigned])),
  }
}

/** With a controller, a broker that only the console cannot reach is still in sync. */
export function withoutSilent(
  partitions: readonly PartitionState[],
  { controller, silent }: Pick<Survey, 'controller' | 'silent'>,
): readonly PartitionState[] {
  if (controller !== 'silent' || !silent?.size) return partitions
  return withoutBrokers(partitions, silent)
}

async function callController(
  cluster: Cluster,
): Promise<Pick<Survey, 'controller' | 'quorum' | 'reassigning'>> {
  try {
    const reassigning = (await listReassignments(cluster)).length
    // A cluster with ZooKeeper has no quorum to describe.
    const quorum = await unlessRefused(describeQuorum(cluster), null)
    return { controller: 'answers', quorum, reassigning }
  } catch (error) {
    const isSilent = isRetriable(error) || error instanceof UnreachableError
    if (!isSilent && !(error instanceof KafkaError)) throw error
    return { controller: isSilent ? 'silent' : 'refuses', quorum: null, reassigning: 0 }
  }
}

async function withNewTopics(
  cluster: Cluster,
  partitions: readonly PartitionState[],
  known: ReadonlyMap<string, number>,
): Promise<ReadonlyMap<string, number>> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const added = topics.filter((topic) => !known.has(topic))
  const values = await unlessRefused(
    topicConfig(cluster, added, 'min.insync.replicas'),
    new Map<string, string>(),
  )
  const kept = topics.flatMap((topic): [string, number][] => {
    const value = known.get(topic) ?? Number(values.get(topic) ?? Number.NaN)
    return Number.isNaN(value) ? [] : [[topic, value]]
  })
  return new Map(kept)
}

async function unlessRefused<T>(pending: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await pending
  } catch (error) {
    if (error instanceof KafkaError) return otherwise
    throw error
  }
}

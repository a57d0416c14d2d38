// Describes partitions for the admin commands: replicas, ISR and eligible leaders (KIP-966),
// reassignments, and elections.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import type { Response } from '../connection.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import { adminPartitionsMax } from '../limits.ts'
import { logEnds } from '../records/log-ends.ts'
import { latestTimestamp } from '../records/offsets.ts'

export interface PartitionName {
  readonly topic: string
  readonly index: number
}

export interface PartitionState extends PartitionName {
  readonly isInternal: boolean
  /** -1 without a leader. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Eligible leader replicas outside the ISR; null when the cluster does not report them. */
  readonly elr: readonly number[] | null
  /** Replicas on brokers or disks that are down. See also withOfflineLeaders. */
  readonly offline: readonly number[]
}

/** The partitions of these topics (null: all), sorted by topic and index. */
export async function describePartitions(
  cluster: Cluster,
  topics: readonly string[] | null,
): Promise<PartitionState[]> {
  const found = await cluster.retrying(
    async () => {
      await cluster.refresh(topics ?? [])
      return (await cluster.serves('describeTopicPartitions'))
        ? await pages(cluster, topics)
        : await fromMetadata(cluster, topics)
    },
    { unknownTopicTimeoutMs: 0 },
  )
  return found.sort((a, b) =>
    a.topic === b.topic ? a.index - b.index : a.topic < b.topic ? -1 : 1,
  )
}

async function pages(
  cluster: Cluster,
  topics: readonly string[] | null,
): Promise<PartitionState[]> {
  const found: PartitionState[] = []
  // In this API an empty list means all topics.
  if (topics !== null && topics.length === 0) return found
  let cursor: { topicName: string; partitionIndex: number } | null = null
  do {
    const { response }: Response<'describeTopicPartitions'> = await cluster.toAny(
      'describeTopicPartitions',
      {
        topics: (topics ?? []).map((name) => ({ name })),
        responsePartitionLimit: adminPartitionsMax,
        cursor,
      },
    )
    for (const { name, errorCode, isInternal, partitions } of response.topics) {
      throwIfError(errorCode, `topic ${name ?? ''}`)
      for (const partition of partitions) {
        found.push({
          topic: name ?? '',
          index: partition.partitionIndex,
          isInternal,
          leader: partition.leaderId,
          leaderEpoch: partition.leaderEpoch,
          replicas: partition.replicaNodes,
          isr: partition.isrNodes,
          elr: partition.eligibleLeaderReplicas ?? [],
          offline: partition.offlineReplicas,
        })
      }
    }
    cursor = response.nextCursor
  } while (cursor !== null)
  return found
}

/** For clusters that do not support DescribeTopicPartitions. */
async function fromMetadata(
  cluster: Cluster,
  names: readonly string[] | null,
): Promise<PartitionState[]> {
  const topics = await cluster.refresh(names)
  const alive = new Set(cluster.brokers.map(({ id }) => id))
  return topics.flatMap(({ name, isInternal, partitions }) =>
    partitions.map(({ index, leader, leaderEpoch, replicas, isr }) => ({
      topic: name,
      index,
      isInternal,
      leader,
      leaderEpoch,
      replicas,
      isr,
      elr: null,
      offline: replicas.filter((id) => !alive.has(id)),
    })),
  )
}

/**
 * Adds leaders that cannot use their log to the offline replicas, because it is damaged or an
 * encryption key is missing. The metadata does not show this, but the leaders' own responses do.
 */
export async function withOfflineLeaders(
  cluster: Cluster,
  partitions: readonly PartitionState[],
): Promise<PartitionState[]> {
  const led = partitions.map(({ topic, index, leader }) => ({ topic, partition: index, leader }))
  const { unusable } = await logEnds(cluster, led, latestTimestamp)
  return markOffline(partitions, unusable)
}

/** `unusable`: partitions whose leader cannot use their log, such as 'orders-3'. */
export function markOffline(
  partitions: readonly PartitionState[],
  unusable: ReadonlySet<string>,
): PartitionState[] {
  return partitions.map((one) =>
    unusable.has(`${one.topic}-${one.index}`) && !one.offline.includes(one.leader)
      ? { ...one, offline: [...one.offline, one.leader] }
      : one,
  )
}

/**
 * The partitions as they are while these brokers are dead. Without a controller nobody takes them
 * out of the metadata, which goes on calling them leaders and in sync.
 */
export function withoutBrokers(
  partitions: readonly PartitionState[],
  dead: ReadonlySet<number>,
): PartitionState[] {
  return partitions.map((one) => ({
    ...one,
    leader: dead.has(one.leader) ? -1 : one.leader,
    isr: one.isr.filter((id) => !dead.has(id)),
    offline: one.replicas.filter((id) => dead.has(id) || one.offline.includes(id)),
  }))
}

export interface Reassignment extends PartitionName {
  readonly replicas: readonly number[]
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

export async function listReassignments(cluster: Cluster): Promise<Reassignment[]> {
  return await cluster.retrying(async () => {
    const { errorCode, errorMessage, topics } = await cluster.toController(
      'listPartitionReassignments',
      { timeoutMs: cluster.requestTimeoutMs, topics: null },
    )
    throwIfError(errorCode, 'reassignments', errorMessage)
    return topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
        topic: name,
        index: partitionIndex,
        replicas,
        adding: addingReplicas,
        removing: removingReplicas,
      })),
    )
  })
}

export interface Refused extends PartitionName {
  readonly error: KafkaError
}

/** `to`: the wanted replicas; null cancels the reassignment. Returns the refused ones. */
export async function alterReassignments(
  cluster: Cluster,
  requested: readonly (PartitionName & { readonly to: readonly number[] | null })[],
): Promise<Refused[]> {
  const refused: Refused[] = []
  for (let from = 0; from < requested.length; from += adminPartitionsMax) {
    const part = requested.slice(from, from + adminPartitionsMax)
    refused.push(...(await cluster.retrying(() => alterPart(cluster, part))))
  }
  return refused
}

async function alterPart(
  cluster: Cluster,
  requested: readonly (PartitionName & { readonly to: readonly number[] | null })[],
): Promise<Refused[]> {
  const topics = [...byTopic(requested)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ index, to }) => ({ partitionIndex: index, replicas: to })),
  }))
  const { errorCode, errorMessage, responses } = await cluster.toController(
    'alterPartitionReassignments',
    { timeoutMs: cluster.requestTimeoutMs, topics },
  )
  throwIfError(errorCode, 'reassignments', errorMessage)
  return responses.flatMap(({ name, partitions }) =>
    partitions.flatMap((one) => refusalOf(name, one.partitionIndex, one)),
  )
}

export type ElectionType = 'preferred' | 'unclean'
const electionCodes: Readonly<Record<ElectionType, number>> = { preferred: 0, unclean: 1 }

export interface ElectionResults {
  readonly elected: readonly PartitionName[]
  readonly refused: readonly Refused[]
}

/** Elects leaders; partitions that need no election are in neither result. */
export async function electLeaders(
  cluster: Cluster,
  electionType: ElectionType,
  partitions: readonly PartitionName[],
): Promise<ElectionResults> {
  const elected: PartitionName[] = []
  const refused: Refused[] = []
  for (let from = 0; from < partitions.length; from += adminPartitionsMax) {
    const part = partitions.slice(from, from + adminPartitionsMax)
    const results = await cluster.retrying(() => electPart(cluster, electionType, part))
    elected.push(...results.elected)
    refused.push(...results.refused)
  }
  return { elected, refused }
}

async function electPart(
  cluster: Cluster,
  electionType: ElectionType,
  partitions: readonly PartitionName[],
): Promise<ElectionResults> {
  const topicPartitions = [...byTopic(partitions)].map(([topic, list]) => ({
    topic,
    partitions: list.map(({ index }) => index),
  }))
  const { errorCode, replicaElectionResults } = await cluster.toController('electLeaders', {
    electionType: electionCodes[electionType],
    topicPartitions,
    timeoutMs: cluster.requestTimeoutMs,
  })
  throwIfError(errorCode, 'elections')
  const results = replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map((one) => ({ topic, index: one.partitionId, ...one })),
  )
  return {
    elected: results.filter(({ errorCode: code }) => code === errorCodes.NONE).map(nameOf),
    refused: results
      .filter(({ errorCode: code }) => code !== errorCodes.ELECTION_NOT_NEEDED)
      .flatMap((one) => refusalOf(one.topic, one.index, one)),
  }
}

function nameOf({ topic, index }: PartitionName): PartitionName {
  return { topic, index }
}

function refusalOf(
  topic: string,
  index: number,
  { errorCode, errorMessage }: { errorCode: number; errorMessage: string | null },
): Refused[] {
  if (errorCode === errorCodes.NONE) return []
  const error = new KafkaError(errorCode, `partition ${topic}-${index}`, errorMessage)
  return [{ topic, index, error }]
}

function byTopic<P extends PartitionName>(partitions: readonly P[]): Map<string, P[]> {
  const topics = new Map<string, P[]>()
  for (const partition of partitions) {
    const list = topics.get(partition.topic)
    if (list === undefined) topics.set(partition.topic, [partition])
    else list.push(partition)
  }
  return topics
}

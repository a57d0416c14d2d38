// Gets the start or end offsets of many partitions, for views of a whole cluster. A partition that
// fails is left out and does not affect the others.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { ConnectionError, KafkaError, TimeoutError } from '../errors.ts'
import { groupByTopic, type IsolationLevel, isolationCode, type TopicPartition } from './offsets.ts'

export interface PartitionWithLeader extends TopicPartition {
  /** -1 without a leader. */
  readonly leader: number
}

export interface LogEnds {
  /** By partition, such as 'orders-3'. */
  readonly offsets: ReadonlyMap<string, number>
  /** Partitions whose leader cannot use their log. */
  readonly unusable: ReadonlySet<string>
  /** Why a partition has no offset. */
  readonly errorOf: (partition: PartitionWithLeader) => unknown
}

/** `timestamp`: one of the special timestamps in offsets.ts. */
export async function logEnds(
  cluster: Cluster,
  partitions: readonly PartitionWithLeader[],
  timestamp: number,
  isolation: IsolationLevel = 'read_uncommitted',
): Promise<LogEnds> {
  const offsets = new Map<string, number>()
  const unusable = new Set<string>()
  const codes = new Map<string, number>()
  const failures = new Map<number, unknown>()
  const byLeader = Map.groupBy(partitions, ({ leader }) => leader)
  byLeader.delete(-1)
  const responses = [...byLeader].map(async ([leader, led]) => {
    const topics = groupByTopic(led).map(([name, list]) => ({
      name,
      partitions: list.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }))
    const { response } = await cluster.toBroker(leader, 'listOffsets', (version) => ({
      replicaId: -1,
      ...(version >= 2 ? { isolationLevel: isolationCode(isolation) } : {}),
      topics,
      timeoutMs: cluster.requestTimeoutMs,
    }))
    for (const { name, partitions: answered } of response.topics) {
      for (const { partitionIndex, errorCode, offset } of answered) {
        const key = `${name}-${partitionIndex}`
        if (errorCode === errorCodes.NONE) offsets.set(key, offset)
        else codes.set(key, errorCode)
        if (errorCode === errorCodes.KAFKA_STORAGE_ERROR) unusable.add(key)
      }
    }
  })
  const leaders = [...byLeader.keys()]
  for (const [at, one] of (await Promise.allSettled(responses)).entries()) {
    if (one.status === 'fulfilled') continue
    if (!isOfBroker(one.reason)) throw one.reason
    failures.set(leaders[at] ?? -1, one.reason)
  }
  const errorOf = ({ topic, partition, leader }: PartitionWithLeader) => {
    const key = `${topic}-${partition}`
    const code = leader < 0 ? errorCodes.LEADER_NOT_AVAILABLE : codes.get(key)
    const about = `partition ${key}`
    return failures.get(leader) ?? new KafkaError(code ?? errorCodes.UNKNOWN_SERVER_ERROR, about)
  }
  return { offsets, unusable, errorOf }
}

/** Whether this is a broker's failure. Those are ignored here and reported elsewhere. */
function isOfBroker(error: unknown): boolean {
  return (
    error instanceof ConnectionError || error instanceof TimeoutError || error instanceof KafkaError
  )
}

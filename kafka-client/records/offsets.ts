// Finds offsets of partitions by time, or at the start or end of the log (ListOffsets), with one
// request to each leader.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { KafkaError, throwIfError } from '../errors.ts'

/** The protocol's special timestamps. */
export const latestTimestamp = -1
export const earliestTimestamp = -2

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

export interface OffsetQuery extends TopicPartition {
  /** Milliseconds since 1970, or one of the special timestamps. */
  readonly timestamp: number
}

export interface FoundOffset extends OffsetQuery {
  /** -1 when no record has this timestamp or a later one. */
  readonly offset: number
}

export type IsolationLevel = 'read_uncommitted' | 'read_committed'

export function isolationCode(level: IsolationLevel): number {
  return level === 'read_committed' ? 1 : 0
}

/** The results are in the order of the queries. */
export async function listOffsets(
  cluster: Cluster,
  queries: readonly OffsetQuery[],
  isolation: IsolationLevel = 'read_uncommitted',
): Promise<FoundOffset[]> {
  const topics = [...new Set(queries.map(({ topic }) => topic))]
  return await cluster.retrying(
    async () => {
      const byLeader = new Map<number, OffsetQuery[]>()
      for (const query of queries) {
        const leader = await cluster.leaderOf(query.topic, query.partition)
        const list = byLeader.get(leader) ?? []
        list.push(query)
        byLeader.set(leader, list)
      }
      const responses = [...byLeader].map(([leader, list]) =>
        call(cluster, leader, list, isolation),
      )
      const found = new Map((await Promise.all(responses)).flat())
      return queries.map((query) => {
        const name = `${query.topic}-${query.partition}`
        const offset = found.get(name)
        if (offset !== undefined) return { ...query, offset }
        const about = `partition ${name}`
        throw new KafkaError(errorCodes.UNKNOWN_SERVER_ERROR, about, 'the broker left it out')
      })
    },
    { topics },
  )
}

/** Offsets by partition, such as 'orders-3'. */
async function call(
  cluster: Cluster,
  leader: number,
  queries: readonly OffsetQuery[],
  isolation: IsolationLevel,
): Promise<[string, number][]> {
  const isolationLevel = isolationCode(isolation)
  const { response } = await cluster.toBroker(leader, 'listOffsets', (version) => ({
    replicaId: -1,
    ...(version >= 2 ? { isolationLevel } : {}),
    topics: groupByTopic(queries).map(([name, list]) => ({
      name,
      partitions: list.map(({ partition, timestamp }) => ({
        partitionIndex: partition,
        timestamp,
      })),
    })),
    timeoutMs: cluster.requestTimeoutMs,
  }))
  const found: [string, number][] = []
  for (const { name, partitions } of response.topics) {
    for (const { partitionIndex, errorCode, offset } of partitions) {
      throwIfError(errorCode, `partition ${name}-${partitionIndex}`)
      found.push([`${name}-${partitionIndex}`, offset])
    }
  }
  return found
}

export function groupByTopic<T extends TopicPartition>(items: readonly T[]): [string, T[]][] {
  const byTopic = new Map<string, T[]>()
  for (const item of items) {
    const list = byTopic.get(item.topic)
    if (list === undefined) byTopic.set(item.topic, [item])
    else list.push(item)
  }
  return [...byTopic]
}

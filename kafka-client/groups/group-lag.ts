// The lag of groups, by one rule for the commands and the console. Every partition of a topic that
// a group reads counts. If one cannot be read, or has records but no committed offset, the sum is
// only a lower bound: a consumer may have started anywhere in such a partition.

import type { Cluster } from '../cluster.ts'
import { logEnds } from '../records/log-ends.ts'
import { earliestTimestamp, latestTimestamp, type TopicPartition } from '../records/offsets.ts'
import { type GroupOffset, offsetsOfGroups } from './group-offsets.ts'
import { assignedTopics } from './group-topics.ts'
import type { ListedGroup } from './groups.ts'

export interface GroupLag {
  /** The sum of the partitions whose lag is known. */
  readonly lag: number
  /** The real lag may be higher: `unreadable` or `uncommitted` is not 0. */
  readonly isPartial: boolean
  /** The number of partitions whose log or committed offset cannot be read now. */
  readonly unreadable: number
  /** The number of partitions that have records but no committed offset. */
  readonly uncommitted: number
  /** The records in the uncommitted partitions: at most so many are missing from `lag`. */
  readonly uncommittedRecords: number
  /** Records that were deleted before the group has read them; they are not in `lag`. */
  readonly deletedUnread: number
}

export interface PartitionLag extends TopicPartition, GroupLag {
  readonly offset: number | null
}

/** What a group reads. */
export interface GroupPosition {
  readonly offsets: readonly GroupOffset[]
  /** The topics that are assigned to its members. */
  readonly assigned: readonly string[]
}

export interface LogRanges {
  /** By topic; a deleted topic is missing. */
  readonly partitionCounts: ReadonlyMap<string, number>
  /** By partition, such as 'orders-3'; a partition that cannot be read is missing. */
  readonly starts: ReadonlyMap<string, number>
  readonly ends: ReadonlyMap<string, number>
}

export function topicsOf({ offsets, assigned }: GroupPosition): string[] {
  return [...new Set([...offsets.map(({ topic }) => topic), ...assigned])]
}

const noLag = {
  lag: 0,
  isPartial: false,
  unreadable: 0,
  uncommitted: 0,
  uncommittedRecords: 0,
  deletedUnread: 0,
}

/** For all partitions of the group's topics. Offsets in deleted topics count as no lag. Pure. */
export function partitionLags(position: GroupPosition, logs: LogRanges): PartitionLag[] {
  const all = new Map<string, GroupOffset | TopicPartition>()
  for (const topic of topicsOf(position)) {
    for (let partition = 0; partition < (logs.partitionCounts.get(topic) ?? 0); partition++) {
      all.set(`${topic}-${partition}`, { topic, partition })
    }
  }
  for (const one of position.offsets) all.set(`${one.topic}-${one.partition}`, one)
  return [...all].map(([key, one]) => {
    const { topic, partition } = one
    const committed = 'offset' in one ? one : undefined
    const exists = partition < (logs.partitionCounts.get(topic) ?? 0)
    const lag = exists ? lagIn(committed, logs.starts.get(key), logs.ends.get(key)) : noLag
    return { topic, partition, offset: committed?.offset ?? null, ...lag }
  })
}

function lagIn(
  committed: GroupOffset | undefined,
  start: number | undefined,
  end: number | undefined,
): GroupLag {
  if (end === undefined || committed?.offset === null) {
    return { ...noLag, isPartial: true, unreadable: 1 }
  }
  if (committed !== undefined) {
    const deletedUnread = Math.max(0, (start ?? 0) - committed.offset)
    // Other brokers do not tell which offsets have records.
    const lag = committed.lag ?? end - committed.offset - deletedUnread
    return { ...noLag, lag: Math.max(0, lag), deletedUnread }
  }
  const uncommittedRecords = end - (start ?? 0)
  if (uncommittedRecords <= 0) return noLag
  return { ...noLag, isPartial: true, uncommitted: 1, uncommittedRecords }
}

export function sumOfLags(lags: readonly GroupLag[]): GroupLag {
  const sum = { ...noLag }
  for (const one of lags) {
    sum.lag += one.lag
    sum.isPartial ||= one.isPartial
    sum.unreadable += one.unreadable
    sum.uncommitted += one.uncommitted
    sum.uncommittedRecords += one.uncommittedRecords
    sum.deletedUnread += one.deletedUnread
  }
  return sum
}

/** A group that cannot be read now, or not by this user, is left out. */
export async function positionsOfGroups(
  cluster: Cluster,
  groups: readonly ListedGroup[],
): Promise<Map<string, GroupPosition>> {
  const [committed, assignments] = await Promise.all([
    offsetsOfGroups(cluster, groups, { withLag: true }),
    assignedTopics(cluster, groups),
  ])
  const positions = new Map<string, GroupPosition>()
  for (const [groupId, offsets] of committed) {
    const assigned = assignments.get(groupId)
    if (assigned !== undefined) positions.set(groupId, { offsets, assigned })
  }
  return positions
}

export async function logRangesOf(cluster: Cluster, topics: readonly string[]): Promise<LogRanges> {
  const listed = topics.length === 0 ? [] : await cluster.listTopics([...new Set(topics)])
  const led = listed.flatMap(({ name, partitions }) =>
    partitions.map(({ index, leader }) => ({ topic: name, partition: index, leader })),
  )
  const [starts, ends] = await Promise.all([
    logEnds(cluster, led, earliestTimestamp),
    logEnds(cluster, led, latestTimestamp),
  ])
  const partitionCounts = new Map(listed.map(({ name, partitions }) => [name, partitions.length]))
  return { partitionCounts, starts: starts.offsets, ends: ends.offsets }
}

/**
 * By group; null for a group with neither offsets nor assigned partitions. A group that cannot be
 * read now, or not by this user, is left out.
 */
export async function lagsOfGroups(
  cluster: Cluster,
  groups: readonly ListedGroup[],
): Promise<Map<string, GroupLag | null>> {
  const positions = await positionsOfGroups(cluster, groups)
  const logs = await logRangesOf(cluster, [...positions.values()].flatMap(topicsOf))
  const lags = [...positions].map(([groupId, position]): [string, GroupLag | null] => {
    const partitions = partitionLags(position, logs)
    return [groupId, partitions.length === 0 ? null : sumOfLags(partitions)]
  })
  return new Map(lags)
}

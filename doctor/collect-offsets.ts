// Gets the start, last stable and end offsets of the partitions whose leaders answer.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { adminPartitionsMax } from '@samsa/kafka-client/limits'
import { logEnds, type PartitionWithLeader } from '@samsa/kafka-client/records/log-ends'
import {
  earliestTimestamp,
  latestTimestamp,
  type TopicPartition,
} from '@samsa/kafka-client/records/offsets'
import type { PartitionState } from '@samsa/kafka-client/topics/partitions'

export interface PartitionOffsets extends PartitionWithLeader {
  readonly start: number
  readonly stable: number
  readonly end: number
}

export interface Offsets {
  /** By `keyOf`; lacks the partitions that could not be read. */
  readonly byPartition: ReadonlyMap<string, PartitionOffsets>
  /** Partitions whose leader cannot use their log. */
  readonly unusable: ReadonlySet<string>
  readonly unreadCount: number
}

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

export async function collectOffsets(
  cluster: Cluster,
  partitions: readonly PartitionState[],
  silent: ReadonlySet<number>,
): Promise<Offsets> {
  const all = partitions
    .filter(({ leader }) => leader >= 0 && !silent.has(leader))
    .map(({ topic, index, leader }) => ({ topic, partition: index, leader }))
  const byPartition = new Map<string, PartitionOffsets>()
  const unusable = new Set<string>()
  for (let from = 0; from < all.length; from += adminPartitionsMax) {
    const part = all.slice(from, from + adminPartitionsMax)
    const starts = await logEnds(cluster, part, earliestTimestamp)
    const stables = await logEnds(cluster, part, latestTimestamp, 'read_committed')
    const ends = await logEnds(cluster, part, latestTimestamp)
    for (const key of ends.unusable) unusable.add(key)
    for (const one of part) {
      const key = keyOf(one)
      const [start, stable, end] = [starts, stables, ends].map(({ offsets }) => offsets.get(key))
      if (start === undefined || stable === undefined || end === undefined) continue
      byPartition.set(key, { ...one, start, stable, end })
    }
  }
  return { byPartition, unusable, unreadCount: partitions.length - byPartition.size }
}

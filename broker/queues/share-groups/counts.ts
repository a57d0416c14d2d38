// Asks the leaders of a share group's partitions how many of its records are in each state. A
// leader joins what the share partition and the index of held records know, and loads nothing.

import type { TopicImage } from '@samsa/controller/image'
import type { PartitionCount, Start, Starts } from '@samsa/proto/grpc/gen/share-leaders'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../../peer/broker-calls.ts'
import type { HeldTopics } from '../held/held-topics.ts'
import type { HoldReplica } from '../held/hold-replica.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'

/** By partition. Those of a leader that does not answer, or is of an older version, are missing. */
export type CountShares = (
  groupId: string,
  topic: TopicImage,
  starts: readonly Start[],
) => Promise<ReadonlyMap<number, PartitionCount>>

export interface CountOptions {
  readonly calls: BrokerCalls
  readonly replicas: Pick<ReplicaManager, 'find'>
  readonly sharePartitions: Pick<SharePartitions, 'existing'>
  readonly held: () => Pick<HeldTopics, 'find'> | null
}

/** Held records whose offsets are looked at; those beyond them may also count as ready. */
const listedMax = 1_000

export function serveCountShares(options: CountOptions): CountShares {
  const { calls } = options
  calls.serve('countShares', (request) => countHere(request, options))
  return async (groupId, topic, starts) => {
    const byPartition = Map.groupBy(starts, ({ partition }) => partition)
    const leaders = calls.callLeaders(
      'countShares',
      { topic, partitions: byPartition.keys() },
      (led) => {
        return {
          groupId,
          topicId: topic.id,
          starts: led.flatMap((one) => byPartition.get(one) ?? []),
        }
      },
    )
    const counts = await Promise.all(leaders.map(({ response }) => response.catch(() => [])))
    return new Map(counts.flat().map((count) => [count.partition, count]))
  }
}

function countHere(
  { groupId, topicId, starts }: Starts,
  { replicas, sharePartitions, held }: CountOptions,
): Promise<PartitionCount[]> {
  const count = async ({ partition, startOffset }: Start): Promise<PartitionCount> => {
    const deliveries = sharePartitions.existing(groupId, topicId, partition)?.deliveries
    const inWindow = {
      locked: deliveries?.locked ?? 0,
      available: deliveries?.ready(deliveries.endOffset) ?? 0,
      dead: deliveries?.archiving ?? 0,
    }
    const [backoff, unreadFrom] = [deliveries?.delayed ?? 0, deliveries?.endOffset]
    const replica = held()?.find(topicId, partition)
    const { all, unread } = await pendingIn(replica, unreadFrom ?? startOffset)
    const pending = { held: backoff + all, heldUnread: unread }
    return { partition, ...inWindow, ...pending, unreadFrom: unreadFrom ?? -1 }
  }
  const led = starts.filter(({ partition }) => replicas.find(topicId, partition)?.isLeader)
  return Promise.all(led.map(count))
}

/** The records that wait on the topic itself, and how many of them lie at `from` or later. */
async function pendingIn(
  replica: HoldReplica | undefined,
  from: number,
): Promise<{ all: number; unread: number }> {
  if (replica?.isOwn !== true) return { all: 0, unread: 0 }
  await replica.feed.catchUp()
  const { status } = replica.feed
  const all = status?.pending ?? 0
  if (status === null || all === 0 || from >= status.position.offset) return { all, unread: 0 }
  if (from <= (status.firstOffset ?? from)) return { all, unread: all }
  const { records } = await replica.describe({ name: null, limit: listedMax })
  return { all, unread: records.filter(({ offset }) => offset >= from).length }
}

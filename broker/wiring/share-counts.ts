// Counts the records of a share group by state, in the partitions that this broker leads:
// joins what the share partition and the index of held records know. Loads and changes nothing.

import type { CountHere, ShareCount, ShareStart } from '../peer/share-count-peers.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import type { HoldReplica } from '../queues/held/hold-replica.ts'

type Sources = Pick<BrokerServices, 'replicas' | 'sharePartitions' | 'held'>

/** Held records whose offsets are looked at; those beyond them may also count as ready. */
const listedMax = 1_000

export function countSharesHere({ replicas, sharePartitions, held }: Sources): CountHere {
  return async ({ groupId, topicId, starts }) => {
    const count = async ({ partition, startOffset }: ShareStart): Promise<ShareCount> => {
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
    return await Promise.all(led.map(count))
  }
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

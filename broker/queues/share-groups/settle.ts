// Asks the leaders of a share group's partitions to finish the expired records
// (share-partition/select/expiry.ts) at their start offsets, and does so for those led here.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import type { BrokerCalls } from '../../peer/broker-calls.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'

/** Resolves even if a call fails; the lag is then computed from the stored state. */
export type SettleShares = (
  groupId: string,
  topic: TopicImage,
  partitions: readonly number[],
) => Promise<void>

export interface SettleOptions {
  readonly calls: BrokerCalls
  readonly image: () => MetadataImage
  readonly sharePartitions: Pick<SharePartitions, 'settle'>
}

export function serveSettleShares({ calls, image, sharePartitions }: SettleOptions): SettleShares {
  calls.serve('settleShares', async ({ groupId, topicId, partitions }) => {
    const topic = image().topicsById.get(topicId)
    if (topic !== undefined) await sharePartitions.settle(groupId, topic, partitions)
  })
  return async (groupId, topic, partitions) => {
    const requestFor = (led: number[]) => ({ groupId, topicId: topic.id, partitions: led })
    const leaders = calls.callLeaders('settleShares', { topic, partitions }, requestFor)
    await Promise.allSettled(leaders.map(({ response }) => response))
  }
}

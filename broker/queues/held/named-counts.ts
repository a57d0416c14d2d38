// Asks the leaders of a topic's partitions how many records wait there under a name
// (docs/guides/delayed-messages.md), and answers for those that are led here.

import type { TopicImage } from '@samsa/controller/image'
import type { BrokerCalls } from '../../peer/broker-calls.ts'

/** The returned function rejects unless all leaders answer. */
export function serveNamedCounts(
  calls: BrokerCalls,
  countHere: (topicId: string, partitions: readonly number[]) => Promise<number>,
): (topic: TopicImage) => Promise<number> {
  calls.serve('countNamedRecords', ({ topicId, partitions }) => countHere(topicId, partitions))
  return async (topic) => {
    const all = { topic, partitions: topic.partitions.keys() }
    const requestFor = (partitions: number[]) => ({ topicId: topic.id, partitions })
    const leaders = calls.callLeaders('countNamedRecords', all, requestFor)
    const counts = await Promise.all(leaders.map(({ response }) => response))
    return counts.reduce((sum, count) => sum + count, 0)
  }
}

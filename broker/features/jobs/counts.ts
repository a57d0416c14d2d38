// The jobs of a queue by state, as `samsa group describe` counts them.

import type { TopicImage } from '@samsa/controller/image'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { shareLags } from '../../protocols/shared/share-lags.ts'
import { BrokerError } from '../../runtime/errors.ts'

type Services = Parameters<typeof shareLags>[0] &
  Pick<BrokerServices, 'createShareState' | 'settleShares' | 'groupCounts'>

/** Gives the group its start offsets in partitions where no worker has been. */
export async function beginPartitions(
  services: Services,
  topic: TopicImage,
  partitions: readonly number[],
  groupId = jobGroupOf(topic.name),
): Promise<void> {
  for (const partition of partitions) {
    if ((await services.createShareState({ groupId, topicId: topic.id, partition })) !== null)
      return
  }
  await services.settleShares(groupId, topic, partitions)
}

/** Rejects if a partition does not tell: a missing count must not look like an empty queue. */
export async function countJobs(
  services: Services,
  topic: TopicImage,
  groupId = jobGroupOf(topic.name),
) {
  const partitions = [...topic.partitions.keys()]
  const question = { groupId, topic, partitions, withBacklog: true }
  // First, so that a job which dies meanwhile is not counted twice.
  const letters = await services.groupCounts.deadLetters(groupId, topic.name)
  let lags = await shareLags(services, question)
  const unbegun = partitions.filter(
    (_, at) => typeof lags[at] === 'object' && lags[at]?.lag === null,
  )
  if (unbegun.length > 0) {
    await beginPartitions(services, topic, unbegun, groupId)
    lags = await shareLags(services, question)
  }
  const counts = { ready: 0, locked: 0, held: 0, dying: 0 }
  for (const [partition, lag] of lags.entries()) {
    if (typeof lag === 'string' || !lag?.backlog) {
      const text = `the jobs of ${topic.name}-${partition} cannot be counted now`
      throw new BrokerError('LEADER_NOT_AVAILABLE', text)
    }
    const { ready, locked, held, dead } = lag.backlog
    counts.ready += ready
    counts.locked += locked
    counts.held += held
    counts.dying += dead
  }
  return { ...counts, dead: letters }
}

// Appends messages with job ids, at the leader: the same ids as those of @samsa/client.

import { QueueFullError } from '../../../partition/io/full-error.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { type UniqueAppends, uniqueJobsIn } from '../../jobs/unique-appends.ts'
import type { calls } from '../calls.ts'

export async function appendJobs(
  { topicId, partition: index, bytes: [batch] }: TypeOf<typeof calls.jobs.request>,
  services: Pick<BrokerServices, 'metadata' | 'replicas' | 'topicConfig'>,
  uniqueJobs: UniqueAppends,
): Promise<TypeOf<typeof calls.jobs.response>> {
  const topic = services.metadata().topicsById.get(topicId)
  const partition = services.replicas.writable(topic, index)
  if (topic === undefined || typeof partition === 'string') {
    throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'this node does not lead the partition')
  }
  const jobs = uniqueJobsIn(batch, services.topicConfig(topic.name).maxMessageBytes)
  try {
    const offsets = await uniqueJobs.add({ topic, leading: await partition.lead() }, jobs)
    return { type: 'stored', offsets }
  } catch (error) {
    if (error instanceof QueueFullError) return { type: 'full' }
    throw error
  }
}

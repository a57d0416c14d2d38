// The share partition of a job queue, for calls that are not a worker's.

import type { TopicImage } from '@samsa/controller/image'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { Leading } from '../../../partition/replica/leading.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import type { SharePartitions } from '../../../queues/share-partition/share-partitions.ts'
import { BrokerError } from '../../../runtime/errors.ts'

/** A partition of a queue that this node leads. */
export interface LedQueue {
  readonly topic: TopicImage
  readonly leading: Leading
}

/** Keeps the share partition while `work` runs. Its state may have failed to load. */
export async function withShares<T>(
  { sharePartitions }: { readonly sharePartitions: SharePartitions },
  { topic, leading }: LedQueue,
  work: (shares: SharePartition) => T | Promise<T>,
): Promise<T> {
  const groupId = jobGroupOf(topic.name)
  const release = sharePartitions.keep(groupId)
  try {
    const shares = sharePartitions.find(groupId, topic, leading.index)
    if (typeof shares === 'string') throw new BrokerError(shares, 'the queue is not served here')
    await shares.loaded
    return await work(shares)
  } finally {
    release()
  }
}

export function unavailable({ error }: SharePartition): BrokerError {
  const text = 'the state of the queue is not loaded here'
  return new BrokerError(error ?? 'COORDINATOR_LOAD_IN_PROGRESS', text)
}

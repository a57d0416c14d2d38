// The share partition and the index of a job queue, for calls that are not a worker's.

import type { TopicImage } from '@samsa/controller/image'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { Leading } from '../../partition/replica/leading.ts'
import type { HeldTopics } from '../../queues/held/held-topics.ts'
import type { IndexResponse, JobsQuestion } from '../../queues/held/hold-indexes.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import type { SharePartitions } from '../../queues/share-partition/share-partitions.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { appendTimeoutMs } from './limits.ts'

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

export async function askIndex<Type extends JobsQuestion['type']>(
  services: { held(): Pick<HeldTopics, 'find'> | null },
  { topic, leading }: LedQueue,
  question: JobsQuestion & { readonly type: Type },
): Promise<IndexResponse<Type>> {
  const held = services.held()?.find(topic.id, leading.index)
  if (held === undefined) throw new BrokerError('LEADER_NOT_AVAILABLE', 'the queue is not open')
  return held.ask<Type>(question).catch((cause: unknown) => {
    throw new BrokerError('KAFKA_STORAGE_ERROR', 'the index cannot be read now', { cause })
  })
}

/** The key of turns.ts for the changes of a job. */
export function turnOf({ leading: { log } }: LedQueue, id: string): string {
  return `${log.topicId}:${log.partition}:${id}`
}

/** Before a decision by the index: a record may be in the log although its append has failed. */
export async function allCommitted({ leading }: LedQueue): Promise<void> {
  const { logEndOffset, highWatermark } = leading.log
  if (logEndOffset <= highWatermark) return
  const error = await leading.committed({ lastOffset: logEndOffset - 1 }, appendTimeoutMs)
  if (error !== null) throw new BrokerError(error, 'the log is not known to be committed')
}

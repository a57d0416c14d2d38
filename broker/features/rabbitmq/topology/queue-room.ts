// Refuses a new queue for which a broker's heap has no room. Pure. The heaps of other brokers are
// taken to be as large as this one's.

import type { MetadataImage } from '@samsa/controller/image'
import { limitText } from '../../../config/memory-budgets.ts'
import { preconditionFailed } from '../errors.ts'

/**
 * Heap with a consumer, by bench/many-queues.ts on Node 24. Every broker has the first for every
 * queue. The second is for each replica of its topic, which may become the leader.
 */
const queueBytes = 12 * 1024
const replicaBytes = 36 * 1024
const heapFraction = 0.5

export interface QueueCounts {
  /** All that the cluster has or is making, with the new one. */
  readonly queues: number
  /** The topics that are being made for them. Any broker may get their replicas. */
  readonly newTopics: number
}

export function checkQueueRoom(
  image: MetadataImage,
  { queues, newTopics }: QueueCounts,
  heapBytesMax: number,
): void {
  const bytesMax = heapBytesMax * heapFraction
  const fits = (replicas: number) =>
    queues * queueBytes + (replicas + newTopics) * replicaBytes <= bytesMax
  // Counting takes a look at every queue, so it waits until the limit is near.
  if (fits(image.queuesByGroup.size)) return
  for (const [id, topics] of image.replicasByBroker) {
    let replicas = 0
    for (const { topic } of image.queuesByGroup.values()) {
      if (topics.has(image.topicsByName.get(topic)?.id ?? '')) replicas++
    }
    if (!fits(replicas)) throw noRoom(`broker ${id}`, bytesMax)
  }
  if (!fits(0)) throw noRoom('each broker', bytesMax)
}

function noRoom(who: string, bytesMax: number): Error {
  return preconditionFailed(
    `cannot declare queue: the memory for queues of ${who} (${limitText(bytesMax)}) is used up: ` +
      "delete queues, or raise the brokers' memory limit",
  )
}

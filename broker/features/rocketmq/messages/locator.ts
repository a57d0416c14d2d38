// RocketMQ's clients name a message by one number, its offset in a broker's commit log. Here that
// number has 27 bits for the partition, derived from its topic's id, and the lowest 36 bits of the
// offset. Two partitions may have the same bits, so callers also check the message's id. Pure.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'

export interface Queue {
  readonly topic: TopicImage
  readonly partition: number
}

const tags = 2 ** 27
const offsetBits = 36n
export const offsetSpan = 2 ** Number(offsetBits)

/** The 27 bits of the topic's partition 0. A topic's id is random, so a simple hash is enough. */
function tagOf({ id }: TopicImage): number {
  let hash = 0
  for (let at = 0; at < id.length; at++) hash = (Math.imul(hash, 131) + id.charCodeAt(at)) | 0
  return hash & (tags - 1)
}

export function locatorOf({ topic, partition }: Queue, offset: number): bigint {
  return (BigInt((tagOf(topic) + partition) % tags) << offsetBits) | BigInt(offset % offsetSpan)
}

/** The queues with the locator's bits: rarely more than one. Searches `likely` first. */
export function queuesAt(
  locator: bigint,
  image: MetadataImage,
  likely: readonly TopicImage[],
): Queue[] {
  const tag = Number(locator >> offsetBits)
  const among = (topics: Iterable<TopicImage>) => {
    const queues: Queue[] = []
    for (const one of topics) {
      const partition = (tag - tagOf(one)) & (tags - 1)
      if (partition < one.partitions.length) queues.push({ topic: one, partition })
    }
    return queues
  }
  const named = among(likely)
  return named.length > 0 ? named : among(image.topicsById.values())
}

export function lowBitsOf(locator: bigint): number {
  return Number(locator % BigInt(offsetSpan))
}

/** The last offset before the end that has the locator's bits; negative if there is none. */
export function offsetAt(locator: bigint, endOffset: number): number {
  const low = lowBitsOf(locator)
  return low + Math.floor((endOffset - 1 - low) / offsetSpan) * offsetSpan
}

// Gets the end offsets of partitions from their leaders, and answers for those that are led here.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { LookUps } from '../partition/io/look-up.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { BrokerError } from '../runtime/errors.ts'
import type { BrokerCalls } from './broker-calls.ts'

export interface EndOffsetsOptions {
  readonly calls: BrokerCalls
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'leader'>
  readonly lookUps: Pick<LookUps, 'find'>
}

/** The high watermark of each partition, or why it is not known. */
export type EndOffsets = (
  topic: TopicImage,
  partitions: readonly number[],
) => Promise<ReadonlyMap<number, number | KafkaErrorName>>

export function serveEndOffsets(options: EndOffsetsOptions): EndOffsets {
  const { calls, image } = options
  calls.serve('findEndOffsets', ({ topicId, partitions }) => {
    const topic = image().topicsById.get(topicId)
    return Promise.all(partitions.map((index) => localEnd(topic, index, options)))
  })
  return async (topic, all) => {
    const found = new Map<number, number | KafkaErrorName>()
    const requestFor = (partitions: number[]) => ({ topicId: topic.id, partitions })
    const leaders = calls.callLeaders('findEndOffsets', { topic, partitions: all }, requestFor)
    const done = leaders.map(async ({ partitions, response }) => {
      const ends = await response.catch((error: unknown) => partitions.map(() => reasonOf(error)))
      for (const [at, index] of partitions.entries()) {
        found.set(index, ends[at] ?? 'UNKNOWN_SERVER_ERROR')
      }
    })
    await Promise.all(done)
    return found
  }
}

function reasonOf(error: unknown): KafkaErrorName {
  return error instanceof BrokerError ? error.kafkaError : 'LEADER_NOT_AVAILABLE'
}

async function localEnd(
  topic: TopicImage | undefined,
  index: number,
  { replicas, lookUps }: EndOffsetsOptions,
): Promise<number | KafkaErrorName> {
  if (topic === undefined) return 'UNKNOWN_TOPIC_ID'
  const partition = replicas.leader(topic, index)
  if (typeof partition === 'string') return partition
  try {
    return (await lookUps.find(partition, 'latest', false))?.offset ?? 0
  } catch (error) {
    if (error instanceof BrokerError) return error.kafkaError
    throw error
  }
}

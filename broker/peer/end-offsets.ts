// Gets the end offsets of partitions from their leaders: locally, or by the storage API.

import type { BrokerId, TopicImage } from '@samsa/controller/image'
import { callUnary } from '@samsa/proto/grpc/calls'
import { Position, Storage } from '@samsa/proto/grpc/gen/storage'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../errors.ts'
import type { BrokerClients } from './broker-clients.ts'

const timeoutMs = 5_000

export interface EndOffsetsOptions {
  readonly nodeId: BrokerId
  readonly brokers: BrokerClients
  /** End offset of a local partition. Throws a BrokerError if this broker is not its leader. */
  readonly here: (topic: TopicImage, partition: number) => Promise<number>
}

/** The high watermark of each partition, or why it is not known. */
export type EndOffsets = (
  topic: TopicImage,
  partitions: readonly number[],
) => Promise<ReadonlyMap<number, number | KafkaErrorName>>

export function endOffsetsBy(options: EndOffsetsOptions): EndOffsets {
  return (topic, partitions) => endOffsets(options, topic, partitions)
}

async function endOffsets(
  { nodeId, brokers, here }: EndOffsetsOptions,
  topic: TopicImage,
  partitions: readonly number[],
): Promise<ReadonlyMap<number, number | KafkaErrorName>> {
  const found = new Map<number, number | KafkaErrorName>()
  const byLeader = Map.groupBy(partitions, (index) => topic.partitions[index]?.leader ?? -1)
  const asked = Array.from(byLeader, async ([leader, indexes]) => {
    try {
      if (leader === -1) throw new BrokerError('LEADER_NOT_AVAILABLE', 'nobody leads it')
      const ends =
        leader === nodeId
          ? await Promise.all(indexes.map((index) => orError(here(topic, index))))
          : await askLeader(brokers, leader, { topic, partitions: indexes })
      for (const [at, index] of indexes.entries()) found.set(index, ends[at] ?? unknown)
    } catch (error) {
      const reason = error instanceof BrokerError ? error.kafkaError : 'LEADER_NOT_AVAILABLE'
      for (const index of indexes) found.set(index, reason)
    }
  })
  await Promise.all(asked)
  return found
}

const unknown = 'UNKNOWN_SERVER_ERROR'

function orError(end: Promise<number>): Promise<number | KafkaErrorName> {
  return end.catch((error: unknown) => {
    if (error instanceof BrokerError) return error.kafkaError
    throw error
  })
}

async function askLeader(
  brokers: BrokerClients,
  leader: BrokerId,
  asked: { readonly topic: TopicImage; readonly partitions: readonly number[] },
): Promise<(number | KafkaErrorName)[]> {
  const { name, id } = asked.topic
  const partitions = asked.partitions.map((partition) => ({
    partition,
    position: Position.POSITION_LATEST,
  }))
  const request = { topic: name, topicId: id, partitions }
  const answer = await callUnary(brokers.of(leader), Storage.listOffsets, request, { timeoutMs })
  return answer.partitions.map(({ offset, error }) =>
    error === null ? offset : errorByCode(error.code).name,
  )
}

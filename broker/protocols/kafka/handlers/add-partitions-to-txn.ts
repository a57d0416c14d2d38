// AddPartitionsToTxn (key 24), versions 0-5: adds partitions to a transaction, for its producer
// (KIP-98), or for brokers, which send several transactions at once (v4) or only verify them
// (KIP-890). KIP-588 PRODUCER_FENCED (v2).
// Differs from Kafka: a producer that uses version 0, as librdkafka does, is told to abort after a
// timeout and can continue, where Kafka fences it; a transaction has at most 250,000 partitions
// (POLICY_VIOLATION).

import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { fencedError, knowsAbortableError } from './shared/fenced-error.ts'

type RequestedTransaction = RequestOf<'addPartitionsToTxn'>['transactions'][number]
type RequestedTopic = RequestedTransaction['topics'][number]
type ErrorOf = (topic: string, partition: number) => KafkaErrorName

const severalSince = 4
const fencedSince = 2

export const addPartitionsToTxn: Handler<'addPartitionsToTxn'> = async (request, services, c) => {
  if (c.apiVersion >= severalSince) return addForSeveral(request, services)
  const topics = request.v3AndBelowTopics
  const errorOf = await addOrVerify(
    {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      verifyOnly: false,
      topics,
    },
    services,
    { clientVersion: 0, knowsAbortableError: knowsAbortableError(c.apiVersion) },
  )
  const known: ErrorOf = (topic, partition) =>
    c.apiVersion >= fencedSince ? errorOf(topic, partition) : fencedError(errorOf(topic, partition))
  return { resultsByTopicV3AndBelow: resultsOf(topics, known) }
}

/** Handles version 4 and later, in which a request has several transactions. */
export async function addForSeveral(
  { transactions }: RequestOf<'addPartitionsToTxn'>,
  services: Services,
): Promise<ResponseOf<'addPartitionsToTxn'>> {
  const results = transactions.map(async (requested) => {
    const { transactionalId, topics } = requested
    const errorOf = await addOrVerify(requested, services)
    return { transactionalId, topicResults: resultsOf(topics, errorOf) }
  })
  return { errorCode: errorCodes.NONE, resultsByTransaction: await Promise.all(results) }
}

function resultsOf(topics: readonly RequestedTopic[], errorOf: ErrorOf) {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorCodes[errorOf(name, partitionIndex)],
    })),
  }))
}

async function addOrVerify(
  requested: RequestedTransaction,
  services: Services,
  client = { clientVersion: 2, knowsAbortableError: false },
): Promise<ErrorOf> {
  const { transactionalId, producerId, producerEpoch, verifyOnly, topics } = requested
  const partitions = partitionsOf(topics)
  const producer = { transactionalId, producerId, producerEpoch, partitions }
  if (verifyOnly) {
    const response = await services.transactions.verifyPartitions(producer)
    if (response.type === 'refused') return () => response.error
    return (topic, partition) =>
      response.partitions.get(topic)?.has(partition) === true ? 'NONE' : 'TRANSACTION_ABORTABLE'
  }
  const image = services.metadata()
  // Of the internal topics only `__consumer_offsets` takes markers, and only brokers add it here.
  const isClosed = (name: string) =>
    services.config().internalTopics.has(name) &&
    (name !== offsetsTopic || client.clientVersion === 0)
  if (topics.every((topic) => !isClosed(topic.name) && exists(topic, image))) {
    const error = await services.transactions.addPartitions({ ...producer, ...client })
    return () => error
  }
  // All or nothing, as in Kafka.
  return (name, partition) => {
    if (isClosed(name)) return 'TOPIC_AUTHORIZATION_FAILED'
    const isThere = exists({ name, partitions: [partition] }, image)
    return isThere ? 'OPERATION_NOT_ATTEMPTED' : 'UNKNOWN_TOPIC_OR_PARTITION'
  }
}

/** A request may have several rows for one topic. */
function partitionsOf(topics: readonly RequestedTopic[]): Map<string, Set<number>> {
  const rows = Map.groupBy(topics, ({ name }) => name)
  return new Map(
    Array.from(rows, ([name, same]) => [name, new Set(same.flatMap((row) => row.partitions))]),
  )
}

function exists({ name, partitions }: RequestedTopic, image: MetadataImage): boolean {
  const count = image.topicsByName.get(name)?.partitions.length ?? 0
  return partitions.every((index) => index >= 0 && index < count)
}

// WriteTxnMarkers (key 27), versions 1-2: ends transactions in the partitions that this broker
// leads (KIP-98), for tools that abort hanging transactions (KIP-664); coordinators use gRPC for
// the same. Returns when the markers are committed. KIP-1228 transaction version (v2).
// Differs from Kafka: a marker repeated in the same coordinator epoch is not written again.

import { isMirrored } from '@samsa/controller/image'
import { producerIdMax } from '@samsa/controller/limits'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { MarkerBatch } from '../../../coordinator/partition-writer.ts'
import { acked, appendTo } from '../../../partition/io/append.ts'
import { markerAppend } from '../../../partition/io/internal-topic.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'

type RequestedMarker = RequestOf<'writeTxnMarkers'>['markers'][number]

/** Timeout for the replicas; the coordinator retries. */
const commitTimeoutMs = 5_000

export const writeTxnMarkers: Handler<'writeTxnMarkers'> = (request, services) =>
  writeMarkers(request, services)

export async function writeMarkers(
  { markers }: RequestOf<'writeTxnMarkers'>,
  services: Services,
): Promise<ResponseOf<'writeTxnMarkers'>> {
  // Starts all appends in request order before waiting for any.
  return { markers: await Promise.all(markers.map((marker) => writeOne(marker, services))) }
}

async function writeOne(requested: RequestedMarker, services: Services) {
  const marker: MarkerBatch = {
    type: 'marker',
    producerId: requested.producerId,
    producerEpoch: requested.producerEpoch,
    coordinatorEpoch: requested.coordinatorEpoch,
    isCommit: requested.transactionResult,
    transactionVersion: requested.transactionVersion,
  }
  const topics = requested.topics.map(async ({ name, partitionIndexes }) => ({
    name,
    partitions: await Promise.all(
      partitionIndexes.map(async (partitionIndex) => ({
        partitionIndex,
        errorCode: errorCodes[await end(name, partitionIndex, marker, services)],
      })),
    ),
  }))
  return { producerId: requested.producerId, topics: await Promise.all(topics) }
}

async function end(
  name: string,
  index: number,
  marker: MarkerBatch,
  services: Services,
): Promise<KafkaErrorName> {
  const topic = services.metadata().topicsByName.get(name)
  const partition = services.replicas.writable(topic, index)
  if (typeof partition === 'string') return partition
  // Sent through the group coordinator, to keep the order with its own writes.
  if (name === offsetsTopic) return services.groups.endTransaction(index, marker)
  if (services.config().internalTopics.has(name)) return 'INVALID_TOPIC_EXCEPTION'
  // The transaction's records were refused, and a marker would take an offset of the source.
  if (isMirrored(services.metadata(), name)) {
    return marker.producerId < producerIdMax ? 'NONE' : 'POLICY_VIOLATION'
  }
  try {
    const leading = await partition.lead()
    const append = appendTo(leading, {
      ...markerAppend(marker, services.clock.nowMs()),
      origin: 'coordinator',
      acks: 'all',
    })
    await acked(leading, append, { acks: 'all', timeoutMs: commitTimeoutMs })
    return 'NONE'
  } catch (error) {
    if (error instanceof BrokerError) return error.kafkaError
    throw error
  }
}

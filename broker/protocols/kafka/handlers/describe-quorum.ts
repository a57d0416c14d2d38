// DescribeQuorum (key 55), versions 0-2: leader, voters and observers of the controller quorum,
// with their progress (KIP-595, KIP-836 times, KIP-853 directories and endpoints). As Kafka's tools
// expect, the metadata log is partition 0 of __cluster_metadata.
// Differs from Kafka: the listeners of a controller are its gRPC addresses, because the quorum does
// not use Kafka's protocol; those of observers are returned, too.

import type { QuorumReplica } from '@samsa/controller/metadata-log'
import { clusterMetadataTopic } from '@samsa/controller/topic-names'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { errorFields, refusable } from '../../shared/call-controller.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'

export const describeQuorum: Handler<'describeQuorum'> = async (request, services) => {
  if (!requestsMetadataLog(request)) return unknownPartitions(request)
  const result = await refusable(services.controller.describeQuorum())
  if (result.type === 'refused') return { ...errorFields(result.outcome), topics: [], nodes: [] }
  const quorum = result.response
  const partition = {
    partitionIndex: 0,
    errorCode: errorCodes.NONE,
    leaderId: quorum.leaderId,
    leaderEpoch: quorum.epoch,
    highWatermark: quorum.highWatermark,
    currentVoters: quorum.voters.map(replicaOf),
    observers: quorum.observers.map(replicaOf),
  }
  return {
    errorCode: errorCodes.NONE,
    topics: [{ topicName: clusterMetadataTopic, partitions: [partition] }],
    nodes: [...quorum.voters, ...quorum.observers].map(({ replicaId }) =>
      nodeOf(replicaId, services),
    ),
  }
}

function requestsMetadataLog({ topics }: RequestOf<'describeQuorum'>): boolean {
  const [topic, ...otherTopics] = topics
  const [partition, ...otherPartitions] = topic?.partitions ?? []
  return (
    topic?.topicName === clusterMetadataTopic &&
    partition?.partitionIndex === 0 &&
    otherTopics.length === 0 &&
    otherPartitions.length === 0
  )
}

function unknownPartitions({ topics }: RequestOf<'describeQuorum'>): ResponseOf<'describeQuorum'> {
  const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  return {
    errorCode: errorCodes.NONE,
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode,
        errorMessage: errorByCode(errorCode).text,
        leaderId: 0,
        leaderEpoch: 0,
        highWatermark: 0,
        currentVoters: [],
        observers: [],
      })),
    })),
    nodes: [],
  }
}

function replicaOf(replica: QuorumReplica) {
  return {
    replicaId: replica.replicaId,
    replicaDirectoryId: replica.directoryId,
    logEndOffset: replica.logEndOffset,
    lastFetchTimestamp: replica.lastFetchTimestampMs,
    lastCaughtUpTimestamp: replica.lastCaughtUpTimestampMs,
  }
}

/** A controller's registered listeners. Unregistered, it has none, unless it is this node. */
function nodeOf(nodeId: number, services: Services) {
  const own = nodeId === services.nodeId ? services.config().controllerListeners : []
  const endpoints = services.metadata().controllers.get(nodeId)?.endpoints ?? own
  const listeners = endpoints.map(({ listener, host, port }) => ({ name: listener, host, port }))
  return { nodeId, listeners }
}

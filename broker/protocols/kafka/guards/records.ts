// Guards of Produce, Fetch, and the APIs for offsets of partitions.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { batchHeaderBytes, isTransactional } from '@samsa/proto/record/batch'
import type { RequestOf } from '../handlers/handler.ts'
import { adding, type Guard, split, topicNameOf, UnansweredRefusal } from './guard.ts'

type Produced = RequestOf<'produce'>['topicData'][number]

/** Decided by the records, not by the request's fields (CVE-2018-17196). */
function hasTransactional({ partitionData }: Produced): boolean {
  return partitionData.some(
    ({ records }) =>
      records !== null && records.length >= batchHeaderBytes && isTransactional(records, 0),
  )
}

export const produce: Guard<'produce'> = (request, caller, context) => {
  const { transactionalId, topicData } = request
  const mayTransact =
    !topicData.some(hasTransactional) ||
    (transactionalId !== null && caller.may('WRITE', 'TRANSACTIONAL_ID', transactionalId))
  const [allowed, denied] = split(topicData, (topic) => {
    const name = topicNameOf(topic, context)
    return mayTransact && (name === null || caller.may('WRITE', 'TOPIC', name))
  })
  if (denied.length === 0) return { request }
  if (request.acks === 0) throw new UnansweredRefusal('a record was produced without the right to')
  const errorCode = mayTransact
    ? errorCodes.TOPIC_AUTHORIZATION_FAILED
    : errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  const refused = denied.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
  }))
  if (allowed.length === 0) return { response: { responses: refused } }
  return { request: { ...request, topicData: allowed }, complete: adding('responses', refused) }
}

/** Checks all topics that the client fetches, including those of its fetch session (KIP-227). */
export const fetch: Guard<'fetch'> = (request, caller, context) => {
  // Fetching as a replica requires CLUSTER_ACTION (CVE-2018-1288).
  const isReplica = request.replicaId >= 0 || request.replicaState.replicaId >= 0
  const mayReplicate = isReplica && caller.may('CLUSTER_ACTION', 'CLUSTER')
  // Held records are hidden from those who may only read.
  const isRefused = request.samsaStored && !caller.may('DESCRIBE_CONFIGS', 'CLUSTER')
  const [, refusedTopics] = split(request.topics, (topic) => {
    if (isReplica) return mayReplicate
    if (isRefused) return false
    const name = topicNameOf({ name: topic.topic, topicId: topic.topicId }, context)
    return name === null || caller.may('READ', 'TOPIC', name)
  })
  // The topics stay in the client's fetch session, with an error in each response.
  const authorized = { ...request, refusedTopics }
  return { request: authorized }
}

export const listOffsets: Guard<'listOffsets'> = (request, caller) => {
  const [topics, denied] = split(request.topics, ({ name }) =>
    caller.may('DESCRIBE', 'TOPIC', name),
  )
  const refused = denied.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    })),
  }))
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

export const offsetForLeaderEpoch: Guard<'offsetForLeaderEpoch'> = (request, caller) => {
  const mayReplicate = caller.mayQuietly('CLUSTER_ACTION', 'CLUSTER')
  const [topics, denied] = split(
    request.topics,
    ({ topic }) => mayReplicate || caller.may('DESCRIBE', 'TOPIC', topic),
  )
  const refused = denied.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({
      partition,
      errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    })),
  }))
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

export const deleteRecords: Guard<'deleteRecords'> = (request, caller) => {
  const [topics, denied] = split(request.topics, ({ name }) => caller.may('DELETE', 'TOPIC', name))
  const refused = denied.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      lowWatermark: -1,
      errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    })),
  }))
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

export const describeProducers: Guard<'describeProducers'> = (request, caller) => {
  const [topics, denied] = split(request.topics, ({ name }) => caller.may('READ', 'TOPIC', name))
  const refused = denied.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
      activeProducers: [],
    })),
  }))
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

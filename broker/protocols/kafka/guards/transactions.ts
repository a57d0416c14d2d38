// Guards of transactions.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { adding, type Guard, split } from './guard.ts'

const errorCode = errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
const topicErrorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED
const groupErrorCode = errorCodes.GROUP_AUTHORIZATION_FAILED

export const initProducerId: Guard<'initProducerId'> = (request, caller) => {
  const { transactionalId } = request
  const may =
    transactionalId === null
      ? caller.mayQuietly('IDEMPOTENT_WRITE', 'CLUSTER') || caller.mayOnAny('WRITE', 'TOPIC')
      : caller.may('WRITE', 'TRANSACTIONAL_ID', transactionalId)
  if (may) return { request }
  const code = transactionalId === null ? errorCodes.CLUSTER_AUTHORIZATION_FAILED : errorCode
  return { response: { errorCode: code, producerId: -1, producerEpoch: -1 } }
}

export const addPartitionsToTxn: Guard<'addPartitionsToTxn'> = (
  request,
  caller,
  { apiVersion },
) => {
  if (apiVersion >= 4) {
    // From version 4 on, a request has several transactions, and only brokers send it.
    if (caller.may('CLUSTER_ACTION', 'CLUSTER')) return { request }
    const code = errorCodes.CLUSTER_AUTHORIZATION_FAILED
    return {
      response: { errorCode: code, resultsByTransaction: [], resultsByTopicV3AndBelow: [] },
    }
  }
  const topics = request.v3AndBelowTopics
  const mayTransact = caller.may('WRITE', 'TRANSACTIONAL_ID', request.v3AndBelowTransactionalId)
  const deniedTopics = new Set(topics.filter(({ name }) => !caller.may('WRITE', 'TOPIC', name)))
  if (mayTransact && deniedTopics.size === 0) return { request }
  // All or nothing: the other partitions are not attempted.
  const codeOf = (topic: (typeof topics)[number]) => {
    if (!mayTransact) return errorCode
    return deniedTopics.has(topic) ? topicErrorCode : errorCodes.OPERATION_NOT_ATTEMPTED
  }
  return {
    response: {
      resultsByTransaction: [],
      resultsByTopicV3AndBelow: topics.map((topic) => {
        const partitionErrorCode = codeOf(topic)
        return {
          name: topic.name,
          resultsByPartition: topic.partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode,
          })),
        }
      }),
    },
  }
}

export const addOffsetsToTxn: Guard<'addOffsetsToTxn'> = (request, caller) => {
  if (!caller.may('WRITE', 'TRANSACTIONAL_ID', request.transactionalId)) {
    return { response: { errorCode } }
  }
  return caller.may('READ', 'GROUP', request.groupId)
    ? { request }
    : { response: { errorCode: groupErrorCode } }
}

export const endTxn: Guard<'endTxn'> = (request, caller) =>
  caller.may('WRITE', 'TRANSACTIONAL_ID', request.transactionalId)
    ? { request }
    : { response: { errorCode } }

export const txnOffsetCommit: Guard<'txnOffsetCommit'> = (request, caller) => {
  const mayTransact = caller.may('WRITE', 'TRANSACTIONAL_ID', request.transactionalId)
  const mayCommit = caller.may('READ', 'GROUP', request.groupId)
  const [topics, denied] = split(
    request.topics,
    ({ name }) => mayTransact && mayCommit && caller.may('READ', 'TOPIC', name),
  )
  let code: number = topicErrorCode
  if (!mayTransact) code = errorCode
  else if (!mayCommit) code = groupErrorCode
  const refused = denied.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
  }))
  if (topics.length === 0 && denied.length > 0) return { response: { topics: refused } }
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

/** Markers end other clients' transactions: they require CLUSTER_ACTION or ALTER on the cluster. */
export const writeTxnMarkers: Guard<'writeTxnMarkers'> = (request, caller) => {
  if (caller.mayQuietly('CLUSTER_ACTION', 'CLUSTER') || caller.may('ALTER', 'CLUSTER'))
    return { request }
  const code = errorCodes.CLUSTER_AUTHORIZATION_FAILED
  return {
    response: {
      markers: request.markers.map(({ producerId, topics }) => ({
        producerId,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({
            partitionIndex,
            errorCode: code,
          })),
        })),
      })),
    },
  }
}

export const describeTransactions: Guard<'describeTransactions'> = (request, caller) => {
  const [transactionalIds, denied] = split(request.transactionalIds, (id) =>
    caller.may('DESCRIBE', 'TRANSACTIONAL_ID', id),
  )
  const refused = denied.map((transactionalId) => ({
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  }))
  return {
    request: { ...request, transactionalIds },
    complete: (response) => ({
      ...response,
      transactionStates: [
        ...response.transactionStates.map((state) => ({
          ...state,
          topics: state.topics.filter(({ topic }) => caller.may('DESCRIBE', 'TOPIC', topic)),
        })),
        ...refused,
      ],
    }),
  }
}

export const listTransactions: Guard<'listTransactions'> = (request, caller) => ({
  request,
  complete: (response) => ({
    ...response,
    transactionStates: response.transactionStates.filter(({ transactionalId }) =>
      caller.may('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId),
    ),
  }),
})

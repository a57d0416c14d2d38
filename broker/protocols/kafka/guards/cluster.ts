// Guards of APIs for the whole cluster: a single right decides about the complete request.
// DescribeCluster needs none, except for its authorized operations. The admin operations that a
// request carries have their own rights (../admin/).

import { errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import type { Guard } from './guard.ts'
import { clusterOperations } from './topics.ts'

const errorCode = errorCodes.CLUSTER_AUTHORIZATION_FAILED
const errorMessage = errorByName('CLUSTER_AUTHORIZATION_FAILED').text

export const describeCluster: Guard<'describeCluster'> = (request, caller) => ({
  request,
  complete: (response) => ({
    ...response,
    ...clusterOperations(response.clusterAuthorizedOperations, caller),
  }),
})

export const describeAcls: Guard<'describeAcls'> = (request, caller) =>
  caller.may('DESCRIBE', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, resources: [] } }

export const createAcls: Guard<'createAcls'> = (request, caller) =>
  caller.may('ALTER', 'CLUSTER')
    ? { request }
    : { response: { results: request.creations.map(() => ({ errorCode, errorMessage })) } }

export const deleteAcls: Guard<'deleteAcls'> = (request, caller) => {
  if (caller.may('ALTER', 'CLUSTER')) return { request }
  const refusal = { errorCode, errorMessage, matchingAcls: [] }
  return { response: { filterResults: request.filters.map(() => refusal) } }
}

export const describeLogDirs: Guard<'describeLogDirs'> = (request, caller) =>
  caller.may('DESCRIBE', 'CLUSTER') ? { request } : { response: { errorCode, results: [] } }

export const alterReplicaLogDirs: Guard<'alterReplicaLogDirs'> = (request, caller) => {
  if (request.dirs.length === 0 || caller.may('ALTER', 'CLUSTER')) return { request }
  const topics = request.dirs.flatMap((directory) => directory.topics)
  const results = topics.map(({ name, partitions }) => ({
    topicName: name,
    partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
  }))
  return { response: { results } }
}

export const electLeaders: Guard<'electLeaders'> = (request, caller) => {
  if (caller.may('ALTER', 'CLUSTER')) return { request }
  // Null means all partitions; listing them would reveal topics that the caller may not see.
  const requested = request.topicPartitions ?? []
  const replicaElectionResults = requested.map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
  }))
  return { response: { errorCode, replicaElectionResults } }
}

export const alterPartitionReassignments: Guard<'alterPartitionReassignments'> = (
  request,
  caller,
) => {
  if (caller.may('ALTER', 'CLUSTER')) return { request }
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode,
      errorMessage,
    })),
  }))
  return { response: { errorCode, errorMessage, responses } }
}

export const listPartitionReassignments: Guard<'listPartitionReassignments'> = (request, caller) =>
  caller.may('DESCRIBE', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, topics: [] } }

export const describeQuorum: Guard<'describeQuorum'> = (request, caller) =>
  caller.may('DESCRIBE', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, topics: [], nodes: [] } }

export const updateFeatures: Guard<'updateFeatures'> = (request, caller) =>
  caller.may('ALTER', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, results: [] } }

/** For requests that one right decides and whose response has only an error code. */
export const altersCluster: Guard<'unregisterBroker' | 'addRaftVoter' | 'removeRaftVoter'> = (
  request,
  caller,
) => (caller.may('ALTER', 'CLUSTER') ? { request } : { response: { errorCode, errorMessage } })

export const describeUserScramCredentials: Guard<'describeUserScramCredentials'> = (
  request,
  caller,
) =>
  caller.may('DESCRIBE', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, results: [] } }

export const alterUserScramCredentials: Guard<'alterUserScramCredentials'> = (request, caller) => {
  if (caller.may('ALTER', 'CLUSTER')) return { request }
  const users = new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))
  const results = [...users].map((user) => ({ user, errorCode, errorMessage }))
  return { response: { results } }
}

export const listConfigResources: Guard<'listConfigResources'> = (request, caller) =>
  caller.may('DESCRIBE_CONFIGS', 'CLUSTER')
    ? { request }
    : { response: { errorCode, configResources: [] } }

export const describeClientQuotas: Guard<'describeClientQuotas'> = (request, caller) =>
  caller.may('DESCRIBE_CONFIGS', 'CLUSTER')
    ? { request }
    : { response: { errorCode, errorMessage, entries: null } }

export const alterClientQuotas: Guard<'alterClientQuotas'> = (request, caller) => {
  if (caller.may('ALTER_CONFIGS', 'CLUSTER')) return { request }
  const entries = request.entries.map(({ entity }) => ({ errorCode, errorMessage, entity }))
  return { response: { entries } }
}

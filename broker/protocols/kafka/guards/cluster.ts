// Guards of APIs for the whole cluster: a single right decides about the complete request.
// DescribeCluster needs none, except for its authorized operations. The admin operations that a
// request carries have their own rights (../admin/).

import { errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import type { Guard } from './guard.ts'
import { clusterOperations } from './topics.ts'

const errorCode = errorCodes.CLUSTER_AUTHORIZATION_FAILED
const errorMessage = errorByName('CLUSTER_AUTHORIZATION_FAILED').text

export const describeCluster: Guard<'describeCluster'> = (request, rights) => ({
  request,
  complete: (response) => ({
    ...response,
    ...clusterOperations(response.clusterAuthorizedOperations, rights),
  }),
})

export const describeAcls: Guard<'describeAcls'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE')
    ? { request }
    : { response: { errorCode, errorMessage, resources: [] } }

export const createAcls: Guard<'createAcls'> = (request, rights) =>
  rights.canOnCluster('ALTER')
    ? { request }
    : { response: { results: request.creations.map(() => ({ errorCode, errorMessage })) } }

export const deleteAcls: Guard<'deleteAcls'> = (request, rights) => {
  if (rights.canOnCluster('ALTER')) return { request }
  const refusal = { errorCode, errorMessage, matchingAcls: [] }
  return { response: { filterResults: request.filters.map(() => refusal) } }
}

export const describeLogDirs: Guard<'describeLogDirs'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE') ? { request } : { response: { errorCode, results: [] } }

export const alterReplicaLogDirs: Guard<'alterReplicaLogDirs'> = (request, rights) => {
  if (request.dirs.length === 0 || rights.canOnCluster('ALTER')) return { request }
  const topics = request.dirs.flatMap((directory) => directory.topics)
  const results = topics.map(({ name, partitions }) => ({
    topicName: name,
    partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
  }))
  return { response: { results } }
}

export const electLeaders: Guard<'electLeaders'> = (request, rights) => {
  if (rights.canOnCluster('ALTER')) return { request }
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
  rights,
) => {
  if (rights.canOnCluster('ALTER')) return { request }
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

export const listPartitionReassignments: Guard<'listPartitionReassignments'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE')
    ? { request }
    : { response: { errorCode, errorMessage, topics: [] } }

export const describeQuorum: Guard<'describeQuorum'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE')
    ? { request }
    : { response: { errorCode, errorMessage, topics: [], nodes: [] } }

export const updateFeatures: Guard<'updateFeatures'> = (request, rights) =>
  rights.canOnCluster('ALTER')
    ? { request }
    : { response: { errorCode, errorMessage, results: [] } }

/** For requests that one right decides and whose response has only an error code. */
export const altersCluster: Guard<'unregisterBroker' | 'addRaftVoter' | 'removeRaftVoter'> = (
  request,
  rights,
) => (rights.canOnCluster('ALTER') ? { request } : { response: { errorCode, errorMessage } })

export const describeUserScramCredentials: Guard<'describeUserScramCredentials'> = (
  request,
  rights,
) =>
  rights.canOnCluster('DESCRIBE')
    ? { request }
    : { response: { errorCode, errorMessage, results: [] } }

export const alterUserScramCredentials: Guard<'alterUserScramCredentials'> = (request, rights) => {
  if (rights.canOnCluster('ALTER')) return { request }
  const users = new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))
  const results = [...users].map((user) => ({ user, errorCode, errorMessage }))
  return { response: { results } }
}

export const listConfigResources: Guard<'listConfigResources'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE_CONFIGS')
    ? { request }
    : { response: { errorCode, configResources: [] } }

export const describeClientQuotas: Guard<'describeClientQuotas'> = (request, rights) =>
  rights.canOnCluster('DESCRIBE_CONFIGS')
    ? { request }
    : { response: { errorCode, errorMessage, entries: null } }

export const alterClientQuotas: Guard<'alterClientQuotas'> = (request, rights) => {
  if (rights.canOnCluster('ALTER_CONFIGS')) return { request }
  const entries = request.entries.map(({ entity }) => ({ errorCode, errorMessage, entity }))
  return { response: { entries } }
}

// What the brokers let the asking user do (KIP-430), so that pages offer nothing that is refused.

import { type AclOperation, aclOperations } from '@samsa/kafka-client/access/acls'
import { KafkaError } from '@samsa/kafka-client/errors'
import { findCoordinator } from '@samsa/kafka-client/groups/groups'
import type { Question } from '../access/rights.ts'
import type { Call } from '../http/routes.ts'

type Resource = Pick<Question, 'resourceType' | 'resourceName'>

/** Null where the brokers do not tell. */
export async function ownOperations(cluster: Call['cluster'], resource: Resource) {
  const bits = await authorizedOperations(cluster, resource)
  // The lowest int32 stands for "not told"; no operation at all, for a resource that is hidden.
  if (bits <= 0) return null
  const all = Object.keys(aclOperations) as AclOperation[]
  return all.filter((operation) => (bits & (1 << aclOperations[operation])) !== 0)
}

async function authorizedOperations(
  cluster: Call['cluster'],
  { resourceType, resourceName }: Resource,
): Promise<number> {
  if (resourceType === 'topic') {
    const { response } = await cluster.toAny('metadata', {
      topics: [{ name: resourceName }],
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations: true,
    })
    return response.topics[0]?.topicAuthorizedOperations ?? 0
  }
  if (resourceType === 'cluster') {
    const body = { includeClusterAuthorizedOperations: true }
    return (await cluster.toAny('describeCluster', body)).response.clusterAuthorizedOperations
  }
  if (resourceType !== 'group') return 0
  const body = { groups: [resourceName], includeAuthorizedOperations: true }
  const coordinator = await cluster
    .retrying(() => findCoordinator(cluster, resourceName))
    .catch((error: unknown) => {
      if (error instanceof KafkaError) return null
      throw error
    })
  if (coordinator === null) return 0
  // Later versions answer with an error alone for a group that is not a classic one.
  const { response } = await cluster.toBroker(coordinator, 'describeGroups', body, {
    versionMax: 5,
  })
  return response.groups[0]?.authorizedOperations ?? 0
}

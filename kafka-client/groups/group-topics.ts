// Finds the topics that are assigned to the members of many groups: a hundred groups of one type
// per request to their coordinator.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { assignedTo, type ListedGroup } from './groups.ts'

interface Described {
  readonly groupId: string
  readonly errorCode: number
  readonly topics: readonly string[]
}

const groupsPerRequestMax = 100

/** By group. A group that cannot be described now, or not by this user, is left out. */
export async function assignedTopics(
  cluster: Cluster,
  groups: readonly ListedGroup[],
): Promise<Map<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>()
  const { idle = [], active = [] } = Object.groupBy(groups, (group) =>
    mayConsume(group) ? 'active' : 'idle',
  )
  for (const { groupId } of idle) found.set(groupId, [])
  const alike = Map.groupBy(active, ({ coordinator, type }) => `${coordinator} ${type}`)
  const responses = [...alike.values()].map(async (all) => {
    for (let from = 0; from < all.length; from += groupsPerRequestMax) {
      const part = all.slice(from, from + groupsPerRequestMax)
      for (const { groupId, errorCode, topics } of await describe(cluster, part)) {
        // The second error hides a group's members from a user who may not see all of its topics.
        const hasResponse = [errorCodes.NONE, errorCodes.TOPIC_AUTHORIZATION_FAILED]
        if (hasResponse.some((code) => code === errorCode)) found.set(groupId, [...new Set(topics)])
      }
    }
  })
  for (const one of await Promise.allSettled(responses)) {
    if (one.status === 'rejected' && !(one.reason instanceof ClientError)) throw one.reason
  }
  return found
}

/** Classic groups of other protocols, such as Kafka Connect's, assign no partitions. */
function mayConsume({ state, protocolType }: ListedGroup): boolean {
  return state !== 'Empty' && ['consumer', 'share', 'streams'].includes(protocolType)
}

/** `groups` have the same coordinator and type. */
async function describe(cluster: Cluster, groups: readonly ListedGroup[]): Promise<Described[]> {
  const { coordinator = -1, type = '' } = groups[0] ?? {}
  const groupIds = groups.map(({ groupId }) => groupId)
  const body = { groupIds, includeAuthorizedOperations: false }
  const kind = type.toLowerCase()
  if (kind === 'consumer' || kind === 'share') {
    const api = kind === 'share' ? 'shareGroupDescribe' : 'consumerGroupDescribe'
    const { response } = await cluster.toBroker(coordinator, api, body)
    return response.groups.map(({ groupId, errorCode, members }) => {
      const assigned = members.flatMap(({ assignment }) => assignment.topicPartitions)
      return { groupId, errorCode, topics: assigned.map(({ topicName }) => topicName) }
    })
  }
  if (kind === 'streams') {
    const { response } = await cluster.toBroker(coordinator, 'streamsGroupDescribe', body)
    return response.groups.map(({ groupId, errorCode, topology }) => {
      const topics = (topology?.subtopologies ?? []).flatMap((one) => [
        ...one.sourceTopics,
        ...one.repartitionSourceTopics.map(({ name }) => name),
      ])
      return { groupId, errorCode, topics }
    })
  }
  const { response } = await cluster.toBroker(coordinator, 'describeGroups', { groups: groupIds })
  return response.groups.map(({ groupId, errorCode, members }) => {
    const assigned = members.flatMap(({ memberAssignment }) => assignedTo(memberAssignment))
    return { groupId, errorCode, topics: assigned.map(({ topic }) => topic) }
  })
}

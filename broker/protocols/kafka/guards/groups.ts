// Guards of consumer groups and the offsets that they commit.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { operationsNotRequested } from '../../../access/authorization/acl.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import type { ResponseOf } from '../handlers/handler.ts'
import {
  adding,
  type Guard,
  type GuardContext,
  split,
  topicNameOf,
  withRefusedTopics,
} from './guard.ts'

const errorCode = errorCodes.GROUP_AUTHORIZATION_FAILED
const denied = { errorCode, errorMessage: errorByName('GROUP_AUTHORIZATION_FAILED').text }
const topicErrorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED

/** First version of JoinGroup in which the response may have no protocol. */
const protocolNullableSince = 7

function mayRead(groupId: string, caller: Caller): boolean {
  return caller.may('READ', 'GROUP', groupId)
}

function maySee(groupId: string, caller: Caller): boolean {
  return caller.may('DESCRIBE', 'GROUP', groupId)
}

export const joinGroup: Guard<'joinGroup'> = (request, caller, { apiVersion }) => {
  if (mayRead(request.groupId, caller)) return { request }
  const protocolName = apiVersion >= protocolNullableSince ? null : ''
  return { response: { errorCode, leader: '', protocolName, memberId: '', members: [] } }
}

export const syncGroup: Guard<'syncGroup'> = (request, caller) =>
  mayRead(request.groupId, caller)
    ? { request }
    : { response: { errorCode, assignment: Buffer.alloc(0) } }

export const heartbeat: Guard<'heartbeat'> = (request, caller) =>
  mayRead(request.groupId, caller) ? { request } : { response: { errorCode } }

export const leaveGroup: Guard<'leaveGroup'> = (request, caller) =>
  mayRead(request.groupId, caller) ? { request } : { response: { errorCode, members: [] } }

/** Errors indexed by FindCoordinator's key type; share partitions (2) exist from version 6 on. */
const refusedCoordinators: readonly KafkaErrorName[] = [
  'GROUP_AUTHORIZATION_FAILED',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
]

export const findCoordinator: Guard<'findCoordinator'> = (request, caller, { apiVersion }) => {
  if (request.keyType === 2 && apiVersion < 6) return { request }
  const may = (key: string) => {
    if (request.keyType === 0) return maySee(key, caller)
    if (request.keyType === 1) return caller.may('DESCRIBE', 'TRANSACTIONAL_ID', key)
    return caller.may('CLUSTER_ACTION', 'CLUSTER')
  }
  const error = errorByName(refusedCoordinators[request.keyType] ?? 'GROUP_AUTHORIZATION_FAILED')
  const refusal = {
    nodeId: -1,
    host: '',
    port: -1,
    errorCode: error.code,
    errorMessage: error.text,
  }
  if (apiVersion < 4) {
    return may(request.key) ? { request } : { response: { ...refusal, coordinators: [] } }
  }
  const [coordinatorKeys, hidden] = split(request.coordinatorKeys, may)
  const refused = hidden.map((key) => ({ key, ...refusal }))
  return {
    request: { ...request, coordinatorKeys },
    complete: (response) => ({
      ...response,
      coordinators: [...(response.coordinators ?? []), ...refused],
    }),
  }
}

export const describeGroups: Guard<'describeGroups'> = (request, caller) => {
  const [groups, hidden] = split(request.groups, (groupId) => maySee(groupId, caller))
  const refused = hidden.map((groupId) => ({
    errorCode,
    groupId,
    groupState: '',
    protocolType: '',
    protocolData: '',
    members: [],
  }))
  return {
    request: { ...request, groups },
    complete: (response) => ({
      ...response,
      groups: [...response.groups.map((group) => withOperations(group, caller)), ...refused],
    }),
  }
}

const nothingOfGroup = {
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
}
const topicsDenied = {
  errorCode: topicErrorCode,
  errorMessage: 'the group reads topics that you may not describe',
}

type ConsumerGroup = ResponseOf<'consumerGroupDescribe'>['groups'][number]

function topicsOfMembers({ members }: ConsumerGroup): string[] {
  return members.flatMap(({ assignment, targetAssignment }) =>
    [...assignment.topicPartitions, ...targetAssignment.topicPartitions].map(
      ({ topicName }) => topicName,
    ),
  )
}

/** A group is hidden from callers who may not describe all topics that its members read. */
export const consumerGroupDescribe: Guard<'consumerGroupDescribe'> = (request, caller) => {
  const [groupIds, hidden] = split(request.groupIds, (groupId) => maySee(groupId, caller))
  const refused = hidden.map((groupId) => ({ ...denied, ...nothingOfGroup, groupId }))
  const shown = (group: ConsumerGroup) =>
    topicsOfMembers(group).every((name) => caller.may('DESCRIBE', 'TOPIC', name))
      ? withOperations(group, caller)
      : { ...topicsDenied, ...nothingOfGroup, groupId: group.groupId }
  return {
    request: { ...request, groupIds },
    complete: (response) => ({
      ...response,
      groups: [...response.groups.map(shown), ...refused],
    }),
  }
}

export function withOperations<
  T extends { readonly groupId: string; readonly authorizedOperations?: number | undefined },
>(group: T, caller: Caller): T {
  const { groupId, authorizedOperations: requested } = group
  if (requested === undefined || requested === operationsNotRequested) return group
  return { ...group, authorizedOperations: caller.allowedBits(requested, 'GROUP', groupId) }
}

export const consumerGroupHeartbeat: Guard<'consumerGroupHeartbeat'> = (request, caller) => {
  const refuse = (error: 'GROUP_AUTHORIZATION_FAILED' | 'TOPIC_AUTHORIZATION_FAILED') => ({
    response: {
      errorCode: errorCodes[error],
      errorMessage: errorByName(error).text,
      memberEpoch: 0,
      heartbeatIntervalMs: 0,
    },
  })
  if (!mayRead(request.groupId, caller)) return refuse('GROUP_AUTHORIZATION_FAILED')
  const topics = request.subscribedTopicNames ?? []
  return topics.every((name) => caller.may('DESCRIBE', 'TOPIC', name))
    ? { request }
    : refuse('TOPIC_AUTHORIZATION_FAILED')
}

export const listGroups: Guard<'listGroups'> = (request, caller) => {
  if (caller.mayQuietly('DESCRIBE', 'CLUSTER')) return { request }
  return {
    request,
    complete: (response) => ({
      ...response,
      groups: response.groups.filter(({ groupId }) => maySee(groupId, caller)),
    }),
  }
}

export const deleteGroups: Guard<'deleteGroups'> = (request, caller) => {
  const [groupsNames, refused] = split(request.groupsNames, (groupId) =>
    caller.may('DELETE', 'GROUP', groupId),
  )
  return {
    request: { ...request, groupsNames },
    complete: (response) => ({
      ...response,
      results: [...response.results, ...refused.map((groupId) => ({ groupId, errorCode }))],
    }),
  }
}

interface TopicOfOffsets {
  readonly name: string
  readonly topicId: string
}

function mayUse(
  operation: 'READ' | 'DESCRIBE',
  topic: TopicOfOffsets,
  caller: Caller,
  context: GuardContext,
): boolean {
  const name = topicNameOf(topic, context)
  return name === null || caller.may(operation, 'TOPIC', name)
}

export const offsetCommit: Guard<'offsetCommit'> = (request, caller, context) => {
  const mayCommit = mayRead(request.groupId, caller)
  const [topics, hidden] = split(
    request.topics,
    (topic) => mayCommit && mayUse('READ', topic, caller, context),
  )
  const code = mayCommit ? topicErrorCode : errorCode
  const refused = hidden.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
  }))
  if (topics.length === 0 && hidden.length > 0) return { response: { topics: refused } }
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

export const offsetDelete: Guard<'offsetDelete'> = (request, caller) => {
  if (!caller.may('DELETE', 'GROUP', request.groupId))
    return { response: { errorCode, topics: [] } }
  const [topics, hidden] = split(request.topics, ({ name }) => caller.may('READ', 'TOPIC', name))
  const refused = hidden.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partition) => ({ ...partition, errorCode: topicErrorCode })),
  }))
  return { request: { ...request, topics }, complete: adding('topics', refused) }
}

const noOffset = {
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: topicErrorCode,
}

export const offsetFetch: Guard<'offsetFetch'> = (request, caller, context) => {
  if (context.apiVersion < 8) return oldOffsetFetch(request, caller, context)
  const [visible, hidden] = split(request.groups, ({ groupId }) => maySee(groupId, caller))
  const refusedTopics = visible.map(({ groupId, topics }) => ({
    groupId,
    topics: (topics ?? [])
      .filter((topic) => !mayUse('DESCRIBE', topic, caller, context))
      .map(({ name, topicId, partitionIndexes }) => ({
        name,
        topicId,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...noOffset })),
      })),
  }))
  const groups = visible.map((group) => ({
    ...group,
    topics: group.topics?.filter((topic) => mayUse('DESCRIBE', topic, caller, context)) ?? null,
  }))
  const refused = hidden.map(({ groupId }) => ({ groupId, topics: [], errorCode }))
  return {
    request: { ...request, groups },
    complete: (response) => {
      // If all offsets of a group were requested, only those of visible topics are returned.
      const shown = (response.groups ?? []).map((group) => ({
        ...group,
        topics: group.topics.filter(({ name = '', topicId = '' }) =>
          mayUse('DESCRIBE', { name, topicId }, caller, context),
        ),
      }))
      return { ...response, groups: [...withRefusedTopics(shown, refusedTopics), ...refused] }
    },
  }
}

const oldOffsetFetch = (
  request: Parameters<Guard<'offsetFetch'>>[0],
  caller: Caller,
  { apiVersion }: GuardContext,
): ReturnType<Guard<'offsetFetch'>> => {
  const may = ({ name }: { readonly name: string }) => caller.may('DESCRIBE', 'TOPIC', name)
  if (!maySee(request.groupId, caller)) {
    // From version 2 on, the response has an error field for the group.
    const named = apiVersion >= 2 ? [] : (request.topics ?? [])
    const topics = named.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        ...noOffset,
        errorCode,
      })),
    }))
    return { response: { errorCode, topics, groups: [] } }
  }
  const topics = request.topics?.filter(may) ?? null
  const refused = (request.topics ?? [])
    .filter((topic) => !may(topic))
    .map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...noOffset })),
    }))
  return {
    request: { ...request, topics },
    complete: (response) => ({
      ...response,
      topics: [...(response.topics ?? []).filter(may), ...refused],
    }),
  }
}

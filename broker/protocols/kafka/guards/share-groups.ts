// Guards of share groups (KIP-932): membership, fetches, acknowledgements and start offsets.

import { errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { ResponseOf } from '../handlers/handler.ts'
import { withOperations } from './groups.ts'
import { type Guard, split, topicNameOf, withRefusedTopics } from './guard.ts'

const groupDenied = { errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED }
const topicDenied = {
  errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: errorByName('TOPIC_AUTHORIZATION_FAILED').text,
}

/** Whether the whole response or group has an error; no errors of topics are added then. */
function isRefused({ errorCode }: { readonly errorCode?: number }): boolean {
  return (errorCode ?? errorCodes.NONE) !== errorCodes.NONE
}

export const shareGroupHeartbeat: Guard<'shareGroupHeartbeat'> = (request, caller) => {
  const refuse = (error: 'GROUP_AUTHORIZATION_FAILED' | 'TOPIC_AUTHORIZATION_FAILED') => ({
    response: { errorCode: errorCodes[error], memberEpoch: 0, heartbeatIntervalMs: 0 },
  })
  if (!caller.may('READ', 'GROUP', request.groupId)) return refuse('GROUP_AUTHORIZATION_FAILED')
  const topics = request.subscribedTopicNames ?? []
  return topics.every((name) => caller.may('DESCRIBE', 'TOPIC', name))
    ? { request }
    : refuse('TOPIC_AUTHORIZATION_FAILED')
}

type ShareGroup = ResponseOf<'shareGroupDescribe'>['groups'][number]

const nothingOfGroup = {
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
}

/** A group is hidden from callers who may not describe all topics that its members read. */
export const shareGroupDescribe: Guard<'shareGroupDescribe'> = (request, caller) => {
  const [groupIds, hidden] = split(request.groupIds, (groupId) =>
    caller.may('DESCRIBE', 'GROUP', groupId),
  )
  const refused = hidden.map((groupId) => ({ ...nothingOfGroup, ...groupDenied, groupId }))
  const shown = (group: ShareGroup): ShareGroup => {
    const { groupId, members } = group
    const topics = members.flatMap(({ assignment }) => assignment.topicPartitions)
    if (!topics.every(({ topicName }) => caller.may('DESCRIBE', 'TOPIC', topicName))) {
      return { ...nothingOfGroup, ...topicDenied, groupId }
    }
    return withOperations(group, caller)
  }
  return {
    request: { ...request, groupIds },
    complete: (response) => ({
      ...response,
      groups: [...refused, ...response.groups.map(shown)],
    }),
  }
}

/** Unauthorized topics stay in the member's session, with an error in each response. */
export const shareFetch: Guard<'shareFetch'> = (request, caller, context) => {
  const { groupId } = request
  if (groupId !== null && !caller.may('READ', 'GROUP', groupId)) {
    const nothing = { acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
    return { response: { ...groupDenied, ...nothing } }
  }
  const refusedTopics = request.topics
    .map(({ topicId }) => topicId)
    .filter((topicId) => {
      const name = topicNameOf({ name: null, topicId }, context)
      return name !== null && !caller.may('READ', 'TOPIC', name)
    })
  const authorized = { ...request, refusedTopics }
  return { request: authorized }
}

export const shareAcknowledge: Guard<'shareAcknowledge'> = (request, caller, context) => {
  const { groupId } = request
  if (groupId !== null && !caller.may('READ', 'GROUP', groupId)) {
    return { response: { ...groupDenied, responses: [], nodeEndpoints: [] } }
  }
  const [topics, hidden] = split(request.topics, ({ topicId }) => {
    const name = topicNameOf({ name: null, topicId }, context)
    return name === null || caller.may('READ', 'TOPIC', name)
  })
  const refused = hidden.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      ...topicDenied,
      currentLeader: { leaderId: 0, leaderEpoch: 0 },
    })),
  }))
  return {
    request: { ...request, topics },
    complete: (response) =>
      isRefused(response)
        ? response
        : { ...response, responses: [...response.responses, ...refused] },
  }
}

export const describeShareGroupOffsets: Guard<'describeShareGroupOffsets'> = (request, caller) => {
  const mayDescribe = ({ topicName }: { readonly topicName: string }) =>
    caller.may('DESCRIBE', 'TOPIC', topicName)
  const [visible, hidden] = split(request.groups, ({ groupId }) =>
    caller.may('DESCRIBE', 'GROUP', groupId),
  )
  const refusedTopics = visible.map(({ groupId, topics }) => ({
    groupId,
    topics: (topics ?? []).filter((one) => !mayDescribe(one)).map(withoutOffsets),
  }))
  const groups = visible.map((group) => ({
    ...group,
    topics: group.topics?.filter(mayDescribe) ?? null,
  }))
  const refused = hidden.map(({ groupId }) => ({ groupId, topics: [], ...groupDenied }))
  return {
    request: { ...request, groups },
    complete: (response) => {
      // If all offsets of a group were requested, only those of visible topics are returned.
      const shown = response.groups.map((group) => ({
        ...group,
        topics: group.topics.filter(mayDescribe),
      }))
      return { ...response, groups: [...withRefusedTopics(shown, refusedTopics), ...refused] }
    },
  }
}

function withoutOffsets(topic: {
  readonly topicName: string
  readonly partitions: readonly number[]
}) {
  return {
    topicName: topic.topicName,
    topicId: zeroUuid,
    partitions: topic.partitions.map((partitionIndex) => ({
      partitionIndex,
      startOffset: -1,
      leaderEpoch: 0,
      ...topicDenied,
    })),
  }
}

export const alterShareGroupOffsets: Guard<'alterShareGroupOffsets'> = (
  request,
  caller,
  { image },
) => {
  if (!caller.may('READ', 'GROUP', request.groupId)) {
    return { response: { ...groupDenied, responses: [] } }
  }
  const [topics, hidden] = split(request.topics, ({ topicName }) =>
    caller.may('READ', 'TOPIC', topicName),
  )
  if (hidden.some(({ samsaPurge }) => samsaPurge >= 0)) {
    return { response: { ...topicDenied, responses: [] } }
  }
  const refused = hidden.map(({ topicName, partitions }) => ({
    topicName,
    topicId: image.topicsByName.get(topicName)?.id ?? zeroUuid,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...topicDenied })),
  }))
  return {
    request: { ...request, topics },
    complete: (response) =>
      isRefused(response)
        ? response
        : { ...response, responses: [...refused, ...response.responses] },
  }
}

export const deleteShareGroupOffsets: Guard<'deleteShareGroupOffsets'> = (request, caller) => {
  if (!caller.may('DELETE', 'GROUP', request.groupId)) {
    return { response: { ...groupDenied, responses: [] } }
  }
  const [topics, hidden] = split(request.topics, ({ topicName }) =>
    caller.may('READ', 'TOPIC', topicName),
  )
  const refused = hidden.map(({ topicName }) => ({ topicName, topicId: zeroUuid, ...topicDenied }))
  return {
    request: { ...request, topics },
    complete: (response) =>
      isRefused(response)
        ? response
        : { ...response, responses: [...refused, ...response.responses] },
  }
}

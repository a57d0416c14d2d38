// Guards of Kafka Streams groups (KIP-1071).

import { errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import { operationsNotRequested } from '../../../access/authorization/acl.ts'
import { mayDeliver } from './delivery-target.ts'
import { type Guard, split } from './guard.ts'

type Refusal = 'GROUP_AUTHORIZATION_FAILED' | 'TOPIC_AUTHORIZATION_FAILED'

const denied = {
  errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED,
  errorMessage: errorByName('GROUP_AUTHORIZATION_FAILED').text,
}

/**
 * The caller must be allowed to describe all topics of the topology, including those yet to be
 * created; the right to create them is checked when that happens. Their delivery targets are
 * checked here, because any member may cause the creation. Differs from Kafka: these checks come
 * before the topic names are validated.
 */
export const streamsGroupHeartbeat: Guard<'streamsGroupHeartbeat'> = (request, caller, context) => {
  const refuse = (error: Refusal) => ({
    response: {
      errorCode: errorCodes[error],
      errorMessage: errorByName(error).text,
      memberId: '',
      memberEpoch: 0,
      heartbeatIntervalMs: 0,
      acceptableRecoveryLag: 0,
      taskOffsetIntervalMs: 0,
      endpointInformationEpoch: 0,
      status: [],
    },
  })
  if (!caller.may('READ', 'GROUP', request.groupId)) return refuse('GROUP_AUTHORIZATION_FAILED')
  const subtopologies = request.topology?.subtopologies ?? []
  const names = subtopologies.flatMap((one) => [...topicsOf(one), ...one.repartitionSinkTopics])
  const mayUse =
    names.every((name) => caller.may('DESCRIBE', 'TOPIC', name)) &&
    subtopologies
      .flatMap((one) => [...one.repartitionSourceTopics, ...one.stateChangelogTopics])
      .every(({ name, topicConfigs }) => {
        const configs = topicConfigs.map(({ key, value }) => ({ name: key, value }))
        return mayDeliver(name, configs, caller, context)
      })
  return mayUse ? { request } : refuse('TOPIC_AUTHORIZATION_FAILED')
}

/** A group is hidden from callers who may not describe all its source and changelog topics. */
export const streamsGroupDescribe: Guard<'streamsGroupDescribe'> = (request, caller) => {
  const [groupIds, hidden] = split(request.groupIds, (groupId) =>
    caller.may('DESCRIBE', 'GROUP', groupId),
  )
  const refused = hidden.map((groupId) => ({ ...none, ...denied, groupId }))
  return {
    request: { ...request, groupIds },
    complete: (response) => ({
      ...response,
      groups: [
        ...response.groups.map((group) => {
          if (!topicsOfGroup(group).every((name) => caller.may('DESCRIBE', 'TOPIC', name))) {
            return { ...none, ...topicDenied, groupId: group.groupId }
          }
          const { groupId, authorizedOperations: requested } = group
          if (requested === undefined || requested === operationsNotRequested) return group
          return { ...group, authorizedOperations: caller.allowedBits(requested, 'GROUP', groupId) }
        }),
        ...refused,
      ],
    }),
  }
}

const none = {
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  topology: null,
  members: [],
}

const topicDenied = {
  errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'The described group uses topics that the client is not authorized to describe.',
}

interface Subtopology {
  readonly sourceTopics: readonly string[]
  readonly repartitionSourceTopics: readonly { readonly name: string }[]
  readonly stateChangelogTopics: readonly { readonly name: string }[]
}

interface Described {
  readonly topology?:
    | { readonly subtopologies?: readonly Subtopology[] | null | undefined }
    | null
    | undefined
}

function topicsOfGroup({ topology }: Described): string[] {
  return (topology?.subtopologies ?? []).flatMap(topicsOf)
}

function topicsOf(one: Subtopology): string[] {
  return [
    ...one.sourceTopics,
    ...one.repartitionSourceTopics.map(({ name }) => name),
    ...one.stateChangelogTopics.map(({ name }) => name),
  ]
}

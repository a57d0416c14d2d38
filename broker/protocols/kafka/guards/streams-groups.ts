// Guards of Kafka Streams groups (KIP-1071).

import { errorByName } from '@samsa/proto/kafka/errors'
import { undescribed } from '../../../coordinator/group/kind.ts'
import { streamsHeartbeatError } from '../../../coordinator/group/streams/request-check.ts'
import { mayDeliver } from './delivery-target.ts'
import { withOperations } from './groups.ts'
import { type Guard, split } from './guard.ts'

type Refusal = 'GROUP_AUTHORIZATION_FAILED' | 'TOPIC_AUTHORIZATION_FAILED'

const denied = errorByName('GROUP_AUTHORIZATION_FAILED').text

/**
 * The caller must be allowed to describe all topics of the topology, including those yet to be
 * created; the right to create them is checked when that happens. Their delivery targets are
 * checked here, because any member may cause the creation. Differs from Kafka: these checks come
 * before the topic names are validated.
 */
export const streamsGroupHeartbeat: Guard<'streamsGroupHeartbeat'> = (request, caller, context) => {
  const refuse = (error: Refusal) => ({
    response: streamsHeartbeatError(error, errorByName(error).text).response,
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
  const refused = hidden.map((groupId) =>
    undescribed(groupId, 'GROUP_AUTHORIZATION_FAILED', denied),
  )
  return {
    request: { ...request, groupIds },
    complete: (response) => ({
      ...response,
      groups: [
        ...response.groups.map((group) => {
          if (!topicsOfGroup(group).every((name) => caller.may('DESCRIBE', 'TOPIC', name))) {
            return undescribed(group.groupId, 'TOPIC_AUTHORIZATION_FAILED', topicDenied)
          }
          return withOperations(group, caller)
        }),
        ...refused,
      ],
    }),
  }
}

const topicDenied = 'The described group uses topics that the client is not authorized to describe.'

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

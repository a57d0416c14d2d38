// Guards of APIs that create, change, delete and describe topics. For a topic that the caller may
// not describe, the response does not reveal whether it exists.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { clusterResource, operationsNotRequested } from '../../../access/authorization/acl.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import type { ResponseOf } from '../handlers/handler.ts'
import { mayDeliver, targetDenied } from './delivery-target.ts'
import { adding, type Guard, split, topicNameOf } from './guard.ts'

const topicDenied = failure('TOPIC_AUTHORIZATION_FAILED')
const unknownTopic = failure('UNKNOWN_TOPIC_OR_PARTITION')
const unknownTopicId = failure('UNKNOWN_TOPIC_ID')

function failure(error: KafkaErrorName) {
  return { errorCode: errorCodes[error], errorMessage: errorByName(error).text }
}

export const metadata: Guard<'metadata'> = (request, caller, context) => {
  const requested = request.topics ?? []
  const [visible, hidden] = split(requested, (topic) => {
    const name = topicNameOf(topic, context)
    return name === null || caller.may('DESCRIBE', 'TOPIC', name)
  })
  const isCreated = request.allowAutoTopicCreation && context.autoCreateTopicsEnable
  const mayCreateAll = caller.mayQuietly('CREATE', 'CLUSTER')
  const [topics, notCreated] = split(visible, ({ name }) => {
    const isMissing = name !== null && name !== '' && !context.image.topicsByName.has(name)
    if (!isMissing || !isCreated || mayCreateAll) return true
    return caller.may('CREATE', 'TOPIC', name)
  })
  const refused = [...hidden, ...notCreated].map(({ name, topicId }) => {
    // The name is left out if the caller only sent the id.
    const byId = topicId !== zeroUuid
    return {
      errorCode: topicDenied.errorCode,
      name: byId ? null : name,
      topicId,
      partitions: [],
    }
  })
  const isAll = request.topics === null || (context.apiVersion === 0 && requested.length === 0)
  return {
    request: isAll ? request : { ...request, topics },
    complete: (response) => ({
      ...response,
      ...clusterOperations(response.clusterAuthorizedOperations, caller),
      topics: [
        // In version 0 an empty list requests all topics: the response must not contain them if all
        // requested ones were removed.
        ...(isAll || topics.length > 0 ? response.topics : []).filter((topic) =>
          mayShow(topic, caller),
        ),
        ...refused,
      ].map((topic) => withOperations(topic, caller)),
    }),
  }
}

type TopicMetadata = ResponseOf<'metadata'>['topics'][number]

function mayShow({ name }: TopicMetadata, caller: Caller): boolean {
  return name === null || name === undefined || caller.may('DESCRIBE', 'TOPIC', name)
}

function withOperations<
  T extends {
    readonly name?: string | null | undefined
    readonly topicAuthorizedOperations?: number | undefined
  },
>(topic: T, caller: Caller): T {
  const { name, topicAuthorizedOperations: requested } = topic
  if (
    name === null ||
    name === undefined ||
    requested === undefined ||
    requested === operationsNotRequested
  ) {
    return topic
  }
  return { ...topic, topicAuthorizedOperations: caller.allowedBits(requested, 'TOPIC', name) }
}

/**
 * The response's field of authorized cluster operations, if it was requested: 0 for a caller who
 * may not describe the cluster.
 */
export function clusterOperations(requested: number | undefined, caller: Caller) {
  if (requested === undefined || requested === operationsNotRequested) return {}
  const maySee = caller.may('DESCRIBE', 'CLUSTER')
  return {
    clusterAuthorizedOperations: maySee
      ? caller.allowedBits(requested, 'CLUSTER', clusterResource)
      : 0,
  }
}

export const describeTopicPartitions: Guard<'describeTopicPartitions'> = (
  request,
  caller,
  { image },
) => {
  const all = request.topics.length === 0
  const [topics, hidden] = all
    ? [
        [...image.topicsByName.keys()].filter((name) =>
          caller.mayQuietly('DESCRIBE', 'TOPIC', name),
        ),
        [],
      ]
    : split(
        request.topics.map(({ name }) => name),
        (name) => caller.may('DESCRIBE', 'TOPIC', name),
      )
  const refused = hidden.map((name) => ({
    errorCode: topicDenied.errorCode,
    name,
    topicId: zeroUuid,
    partitions: [],
  }))
  // An empty list would request all topics.
  if (topics.length === 0) return { response: { topics: refused } }
  return {
    request: { ...request, topics: topics.map((name) => ({ name })) },
    complete: (response) => ({
      ...response,
      topics: [...response.topics.map((topic) => withOperations(topic, caller)), ...refused],
    }),
  }
}

export const createTopics: Guard<'createTopics'> = (request, caller, context) => {
  const mayCreateAll = caller.mayQuietly('CREATE', 'CLUSTER')
  const [allowed, denied] = split(
    request.topics,
    ({ name }) => mayCreateAll || caller.may('CREATE', 'TOPIC', name),
  )
  const [topics, undeliverable] = split(allowed, ({ name, configs }) =>
    mayDeliver(name, configs, caller, context),
  )
  const refused = [
    ...denied.map(({ name }) => ({ name, ...topicDenied })),
    ...undeliverable.map(({ name }) => ({ name, ...targetDenied })),
  ]
  return {
    request: { ...request, topics },
    complete: (response) => ({
      ...response,
      topics: [...response.topics.map((topic) => withoutConfigs(topic, caller)), ...refused],
    }),
  }
}

/** The configs of a new topic are returned only to callers who may describe them (KIP-525). */
function withoutConfigs(topic: ResponseOf<'createTopics'>['topics'][number], caller: Caller) {
  const isCreated = topic.errorCode === errorCodes.NONE
  if (!isCreated || caller.may('DESCRIBE_CONFIGS', 'TOPIC', topic.name)) return topic
  return {
    ...topic,
    topicConfigErrorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  }
}

export const deleteTopics: Guard<'deleteTopics'> = (request, caller, context) => {
  if (caller.mayQuietly('DELETE', 'CLUSTER')) return { request }
  const maySee = (name: string) => caller.mayQuietly('DESCRIBE', 'TOPIC', name)
  // A topic missing here may be known to the controller, which does not check rights: so only
  // topics that the caller may delete are passed on.
  const refusalOf = (name: string) => {
    const isMissing = !context.image.topicsByName.has(name)
    if (isMissing && maySee(name)) {
      return caller.mayQuietly('DELETE', 'TOPIC', name) ? null : unknownTopic
    }
    return caller.may('DELETE', 'TOPIC', name) && maySee(name) ? null : topicDenied
  }
  const refused: ResponseOf<'deleteTopics'>['responses'][number][] = []
  const topicNames = request.topicNames.filter((name) => {
    const refusal = refusalOf(name)
    if (refusal !== null) refused.push({ name, topicId: zeroUuid, ...refusal })
    return refusal === null
  })
  const topics = request.topics.filter(({ name: requested, topicId }) => {
    const name = topicNameOf({ name: requested, topicId }, context)
    const refusal = name === null ? unknownTopicId : refusalOf(name)
    // The name is left out if the caller only sent the id and may not describe the topic.
    const reported = requested ?? (name !== null && maySee(name) ? name : null)
    if (refusal !== null) refused.push({ name: reported, topicId, ...refusal })
    return refusal === null
  })
  return { request: { ...request, topics, topicNames }, complete: adding('responses', refused) }
}

export const createPartitions: Guard<'createPartitions'> = (request, caller) => {
  const [topics, denied] = split(request.topics, ({ name }) => caller.may('ALTER', 'TOPIC', name))
  const refused = denied.map(({ name }) => ({ name, ...topicDenied }))
  return { request: { ...request, topics }, complete: adding('results', refused) }
}

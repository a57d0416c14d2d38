// Guards of APIs that create, change, delete and describe topics. For a topic that the caller may
// not describe, the response does not reveal whether it exists.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { clusterResource, operationsNotRequested } from '../../../access/authorization/acl.ts'
import type { Rights } from '../../../access/authorization/authorizer.ts'
import type { ResponseOf } from '../handlers/handler.ts'
import { mayDeliver, targetDenied } from './delivery-target.ts'
import { type Guard, split, topicNameOf } from './guard.ts'

const topicDenied = failure('TOPIC_AUTHORIZATION_FAILED')
const unknownTopic = failure('UNKNOWN_TOPIC_OR_PARTITION')
const unknownTopicId = failure('UNKNOWN_TOPIC_ID')
const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'

function failure(error: KafkaErrorName) {
  return { errorCode: errorCodes[error], errorMessage: errorByName(error).text }
}

export const metadata: Guard<'metadata'> = (request, rights, context) => {
  const requested = request.topics ?? []
  const [visible, hidden] = split(requested, (topic) => {
    const name = topicNameOf(topic, context)
    return name === null || rights.can('DESCRIBE', 'TOPIC', name)
  })
  const isCreated = request.allowAutoTopicCreation && context.autoCreateTopicsEnable
  const mayCreateAll = rights.quietly.canOnCluster('CREATE')
  const [topics, notCreated] = split(visible, ({ name }) => {
    const isMissing = name !== null && name !== '' && !context.image.topicsByName.has(name)
    if (!isMissing || !isCreated || mayCreateAll) return true
    return rights.can('CREATE', 'TOPIC', name)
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
      ...clusterOperations(response.clusterAuthorizedOperations, rights),
      topics: [
        // In version 0 an empty list requests all topics: the response must not contain them if all
        // requested ones were removed.
        ...(isAll || topics.length > 0 ? response.topics : []).filter((topic) =>
          mayShow(topic, rights),
        ),
        ...refused,
      ].map((topic) => withOperations(topic, rights)),
    }),
  }
}

type TopicMetadata = ResponseOf<'metadata'>['topics'][number]

function mayShow({ name }: TopicMetadata, rights: Rights): boolean {
  return name === null || name === undefined || rights.can('DESCRIBE', 'TOPIC', name)
}

function withOperations<
  T extends {
    readonly name?: string | null | undefined
    readonly topicAuthorizedOperations?: number | undefined
  },
>(topic: T, rights: Rights): T {
  const { name, topicAuthorizedOperations: requested } = topic
  if (
    name === null ||
    name === undefined ||
    requested === undefined ||
    requested === operationsNotRequested
  ) {
    return topic
  }
  return { ...topic, topicAuthorizedOperations: rights.bits(requested, 'TOPIC', name) }
}

/**
 * The response's field of authorized cluster operations, if it was requested: 0 for a caller who
 * may not describe the cluster.
 */
export function clusterOperations(requested: number | undefined, rights: Rights) {
  if (requested === undefined || requested === operationsNotRequested) return {}
  const maySee = rights.canOnCluster('DESCRIBE')
  return {
    clusterAuthorizedOperations: maySee ? rights.bits(requested, 'CLUSTER', clusterResource) : 0,
  }
}

export const describeTopicPartitions: Guard<'describeTopicPartitions'> = (
  request,
  rights,
  { image },
) => {
  const all = request.topics.length === 0
  const [topics, hidden] = all
    ? [
        [...image.topicsByName.keys()].filter((name) =>
          rights.quietly.can('DESCRIBE', 'TOPIC', name),
        ),
        [],
      ]
    : split(
        request.topics.map(({ name }) => name),
        (name) => rights.can('DESCRIBE', 'TOPIC', name),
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
      topics: [...response.topics.map((topic) => withOperations(topic, rights)), ...refused],
    }),
  }
}

export const createTopics: Guard<'createTopics'> = (request, rights, context) => {
  const mayCreateAll = rights.quietly.canOnCluster('CREATE')
  const [allowed, denied] = split(
    request.topics,
    ({ name }) => mayCreateAll || rights.can('CREATE', 'TOPIC', name),
  )
  const [topics, undeliverable] = split(allowed, ({ name, configs }) =>
    mayDeliver(name, configs, rights, context),
  )
  const refused = [
    ...denied.map(({ name }) => ({ name, ...topicDenied })),
    ...undeliverable.map(({ name }) => ({ name, ...targetDenied })),
  ]
  return {
    request: { ...request, topics },
    complete: (response) => ({
      ...response,
      topics: [...response.topics.map((topic) => withoutConfigs(topic, rights)), ...refused],
    }),
  }
}

/** The configs of a new topic are returned only to callers who may describe them (KIP-525). */
function withoutConfigs(topic: ResponseOf<'createTopics'>['topics'][number], rights: Rights) {
  const isCreated = topic.errorCode === errorCodes.NONE
  if (!isCreated || rights.can('DESCRIBE_CONFIGS', 'TOPIC', topic.name)) return topic
  return {
    ...topic,
    topicConfigErrorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  }
}

export const deleteTopics: Guard<'deleteTopics'> = (request, rights, context) => {
  if (rights.quietly.canOnCluster('DELETE')) return { request }
  const maySee = (name: string) => rights.quietly.can('DESCRIBE', 'TOPIC', name)
  // A topic missing here may be known to the controller, which does not check rights: so only
  // topics that the caller may delete are passed on.
  const refusalOf = (name: string) => {
    const isMissing = !context.image.topicsByName.has(name)
    if (isMissing && maySee(name)) {
      return rights.quietly.can('DELETE', 'TOPIC', name) ? null : unknownTopic
    }
    return rights.can('DELETE', 'TOPIC', name) && maySee(name) ? null : topicDenied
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
  return {
    request: { ...request, topics, topicNames },
    complete: (response) => ({ ...response, responses: [...response.responses, ...refused] }),
  }
}

export const createPartitions: Guard<'createPartitions'> = (request, rights) => {
  const [topics, denied] = split(request.topics, ({ name }) => rights.can('ALTER', 'TOPIC', name))
  const refused = denied.map(({ name }) => ({ name, ...topicDenied }))
  return {
    request: { ...request, topics },
    complete: (response) => ({ ...response, results: [...response.results, ...refused] }),
  }
}

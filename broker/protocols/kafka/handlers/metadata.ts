// Metadata (key 3), versions 0-13: the brokers, topics and partition leaders. An empty list of
// topics means all in version 0; from v1 on that is null, and an empty list means none. KIP-516
// topics by id (v12), KIP-430 authorized operations. A missing topic is created if the request and
// auto.create.topics.enable allow it.
// Differs from Kafka: the response contains topics that it created, where Kafka's clients must ask
// again; controllerId is the active controller if that is a broker, too, where Kafka returns any
// broker. The response always has at least one broker, if necessary this one (with none, librdkafka
// 2.10 to 2.16 never reconnects). When a leader has just died, the response waits up to 0.5 s for
// the election; franz-go always waits 25 ms for such news. For 2 s after a broker has failed,
// librdkafka still finds it among the brokers when it asks for a topic with a replica there.

import type { TopicImage } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { operationsNotRequested } from '../../../access/authorization/acl.ts'
import type { InternalTopics } from '../../../config/internal-topics.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { createTopics, implicitWithinMs, withDefaults } from '../../shared/rules/topics.ts'
import { type FencedBrokers, isLibrdkafka } from '../fenced-brokers.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { callerOf, mutationsOf } from './shared/asking.ts'
import { allClusterOperations, allTopicOperations } from './shared/authorized-operations.ts'
import { ListenerView, missingTopicFields, topicFields } from './shared/topic-view.ts'

type Request = RequestOf<'metadata'>
type Topic = ResponseOf<'metadata'>['topics'][number]
type Partition = Topic['partitions'][number]

/** First version with topic ids in requests. */
const topicIdsSince = 12

export const metadata: Handler<'metadata'> = async (request, services, context) => {
  const { apiVersion, listener, connection } = context
  const { topics } = request
  // franz-go asks again only after five seconds, and on a connection where nothing else waits.
  if (connection.client?.name === 'kgo') await services.failovers.afterNews()
  if (services.failovers.ended !== null) await services.failovers.ended
  let image = services.metadata()
  const { internalTopics } = services.config()
  let view = new ListenerView(image, listener, services.nodeId)
  const wantsAll = topics === null || (apiVersion === 0 && topics.length === 0)
  if (wantsAll) {
    const asTopic = topicBuilder(view, internalTopics, request, apiVersion)
    return response(view, request, await mapInTimeSlices([...image.topicsByName.values()], asTopic))
  }
  const formerLeaders = isLibrdkafka(connection.client) ? services.fencedBrokers : null
  const { ids, names } = await requestedTopics(topics)
  if (apiVersion < topicIdsSince && names.has(null)) {
    return response(
      view,
      request,
      topics.map(() => withoutName(errorCodes.INVALID_REQUEST)),
    )
  }
  // If an id is given, names are ignored.
  if (ids.size > 0 && apiVersion >= topicIdsSince) {
    const asTopic = topicBuilder(view, internalTopics, request, apiVersion)
    const found = await mapInTimeSlices([...ids], (id) => {
      const topic = image.topicsById.get(id)
      return topic === undefined ? withoutName(errorCodes.UNKNOWN_TOPIC_ID, id) : asTopic(topic)
    })
    return response(view, request, found, formerLeaders)
  }
  const refused = await createMissing(services, context, request, names)
  if (refused !== null) {
    image = services.metadata()
    view = new ListenerView(image, listener, services.nodeId)
  }
  const asTopic = topicBuilder(view, internalTopics, request, apiVersion)
  const found = await mapInTimeSlices([...names], (name) => {
    if (name === null) return withoutName(errorCodes.INVALID_REQUEST)
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) return asTopic(topic)
    const row = missing(name, request, internalTopics)
    return refused?.has(name) ? { ...row, errorCode: errorCodes.POLICY_VIOLATION } : row
  })
  return response(view, request, found, formerLeaders)
}

/** The distinct ids and names. */
async function requestedTopics(topics: NonNullable<Request['topics']>) {
  const [ids, names] = [new Set<string>(), new Set<string | null>()]
  await mapInTimeSlices(topics, ({ name, topicId }) => {
    if (topicId !== zeroUuid) ids.add(topicId)
    names.add(name)
  })
  return { ids, names }
}

function response(
  view: ListenerView,
  request: Request,
  topics: Topic[],
  formerLeaders: FencedBrokers | null = null,
): ResponseOf<'metadata'> {
  const hasReplica = (id: number) =>
    topics.some(({ partitions }) => partitions.some((one) => one.replicaNodes.includes(id)))
  const fenced = view.fencedBrokers(formerLeaders?.recent().filter(hasReplica) ?? [])
  return {
    brokers: [...view.aliveBrokers(), ...fenced].map(({ broker, endpoint }) => ({
      nodeId: broker.id,
      host: endpoint.host,
      port: endpoint.port,
      rack: broker.rack,
    })),
    clusterId: view.image.clusterId,
    controllerId: view.controllerId(),
    topics,
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? allClusterOperations
      : operationsNotRequested,
  }
}

function topicBuilder(
  view: ListenerView,
  internalTopics: InternalTopics,
  request: Request,
  apiVersion: number,
): (topic: TopicImage) => Topic {
  const topicAuthorizedOperations = topicOperations(request)
  const partition =
    apiVersion === 0 ? firstVersionPartition(view) : partitionBuilder(view, apiVersion)
  return (topic) => ({
    ...topicFields(topic, internalTopics),
    partitions: topic.partitions.map(partition),
    topicAuthorizedOperations,
  })
}

/** Before version 6, a leader without this listener is reported as missing (KIP-302). */
function partitionBuilder(view: ListenerView, apiVersion: number) {
  return (image: TopicImage['partitions'][number]): Partition => {
    const partition = view.partition(image)
    return apiVersion < 6 && partition.errorCode === errorCodes.LISTENER_NOT_FOUND
      ? { ...partition, errorCode: errorCodes.LEADER_NOT_AVAILABLE }
      : partition
  }
}

/** Version 0 lists only live brokers, with an error if some are left out. */
function firstVersionPartition(view: ListenerView) {
  const build = partitionBuilder(view, 0)
  return (image: TopicImage['partitions'][number]): Partition => {
    const partition = build(image)
    const replicaNodes = view.alive(image.replicas)
    const isrNodes = view.alive(image.isr)
    const incomplete =
      replicaNodes.length < image.replicas.length || isrNodes.length < image.isr.length
    const errorCode =
      partition.errorCode === errorCodes.NONE && incomplete
        ? errorCodes.REPLICA_NOT_AVAILABLE
        : partition.errorCode
    return { ...partition, errorCode, replicaNodes, isrNodes }
  }
}

function topicOperations(request: Request): number {
  return request.includeTopicAuthorizedOperations ? allTopicOperations : operationsNotRequested
}

function missing(name: string, request: Request, internalTopics: InternalTopics): Topic {
  return {
    ...missingTopicFields(name, internalTopics),
    partitions: [],
    topicAuthorizedOperations: topicOperations(request),
  }
}

/** Only versions with topic ids in requests may leave out the name; others use an empty one. */
function withoutName(errorCode: number, topicId = zeroUuid): Topic {
  const name = topicId === zeroUuid ? '' : null
  return { errorCode, name, topicId, isInternal: false, partitions: [] }
}

/** Creates missing topics, and returns those that do not fit; null if none was to be created. */
async function createMissing(
  services: Services,
  context: RequestContext,
  request: Request,
  names: ReadonlySet<string | null>,
): Promise<ReadonlySet<string> | null> {
  if (!request.allowAutoTopicCreation || !services.config().autoCreateTopicsEnable) return null
  const { topicsByName } = services.metadata()
  const creatable = [...names].filter(
    (name): name is string =>
      name !== null && !topicsByName.has(name) && topicNameProblem(name) === null,
  )
  if (creatable.length === 0) return null
  // If that fails, the client's next request tries again.
  const results = await createTopics(
    services,
    creatable.map((name) => withDefaults(services, { name })),
    {
      caller: callerOf(services, context, 'Metadata'),
      mutations: mutationsOf(services, context),
      timeoutMs: implicitWithinMs,
    },
  )
  // After some were created, the others may only have been too many for one request.
  const isFinal = results.every(({ error }) => error === 'POLICY_VIOLATION')
  return new Set(isFinal ? creatable : [])
}

// OffsetCommit (key 8), versions 2-10: commits offsets of a group; returns when they are durable.
// Metadata of at most offset.metadata.max.bytes. KIP-320 leader epochs (v6), KIP-345 static members
// (v7), KIP-848 member epochs (v9), topic ids (v10). A group with members needs a generation.
// Differs from Kafka: a request may have at most 50,000 partitions, and their number times the
// bytes of the group id may be at most 16 MiB (UNKNOWN_SERVER_ERROR); new groups and offsets beyond
// half of a node's heap get COORDINATOR_NOT_AVAILABLE. If the broker has seen a topic deleted and
// created again, a leader epoch that the new partition has not reached is stored as -1, because the
// consumer would wait for it for ever.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { withoutStaleEpochs } from './shared/stale-epochs.ts'

type RequestedTopic = RequestOf<'offsetCommit'>['topics'][number]
type ResponseTopic = ResponseOf<'offsetCommit'>['topics'][number]

const topicIdsSince = 10

export const offsetCommit: Handler<'offsetCommit'> = async (request, services, context) => {
  const image = services.metadata()
  const usesIds = context.apiVersion >= topicIdsSince
  const topics: RequestedTopic[] = []
  const refused = new Map<RequestedTopic, ResponseTopic>()
  for (const requested of request.topics) {
    const topic = topicOf(requested, image, usesIds)
    const { existing, response: reply } = sort(requested, topic, usesIds)
    if (reply.partitions.length > 0) refused.set(requested, reply)
    if (topic === undefined || existing.length === 0) continue
    const partitions = withoutStaleEpochs(existing, topic, services)
    topics.push({ name: topic.name, topicId: topic.id, partitions })
  }
  if (topics.length === 0) return { topics: [...refused.values()] }
  const response = await services.groups.commitOffsets({ ...request, topics }, context)
  return { topics: merged([...refused.values(), ...response.topics], usesIds) }
}

function topicOf(
  { name, topicId }: RequestedTopic,
  image: MetadataImage,
  usesIds: boolean,
): TopicImage | undefined {
  return usesIds ? image.topicsById.get(topicId) : image.topicsByName.get(name)
}

/** Separates existing partitions from the errors for missing ones. */
function sort(requested: RequestedTopic, topic: TopicImage | undefined, usesIds: boolean) {
  const unknownTopic = usesIds ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  const errorCode = topic === undefined ? unknownTopic : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  const exists = ({ partitionIndex }: { partitionIndex: number }) =>
    topic?.partitions[partitionIndex] !== undefined
  const existing = requested.partitions.filter(exists)
  const missing = requested.partitions.filter((partition) => !exists(partition))
  const response: ResponseTopic = {
    name: requested.name,
    topicId: requested.topicId,
    partitions: missing.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  }
  return { existing, response }
}

/** Merges rows of the same topic, keeping the order; a request may have 50,000 for one topic. */
function merged(topics: readonly ResponseTopic[], usesIds: boolean): ResponseTopic[] {
  const rows = Map.groupBy(topics, ({ topicId, name }) => (usesIds ? topicId : name))
  return Array.from(rows.values(), (same) => ({
    ...same[0],
    partitions: same.flatMap(({ partitions }) => partitions),
  }))
}

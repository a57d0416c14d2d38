// DescribeTopicPartitions (key 75), version 0: partitions with eligible leader replicas (KIP-966),
// ordered by topic name, in pages. A page has the requested number of partitions, at most
// max.request.partition.size.limit; the cursor is the start of the next page.
// Differs from Kafka: nothing known.

import type { TopicImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { InternalTopics } from '../../../config/internal-topics.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { allTopicOperations } from './shared/authorized-operations.ts'
import { ListenerView, missingTopicFields, topicFields } from './shared/topic-view.ts'

type Request = RequestOf<'describeTopicPartitions'>
type Response = ResponseOf<'describeTopicPartitions'>
type Topic = Response['topics'][number]

export const describeTopicPartitions: Handler<'describeTopicPartitions'> = (
  request,
  services,
  { listener },
) => {
  const image = services.metadata()
  const { cursor } = request
  const wantsAll = request.topics.length === 0
  const requested = wantsAll ? image.topicsByName.keys() : request.topics.map(({ name }) => name)
  const names = [...new Set(requested)].filter((name) => name >= (cursor?.topicName ?? '')).sort()
  if (isBadCursor(request, names)) return refused(request)

  const view = new ListenerView(image, listener, services.nodeId)
  const { internalTopics } = services.config()
  const page: Topic[] = []
  let room = pageSize(request, services.config().maxRequestPartitionSizeLimit)
  for (const topicName of names) {
    if (room === 0) return { topics: page, nextCursor: { topicName, partitionIndex: 0 } }
    const topic = image.topicsByName.get(topicName)
    if (topic === undefined) {
      if (!wantsAll) page.push(missing(topicName, internalTopics))
      continue
    }
    const first = topicName === cursor?.topicName ? cursor.partitionIndex : 0
    const partitions = partitionsOf(view, topic, first, room)
    const fields = topicFields(topic, internalTopics)
    page.push({ ...fields, partitions, topicAuthorizedOperations: allTopicOperations })
    const next = first + partitions.length
    if (next < topic.partitions.length) {
      return { topics: page, nextCursor: { topicName, partitionIndex: next } }
    }
    room -= partitions.length
  }
  return { topics: page, nextCursor: null }
}

function pageSize({ responsePartitionLimit }: Request, limit: number): number {
  return Math.max(1, Math.min(limit, responsePartitionLimit))
}

/** The cursor must be in one of the requested topics. */
function isBadCursor({ topics, cursor }: Request, names: readonly string[]): boolean {
  if (cursor === null) return false
  return cursor.partitionIndex < 0 || (topics.length > 0 && !names.includes(cursor.topicName))
}

function refused({ topics }: Request): Response {
  return {
    topics: topics.map(({ name }) => ({
      errorCode: errorCodes.INVALID_REQUEST,
      name,
      topicId: zeroUuid,
      partitions: [],
    })),
  }
}

function missing(name: string, internalTopics: InternalTopics): Topic {
  return {
    ...missingTopicFields(name, internalTopics),
    partitions: [],
    topicAuthorizedOperations: allTopicOperations,
  }
}

function partitionsOf(view: ListenerView, topic: TopicImage, first: number, countMax: number) {
  return topic.partitions.slice(first, first + countMax).map((image) => ({
    ...view.partition(image),
    // A missing leader is reported as leader -1; Kafka returns no error here.
    errorCode: errorCodes.NONE,
    eligibleLeaderReplicas: image.elr,
    lastKnownElr: image.lastKnownElr,
  }))
}

// DeleteTopics (key 20), versions 1-6: deletes topics by name, from version 6 on also by id
// (KIP-516).
// Differs from Kafka: internal topics are refused with INVALID_REQUEST, where Kafka leaves that to
// its own tool; controller_mutation_rate (KIP-599) applies per broker, not at the controller.

import { isMirrored, type MetadataImage } from '@samsa/controller/image'
import type { DeleteTopicResult, Outcome, TopicReference } from '@samsa/controller/requests'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { InternalTopics } from '../../../config/internal-topics.ts'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Mutations } from '../../shared/rules/quota.ts'
import type { Handler, RequestOf } from './handler.ts'
import { mutationsOf } from './shared/asking.ts'
import { atMostTwice } from './shared/distinct.ts'

type RequestedTopic = RequestOf<'deleteTopics'>['topics'][number]

/** First version with TOPIC_DELETION_DISABLED. */
const deletionDisabledSince = 3
/** First version with THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 5

export const deleteTopics: Handler<'deleteTopics'> = async (request, services, context) => {
  const requested = [
    ...request.topics,
    ...request.topicNames.map((name): RequestedTopic => ({ name, topicId: zeroUuid })),
  ]
  if (!services.config().deleteTopicEnable) {
    const error =
      context.apiVersion < deletionDisabledSince ? 'INVALID_REQUEST' : 'TOPIC_DELETION_DISABLED'
    const disabled: Outcome = { error, message: 'Topic deletion is disabled.' }
    return { responses: requested.map((topic) => response({ ...topic, ...disabled })) }
  }
  const image = services.metadata()
  const quota = mutationsOf(services, context, strictSince)
  const refused: DeleteTopicResult[] = []
  const references: TopicReference[] = []
  const deadlineMs = services.clock.monotonicMs() + request.timeoutMs / 2
  const unfilled = ({ name, topicId }: RequestedTopic) =>
    services.fillTable(
      name ?? image.topicsById.get(topicId)?.name ?? '',
      deadlineMs - services.clock.monotonicMs(),
    )
  for (const topic of await atMostTwice(requested, ({ name, topicId }) => name ?? topicId)) {
    const outcome =
      refusal(image, topic, services.config().internalTopics) ??
      exceeded(image, topic, quota) ??
      (await unfilled(topic))
    if (outcome === null) references.push(reference(topic))
    else refused.push({ ...topic, ...outcome })
  }
  const answered = await callController(services, request.timeoutMs, () =>
    services.controller.deleteTopics({ topics: references }),
  )
  const results =
    answered.type === 'response'
      ? answered.response
      : references.map(({ name, topicId }) => ({
          name,
          topicId: topicId ?? zeroUuid,
          ...answered.outcome,
        }))
  const responses = [...refused, ...results].map(response)
  return { throttleTimeMs: quota.throttleTimeMs, responses }
}

function exceeded(image: MetadataImage, topic: RequestedTopic, quota: Mutations): Outcome | null {
  const { name, topicId } = topic
  const found = name === null ? image.topicsById.get(topicId) : image.topicsByName.get(name)
  return quota.refusal(found?.partitions.length ?? 0)
}

function refusal(
  image: MetadataImage,
  { name, topicId }: RequestedTopic,
  internalTopics: InternalTopics,
): Outcome | null {
  const byId = topicId !== zeroUuid
  if (name === null && !byId) {
    return { error: 'INVALID_REQUEST', message: 'Neither topic name nor id were specified.' }
  }
  if (name !== null && byId) {
    return {
      error: 'INVALID_REQUEST',
      message: 'You may not specify both topic name and topic id.',
    }
  }
  const topicName = name ?? image.topicsById.get(topicId)?.name
  if (topicName === undefined || !internalTopics.has(topicName)) return null
  // Deleting is the way to mirror a topic anew.
  if (isMirrored(image, topicName)) return null
  return { error: 'INVALID_REQUEST', message: `Topic ${topicName} is internal and stays.` }
}

function reference({ name, topicId }: RequestedTopic): TopicReference {
  return name === null ? { name, topicId } : { name, topicId: null }
}

function response(result: DeleteTopicResult) {
  const { name, topicId } = result
  return { name, topicId, ...errorFields(result) }
}

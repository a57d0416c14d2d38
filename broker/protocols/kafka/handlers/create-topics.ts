// CreateTopics (key 19), versions 2-7: creates topics, or only validates the request
// (validateOnly). KIP-464 defaults by -1 (v4), KIP-525 the new topic's configs (v5), KIP-516 its id
// (v7).
// Differs from Kafka: create.topic.policy.class.name is not supported; controller_mutation_rate
// (KIP-599) applies per broker, not at the controller.

import type { CreateTopicResult } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { describeTopic } from '../../../config/describe.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { atMostTwice } from './shared/distinct.ts'
import { MutationQuota, quotaExceeded } from './shared/mutation-quota.ts'

type Topic = ResponseOf<'createTopics'>['topics'][number]

/** First version with THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 6

export const createTopics: Handler<'createTopics'> = async (request, services, context) => {
  const { validateOnly, timeoutMs } = request
  const quota = new MutationQuota(services, context, strictSince)
  const config = services.config()
  const exists = (name: string) => services.metadata().topicsByName.has(name)
  const topics: typeof request.topics = []
  const refused: Topic[] = []
  const paid = new Map<string, number>()
  for (const topic of await atMostTwice(request.topics, ({ name }) => name)) {
    const partitions = validateOnly || exists(topic.name) ? 0 : partitionsOf(topic, config)
    paid.set(topic.name, partitions)
    if (quota.allows(partitions)) topics.push(topic)
    else refused.push({ name: topic.name, topicId: zeroUuid, ...errorFields(quotaExceeded) })
  }
  const reply = await callController(services, timeoutMs, () =>
    services.controller.createTopics({ topics, validateOnly }),
  )
  if (reply.type === 'refused') {
    const fields = errorFields(reply.outcome)
    const failed = topics.map(({ name }) => ({ name, topicId: zeroUuid, ...fields }))
    return { throttleTimeMs: quota.throttleTimeMs, topics: [...failed, ...refused] }
  }
  for (const { name, error } of reply.response) {
    if (error !== 'NONE') quota.refund(paid.get(name) ?? 0)
  }
  const response = await mapInTimeSlices(reply.response, (result) => topicOf(result, config))
  return { throttleTimeMs: quota.throttleTimeMs, topics: [...response, ...refused] }
}

function partitionsOf(
  { assignments, numPartitions }: RequestOf<'createTopics'>['topics'][number],
  config: BrokerConfig,
): number {
  if (assignments.length > 0) return assignments.length
  return numPartitions === -1 ? config.numPartitions : numPartitions
}

function topicOf(result: CreateTopicResult, config: BrokerConfig): Topic {
  const { name, topicId, numPartitions, replicationFactor } = result
  const failed = result.error !== 'NONE'
  return {
    name,
    topicId,
    ...errorFields(result),
    topicConfigErrorCode: errorCodes.NONE,
    numPartitions,
    replicationFactor,
    configs: failed ? [] : configsOf(result, config),
  }
}

function configsOf({ configs }: CreateTopicResult, config: BrokerConfig) {
  return describeTopic(config, configs).map((row) => ({
    name: row.name,
    value: row.value,
    readOnly: row.readOnly,
    configSource: row.source,
    isSensitive: row.isSensitive,
  }))
}

// CreateTopics (key 19), versions 2-7: creates topics, or only validates the request
// (validateOnly). KIP-464 defaults by -1 (v4), KIP-525 the new topic's configs (v5), KIP-516 its id
// (v7).
// Differs from Kafka: create.topic.policy.class.name is not supported; controller_mutation_rate
// (KIP-599) applies per broker, not at the controller. A topic that does not fit into a node's
// memory is refused with POLICY_VIOLATION.

import type { CreateTopicResult } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { describeTopic } from '../../../config/describe.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { errorFields } from '../../shared/call-controller.ts'
import { createTopics as create } from '../../shared/rules/topics.ts'
import type { Handler, ResponseOf } from './handler.ts'
import { callerOf, mutationsOf } from './shared/asking.ts'
import { atMostTwice } from './shared/distinct.ts'

type Topic = ResponseOf<'createTopics'>['topics'][number]

/** First version with THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 6

export const createTopics: Handler<'createTopics'> = async (request, services, context) => {
  const { validateOnly, timeoutMs } = request
  const caller = callerOf(services, context, 'CreateTopics')
  const mutations = mutationsOf(services, context, strictSince)
  const topics = await atMostTwice(request.topics, ({ name }) => name)
  const results = await create(services, topics, { caller, mutations, timeoutMs, validateOnly })
  const config = services.config()
  const response = await mapInTimeSlices(results, (result) => topicOf(result, config))
  return { throttleTimeMs: mutations.throttleTimeMs, topics: response }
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

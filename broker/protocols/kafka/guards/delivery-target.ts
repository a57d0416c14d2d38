// Two topic configs make the brokers write to another topic: delivery.target and
// delivery.questions.topic (docs/guides/delayed-messages.md). Setting one to a new value requires
// WRITE on the topic that it names. queue.schedules requires WRITE on its own topic.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { deliveryTargetConfigs, topicWrittenBy } from '../../../access/authorization/acl.ts'
import { namesAuthor } from '../../shared/rules/appends.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import type { GuardContext } from './guard.ts'

interface RequestedConfig {
  readonly name: string
  readonly value: string | null
}

/** Whether the caller may set these configs of the topic, as far as its target is concerned. */
export function mayDeliver(
  topic: string,
  configs: readonly RequestedConfig[],
  caller: Caller,
  { image, internalTopics }: GuardContext,
): boolean {
  const before = image.configs.get(`topic:${topic}`)
  return configs.every(({ name, value }) => {
    if (value === before?.get(name)) return true
    if (namesAuthor({ name, value }) && !caller.may('ALTER', 'CLUSTER')) return false
    const target = topicWrittenBy(topic, { name, value }, internalTopics)
    return target === null || caller.may('WRITE', 'TOPIC', target)
  })
}

export const targetDenied = {
  errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  errorMessage:
    `${deliveryTargetConfigs.join(' and ')} need WRITE on the topic that they name, ` +
    'and queue.schedules on its own topic, with ALTER on the cluster for amqp.user-id',
}

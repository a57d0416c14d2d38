// What the configs of a group say about the consumers that it is for. Pure.

import { configOverrides } from '@samsa/controller/image'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { deadLetterPrefix, topicNameOf } from '../messages/names.ts'

export const modeKey = 'rocketmq.consume.mode'
export const deadLettersKey = 'errors.deadletterqueue.topic.name'

type Metadata = Pick<BrokerServices, 'metadata'>

/** Whether the remoting consumers that let the broker choose are told to POP. */
export function isPopGroup({ metadata }: Metadata, group: string): boolean {
  return configOverrides(metadata(), 'group', group).get(modeKey) === 'pop'
}

/** Whether RocketMQ's consumers have set the share group up, and no other protocol's. */
export function isOwnShareGroup({ metadata }: Metadata, group: string): boolean {
  const named = configOverrides(metadata(), 'group', group).get(deadLettersKey)
  return named === topicNameOf(deadLetterPrefix + group)
}

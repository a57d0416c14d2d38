// Creates the internal topic in which the messages of delayed exchanges wait.

import type { Controller } from '@samsa/controller/controller'
import { delayedTopic } from '@samsa/controller/topic-names'
import { firstCopies } from '../../../config/internal-topics.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { delayMsMax } from './limits.ts'

export const delayedGroup = `${delayedTopic}.queue`

const mebibyte = 1024 * 1024

export async function createDelayedTopic(options: {
  readonly controller: Pick<Controller, 'image' | 'createTopics'>
  readonly replicationFactor: number
}): Promise<void> {
  const { controller } = options
  const replicationFactor = firstCopies(options.replicationFactor, controller.image())
  const configs = {
    'cleanup.policy': 'delete',
    'compression.type': 'producer',
    'delivery.delay.max.ms': delayMsMax,
    'max.message.bytes': 18 * mebibyte,
    'queue.enable': true,
    'queue.groups': delayedGroup,
    // Records that still wait are copied forward when their segment is that old.
    'retention.ms': 3_600_000,
    'segment.bytes': 64 * mebibyte,
    'unclean.leader.election.enable': false,
    ...(replicationFactor === 1 && { 'flush.messages': 1 }),
  }
  const topic = {
    name: delayedTopic,
    numPartitions: 1,
    replicationFactor,
    assignments: [],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  }
  const [result] = await controller.createTopics({ topics: [topic], validateOnly: false })
  if (result === undefined || result.error === 'NONE' || result.error === 'TOPIC_ALREADY_EXISTS')
    return
  throw new BrokerError(result.error, result.message ?? result.error)
}

// Connects the share groups of queues to the coordinators of a broker.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { tryOwnTopic } from '../protocols/shared/rules/topics.ts'
import type { QueueGroupsOptions } from '../queues/share-groups/queue-groups.ts'
import { systemTimers as timers } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'

export function queueGroupsOptions(parts: BrokerParts): QueueGroupsOptions {
  const { image, client, calls, config } = parts
  const { groups, shareState } = parts.coordinators
  const services = { config: () => config.broker, metadata: image, controller: client, timers }
  const createOffsetsTopic = () => tryOwnTopic(services, offsetsTopic)
  return {
    image,
    client,
    calls,
    groups,
    persister: shareState.persister,
    createOffsetsTopic,
    timers,
  }
}

// The topics of RocketMQ's clients, and the configs that delays and transactional messages need.

import type { TopicImage } from '@samsa/controller/image'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import { type Configs, durableTopic } from '../../../protocols/shared/queue-topics.ts'
import type { WantedTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { checksMax } from '../limits.ts'
import { deadLetterPrefix, groupOfRetries, topicNameOf } from '../messages/names.ts'
import { Waiters } from '../waiters.ts'

/** Properties take more room as headers. */
const messageBytesMax = bodyBytesMax + 512 * 1024

export class Topics {
  /** Woken by each change of the metadata. */
  readonly changes: Waiters
  readonly #services: BrokerServices

  constructor(services: BrokerServices) {
    this.#services = services
    this.changes = new Waiters(services.timers)
  }

  /** By RocketMQ's name, as in all methods here. */
  find(name: string): TopicImage | undefined {
    return this.#services.metadata().topicsByName.get(topicNameOf(name))
  }

  wanted(name: string, numPartitions: number): WantedTopic {
    const settings = durableTopic(this.#services, this.#configsOf(name))
    return { name: topicNameOf(name), numPartitions, ...settings }
  }

  /** Refuses a topic that would deliver a delayed message at once. */
  requireDelays({ name }: TopicImage): void {
    if (this.#services.topicConfig(name).holdsRecords) return
    const fix = 'set its config queue.enable=true'
    refuse('MESSAGE_ILLEGAL', `the topic ${name} takes no delayed messages: ${fix}`)
  }

  #configsOf(name: string): Configs {
    const { maxMessageBytes } = this.#services.topicConfig(topicNameOf(name))
    const size = { 'max.message.bytes': Math.max(messageBytesMax, maxMessageBytes) }
    if (name.startsWith(deadLetterPrefix)) {
      return { ...size, 'errors.deadletterqueue.group.enable': true }
    }
    const delays = { ...size, 'queue.enable': true }
    if (groupOfRetries(name) !== null) return delays
    return {
      ...delays,
      'delivery.questions.topic': rocketMqChecksTopic,
      'delivery.questions.max': checksMax,
    }
  }
}

// The topics of RocketMQ's clients, and the configs that delays and transactional messages need.

import { type ConfigOverrides, configOverrides, type TopicImage } from '@samsa/controller/image'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import { type Configs, durableTopic } from '../../../config/queues.ts'
import type { Caller } from '../../../protocols/shared/rules/caller.ts'
import { enableQueues } from '../../../protocols/shared/rules/queues.ts'
import type { WantedTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { Waiters } from '../../../runtime/pause.ts'
import { checksMax } from '../limits.ts'
import { deadLetterPrefix, groupOfRetries, topicNameOf } from '../messages/names.ts'

/** Properties take more room as headers. */
const messageBytesMax = bodyBytesMax + 512 * 1024

export class Topics {
  /** Woken by each change of the metadata. */
  readonly changes: Waiters
  readonly #services: BrokerServices
  /** The configs of topics that their leaders are known to have. */
  readonly #atLeaders = new WeakSet<ConfigOverrides>()

  constructor(services: BrokerServices) {
    this.#services = services
    this.changes = new Waiters(services.timers)
  }

  /** By RocketMQ's name, as in all methods here. */
  find(name: string): TopicImage | undefined {
    return this.#services.metadata().topicsByName.get(topicNameOf(name))
  }

  wanted(name: string, numPartitions: number): WantedTopic {
    const { metadata, config } = this.#services
    const settings = durableTopic(metadata(), config(), this.#configsOf(name))
    // An acknowledgement means two replicas, or with only one its disk.
    if (settings.replicationFactor === 1)
      settings.configs.push({ name: 'flush.messages', value: '1' })
    return { name: topicNameOf(name), numPartitions, ...settings }
  }

  /**
   * Every topic of RocketMQ takes delayed messages, so the right to send one suffices. A leader
   * that does not know the config yet would deliver the message at once.
   */
  async allowDelays(caller: Caller, { name }: TopicImage): Promise<void> {
    const services = this.#services
    const { holdsRecords, cleanupPolicy } = services.topicConfig(name)
    if (cleanupPolicy.compact) {
      refuse('MESSAGE_ILLEGAL', `the topic ${name} is compacted, and takes no delayed messages`)
    }
    if (!holdsRecords) await enableQueues(services, caller, name)
    const configs = configOverrides(services.metadata(), 'topic', name)
    if (this.#atLeaders.has(configs)) return
    const error = await services.queueReplicas.catchUp(name)
    if (error !== null) refuse('SERVICE_NOT_AVAILABLE', `a leader of ${name} does not answer`)
    this.#atLeaders.add(configs)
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

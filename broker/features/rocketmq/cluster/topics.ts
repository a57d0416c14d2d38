// The topics of RocketMQ's clients, and the configs that delays and transactional messages need.

import { type ConfigOverrides, configOverrides, type TopicImage } from '@samsa/controller/image'
import { rocketMqChecksTopic, rocketMqPermissionConfig } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { type Configs, durableTopic } from '../../../config/queues.ts'
import type { Caller } from '../../../protocols/shared/rules/caller.ts'
import { enableQueues } from '../../../protocols/shared/rules/queues.ts'
import type { WantedTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { Waiters } from '../../../runtime/pause.ts'
import { checksMax, recordBytesMax } from '../limits.ts'
import { deadLetterPrefix, groupOfRetries, topicNameOf } from '../messages/names.ts'

/** The bits of RocketMQ's `perm`. */
export const permissions = { read: 4, write: 2, both: 6 } as const
/** The values of the topic's config, by `perm`. */
export const permissionNames: ReadonlyMap<number, string> = new Map([
  [0, 'none'],
  [permissions.write, 'write'],
  [permissions.read, 'read'],
  [permissions.both, 'read-write'],
])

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

  permOf(name: string): number {
    const configs = configOverrides(this.#services.metadata(), 'topic', topicNameOf(name))
    const set = configs.get(rocketMqPermissionConfig)?.trim()
    if (set === undefined) return permissions.both
    return [...permissionNames].find(([, one]) => one === set)?.[0] ?? permissions.both
  }

  /** Throws a RocketMqError if the topic's `perm` forbids it. */
  demand(use: 'read' | 'write', name: string): void {
    const perm = this.permOf(name)
    if ((perm & permissions[use]) !== 0) return
    const forbidden = use === 'read' ? 'consuming' : 'sending'
    refuse(
      'NO_PERMISSION',
      `${name} has the perm ${perm}, so ${forbidden} is forbidden: see updateTopicPerm`,
    )
  }

  wanted(name: string, numPartitions: number): WantedTopic {
    const { metadata, config } = this.#services
    const settings = durableTopic(metadata(), config(), this.#configsOf(name))
    // With no second replica to keep a message, it is synced to the disk before it is acknowledged.
    if (settings.replicationFactor === 1)
      settings.configs.push({ name: 'flush.messages', value: '1' })
    return { name: topicNameOf(name), numPartitions, ...settings }
  }

  /**
   * Sets `queue.enable` if the topic lacks it. In RocketMQ every topic takes delayed messages, so
   * the right to send suffices. Then waits until the leaders know the config, because a leader
   * without it would deliver the message at once.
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
    const size = { 'max.message.bytes': Math.max(recordBytesMax, maxMessageBytes) }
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

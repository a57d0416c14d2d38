// Moves a group between its two kinds, at its coordinator: consumers that pull have offsets, and
// gRPC and POP consumers have a share group. A move never skips a message that is not finished, at
// whichever step it fails. Keeps no state: call it for one request of a group at a time.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { ToShare } from '../../../coordinator/group/events.ts'
import { anyLeader } from '../../../protocols/shared/share-lags.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { QueueOffset } from '../calls.ts'
import { movedQueuesAtOnce } from '../limits.ts'
import type { Queue } from '../messages/locator.ts'
import { retryPrefix, topicNameOf } from '../messages/names.ts'
import { isOwnShareGroup } from '../share-groups/kind.ts'
import type { Uses } from '../share-groups/uses.ts'
import { caller, foreverMs, assignorName as protocol } from './member.ts'
import { carryUnfinished, type ShareState, type UnfinishedOptions } from './unfinished.ts'

export interface MovesOptions extends UnfinishedOptions {
  readonly uses: Pick<Uses, 'isUsedAnywhere'>
}

/** Epochs count the seconds since 2025, so a move fences the leaders of any earlier state. */
const epochZeroMs = Date.UTC(2025, 0)

export class Moves {
  readonly #group: string
  readonly #options: MovesOptions

  constructor(group: string, options: MovesOptions) {
    this.#group = group
    this.#options = options
  }

  /** The queues in which the share group has a state. Null unless it is a share group. */
  async sharedQueues(): Promise<Queue[] | null> {
    const { groups, metadata } = this.#options.services
    const state = await groups.shareState(this.#group, caller())
    if (state === 'GROUP_ID_NOT_FOUND') return null
    if (typeof state === 'string') throw this.#failure(state)
    return [...state].flatMap(([topicId, { partitions }]) => {
      const topic = metadata().topicsById.get(topicId)
      return topic === undefined
        ? []
        : Array.from(partitions, (partition) => ({ topic, partition }))
    })
  }

  /** Of the first unfinished message in each queue. */
  async startOffsets(queues: readonly Queue[]): Promise<QueueOffset[]> {
    return await this.#offsets(queues, (_, { startOffset }) => Promise.resolve(startOffset))
  }

  checkShareable(): Promise<void> {
    return this.#share(null)
  }

  async toShareGroup(committed: readonly QueueOffset[]): Promise<void> {
    const { metadata, sharePersister, clock } = this.#options.services
    const topics = new Map<string, { name: string; partitions: Set<number> }>()
    const epoch = Math.max(1, Math.floor((clock.nowMs() - epochZeroMs) / 1000))
    const begin = async ({ topic: name, partition, offset }: QueueOffset) => {
      const topic = metadata().topicsByName.get(name)
      if (topic?.partitions[partition] === undefined || offset < 0) return
      const key = this.#keyOf({ topic, partition })
      const error = await sharePersister.initialize(key, { stateEpoch: epoch, startOffset: offset })
      if (error !== null) throw this.#failure(error)
      const { partitions } = topics.get(topic.id) ?? { partitions: new Set<number>() }
      topics.set(topic.id, { name, partitions: partitions.add(partition) })
    }
    await forEachLimited(committed, movedQueuesAtOnce, begin)
    await this.#share({ epoch, topics })
  }

  async #share(states: ToShare['states']): Promise<void> {
    const to = { type: 'share', protocol, states } as const
    const error = await this.#options.services.groups.changeKind(this.#group, to, caller())
    // The member of a former coordinator stays until its session ends.
    if (error === 'NON_EMPTY_GROUP') throw this.pulled()
    if (error === 'INCONSISTENT_GROUP_PROTOCOL') throw this.#foreign()
    if (error !== 'NONE' && error !== 'GROUP_ID_NOT_FOUND') throw this.#failure(error)
  }

  /** `subscribed` are the topics of the consumers that want to pull. */
  async toOffsets(queues: readonly Queue[], subscribed: readonly string[]): Promise<void> {
    const { services, uses, topics } = this.#options
    const group = this.#group
    const [described] = await services.groups.describeGroups('share', [group], caller())
    const isNamed = services.metadata().queuesByGroup.has(group)
    if (described?.members?.length || isNamed || !isOwnShareGroup(services, group))
      throw this.#foreign()
    if (await uses.isUsedAnywhere(group)) throw this.received()
    const retries = topicNameOf(retryPrefix + group)
    // Unfinished messages become retries only if the consumers read those, which a lite pull
    // consumer does not, and if the group has no order that later messages would break.
    const mayCarry =
      subscribed.includes(retries) && !services.sharePartitions.settingsOf(group).isOrdered
    const offsets = await this.#offsets(queues, async (queue, state) =>
      mayCarry ? await carryUnfinished(this.#options, { group, queue, state }) : state.startOffset,
    )
    // A consumer that starts at a time would begin at the end of its retries.
    if (topics.find(retryPrefix + group) && !offsets.some(({ topic }) => topic === retries)) {
      offsets.push({ topic: retries, partition: 0, offset: 0 })
    }
    const to = { type: 'classic', offsets, retentionMs: foreverMs } as const
    const error = await services.groups.changeKind(group, to, caller())
    if (error === 'INCONSISTENT_GROUP_PROTOCOL') throw this.#foreign()
    if (error !== 'NONE') throw this.#failure(error)
    // A state that stays is replaced by the next move.
    await forEachLimited(queues, movedQueuesAtOnce, async (queue) => {
      await services.sharePersister.delete(this.#keyOf(queue))
    })
  }

  async #offsets(
    queues: readonly Queue[],
    offsetOf: (queue: Queue, state: ShareState) => Promise<number>,
  ): Promise<QueueOffset[]> {
    const offsets: QueueOffset[] = []
    await forEachLimited(queues, movedQueuesAtOnce, async (queue) => {
      const state = await this.#options.services.sharePersister.read(this.#keyOf(queue), anyLeader)
      // The store has no such state.
      if (state === 'INVALID_REQUEST') return
      if (typeof state === 'string') throw this.#failure(state)
      if (state.startOffset < 0) return
      const offset = await offsetOf(queue, state)
      offsets.push({ topic: queue.topic.name, partition: queue.partition, offset })
    })
    return offsets
  }

  #keyOf({ topic, partition }: Queue) {
    return { groupId: this.#group, topicId: topic.id, partition }
  }

  pulled(): BrokerError {
    return this.#busy('remoting consumers that pull')
  }

  received(): BrokerError {
    return this.#busy('gRPC or POP consumers')
  }

  #busy(consumers: string): BrokerError {
    const fix = 'this consumer goes on when they have stopped'
    const text = `${consumers} use the group ${this.#group}: ${fix}`
    return new BrokerError('GROUP_SUBSCRIBED_TO_TOPIC', text)
  }

  #foreign(): BrokerError {
    const fix = `name another group, or delete this one with 'samsa group delete ${this.#group}'`
    const text = `${this.#group} has been used by consumers of another protocol: ${fix}`
    return new BrokerError('INCONSISTENT_GROUP_PROTOCOL', text)
  }

  #failure(error: KafkaErrorName): BrokerError {
    return new BrokerError(error, `group ${this.#group}: ${errorByName(error).text}`)
  }
}

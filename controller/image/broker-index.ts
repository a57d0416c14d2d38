// Index of the replicas per broker and topic, used when a broker is registered, fenced or loses a
// disk. Part of the image and shared like it. Changes only when replicas are placed, moved or
// deleted, not with every change of an ISR.

import type { BrokerId, PartitionImage, TopicId, TopicImage } from '../image.ts'
import { PersistentMap } from './persistent-map.ts'

/** The indexes of partitions, in ascending order. */
type PartitionsByTopic = PersistentMap<TopicId, readonly number[]>
export type BrokerIndex = PersistentMap<BrokerId, PartitionsByTopic>

const noTopics: PartitionsByTopic = PersistentMap.empty()
const noReplicas: readonly BrokerId[] = []

export class BrokerIndexDraft {
  readonly #base: BrokerIndex
  /** Changed entries; copies owned by this draft. */
  readonly #open = new Map<BrokerId, Map<TopicId, number[]>>()

  constructor(base: BrokerIndex) {
    this.#base = base
  }

  /** A partition's replicas were `before`; identical arrays mean no change. */
  moved(topicId: TopicId, { index, replicas }: PartitionImage, before = noReplicas): void {
    if (before === replicas) return
    for (const id of before) {
      if (replicas.includes(id)) continue
      const indexes = this.#indexesOf(id, topicId)
      indexes.splice(indexes.indexOf(index), 1)
    }
    for (const id of replicas) if (!before.includes(id)) this.#indexesOf(id, topicId).push(index)
  }

  deleted(topic: TopicImage): void {
    const brokerIds = new Set(topic.partitions.flatMap(({ replicas }) => replicas))
    for (const id of brokerIds) this.#indexesOf(id, topic.id).length = 0
  }

  #indexesOf(brokerId: BrokerId, topicId: TopicId): number[] {
    const topics = this.#open.get(brokerId) ?? new Map<TopicId, number[]>()
    const indexes = topics.get(topicId) ?? [...(this.#base.get(brokerId)?.get(topicId) ?? [])]
    this.#open.set(brokerId, topics.set(topicId, indexes))
    return indexes
  }

  finish(): BrokerIndex {
    const changes = new Map<BrokerId, PartitionsByTopic | undefined>()
    for (const [brokerId, open] of this.#open) {
      const changed = new Map<TopicId, readonly number[] | undefined>()
      for (const [topicId, indexes] of open) {
        changed.set(topicId, indexes.length === 0 ? undefined : indexes.toSorted((a, b) => a - b))
      }
      const topics = (this.#base.get(brokerId) ?? noTopics).with(changed)
      changes.set(brokerId, topics.size === 0 ? undefined : topics)
    }
    return this.#base.with(changes)
  }
}

// The durable committed offsets of a shard's groups. Only changed by completed writes and while
// loading. GroupOffsets.inFlight has the commits that are not durable yet.

import { offsetBytes, topicBytes } from './offset-sizes.ts'

export interface CommittedOffset {
  /** Returned exactly as the client committed it; a bigint above 2^53. */
  readonly offset: number | bigint
  /** -1 if the client sent none. */
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** Set by clients of OffsetCommit 2-4 with their own retention time; -1: the broker's applies. */
  readonly expireTimestampMs: number
  /** The zero UUID if the commit had only the topic's name and its id was unknown. */
  readonly topicId: string
}

export interface OffsetKey {
  readonly topic: string
  readonly partition: number
}

export interface OffsetChange extends OffsetKey {
  readonly value: CommittedOffset
}

export class GroupOffsets {
  readonly #topics = new Map<string, Map<number, CommittedOffset>>()
  #committedCount = 0
  #committedBytes = 0
  /** Commits in progress by write id, in the order of their writes. */
  readonly inFlight = new Map<number, readonly OffsetChange[]>()

  get isEmpty(): boolean {
    return this.#topics.size === 0 && this.inFlight.size === 0
  }

  get committedCount(): number {
    return this.#committedCount
  }

  /** Kept as a sum, so that a count of the memory need not visit each offset. */
  get committedBytes(): number {
    return this.#committedBytes
  }

  get(topic: string, partition: number): CommittedOffset | undefined {
    return this.#topics.get(topic)?.get(partition)
  }

  topics(): IterableIterator<[string, ReadonlyMap<number, CommittedOffset>]> {
    return this.#topics.entries()
  }

  put(key: OffsetKey, value: CommittedOffset): void {
    let partitions = this.#topics.get(key.topic)
    if (partitions === undefined) {
      partitions = new Map()
      this.#topics.set(key.topic, partitions)
      this.#committedBytes += topicBytes(key.topic)
    }
    const before = partitions.get(key.partition)
    if (before === undefined) this.#committedCount++
    else this.#committedBytes -= offsetBytes(before)
    this.#committedBytes += offsetBytes(value)
    partitions.set(key.partition, value)
  }

  remove(key: OffsetKey): void {
    const partitions = this.#topics.get(key.topic)
    const before = partitions?.get(key.partition)
    if (partitions === undefined || before === undefined) return
    partitions.delete(key.partition)
    this.#committedCount--
    this.#committedBytes -= offsetBytes(before)
    if (partitions.size > 0) return
    this.#topics.delete(key.topic)
    this.#committedBytes -= topicBytes(key.topic)
  }

  /** The partitions with a commit in progress, by topic. */
  partitionsInFlight(): ReadonlyMap<string, ReadonlySet<number>> {
    const topics = new Map<string, Set<number>>()
    for (const changes of this.inFlight.values()) {
      for (const { topic, partition } of changes) {
        const partitions = topics.get(topic) ?? new Set()
        topics.set(topic, partitions.add(partition))
      }
    }
    return topics
  }

  /**
   * All partitions with a committed offset or a commit in progress, without duplicates; of some
   * topics or all.
   */
  keys(ofTopics?: ReadonlySet<string>): OffsetKey[] {
    const inFlight = this.partitionsInFlight()
    const keys: OffsetKey[] = []
    // Goes by the fewer topics: thousands may be deleted at once, and each group is asked.
    const isFewer = ofTopics !== undefined && ofTopics.size <= this.#topics.size
    const topics = isFewer ? ofTopics : new Set([...this.#topics.keys(), ...inFlight.keys()])
    for (const topic of topics) {
      if (ofTopics?.has(topic) === false) continue
      const committed = this.#topics.get(topic)?.keys() ?? []
      const partitions = new Set([...committed, ...(inFlight.get(topic) ?? [])])
      for (const partition of partitions) keys.push({ topic, partition })
    }
    return keys
  }
}

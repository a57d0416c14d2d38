// The partitions that a consumer has yet to begin. One whose leader is missing or cannot answer
// waits here with its reason, so that it does not hold up the others.

import type { Cluster } from '../cluster.ts'
import { isRetriable } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import { keyOf } from './fetcher.ts'
import { logEnds } from './log-ends.ts'
import { latestTimestamp, type TopicPartition } from './offsets.ts'
import type { UnreadablePartition } from './unread.ts'

/** Begins to read these partitions. */
type Begin = (partitions: readonly TopicPartition[]) => Promise<void>

export class WaitingPartitions {
  readonly sinceMs = performance.now()
  readonly #cluster: Cluster
  readonly #begin: Begin
  #waiting: readonly UnreadablePartition[]
  #attempts = 0
  #nextAttemptMs = 0

  constructor(cluster: Cluster, partitions: readonly TopicPartition[], begin: Begin) {
    this.#cluster = cluster
    this.#begin = begin
    this.#waiting = partitions.map(({ topic, partition }) => ({ topic, partition, error: null }))
  }

  get all(): readonly UnreadablePartition[] {
    return this.#waiting
  }

  /** How long until the next attempt is due; infinite during one, and if nothing waits. */
  get dueInMs(): number {
    if (this.#waiting.length === 0) return Number.POSITIVE_INFINITY
    return Math.max(0, this.#nextAttemptMs - performance.now())
  }

  /** Begins those partitions whose leaders answer. Throws if one of them never will. */
  async attempt(): Promise<void> {
    this.#nextAttemptMs = Number.POSITIVE_INFINITY
    try {
      await this.#beginResponding()
    } finally {
      this.#nextAttemptMs = performance.now() + backoffMs(this.#attempts++)
    }
  }

  async #beginResponding(): Promise<void> {
    const cluster = this.#cluster
    const topics = [...new Set(this.#waiting.map(({ topic }) => topic))]
    if (this.#attempts > 0) await cluster.retrying(() => cluster.refresh(topics))
    const led = this.#waiting.map(({ topic, partition }) => {
      const leader = cluster.knownTopic(topic)?.partitions[partition]?.leader ?? -1
      return { topic, partition, leader }
    })
    const { offsets, errorOf } = await logEnds(cluster, led, latestTimestamp)
    const rest = led
      .filter((one) => !offsets.has(keyOf(one)))
      .map((one) => ({ topic: one.topic, partition: one.partition, error: errorOf(one) }))
    const refused = rest.find(({ error }) => !isRetriable(error))
    if (refused !== undefined) throw refused.error
    await this.#begin(led.filter((one) => offsets.has(keyOf(one))))
    this.#waiting = rest
  }
}

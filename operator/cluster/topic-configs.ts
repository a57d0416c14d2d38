// Caches one config of all topics for a while: reading it in every reconciliation pass over a
// cluster with thousands of topics would cost more than the rest of the pass. The operator's own
// changes invalidate the cache.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { topicConfig } from '@samsa/kafka-client/topics/configs'

/** Short, because others change topics, too. */
const freshForMs = 10_000

export class TopicConfigs {
  readonly #name: string
  readonly #values = new Map<string, { readonly value: string; readonly atMs: number }>()

  constructor(name: string) {
    this.#name = name
  }

  async of(cluster: Cluster, topics: readonly string[]): Promise<Map<string, string>> {
    const nowMs = performance.now()
    const isFresh = (topic: string) => {
      const known = this.#values.get(topic)
      return known !== undefined && nowMs - known.atMs < freshForMs
    }
    const current = await topicConfig(
      cluster,
      topics.filter((topic) => !isFresh(topic)),
      this.#name,
    )
    for (const [topic, value] of current) this.#values.set(topic, { value, atMs: nowMs })
    const requested = new Set(topics)
    for (const topic of this.#values.keys()) if (!requested.has(topic)) this.#values.delete(topic)
    return new Map([...this.#values].map(([topic, { value }]) => [topic, value]))
  }

  forget(topic: string): void {
    this.#values.delete(topic)
  }

  clear(): void {
    this.#values.clear()
  }
}

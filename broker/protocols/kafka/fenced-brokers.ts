// Remembers which brokers were fenced a moment ago, because librdkafka must not lose them too soon.
// If one Metadata response both moves a partition and omits its former leader, librdkafka 2.10 to
// 2.16 ends that broker's thread while the partition moves, and often parks the partition until its
// next scan, a second later.

import type { BrokerId, MetadataImage } from '@samsa/controller/image'
import type { Clock } from '../../runtime/clock.ts'

/** librdkafka asks at least once a second while a leader is missing (`retry.backoff.max.ms`). */
const recentMs = 2_000

export class FencedBrokers {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #brokers: MetadataImage['brokers']
  readonly #fencedAtMs = new Map<BrokerId, number>()

  constructor({ brokers }: MetadataImage, clock: Pick<Clock, 'monotonicMs'>) {
    this.#brokers = brokers
    this.#clock = clock
  }

  onMetadata({ brokers }: MetadataImage): void {
    if (brokers === this.#brokers) return
    for (const { id, fenced } of this.#brokers.values()) {
      if (brokers.get(id)?.fenced !== true) this.#fencedAtMs.delete(id)
      else if (!fenced) this.#fencedAtMs.set(id, this.#clock.monotonicMs())
    }
    this.#brokers = brokers
  }

  recent(): BrokerId[] {
    const sinceMs = this.#clock.monotonicMs() - recentMs
    return [...this.#fencedAtMs].filter(([, atMs]) => atMs > sinceMs).map(([id]) => id)
  }
}

/** Its wrappers replace the name that it sends with ApiVersions, and some the version. */
export function isLibrdkafka(client: { name: string; version: string } | null): boolean {
  return client !== null && /^confluent-kafka-|rdkafka/.test(`${client.name} ${client.version}`)
}

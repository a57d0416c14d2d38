// Reads a run's records as they arrive, without a group, and measures their end-to-end latency.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { Consumer } from '@samsa/kafka-client/records/consumer'
import { readRecords } from '@samsa/kafka-client/records/read-records'
import { Meter } from './meter.ts'
import type { Payload } from './payload.ts'

const pollMs = 100

export class Receiver {
  readonly meter = new Meter()
  readonly #consumer: Consumer
  #shouldContinue: (silentMs: number) => boolean = () => true

  /** Resolves once it knows the end of each partition, from which it reads. */
  static async open(cluster: Cluster, topic: string): Promise<Receiver> {
    const consumer = new Consumer(cluster, {
      topics: [topic],
      partitions: undefined,
      group: undefined,
      untilEnd: false,
      from: { kind: 'latest' },
      isolation: 'read_uncommitted',
      // Such records count as missing.
      onGap() {},
    })
    try {
      await cluster.retrying(async () => {
        while (!consumer.isStarted) await consumer.next(pollMs)
      })
      const untilMs = performance.now() + cluster.requestTimeoutMs
      for (let [unread] = consumer.unread; unread !== undefined; [unread] = consumer.unread) {
        if (performance.now() > untilMs) throw unread.error
        await consumer.next(pollMs)
      }
    } catch (error) {
      await consumer.close()
      throw error
    }
    return new Receiver(consumer)
  }

  private constructor(consumer: Consumer) {
    this.#consumer = consumer
  }

  /** Reads until `continueWhile` ends it. */
  async run(payload: Payload, nowMs: () => number): Promise<void> {
    let receivedMs = nowMs()
    try {
      while (this.#shouldContinue(nowMs() - receivedMs)) {
        const chunk = await this.#consumer.next(pollMs)
        if (chunk === undefined) continue
        const arrivedMs = nowMs()
        for (const { value } of readRecords(chunk, 'read_uncommitted')) {
          const stampMs = payload.stampOf(value)
          if (stampMs === null) continue
          this.meter.record(stampMs, arrivedMs)
          receivedMs = arrivedMs
        }
      }
    } finally {
      await this.#consumer.close()
    }
  }

  /** `silentMs`: the time since the last record of this run. */
  continueWhile(shouldContinue: (silentMs: number) => boolean): void {
    this.#shouldContinue = shouldContinue
    this.#consumer.wake()
  }
}

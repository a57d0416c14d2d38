// The /metrics page equals that of the Prometheus client library for the same events.

import { latencyBuckets, TrafficMetrics } from '@samsa/broker/protocols/shared/traffic-metrics'
import { Counter, Histogram, Registry } from '@samsa/broker/runtime/prometheus'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'

type Event =
  | { type: 'produced' | 'fetched'; topic: string; bytes: number; records: number }
  | { type: 'deleted'; topic: string }
  | { type: 'served'; api: string; queueMs: number; latencyMs: number; bytes: number }

/** Reference metrics, kept by the library one increment at a time. */
class Expected {
  readonly registry = new Registry()
  readonly #byTopic = { labelNames: ['topic'], registers: [this.registry] }
  readonly #byApi = { labelNames: ['api'], registers: [this.registry] }
  readonly #bytesIn = new Counter({
    name: 'samsa_topic_bytes_in_total',
    help: 'Bytes of record batches that producers appended.',
    ...this.#byTopic,
  })
  readonly #messagesIn = new Counter({
    name: 'samsa_topic_messages_in_total',
    help: 'Records that producers appended.',
    ...this.#byTopic,
  })
  readonly #bytesOut = new Counter({
    name: 'samsa_topic_bytes_out_total',
    help: 'Bytes of record batches that consumers fetched.',
    ...this.#byTopic,
  })
  readonly #messagesOut = new Counter({
    name: 'samsa_topic_messages_out_total',
    help: 'Records in the batches that consumers fetched.',
    ...this.#byTopic,
  })
  readonly #queueSeconds = new Histogram({
    name: 'samsa_request_queue_seconds',
    help: 'Time from the arrival of a request to the start of work on it.',
    buckets: [...latencyBuckets],
    ...this.#byApi,
  })
  readonly #latencySeconds = new Histogram({
    name: 'samsa_request_latency_seconds',
    help: 'Time from the arrival of a request to its response; counts the requests, too.',
    buckets: [...latencyBuckets],
    ...this.#byApi,
  })
  readonly #responseBytes = new Counter({
    name: 'samsa_response_bytes_total',
    help: 'Bytes of responses.',
    ...this.#byApi,
  })

  count(event: Event): void {
    if (event.type === 'served') {
      const { api, queueMs, latencyMs, bytes } = event
      this.#queueSeconds.observe({ api }, queueMs / 1000)
      this.#latencySeconds.observe({ api }, latencyMs / 1000)
      this.#responseBytes.inc({ api }, bytes)
      return
    }
    const { topic } = event
    if (event.type === 'deleted') {
      const metrics = [this.#bytesIn, this.#messagesIn, this.#bytesOut, this.#messagesOut]
      for (const metric of metrics) metric.remove({ topic })
      return
    }
    const isIn = event.type === 'produced'
    ;(isIn ? this.#bytesIn : this.#bytesOut).inc({ topic }, event.bytes)
    ;(isIn ? this.#messagesIn : this.#messagesOut).inc({ topic }, event.records)
  }
}

const topic = fc.constantFrom('orders', 'a"quoted\\one', 'payments')
/** Bucket boundaries are the values most likely to expose a bug. */
const ms = fc.oneof(
  fc.constantFrom(...latencyBuckets).map((seconds) => seconds * 1000),
  fc.double({ min: 0, max: 60_000, noNaN: true }),
)
const event: fc.Arbitrary<Event> = fc.oneof(
  fc.record({
    type: fc.constantFrom('produced' as const, 'fetched' as const),
    topic,
    bytes: fc.nat(),
    records: fc.nat(),
  }),
  fc.record({ type: fc.constant('deleted' as const), topic }),
  fc.record({
    type: fc.constant('served' as const),
    api: fc.constantFrom('Produce', 'Fetch'),
    queueMs: ms,
    latencyMs: ms,
    bytes: fc.nat(),
  }),
)

describe('traffic metrics', () => {
  test('match the output of the Prometheus client for any sequence of events', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60 }), async (events) => {
        let nowMs = 0
        const registry = new Registry()
        const metrics = new TrafficMetrics(registry, () => nowMs)
        const expected = new Expected()
        for (const one of events) {
          expected.count(one)
          if (one.type === 'served') {
            nowMs = one.latencyMs
            metrics.onServed(one.api, 0, one.queueMs, one.bytes)
          } else if (one.type === 'deleted') metrics.onTopicDeleted(one.topic)
          else if (one.type === 'produced') metrics.onProduced(one.topic, one.bytes, one.records)
          else metrics.onFetched(one.topic, one.bytes, one.records)
        }
        const page = await registry.metrics()
        expect(page).toBe(await expected.registry.metrics())
        expect(await registry.metrics(), 'asked again').toBe(page)
      }),
    )
  })
})

// Metrics of the data path: traffic by topic, requests by API. Owns the counters, as plain numbers,
// because every request changes some of them.

import {
  countersIn,
  type Distribution,
  type MetricsRegistry,
  registerHistogram,
} from '../../runtime/prometheus.ts'

/**
 * From 100 microseconds to 30 s: a produce takes about 1 ms, a long poll half a second, a join many
 * seconds.
 */
export const latencyBuckets = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
  30,
]

/** Traffic of a topic in one direction. */
interface Traffic {
  bytes: number
  messages: number
}

class Latencies implements Distribution {
  sum = 0
  count = 0
  readonly counts = new Float64Array(latencyBuckets.length)

  observe(seconds: number): void {
    this.sum += seconds
    this.count++
    for (let index = 0; index < latencyBuckets.length; index++) {
      if (seconds > (latencyBuckets[index] as number)) continue
      this.counts[index] = (this.counts[index] as number) + 1
      return
    }
  }
}

/** The requests of one API. */
class Served {
  readonly queued = new Latencies()
  readonly answered = new Latencies()
  responseBytes = 0
}

export class TrafficMetrics {
  readonly #produced = new Map<string, Traffic>()
  readonly #fetched = new Map<string, Traffic>()
  readonly #served = new Map<string, Served>()
  readonly #monotonicMs: () => number

  constructor(registry: MetricsRegistry, monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs
    this.#registerTopics(registry)
    this.#registerApis(registry)
  }

  onProduced(topic: string, bytes: number, records: number): void {
    add(this.#produced, topic, bytes, records)
  }

  onFetched(topic: string, bytes: number, records: number): void {
    add(this.#fetched, topic, bytes, records)
  }

  onTopicDeleted(topic: string): void {
    this.#produced.delete(topic)
    this.#fetched.delete(topic)
  }

  onServed(
    apiName: string,
    receivedAtMs: number,
    startedAtMs: number,
    responseBytes: number,
  ): void {
    let served = this.#served.get(apiName)
    if (served === undefined) {
      served = new Served()
      this.#served.set(apiName, served)
    }
    served.queued.observe((startedAtMs - receivedAtMs) / 1000)
    served.answered.observe((this.#monotonicMs() - receivedAtMs) / 1000)
    served.responseBytes += responseBytes
  }

  #registerTopics(registry: MetricsRegistry): void {
    const counter = (name: string, help: string, topics: Map<string, Traffic>, of: keyof Traffic) =>
      countersIn(registry)(name, help, ['topic'], () =>
        Array.from(topics, ([topic, traffic]) => [topic, traffic[of]]),
      )
    counter(
      'samsa_topic_bytes_in_total',
      'Bytes of record batches that producers appended.',
      this.#produced,
      'bytes',
    )
    counter(
      'samsa_topic_messages_in_total',
      'Records that producers appended.',
      this.#produced,
      'messages',
    )
    counter(
      'samsa_topic_bytes_out_total',
      'Bytes of record batches that consumers fetched.',
      this.#fetched,
      'bytes',
    )
    counter(
      'samsa_topic_messages_out_total',
      'Records in the batches that consumers fetched.',
      this.#fetched,
      'messages',
    )
  }

  #registerApis(registry: MetricsRegistry): void {
    const histogram = (name: string, help: string, of: 'queued' | 'answered') => {
      const read = () => Array.from(this.#served, ([api, served]) => [api, served[of]] as const)
      registerHistogram(registry, { name, help, labelName: 'api', bounds: latencyBuckets, read })
    }
    histogram(
      'samsa_request_queue_seconds',
      'Time from the arrival of a request to the start of work on it.',
      'queued',
    )
    histogram(
      'samsa_request_latency_seconds',
      'Time from the arrival of a request to its response; counts the requests, too.',
      'answered',
    )
    countersIn(registry)('samsa_response_bytes_total', 'Bytes of responses.', ['api'], () =>
      Array.from(this.#served, ([api, { responseBytes }]) => [api, responseBytes]),
    )
  }
}

function add(topics: Map<string, Traffic>, topic: string, bytes: number, messages: number): void {
  const traffic = topics.get(topic)
  if (traffic === undefined) {
    topics.set(topic, { bytes, messages })
    return
  }
  traffic.bytes += bytes
  traffic.messages += messages
}

// Sends a run's records. Unlike producer.ts it never lingers, keeps several batches of a partition
// in flight as Kafka's Java producer does, and reports when each record was acknowledged.

import { setTimeout } from '@samsa/base/timers'
import type { Cluster, Topic } from '@samsa/kafka-client/cluster'
import type { ResponseOf } from '@samsa/kafka-client/connection'
import { isRetriable, KafkaError } from '@samsa/kafka-client/errors'
import { pause } from '@samsa/kafka-client/retry'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { type Batch, type BatchContext, inFlightMax, PartitionBatches } from './batches.ts'
import { Meter } from './meter.ts'

/** Batch bytes in one request, unless one batch is larger: Java's max.request.size. */
const requestBytesMax = 1024 * 1024
/** Java's retry.backoff.ms. It does not grow, as it adds to the measured latency. */
const retryBackoffMs = 100

/** How long after the end of the run the records that were due may still be sent. */
const catchUpMs = 5_000

export interface SenderOptions extends BatchContext {
  readonly topic: Topic
  /** Milliseconds from the end of the warm-up. */
  readonly nowMs: () => number
}

type Part = readonly [PartitionBatches, Batch]
type PartitionResponse = ResponseOf<'produce'>['responses'][number]['partitionResponses'][number]

/** Its own connections: a waiting fetch must not hold up a Produce request. */
const lane = 'bench'
const acksCodes = { all: -1, '1': 1, '0': 0 } as const

export class Sender {
  readonly meter = new Meter()
  readonly #cluster: Cluster
  readonly #options: SenderOptions
  readonly #partitions: readonly PartitionBatches[]
  readonly #inFlight = new Map<number, number>()
  /** By leader: the partition that begins its next request, so that all get their turn. */
  readonly #turns = new Map<number, number>()
  readonly #done = Promise.withResolvers<void>()
  #buildsUntilMs: number
  #isClosed = false
  #isRefreshing = false
  #retriedBatches = 0
  #timer: NodeJS.Timeout | undefined
  #immediate: NodeJS.Immediate | undefined

  constructor(cluster: Cluster, options: SenderOptions) {
    this.#cluster = cluster
    this.#options = options
    const { topic, settings, schedule } = options
    this.#partitions = topic.partitions.map(({ index }) => new PartitionBatches(index, options))
    this.#buildsUntilMs = settings.durationMs + (schedule === null ? 0 : catchUpMs)
  }

  /** After the warm-up. */
  get retriedBatches(): number {
    return this.#retriedBatches
  }

  /** Resolves when all that was sent is acknowledged. Rejects if a batch cannot be delivered. */
  run(): Promise<void> {
    this.#wake()
    return this.#done.promise
  }

  /** Builds no more batches. */
  stop(): void {
    this.#buildsUntilMs = -Infinity
    this.#wake()
  }

  /** Ignores the responses that are still to come. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    clearImmediate(this.#immediate)
    this.#done.resolve()
  }

  #fail(error: unknown): void {
    this.#done.reject(error)
    this.close()
  }

  /** Not at once: with acks=0, responses and timers would never get their turn. */
  #wake(): void {
    if (this.#isClosed) return
    this.#immediate ??= setImmediate(() => {
      this.#immediate = undefined
      try {
        this.#pump()
      } catch (error) {
        this.#fail(error)
      }
    })
  }

  #pump(): void {
    const { topic, schedule } = this.#options
    const nowMs = this.#options.nowMs()
    const mayBuild = nowMs < this.#buildsUntilMs
    const current = (this.#cluster.knownTopic(topic.name) ?? topic).partitions
    const byLeader = Map.groupBy(this.#partitions, ({ index }) => current[index]?.leader ?? -1)
    for (const [leader, led] of byLeader) {
      while ((this.#inFlight.get(leader) ?? 0) < inFlightMax) {
        const parts = this.#nextRequest(leader, led, mayBuild)
        if (parts.length === 0) break
        void this.#send(leader, parts) // Errors end in #fail.
      }
    }
    const nextMs = mayBuild ? (schedule?.nextMs(nowMs) ?? null) : null
    clearTimeout(this.#timer)
    if (nextMs !== null) this.#timer = setTimeout(() => this.#wake(), Math.ceil(nextMs - nowMs))
    else if (this.#partitions.every((one) => one.isIdle(nowMs, mayBuild))) this.close()
  }

  #nextRequest(leader: number, led: readonly PartitionBatches[], mayBuild: boolean): Part[] {
    const nowMs = this.#options.nowMs()
    const parts: Part[] = []
    let turn = this.#turns.get(leader) ?? 0
    for (let left = led.length, bytes = 0; left > 0 && bytes < requestBytesMax; left--) {
      const partition = led[turn++ % led.length]
      const batch = partition?.take(nowMs, mayBuild)
      if (partition === undefined || batch === undefined) continue
      parts.push([partition, batch])
      bytes += batch.records.length
    }
    this.#turns.set(leader, turn % led.length)
    return parts
  }

  async #send(leader: number, parts: readonly Part[]): Promise<void> {
    this.#inFlight.set(leader, (this.#inFlight.get(leader) ?? 0) + 1)
    try {
      const responses = await this.#request(leader, parts)
      const nowMs = this.#options.nowMs()
      for (const part of parts) this.#onResponse(part, responses, nowMs)
    } catch (error) {
      if (isRetriable(error)) for (const part of parts) this.#retry(part, error)
      else this.#fail(error)
    } finally {
      this.#inFlight.set(leader, (this.#inFlight.get(leader) ?? 1) - 1)
      this.#wake()
    }
  }

  /** Null with acks=0, which has no response. */
  async #request(leader: number, parts: readonly Part[]) {
    const { topic, settings } = this.#options
    if (leader < 0) throw new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, `topic ${topic.name}`)
    const partitionData = parts.map(([{ index }, { records }]) => ({ index, records }))
    const body = {
      acks: acksCodes[settings.acks],
      timeoutMs: this.#cluster.requestTimeoutMs,
      topicData: [{ name: topic.name, topicId: topic.id, partitionData }],
    }
    const noResponse = settings.acks === '0'
    const options = { noResponse, lane }
    const { response } = await this.#cluster.toBroker(leader, 'produce', body, options)
    if (noResponse) return null
    const all = response.responses.flatMap((one) => one.partitionResponses)
    return new Map<number, PartitionResponse>(all.map((one) => [one.index, one]))
  }

  #onResponse(part: Part, responses: ReadonlyMap<number, PartitionResponse> | null, nowMs: number) {
    if (this.#isClosed) return
    const [partition, batch] = part
    const response = responses?.get(partition.index)
    const code = responses === null ? 0 : (response?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR)
    // DUPLICATE_SEQUENCE_NUMBER: an earlier attempt has written the batch.
    if (code === errorCodes.NONE || code === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      partition.acknowledged(batch, nowMs, this.meter)
      return
    }
    const about = `partition ${this.#options.topic.name}-${partition.index}`
    const error = new KafkaError(code, about, response?.errorMessage)
    const isOutOfOrder = code === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER
    if (error.retriable || (isOutOfOrder && partition.followsFailure(batch)))
      this.#retry(part, error)
    else this.#fail(error)
  }

  #retry([partition, batch]: Part, error: unknown): void {
    if (this.#isClosed) return
    const nowMs = this.#options.nowMs()
    if (nowMs - batch.builtMs > this.#cluster.requestTimeoutMs) return this.#fail(error)
    if (nowMs >= 0) this.#retriedBatches++
    partition.failed(batch)
    if (!this.#isRefreshing) void this.#refresh() // Errors end in #fail.
  }

  async #refresh(): Promise<void> {
    this.#isRefreshing = true
    try {
      await pause(retryBackoffMs, this.#cluster.signal)
      if (!this.#isClosed) await this.#cluster.refresh([this.#options.topic.name])
    } catch (error) {
      // Otherwise the batches are sent again, and fail again until their time is up.
      if (!isRetriable(error)) this.#fail(error)
    }
    this.#isRefreshing = false
    for (const partition of this.#partitions) partition.isPaused = false
    this.#wake()
  }
}

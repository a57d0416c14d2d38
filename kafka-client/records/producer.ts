// Sends records to one topic. Each partition has at most one batch in progress, which keeps the
// order through retries; with acks=all the producer is idempotent, so retries never write
// duplicates. Memory is bounded: callers wait for room() before adding more records.

import { setTimeout } from '@samsa/base/timers'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import { zeroUuid } from '@samsa/proto/wire/types'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { isRetriable, KafkaError } from '../errors.ts'
import {
  leaderlessCheckMs,
  lingerMs,
  produceRequestBytesMax,
  producerBytesMax,
  requestsInFlightMax,
} from '../limits.ts'
import { backoffMs, pause, throwIfStopped } from '../retry.ts'
import { RetryNotice } from '../retry-notice.ts'
import { PartitionQueue, type PendingBatch } from './partition-queue.ts'
import { Partitioner } from './partitioner.ts'
import type { NewRecord } from './records.ts'

export interface ProducerOptions {
  readonly topic: string
  readonly acks: keyof typeof acksCodes
  readonly compression: CompressionType
  /** How long to try to deliver a record, including retries. */
  readonly deliveryTimeoutMs: number
  /** Called with the reason when a delivery keeps failing. */
  readonly onRetrying?: (reason: string) => void
}

export const acksCodes = { all: -1, leader: 1, none: 0 } as const

interface Part {
  readonly queue: PartitionQueue
  readonly batch: PendingBatch
}

type PartitionResponse = ResponseOf<'produce'>['responses'][number]['partitionResponses'][number]

const noProducer = { id: -1, epoch: -1 }

export class Producer {
  readonly #cluster: Cluster
  readonly #options: ProducerOptions
  readonly #queues: readonly PartitionQueue[]
  readonly #partitioner: Partitioner
  readonly #producer: { readonly id: number; readonly epoch: number }
  readonly #notice: RetryNotice
  readonly #inFlight = new Map<number, number>()
  #bufferedBytes = 0
  #sentRecords = 0
  #sentBytes = 0
  #isFlushing = false
  #isRecovering = false
  #leadersCheckedMs = performance.now()
  #lingerTimer: NodeJS.Timeout | undefined
  #failure: unknown
  #waiters: (() => void)[] = []

  private constructor(
    cluster: Cluster,
    options: ProducerOptions,
    partitionCount: number,
    producer: { id: number; epoch: number },
  ) {
    this.#cluster = cluster
    this.#options = options
    this.#notice = new RetryNotice(options.onRetrying ?? (() => undefined))
    this.#producer = producer
    this.#partitioner = new Partitioner(partitionCount, (index) => this.#hasLeader(index))
    this.#queues = Array.from({ length: partitionCount }, (_, index) => new PartitionQueue(index))
  }

  /**
   * Looks up the topic (brokers may create it, depending on their configuration) and gets a
   * producer id.
   */
  static async open(cluster: Cluster, options: ProducerOptions): Promise<Producer> {
    const topic = await cluster.topic(options.topic, { autoCreate: true })
    const producer = options.acks === 'all' ? await initProducerId(cluster) : noProducer
    return new Producer(cluster, options, topic.partitions.length, producer)
  }

  get partitionCount(): number {
    return this.#queues.length
  }

  /** Totals of acknowledged records. */
  get sent(): { records: number; bytes: number } {
    return { records: this.#sentRecords, bytes: this.#sentBytes }
  }

  get hasRoom(): boolean {
    return this.#bufferedBytes < producerBytesMax && this.#failure === undefined
  }

  /** Queues a record. Throws the error of an earlier record that failed. */
  add(record: NewRecord): void {
    this.#throwIfFailed()
    const index = record.partition ?? this.#partitioner.choose(record.key)
    const queue = this.#queues[index]
    if (queue === undefined) {
      throw new ClientError(
        `topic ${this.#options.topic} has no partition ${index}: its partitions are 0 to ` +
          `${this.#queues.length - 1}`,
      )
    }
    const { bytes, filled } = queue.add(record, performance.now())
    this.#bufferedBytes += bytes
    if (filled) {
      this.#partitioner.batchFull(index)
      this.#checkLeaders()
      this.#pump()
    } else {
      this.#lingerTimer ??= setTimeout(() => this.#lingered(), lingerMs)
    }
  }

  /** Waits until more records may be added. */
  async room(): Promise<void> {
    while (this.#bufferedBytes >= producerBytesMax) {
      this.#throwIfFailed()
      await this.#progress()
    }
    this.#throwIfFailed()
  }

  /** Waits until all added records are acknowledged. */
  async flush(): Promise<void> {
    this.#isFlushing = true
    try {
      this.#pump()
      while (this.#bufferedBytes > 0) {
        this.#throwIfFailed()
        await this.#progress()
      }
      this.#throwIfFailed()
    } finally {
      this.#isFlushing = false
    }
  }

  close(): void {
    clearTimeout(this.#lingerTimer)
    this.#failure ??= new ClientError('the producer is closed')
    this.#wake()
  }

  #hasLeader(index: number): boolean {
    return (this.#cluster.knownTopic(this.#options.topic)?.partitions[index]?.leader ?? -1) >= 0
  }

  /**
   * Refreshes the metadata now and then if a partition has no leader: the partitioner avoids it, so
   * no failed request would cause a refresh.
   */
  #checkLeaders(): void {
    if (performance.now() - this.#leadersCheckedMs < leaderlessCheckMs) return
    this.#leadersCheckedMs = performance.now()
    if (this.#queues.every(({ index }) => this.#hasLeader(index))) return
    // No record waits for this refresh; a lasting failure shows when the next batch is sent.
    void this.#cluster.refresh([this.#options.topic]).catch(() => undefined)
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  #progress(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.push(resolve)
    })
  }

  #wake(): void {
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) waiter()
  }

  #lingered(): void {
    this.#lingerTimer = undefined
    this.#pump()
    const isWaiting = this.#queues.some(({ isIdle, first }) => isIdle && first !== undefined)
    if (isWaiting) this.#lingerTimer = setTimeout(() => this.#lingered(), lingerMs)
  }

  /** Sends due batches to every leader that can take another request. */
  #pump(): void {
    if (this.#failure !== undefined || this.#isRecovering) return
    const topic = this.#cluster.knownTopic(this.#options.topic)
    const dueBeforeMs = this.#isFlushing || !this.hasRoom ? Infinity : performance.now() - lingerMs
    const byLeader = new Map<number, Part[]>()
    for (const queue of this.#queues) {
      const batch = queue.due(dueBeforeMs)
      if (batch === undefined) continue
      const leader = topic?.partitions[queue.index]?.leader ?? -1
      if (leader < 0) {
        const error = new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, this.#about(queue))
        return this.#recover(error, [queue])
      }
      const parts = byLeader.get(leader)
      if (parts === undefined) byLeader.set(leader, [{ queue, batch }])
      else parts.push({ queue, batch })
    }
    for (const [leader, parts] of byLeader) {
      if ((this.#inFlight.get(leader) ?? 0) >= requestsInFlightMax) continue
      void this.#send(leader, firstOf(parts, produceRequestBytesMax)) // Errors end in #fail.
    }
  }

  async #send(leader: number, parts: readonly Part[]): Promise<void> {
    for (const { queue } of parts) queue.isIdle = false
    this.#inFlight.set(leader, (this.#inFlight.get(leader) ?? 0) + 1)
    try {
      const responses = await this.#request(leader, parts)
      for (const { queue, batch } of parts)
        this.#onResponse(queue, batch, responses.get(queue.index))
    } catch (error) {
      const queues = parts.map(({ queue }) => queue)
      if (isRetriable(error)) this.#recover(error, queues)
      else this.#fail(error)
    } finally {
      for (const { queue } of parts) queue.isIdle = true
      this.#inFlight.set(leader, (this.#inFlight.get(leader) ?? 1) - 1)
      this.#pump()
      this.#wake()
    }
  }

  /**
   * The results by partition; undefined counts as success when no acknowledgement was requested.
   */
  async #request(
    leader: number,
    parts: readonly Part[],
  ): Promise<ReadonlyMap<number, PartitionResponse | undefined>> {
    const { topic, acks, compression } = this.#options
    const partitionData = []
    for (const { queue, batch } of parts) {
      queue.number(batch)
      batch.encoded ??= encodeBatch(batch.records, {
        compression,
        producerId: this.#producer.id,
        producerEpoch: this.#producer.epoch,
        baseSequence: this.#producer.id < 0 ? -1 : batch.baseSequence,
      })
      partitionData.push({ index: queue.index, records: batch.encoded })
    }
    const topicId = this.#cluster.knownTopic(topic)?.id ?? zeroUuid
    const body = {
      acks: acksCodes[acks],
      timeoutMs: this.#cluster.requestTimeoutMs,
      topicData: [{ name: topic, topicId, partitionData }],
    }
    const noResponse = acks === 'none'
    const response = await this.#cluster.toBroker(leader, 'produce', body, { noResponse })
    if (noResponse) return new Map(parts.map(({ queue }) => [queue.index, undefined]))
    const responses = response.response.responses.flatMap((one) => one.partitionResponses)
    const replies = new Map(responses.map((one) => [one.index, one]))
    const missing = parts.find(({ queue }) => !replies.has(queue.index))
    if (missing === undefined) return replies
    const about = this.#about(missing.queue)
    throw new KafkaError(errorCodes.UNKNOWN_SERVER_ERROR, about, 'the broker left it out')
  }

  #onResponse(queue: PartitionQueue, batch: PendingBatch, response?: PartitionResponse): void {
    const errorCode = response?.errorCode ?? 0
    // DUPLICATE_SEQUENCE_NUMBER: an earlier attempt wrote the batch, and the broker no longer knows
    // its offset.
    if (errorCode === 0 || errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      queue.finish(batch)
      this.#bufferedBytes -= batch.bytes
      this.#sentRecords += batch.records.length
      this.#sentBytes += batch.bytes
      return
    }
    if (errorCode === errorCodes.MESSAGE_TOO_LARGE && queue.split(batch)) return
    const error = new KafkaError(errorCode, this.#about(queue), response?.errorMessage)
    if (error.retriable) this.#recover(error, [queue])
    else this.#fail(error)
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    this.#wake()
  }

  /** After a temporary failure: refreshes the metadata, then continues with the same batches. */
  #recover(cause: unknown, queues: readonly PartitionQueue[]): void {
    for (const queue of queues) queue.failingSinceMs ??= performance.now()
    this.#failedAgain(cause)
    if (this.#isRecovering || this.#failure !== undefined) return
    this.#isRecovering = true
    void this.#recovered(cause).then(
      () => {
        this.#isRecovering = false
        this.#pump()
      },
      (error: unknown) => {
        this.#isRecovering = false
        this.#fail(error)
      },
    )
  }

  #failedAgain(error: unknown): void {
    const sinceMs = Math.min(...this.#queues.map((one) => one.failingSinceMs ?? Infinity))
    this.#notice.failed(error, sinceMs, performance.now())
  }

  async #recovered(cause: unknown): Promise<void> {
    let error = cause
    for (let attempt = 0; ; attempt++) {
      const openedMs = Math.min(...this.#queues.map(({ first }) => first?.openedMs ?? Infinity))
      if (performance.now() - openedMs > this.#options.deliveryTimeoutMs) throw error
      throwIfStopped(this.#cluster.signal)
      await pause(backoffMs(attempt), this.#cluster.signal)
      try {
        const [topic] = await this.#cluster.refresh([this.#options.topic])
        const leaderless = topic?.partitions.find(
          ({ index, leader }) => leader < 0 && this.#queues[index]?.first !== undefined,
        )
        if (leaderless === undefined) return
        const about = `partition ${this.#options.topic}-${leaderless.index}`
        error = new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, about)
      } catch (refused) {
        if (!isRetriable(refused)) throw refused
        error = refused
      }
      this.#failedAgain(error)
    }
  }

  #about(queue: PartitionQueue): string {
    return `partition ${this.#options.topic}-${queue.index}`
  }
}

/** The first parts that fit into one request, at least one. */
function firstOf(parts: readonly Part[], bytesMax: number): Part[] {
  const taken: Part[] = []
  let bytes = 0
  for (const part of parts) {
    if (taken.length > 0 && bytes + part.batch.bytes > bytesMax) break
    taken.push(part)
    bytes += part.batch.bytes
  }
  return taken
}

async function initProducerId(cluster: Cluster): Promise<{ id: number; epoch: number }> {
  return await cluster.retrying(async () => {
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 }
    const { response } = await cluster.toAny('initProducerId', body)
    // Kafka's code for this names the cluster, but Write on any topic would do.
    if (response.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED) {
      const why = 'the user has Write on no topic'
      throw new KafkaError(errorCodes.TOPIC_AUTHORIZATION_FAILED, 'producer', why)
    }
    if (response.errorCode !== 0) throw new KafkaError(response.errorCode, 'idempotent producer')
    return { id: response.producerId, epoch: response.producerEpoch }
  })
}

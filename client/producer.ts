// Appends records to topics: in order within each partition and exactly once, through leader
// changes and broken connections. Its buffer is bounded: `send` waits for space.

import { callUnary } from '@samsa/proto/grpc/calls'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { type CompressionType, compressionIds } from '@samsa/proto/record/compression/codecs'
import { delayHeaders } from '@samsa/proto/record/delay'
import { createTopic } from './admin.ts'
import { AppendLink } from './append-link.ts'
import {
  type Checks,
  checkBoolean,
  checkCount,
  checkedLater,
  checkMs,
  checkOneOf,
  checkOptions,
  checkPatience,
} from './arguments.ts'
import type { Connections } from './connections.ts'
import { errorOfCall, SamsaError, withAdvice } from './errors.ts'
import { FlushBarrier } from './flush-barrier.ts'
import {
  batchBytesDefault,
  batchBytesMax,
  bufferBytesDefault,
  deliveryTimeoutMsDefault,
  topicsAgeMaxMs,
} from './limits.ts'
import { checkCodec } from './native-codecs.ts'
import {
  acksOf,
  BatchMemory,
  type Identity,
  type OutgoingRecord,
  PartitionQueue,
  type Queued,
  type Withdrawal,
} from './partition-queue.ts'
import { Partitioner } from './partitioner.ts'
import { type Bytes, outgoing, type RecordToSend } from './record-to-send.ts'
import { withRetries } from './retry.ts'
import type { Topics } from './topics.ts'
import { delayHeaderOf, ignoredDelay, type Warn } from './warnings.ts'

export interface ProducerOptions {
  /** When a record counts as appended: on all in-sync replicas (default), or on the leader. */
  readonly acks?: 'all' | 'leader'
  readonly compression?: CompressionType
  /**
   * How long to wait for more records for a batch. Default: 0, which batches records of the same
   * event loop turn.
   */
  readonly lingerMs?: number
  readonly batchBytes?: number
  /** Maximum bytes waiting for acknowledgement; beyond that, `send` waits. Default: 32 MiB. */
  readonly bufferBytes?: number
  /** How long to retry delivering a record. Default: two minutes. */
  readonly deliveryTimeoutMs?: number
  /**
   * Creates a missing topic with the default configs, if the broker has auto.create.topics.enable.
   * Default: true, as in Kafka's producers.
   */
  readonly autoCreateTopics?: boolean
}

const checks: Checks<ProducerOptions> = {
  acks: checkOneOf('all', 'leader'),
  compression: checkOneOf(...Object.keys(compressionIds)),
  lingerMs: checkMs,
  batchBytes: checkCount,
  bufferBytes: checkCount,
  deliveryTimeoutMs: checkPatience,
  autoCreateTopics: checkBoolean,
}

export type { Bytes, RecordToSend }

/** A delayed record, by its `x-delay-id` and the key or partition that it was sent with. */
export type RecordToCancel = { readonly topic: string; readonly delayId: Bytes } & (
  | { readonly key: Bytes; readonly partition?: number }
  | { readonly key?: Bytes | null; readonly partition: number }
)

/** With `offset`, so that the result of `send` can be passed on. */
const cancelChecks: Checks<RecordToCancel & Appended> = {
  topic: checkedLater,
  delayId: checkedLater,
  key: checkedLater,
  partition: checkedLater,
  offset: checkedLater,
}

export interface Appended {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export interface ProducerContext {
  readonly connections: Connections
  readonly topics: Topics
  readonly requestTimeoutMs: number
  readonly warn: Warn
}

/** A call of `send`. It is the only object that a record needs besides its promise. */
class Pending implements Queued {
  readonly topic: string
  /** Undefined until the producer has chosen one. */
  partition: number | undefined
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: OutgoingRecord['headers']
  readonly timestampMs: number
  readonly bytes: number
  readonly withdrawal: Withdrawal | undefined
  readonly appended = Promise.withResolvers<Appended>()
  readonly #barrier: FlushBarrier

  /** Throws if the record is invalid. */
  constructor(input: RecordToSend, withdrawal: Withdrawal | undefined, barrier: FlushBarrier) {
    const record = outgoing(input)
    this.topic = input.topic
    this.partition = input.partition
    this.key = record.key
    this.value = record.value
    this.headers = record.headers
    this.timestampMs = record.timestampMs
    this.bytes = sizeOf(record)
    this.withdrawal = withdrawal
    this.#barrier = barrier
    barrier.add()
  }

  // Both settle the record's own promise before those of flushes.

  resolve(offset: number): void {
    this.appended.resolve({ topic: this.topic, partition: this.partition ?? -1, offset })
    this.#barrier.settle()
  }

  reject(error: Error): void {
    this.appended.reject(error)
    this.#barrier.settle()
  }
}

/** A topic's records that wait for its partition count or for buffer space, in call order. */
interface TopicState {
  readonly topic: string
  readonly pending: Pending[]
  readonly partitioner: Partitioner
  /** By partition. */
  readonly queues: Map<number, PartitionQueue>
  /** Null until the first response. */
  partitionCount: number | null
  requestedAtMs: number
  /** Whether a delay that the topic ignores has been reported. */
  hasWarned: boolean
}

export class Producer {
  readonly #context: ProducerContext
  readonly #options: Required<ProducerOptions>
  readonly #closing = new AbortController()
  readonly #states = new Map<string, TopicState>()
  readonly #links = new Map<string, AppendLink>()
  readonly #memory = new BatchMemory()
  #bufferedBytes = 0
  /** Records sent since the last flush. */
  #barrier = new FlushBarrier()
  /** Flushes in progress; until they end, records that had to wait are sent without linger time. */
  #flushes = 0
  #closed: Promise<void> | null = null

  constructor(context: ProducerContext, options: ProducerOptions) {
    checkOptions('client.producer', options, checks)
    checkCodec(options.compression ?? 'none')
    this.#context = context
    this.#options = {
      acks: options.acks ?? 'all',
      compression: options.compression ?? 'none',
      lingerMs: options.lingerMs ?? 0,
      batchBytes: Math.min(options.batchBytes ?? batchBytesDefault, batchBytesMax),
      bufferBytes: options.bufferBytes ?? bufferBytesDefault,
      deliveryTimeoutMs: options.deliveryTimeoutMs ?? deliveryTimeoutMsDefault,
      autoCreateTopics: options.autoCreateTopics ?? true,
    }
  }

  /**
   * Resolves once the record is acknowledged. Records of one partition keep the order of the calls,
   * even if the caller does not await them.
   */
  send(input: RecordToSend): Promise<Appended> {
    return this.sendUnless(input, undefined)
  }

  /** For the jobs of a queue, whose callers may stop waiting. */
  sendUnless(input: RecordToSend, withdrawal: Withdrawal | undefined): Promise<Appended> {
    if (this.#closed !== null) return Promise.reject(closedError())
    let record: Pending
    try {
      record = new Pending(input, withdrawal, this.#barrier)
    } catch (error) {
      return Promise.reject(error)
    }
    const state = this.#state(record.topic)
    if (state.pending.length > 0 || !this.#enqueue(state, record)) state.pending.push(record)
    return record.appended.promise
  }

  /** Cancels a delayed record: if it is not due when this resolves, it is never delivered. */
  async cancel(record: RecordToCancel): Promise<void> {
    checkOptions('producer.cancel', record, cancelChecks)
    const { topic, delayId, key = null, partition } = record
    // Sent to another partition than the record's, the cancellation would silently do nothing.
    if ((key ?? partition) === undefined) {
      throw new SamsaError('INVALID_REQUEST', "cancel needs the record's key or partition")
    }
    const headers = { [delayHeaders.id]: delayId, [delayHeaders.cancel]: '1' }
    await this.send({
      topic,
      key,
      ...(partition !== undefined && { partition }),
      value: null,
      headers,
    })
  }

  /** Bytes of unacknowledged records in the buffer. */
  get bufferedBytes(): number {
    return this.#bufferedBytes
  }

  /** Resolves when every record sent before has been acknowledged or has failed. */
  async flush(): Promise<void> {
    const settled = this.#barrier.close()
    this.#barrier = new FlushBarrier(settled)
    this.#flushes++
    for (const state of this.#states.values()) hurry(state)
    await settled
    this.#flushes--
  }

  /** Waits until all records are acknowledged or have failed, then closes the producer. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    await this.flush()
    this.#closing.abort()
    for (const link of this.#links.values()) link.close()
  }

  #state(topic: string): TopicState {
    const known = this.#states.get(topic)
    if (known !== undefined) return known
    const partitioner = new Partitioner()
    const created: TopicState = {
      topic,
      pending: [],
      partitioner,
      queues: new Map(),
      partitionCount: null,
      requestedAtMs: 0,
      hasWarned: false,
    }
    this.#states.set(topic, created)
    void this.#requestPartitionCount(topic, created)
    return created
  }

  /** Requests the topic's number of partitions; rejects the waiting records if that fails. */
  async #requestPartitionCount(topic: string, state: TopicState): Promise<void> {
    state.requestedAtMs = performance.now()
    try {
      // A topic that is deleted while the producer uses it is not created again.
      const mayCreate = this.#options.autoCreateTopics && state.partitionCount === null
      state.partitionCount = await this.#partitionCount(topic, mayCreate)
      this.#enqueuePending(state)
    } catch (error) {
      if (state.partitionCount !== null) return
      this.#states.delete(topic)
      for (const record of state.pending.splice(0)) record.reject(errorOfCall(error))
    }
  }

  async #partitionCount(topic: string, mayCreate: boolean): Promise<number> {
    const { topics, requestTimeoutMs } = this.#context
    const { signal } = this.#closing
    const timeoutMs = Math.min(requestTimeoutMs, newTopicTimeoutMs)
    const count = () => withRetries({ timeoutMs, signal }, () => topics.partitionCount(topic))
    try {
      if (!mayCreate) return await count()
      try {
        return await topics.partitionCount(topic)
      } catch (error) {
        if (!isMissingTopic(error)) throw error
      }
      await this.#createIfAllowed(topic)
      return await count()
    } catch (error) {
      if (!isMissingTopic(error)) throw error
      throw withAdvice(error, `Create it with client.createTopic or 'samsa topic create ${topic}'`)
    }
  }

  async #createIfAllowed(topic: string): Promise<void> {
    try {
      const context = { ...this.#context, signal: this.#closing.signal }
      await createTopic(context, topic, { isAutomatic: true })
    } catch (error) {
      // Another client may have just created the topic, so the caller still waits for it.
      const { code } = errorOfCall(error)
      if (code !== 'POLICY_VIOLATION' && code !== 'UNSUPPORTED_VERSION') throw error
    }
  }

  #warnOfIgnoredDelay(state: TopicState, record: OutgoingRecord): void {
    const header = delayHeaderOf(record)
    const { topics, warn } = this.#context
    if (header === undefined || !topics.ignoresDelays(state.topic)) return
    state.hasWarned = true
    warn(ignoredDelay(state.topic, header))
  }

  /**
   * Moves waiting records to their partitions' queues, in order, as long as there is buffer space.
   */
  #enqueuePending(state: TopicState): void {
    const { pending } = state
    const refused = pending.findIndex((record) => !this.#enqueue(state, record))
    const placed = pending.splice(0, refused < 0 ? pending.length : refused)
    if (placed.length > 0 && this.#flushes > 0) hurry(state)
    if (state.partitionCount !== null) this.#refreshPartitionCountIfOld(state)
  }

  /** Returns false if the record has to wait. */
  #enqueue(state: TopicState, record: Pending): boolean {
    const { partitioner, partitionCount } = state
    const { key, bytes } = record
    if (partitionCount === null || !this.#hasRoom(bytes)) return false
    if (!state.hasWarned) this.#warnOfIgnoredDelay(state, record)
    const max = this.#options.batchBytes
    record.partition ??= partitioner.choose(key, partitionCount, { bytes, max })
    this.#bufferedBytes += bytes
    this.#queue(state, record.partition).add(record)
    return true
  }

  /** Refreshes the number of partitions, which may have grown. */
  #refreshPartitionCountIfOld(state: TopicState): void {
    if (performance.now() - state.requestedAtMs > topicsAgeMaxMs)
      void this.#requestPartitionCount(state.topic, state)
  }

  #hasRoom(bytes: number): boolean {
    // A record larger than the whole buffer is sent alone.
    return this.#bufferedBytes === 0 || this.#bufferedBytes + bytes <= this.#options.bufferBytes
  }

  #queue(state: TopicState, partition: number): PartitionQueue {
    return state.queues.getOrInsertComputed(partition, () => this.#newQueue(state.topic, partition))
  }

  #newQueue(topic: string, partition: number): PartitionQueue {
    const { topics, requestTimeoutMs } = this.#context
    const { acks, batchBytes, lingerMs, compression, deliveryTimeoutMs } = this.#options
    return new PartitionQueue({
      topic,
      partition,
      batchBytes,
      lingerMs,
      compression,
      deliveryTimeoutMs,
      requestTimeoutMs,
      signal: this.#closing.signal,
      memory: this.#memory,
      append: async (batch, timeoutMs, check) => {
        const address = await topics.leader(topic, partition)
        check()
        const append = { topic, partition, acks: acksOf[acks], timeoutMs, batch }
        const appended = this.#link(address).append(append, batch.length)
        return await topics.whileLeading({ topic, partition, address }, appended)
      },
      learn: ({ leader }) => {
        if (leader !== null && topics.learn(topic, partition, leader)) return true
        topics.forget(topic)
        return false
      },
      newIdentity: () => this.#newIdentity(),
      release: (bytes) => {
        this.#bufferedBytes -= bytes
        for (const state of this.#states.values()) this.#enqueuePending(state)
      },
    })
  }

  #link(address: string): AppendLink {
    const known = this.#links.get(address)
    if (known !== undefined) return known
    const { connections, requestTimeoutMs } = this.#context
    // Wait longer than the broker does, so that its own timeout error arrives first.
    const created = new AppendLink(connections, address, requestTimeoutMs + responseGraceMs)
    this.#links.set(address, created)
    return created
  }

  async #newIdentity(): Promise<Identity> {
    const { connections, topics, requestTimeoutMs: timeoutMs } = this.#context
    const { signal } = this.#closing
    const { producerId, producerEpoch } = await withRetries({ timeoutMs, signal }, () =>
      callUnary(
        connections.to(topics.anyBroker()),
        Storage.initProducer,
        {},
        { timeoutMs: initTimeoutMs, signal },
      ),
    )
    return { producerId, producerEpoch }
  }
}

/** How long a topic may be unknown: a new one is not known to every broker at once. */
const newTopicTimeoutMs = 5_000
const responseGraceMs = 2_000
const initTimeoutMs = 5_000
/** Estimated memory of a record besides its key, value and headers. */
const recordOverheadBytes = 32

function hurry({ queues }: TopicState): void {
  for (const queue of queues.values()) queue.hurry()
}

function isMissingTopic(error: unknown): error is SamsaError {
  return error instanceof SamsaError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION'
}

function closedError(): SamsaError {
  return new SamsaError('INVALID_REQUEST', 'the producer is closed')
}

function sizeOf({ key, value, headers }: OutgoingRecord): number {
  let size = recordOverheadBytes + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) size += header.key.length * 3 + (header.value?.length ?? 0) + 8
  return size
}

// A member of a share group (KIP-932), as an async iterable of records. Each record is locked for
// this worker until it is acknowledged, released or rejected, or the lock expires. Any number of
// workers share the topics' records. Keeps its membership and follows leader changes.

import { addressText } from '@samsa/proto/address'
import { openServerStream } from '@samsa/proto/grpc/calls'
import {
  AcknowledgeType,
  type RefusedPartition,
  type ShareAssignment,
  type SharedPartition,
  type SharedRecord,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import type { Connections } from './connections.ts'
import { errorOfCall, SamsaError } from './errors.ts'
import {
  closeTimeoutMs,
  deliveryTimeoutMsDefault,
  hintsInARowMax,
  prefetchDefault,
} from './limits.ts'
import type { ReceivedRecord } from './reader.ts'
import { backoffMs, pause } from './retry.ts'
import type { Topics } from './topics.ts'
import { WorkLink } from './work-link.ts'

export interface WorkerOptions {
  readonly group: string
  readonly topics: readonly string[]
  /**
   * Records that each broker sends ahead. With 1, a record is requested only when the iteration
   * asks for the next one, so that at most one per broker waits here while other workers are idle.
   * Default: 100.
   */
  readonly prefetch?: number
  /** How long to retry after temporary errors. Default: two minutes. */
  readonly retryTimeoutMs?: number
  readonly signal?: AbortSignal
}

export interface WorkerContext {
  readonly connections: Connections
  readonly topics: Topics
}

/** A record locked for this worker. Each method resolves once the broker has stored its effect. */
export interface WorkRecord extends ReceivedRecord {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
  /** Marks the record as processed. */
  acknowledge(): Promise<void>
  /** Returns the record for redelivery, to this worker or another. */
  release(): Promise<void>
  /** Like release(), after a delay: at most group.share.max.release.backoff.ms (default 60 s). */
  releaseAfter(delayMs: number): Promise<void>
  /** Marks the record as unprocessable; it is not delivered again. */
  reject(): Promise<void>
  /** Restarts the record's lock timeout, for work that takes longer. */
  renew(): Promise<void>
}

interface Arrived {
  readonly link: WorkLink
  readonly record: WorkRecord
}

export class Worker implements AsyncIterable<WorkRecord> {
  readonly #context: WorkerContext
  readonly #options: WorkerOptions
  readonly #memberId = crypto.randomUUID()
  readonly #closing = new AbortController()
  readonly #links = new Map<string, WorkLink>()
  /** Names of topics by their ids. */
  readonly #names = new Map<string, string>()
  #assigned: readonly SharedPartition[] = []
  #arrived: Arrived[] = []
  #wake: () => void = () => {}
  #failure: SamsaError | null = null
  #failures = 0
  #isSpreading = false
  #isStale = false
  #isPausing = false
  #member: Promise<void> | null = null
  #closed: Promise<void> | null = null

  constructor(context: WorkerContext, options: WorkerOptions) {
    this.#context = context
    this.#options = options
  }

  /** Can be iterated once; rejects when the work cannot continue. */
  async *[Symbol.asyncIterator](): AsyncGenerator<WorkRecord, void> {
    const { signal, prefetch = prefetchDefault } = this.#options
    const close = () => void this.close()
    signal?.addEventListener('abort', close, { once: true })
    if (signal?.aborted === true) close()
    // An error of the membership is stored, and thrown by the loop below.
    this.#member ??= this.#stayMember().catch((error: unknown) => this.#fail(errorOfCall(error)))
    try {
      for (;;) {
        if (this.#closing.signal.aborted) return
        if (this.#failure !== null) throw this.#failure
        for (const link of this.#links.values()) link.fill(prefetch)
        const next = this.#arrived.shift()
        if (next === undefined) {
          await new Promise<void>((resolve) => (this.#wake = resolve))
          continue
        }
        next.link.taken()
        yield next.record
      }
    } finally {
      signal?.removeEventListener('abort', close)
      await this.close()
    }
  }

  /** Ends the iteration, sends pending acknowledgements, and releases all other records. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.#closing.abort()
    this.#wake()
    await Promise.all(Array.from(this.#links.values(), (link) => link.close(closeTimeoutMs)))
    await this.#member
  }

  #fail(error: SamsaError): void {
    this.#failure ??= error
    this.#wake()
  }

  async #stayMember(): Promise<void> {
    const { signal } = this.#closing
    const { topics } = this.#context
    const { retryTimeoutMs = deliveryTimeoutMsDefault } = this.#options
    let address = topics.anyBroker()
    let hints = 0
    let attempt = 0
    let failingSinceMs: number | null = null
    while (!signal.aborted) {
      try {
        await this.#join(address, () => {
          hints = 0
          attempt = 0
          failingSinceMs = null
        })
      } catch (cause) {
        if (signal.aborted) return
        const error = errorOfCall(cause)
        failingSinceMs ??= performance.now()
        const isLate = performance.now() - failingSinceMs > retryTimeoutMs
        if (!error.retriable || isLate) throw error
        const isNamed = error.leader !== null && error.leader.port > 0
        if (isNamed && error.leader !== null && ++hints <= hintsInARowMax) {
          address = addressText(error.leader)
          continue
        }
        hints = 0
        await pause(backoffMs(attempt++), signal)
        address = topics.anyBroker()
      }
    }
  }

  /** Rejects when the stream ends. */
  async #join(address: string, onAnswer: () => void): Promise<void> {
    const { signal } = this.#closing
    const { group: groupId, topics } = this.#options
    const request = { groupId, memberId: this.#memberId, topics }
    const client = this.#context.connections.to(address)
    const stream = openServerStream(client, Storage.joinShareGroup, request)
    const cancel = () => stream.cancel()
    signal.addEventListener('abort', cancel, { once: true })
    // An error may be emitted after the loop below has ended, and must not go unhandled.
    stream.on('error', () => undefined)
    try {
      for await (const answer of stream) {
        onAnswer()
        this.#assigned = (answer as ShareAssignment).partitions
        for (const { topic, topicId } of this.#assigned) this.#names.set(topicId, topic)
        void this.#spread()
      }
      throw new SamsaError('NETWORK_EXCEPTION', 'the stream has ended', { retriable: true })
    } finally {
      signal.removeEventListener('abort', cancel)
      stream.cancel()
    }
  }

  /** Tells each leader which partitions to send records of; never rejects. */
  async #spread(): Promise<void> {
    const { signal } = this.#closing
    this.#isStale = true
    if (this.#isSpreading) return
    this.#isSpreading = true
    while (this.#isStale && !signal.aborted) {
      this.#isStale = false
      const byLeader = await this.#byLeader()
      if (signal.aborted) break
      for (const [address, link] of this.#links) if (!byLeader.has(address)) link.work([])
      for (const [address, partitions] of byLeader) this.#link(address).work(partitions)
      this.#wake()
    }
    this.#isSpreading = false
  }

  async #byLeader(): Promise<Map<string, SharedPartition[]>> {
    const byLeader = new Map<string, SharedPartition[]>()
    for (const one of this.#assigned) {
      try {
        const address = await this.#context.topics.leader(one.topic, one.partition)
        const list = byLeader.get(address)
        if (list === undefined) byLeader.set(address, [one])
        else list.push(one)
      } catch {
        // The partition has no leader at the moment.
        void this.#spreadLater()
      }
    }
    return byLeader
  }

  /** Calls #spread after a backoff; further calls during the backoff are merged into one. */
  async #spreadLater(): Promise<void> {
    if (this.#isPausing) return
    this.#isPausing = true
    await pause(backoffMs(this.#failures++), this.#closing.signal)
    this.#isPausing = false
    await this.#spread()
  }

  #link(address: string): WorkLink {
    const known = this.#links.get(address)
    if (known !== undefined) return known
    const made: WorkLink = new WorkLink({
      connections: this.#context.connections,
      address,
      groupId: this.#options.group,
      memberId: this.#memberId,
      onRecords: (records) => {
        this.#failures = 0
        for (const record of records) {
          this.#arrived.push({ link: made, record: this.#recordOf(made, record) })
        }
        this.#wake()
      },
      onRefused: (refused) => this.#onRefused(refused),
      onEnd: (error) => this.#onEnd(address, made, error),
    })
    this.#links.set(address, made)
    return made
  }

  #recordOf(link: WorkLink, { topicId, partition, deliveryCount, record }: SharedRecord) {
    if (record === null) throw new SamsaError('NETWORK_EXCEPTION', 'a delivery without a record')
    const { offset, timestampMs, key, value, headers } = record
    const place = { topicId, partition, firstOffset: offset, lastOffset: offset }
    const say = (type: number) => () => link.acknowledge({ ...place, type })
    return {
      topic: this.#names.get(topicId) ?? '',
      partition,
      offset,
      timestampMs: timestampMs ?? -1,
      key,
      value,
      headers,
      deliveryCount,
      acknowledge: say(AcknowledgeType.ACKNOWLEDGE_ACCEPT),
      release: say(AcknowledgeType.ACKNOWLEDGE_RELEASE),
      releaseAfter: async (ms: number) => {
        const type = AcknowledgeType.ACKNOWLEDGE_RELEASE
        await link.acknowledge({ ...place, type, delayMs: wireDelayMs(ms) })
      },
      reject: say(AcknowledgeType.ACKNOWLEDGE_REJECT),
      renew: say(AcknowledgeType.ACKNOWLEDGE_RENEW),
    }
  }

  #onRefused(refused: readonly RefusedPartition[]): void {
    const { topics } = this.#context
    for (const { topicId, partition, error } of refused) {
      const topic = this.#names.get(topicId) ?? ''
      const leader = error?.leader ?? null
      if (leader === null || !topics.learn(topic, partition, leader)) topics.forget(topic)
    }
    void this.#spreadLater()
  }

  #onEnd(address: string, link: WorkLink, error: SamsaError | null): void {
    if (this.#links.get(address) === link) this.#links.delete(address)
    // Drop this stream's buffered records: the broker has released them to other workers.
    this.#arrived = this.#arrived.filter((one) => one.link !== link)
    if (this.#closing.signal.aborted) return
    // Temporary errors fail the worker only if it cannot join the group either.
    if (error?.retriable === false) return this.#fail(error)
    for (const topic of this.#options.topics) this.#context.topics.forget(topic)
    void this.#spreadLater()
  }
}

/** The delay as an int32 of at least 1, because 0 would select the group's own backoff. */
function wireDelayMs(ms: number): number {
  if (ms >= 0 && ms <= 2 ** 31 - 1) return Math.max(1, Math.ceil(ms))
  throw new SamsaError('INVALID_REQUEST', `${ms} ms is not a possible delay`)
}

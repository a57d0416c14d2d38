// Reads one partition from its current leader; after a failure, a new Read continues where the last
// one ended. Delivers one response at a time and pauses the stream meanwhile, so that buffered data
// stays within the connection's flow-control window.

import type { ClientReadableStream } from '@grpc/grpc-js'
import { setTimeout } from '@samsa/base/timers'
import { openServerStream } from '@samsa/proto/grpc/calls'
import {
  Form,
  Isolation,
  Position,
  type ReadRequestInit,
  type ReadResponse,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import { checkThat } from './arguments.ts'
import type { Connections } from './connections.ts'
import { errorOfCall, SamsaError } from './errors.ts'
import { hintsInARowMax, silenceMsMax, steadyStreamMs } from './limits.ts'
import { canDecompress } from './native-codecs.ts'
import { backoffMs, pause } from './retry.ts'
import type { Topics } from './topics.ts'

/** Where to start reading. */
export type Start =
  | 'earliest'
  | 'latest'
  | { readonly offset: number }
  | { readonly timestampMs: number }
  | { readonly group: string; readonly otherwise?: 'earliest' | 'latest' }

export const checkStart = checkThat(
  "'earliest', 'latest', { offset }, { timestampMs } or { group, otherwise }",
  (start) => {
    const isPosition = (value: unknown) => value === 'earliest' || value === 'latest'
    if (typeof start !== 'object' || start === null) return isPosition(start)
    const { group, otherwise = 'earliest', ...rest } = start as Record<string, unknown>
    const names = Object.keys(rest).join()
    if (group !== undefined) return typeof group === 'string' && isPosition(otherwise) && !names
    return (names === 'offset' || names === 'timestampMs') && Number.isSafeInteger(rest[names])
  },
)

export interface PartitionReaderOptions {
  readonly connections: Connections
  readonly topics: Topics
  readonly topic: string
  readonly partition: number
  readonly start: Start
  readonly endOffset: number | null
  readonly isCommittedOnly: boolean
  readonly maxBytes: number
  /** How long to retry after temporary errors. */
  readonly retryTimeoutMs: number
  readonly signal: AbortSignal
  /**
   * Resolves when the next response can be delivered. Records before `fromOffset` were delivered
   * already.
   */
  readonly onResponse: (response: ReadResponse, fromOffset: number) => Promise<void>
}

export class PartitionReader {
  readonly #options: PartitionReaderOptions
  #nextOffset: number | null = null
  #leaderEpoch = -1
  /** Batches cost the broker least. It makes records of those that cannot be read here. */
  #form: number = Form.FORM_BATCHES
  /** When the current stream first answered. */
  #respondedAtMs = Number.POSITIVE_INFINITY
  #problem: string | null = 'its leader has not answered yet'

  constructor(options: PartitionReaderOptions) {
    this.#options = options
  }

  /** Null while a stream is open that has answered. */
  get problem(): string | null {
    return this.#problem
  }

  /** Resolves at the requested end, or when the signal aborts. */
  async run(): Promise<void> {
    const { topics, topic, partition, signal, retryTimeoutMs, endOffset } = this.#options
    let hints = 0
    let attempt = 0
    let failingSinceMs: number | null = null
    while (!signal.aborted) {
      const offsetBefore = this.#nextOffset
      this.#respondedAtMs = Number.POSITIVE_INFINITY
      try {
        await this.#readFromLeader()
        if (endOffset !== null && (this.#nextOffset ?? -1) >= endOffset) return
        throw new SamsaError('NETWORK_EXCEPTION', 'the stream has ended', { retriable: true })
      } catch (cause) {
        if (signal.aborted) return
        const error = errorOfCall(cause)
        this.#problem = error.message
        // An idle partition has no records to show that its stream worked.
        const wasSteady = performance.now() - this.#respondedAtMs >= steadyStreamMs
        const hasProgressed = wasSteady || this.#nextOffset !== offsetBefore
        if (hasProgressed) {
          hints = 0
          attempt = 0
        }
        failingSinceMs = hasProgressed ? null : (failingSinceMs ?? performance.now())
        const isLate = performance.now() - (failingSinceMs ?? Infinity) > retryTimeoutMs
        if (!error.retriable || isLate) throw error
        const isNews = error.leader !== null && topics.learn(topic, partition, error.leader)
        if (isNews && ++hints <= hintsInARowMax) continue
        if (!isNews) topics.forget(topic)
        hints = 0
        await pause(backoffMs(attempt++), signal)
      }
    }
  }

  async #readFromLeader(): Promise<void> {
    const { connections, topics, topic, partition, signal } = this.#options
    const address = await topics.leader(topic, partition)
    if (signal.aborted) return
    const stream = openServerStream(connections.to(address), Storage.read, this.#request())
    connections.own(stream)
    const cancel = () => stream.cancel()
    signal.addEventListener('abort', cancel, { once: true })
    // A broker sends the first response at once.
    const silence = setTimeout(cancel, silenceMsMax)
    stream.once('data', () => clearTimeout(silence))
    const unwatch = topics.watch([topic], () => {
      if (topics.isReplaced({ topic, partition, address })) cancel()
    })
    try {
      await this.#deliverAll(stream)
    } finally {
      unwatch()
      clearTimeout(silence)
      signal.removeEventListener('abort', cancel)
      stream.cancel()
    }
  }

  #deliverAll(stream: ClientReadableStream<ReadResponse>): Promise<void> {
    const { onResponse } = this.#options
    return new Promise((resolve, reject) => {
      let taking: Promise<void> = Promise.resolve()
      let hasFailed = false
      stream.on('data', (response: ReadResponse) => {
        // Ignore what a failed stream still delivers; the next one reads it again.
        if (hasFailed) return
        this.#problem = null
        if (!canDecompress(response.batches)) {
          this.#form = Form.FORM_RECORDS
          hasFailed = true
          return stream.cancel()
        }
        this.#respondedAtMs = Math.min(this.#respondedAtMs, performance.now())
        const fromOffset = this.#nextOffset ?? 0
        this.#nextOffset = response.nextOffset
        this.#leaderEpoch = response.leaderEpoch
        stream.pause()
        taking = onResponse(response, fromOffset)
        taking.then(() => hasFailed || stream.resume(), reject)
      })
      // Responses received before the end are handled first.
      stream.on('error', (error) => {
        hasFailed = true
        void taking.then(() => reject(error), reject)
      })
      stream.on('end', () => void taking.then(resolve, reject))
    })
  }

  #request(): ReadRequestInit {
    const { topic, partition, endOffset, isCommittedOnly, maxBytes } = this.#options
    return {
      topic,
      partition,
      ...this.#startPosition(),
      endOffset,
      maxBytes,
      isolation: isCommittedOnly
        ? Isolation.ISOLATION_READ_COMMITTED
        : Isolation.ISOLATION_READ_UNCOMMITTED,
      form: this.#form,
    }
  }

  #startPosition(): ReadRequestInit {
    if (this.#nextOffset !== null) {
      const lastLeaderEpoch = this.#leaderEpoch < 0 ? null : this.#leaderEpoch
      return { offset: this.#nextOffset, lastLeaderEpoch }
    }
    const { start } = this.#options
    if (start === 'earliest' || start === 'latest') return { position: positions[start] }
    if ('group' in start) {
      const otherwise = positions[start.otherwise ?? 'earliest']
      return { group: { groupId: start.group, otherwise } }
    }
    return 'offset' in start ? { offset: start.offset } : { timestampMs: start.timestampMs }
  }
}

export const positions = {
  earliest: Position.POSITION_EARLIEST,
  latest: Position.POSITION_LATEST,
} as const

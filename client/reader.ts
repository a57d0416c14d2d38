// Reads records from some or all partitions of a topic as an async iterable; records of one
// partition are in order. Reading pauses while the caller does not iterate: at most one response
// for each partition is held, plus the connection's flow-control window.

import type { ReadResponse } from '@samsa/proto/grpc/gen/storage'
import { batchPositions } from '@samsa/proto/record/batches'
import { HiddenProducers } from '@samsa/proto/record/hidden-producers'
import { batchRecords } from '@samsa/proto/record/records'
import {
  type Checks,
  checkCount,
  checkedLater,
  checkFunction,
  checkIsolation,
  checkOptions,
  checkPartitions,
  checkPatience,
  checkSignal,
  checkText,
} from './arguments.ts'
import { type CloseOptions, checkClose, InHand } from './closing.ts'
import type { Connections } from './connections.ts'
import { deliveryTimeoutMsDefault, responseBytesDefault } from './limits.ts'
import { checkStart, PartitionReader, type Start } from './partition-reader.ts'
import type { Topics } from './topics.ts'

export interface ReaderOptions {
  readonly topic: string
  /** All current partitions of the topic if omitted. */
  readonly partitions?: readonly number[]
  /** For all partitions, or by partition. Default: earliest. */
  readonly from?: Start | ((partition: number) => Start)
  /** The offset to stop before; the iteration ends when every partition has reached its own. */
  readonly until?: (partition: number) => number | null
  /** Default: read_committed. */
  readonly isolation?: 'read_uncommitted' | 'read_committed'
  readonly maxBytes?: number
  /** How long to retry after temporary errors. Default: two minutes. */
  readonly retryTimeoutMs?: number
  readonly signal?: AbortSignal
}

const checks: Checks<ReaderOptions> = {
  topic: checkedLater,
  partitions: checkPartitions,
  from: (name, from) => typeof from === 'function' || checkStart(name, from),
  until: checkFunction,
  isolation: checkIsolation,
  maxBytes: checkCount,
  retryTimeoutMs: checkPatience,
  signal: checkSignal,
}

export interface ReceivedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/** A response waiting to be delivered. */
interface Arrived {
  readonly partition: number
  readonly response: ReadResponse
  readonly fromOffset: number
  readonly done: () => void
}

export interface ReaderContext {
  readonly connections: Connections
  readonly topics: Topics
}

export class Reader implements AsyncIterable<ReceivedRecord> {
  readonly #context: ReaderContext
  readonly #options: ReaderOptions
  readonly #closing = new AbortController()
  readonly #arrived: Arrived[] = []
  readonly #inHand = new InHand()
  #wake: () => void = () => {}
  #running = 0
  #failure: Error | null = null

  constructor(context: ReaderContext, options: ReaderOptions) {
    checkOptions('client.reader', options, checks)
    checkText('topic', options.topic)
    this.#context = context
    this.#options = options
  }

  /** Ends the iteration, and resolves when the loop has finished its record. */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    this.#end()
    await this.#inHand.closeAfter(async () => {}, options)
  }

  #end(): void {
    this.#closing.abort()
    this.#wake()
  }

  /** Can be iterated once; rejects when reading cannot continue. */
  async *[Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    const { signal } = this.#options
    const close = () => this.#end()
    signal?.addEventListener('abort', close, { once: true })
    if (signal?.aborted === true) close()
    try {
      await this.#start()
      for (;;) {
        const next = this.#arrived.shift()
        if (this.#closing.signal.aborted) return
        if (next !== undefined) {
          for (const record of this.#records(next)) {
            this.#inHand.take()
            yield record
            this.#inHand.putDown()
            if (this.#closing.signal.aborted) return
          }
          next.done()
        } else if (this.#failure !== null) throw this.#failure
        else if (this.#running === 0) return
        else await new Promise<void>((resolve) => (this.#wake = resolve))
      }
    } finally {
      signal?.removeEventListener('abort', close)
      this.#inHand.putDown()
      this.#end()
    }
  }

  async #start(): Promise<void> {
    const { topic, partitions } = this.#options
    const { topics } = this.#context
    const all = partitions ?? [...Array(await topics.partitionCount(topic)).keys()]
    for (const partition of all) {
      this.#running++
      void this.#readPartition(partition)
        .catch((error: unknown) => {
          this.#failure ??= error instanceof Error ? error : new Error(String(error))
        })
        .finally(() => {
          this.#running--
          this.#wake()
        })
    }
  }

  async #readPartition(partition: number): Promise<void> {
    const { topic, from = 'earliest', until, isolation, maxBytes, retryTimeoutMs } = this.#options
    const start = typeof from === 'function' ? from(partition) : from
    checkStart('the result of from', start)
    const reader = new PartitionReader({
      ...this.#context,
      topic,
      partition,
      start,
      endOffset: until?.(partition) ?? null,
      isCommittedOnly: isolation !== 'read_uncommitted',
      maxBytes: maxBytes ?? responseBytesDefault,
      retryTimeoutMs: retryTimeoutMs ?? deliveryTimeoutMsDefault,
      signal: this.#closing.signal,
      onResponse: (response, fromOffset) =>
        new Promise((done) => {
          if (response.records.length === 0 && response.batches.length === 0) return done()
          this.#arrived.push({ partition, response, fromOffset, done })
          this.#wake()
        }),
    })
    return reader.run()
  }

  #records({ partition, response, fromOffset }: Arrived): Iterable<ReceivedRecord> {
    const { topic, until } = this.#options
    return recordsOf(response, { topic, partition }, { fromOffset, end: until?.(partition) })
  }
}

/** Whole batches may have records before `fromOffset`, and from `end` on. */
export function* recordsOf(
  response: ReadResponse,
  { topic, partition }: Pick<ReceivedRecord, 'topic' | 'partition'>,
  range: { readonly fromOffset: number; readonly end?: number | null | undefined },
): Generator<ReceivedRecord, void> {
  for (const { offset, timestampMs, key, value, headers } of response.records) {
    yield { topic, partition, offset, timestampMs: timestampMs ?? -1, key, value, headers }
  }
  const end = range.end ?? Number.MAX_SAFE_INTEGER
  const hidden = new HiddenProducers(response.abortedTransactions)
  for (const position of batchPositions(response.batches)) {
    if (hidden.hides(response.batches, position)) continue
    for (const record of batchRecords(response.batches, position)) {
      const { offset, timestampMs, key, value, headers } = record
      if (offset >= end) return
      if (offset < range.fromOffset) continue
      yield { topic, partition, offset, timestampMs: Number(timestampMs), key, value, headers }
    }
  }
}

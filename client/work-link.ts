// The stream on which a worker receives records from one broker and acknowledges them. When the
// connection ends, the broker releases what the worker does not claim again (kept-locks.ts).

import type { ClientDuplexStream } from '@grpc/grpc-js'
import { setInterval, setTimeout } from '@samsa/base/timers'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import {
  type AcknowledgementInit,
  type RefusedPartition,
  type SharedPartition,
  Storage,
  type WorkRequestInit,
  type WorkResponse,
} from '@samsa/proto/grpc/gen/storage'
import type { Connections } from './connections.ts'
import { errorOfCall, errorOfFailure, SamsaError } from './errors.ts'
import { checkEveryMs, silenceMsMax } from './limits.ts'

export interface WorkLinkOptions {
  readonly connections: Connections
  readonly address: string
  readonly groupId: string
  readonly memberId: string
  readonly onRecords: (response: WorkResponse) => void
  readonly onRefused: (refused: readonly RefusedPartition[]) => void
  /** Called when the stream ends; the error is null after a normal close. */
  readonly onEnd: (error: SamsaError | null) => void
}

interface Waiting {
  readonly resolve: () => void
  readonly reject: (error: SamsaError) => void
}

export class WorkLink {
  readonly #options: WorkLinkOptions
  readonly #stream: ClientDuplexStream<WorkRequestInit, WorkResponse>
  readonly #waiting = new Map<number, Waiting>()
  #partitions = new Set<string>()
  #acknowledgements: AcknowledgementInit[] = []
  #nextId = 1
  /** Number of records requested or received that the application has not taken yet. */
  #ahead = 0
  #isOpen = true
  /** Set by close(): a write after end() would break the stream and lose pending results. */
  #isClosing = false
  readonly #ended = Promise.withResolvers<void>()
  /** How long the broker has owed an answer, and has sent nothing. */
  #silenceMs = 0
  readonly #checking: NodeJS.Timeout

  constructor(options: WorkLinkOptions) {
    this.#options = options
    const { connections, address, groupId, memberId } = options
    this.#stream = connections.own(openBidiStream(connections.to(address), Storage.work))
    this.#checking = setInterval(() => {
      if (this.#waiting.size > 0) this.#silenceMs += checkEveryMs
      if (this.#silenceMs > silenceMsMax) this.#stream.cancel()
    }, checkEveryMs).unref()
    this.#stream.on('data', (response: WorkResponse) => this.#receive(response))
    this.#stream.on('error', (error) => this.#end(errorOfCall(error)))
    this.#stream.on('end', () => this.#end(null))
    this.#stream.write({ groupId, memberId, reportsStarts: true })
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Whether records of this partition can come. */
  serves(partition: SharedPartition): boolean {
    const { connections, address } = this.#options
    return this.#partitions.has(partitionKeyOf(partition)) && connections.isConnected(address)
  }

  /** Ends the stream at once. Acknowledgements that wait fail with a retriable error. */
  cancel(): void {
    this.#stream.cancel()
  }

  /** Replaces the set of partitions that the broker sends records from. */
  work(partitions: readonly SharedPartition[]): void {
    const keys = new Set(partitions.map(partitionKeyOf))
    const known = this.#partitions
    const isSame = keys.size === known.size && [...keys].every((key) => known.has(key))
    if (!this.#isOpen || isSame) return
    this.#partitions = keys
    this.#stream.write({ partitions: { partitions } })
  }

  /** Requests records up to `prefetch` once at most half that many are buffered or requested. */
  fill(prefetch: number): void {
    if (!this.#isOpen || this.#ahead > prefetch / 2 || this.#partitions.size === 0) return
    this.#stream.write({ moreRecords: prefetch - this.#ahead })
    this.#ahead = prefetch
  }

  /** Call when the application has taken a received record. */
  taken(): void {
    this.#ahead--
  }

  /** Resolves once the broker has stored the acknowledgement. */
  acknowledge(acknowledgement: AcknowledgementInit): Promise<void> {
    if (!this.#isOpen || this.#isClosing) {
      const text = 'the connection that it came by has ended: it is delivered again'
      return Promise.reject(new SamsaError('INVALID_RECORD_STATE', text))
    }
    const id = this.#nextId++
    // Acknowledgements of the same event loop turn are sent together.
    if (this.#acknowledgements.length === 0) setImmediate(() => this.#send())
    this.#acknowledgements.push({ ...acknowledgement, id })
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }))
  }

  #send(): void {
    const acknowledgements = this.#acknowledgements
    this.#acknowledgements = []
    if (!this.#isOpen) return
    let [from, bytes] = [0, 0]
    for (const [index, { error, report }] of acknowledgements.entries()) {
      bytes += acknowledgementBytes + (error ? Buffer.byteLength(error) : 0)
      bytes += 3 * (report?.id?.length ?? 0) + (report?.result?.length ?? 0)
      bytes += report?.progress?.length ?? 0
      if (bytes < requestBytes && index < acknowledgements.length - 1) continue
      this.#stream.write({ acknowledgements: acknowledgements.slice(from, index + 1) })
      from = index + 1
      bytes = 0
    }
  }

  #receive(response: WorkResponse): void {
    const { records, results, refused } = response
    this.#silenceMs = 0
    for (const { id, error } of results) {
      const waiting = this.#waiting.get(id)
      this.#waiting.delete(id)
      if (error === null) waiting?.resolve()
      else waiting?.reject(errorOfFailure(error))
    }
    if (records.length > 0) this.#options.onRecords(response)
    if (refused.length === 0) return
    for (const one of refused) this.#partitions.delete(partitionKeyOf(one))
    this.#options.onRefused(refused)
  }

  #end(error: SamsaError | null): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    clearInterval(this.#checking)
    const reason = error ?? new SamsaError('NETWORK_EXCEPTION', 'the worker is closed')
    for (const { reject } of this.#waiting.values()) reject(reason)
    this.#waiting.clear()
    this.#ended.resolve()
    this.#options.onEnd(error)
  }

  /** Sends pending acknowledgements, then ends the stream, which releases all other records. */
  async close(timeoutMs: number): Promise<void> {
    if (!this.#isOpen) return
    this.#isClosing = true
    this.#send()
    this.#stream.end()
    const timer = setTimeout(() => this.#stream.cancel(), timeoutMs)
    await this.#ended.promise
    clearTimeout(timer)
  }
}

/** A message ends at this size, so that with a last result it stays below the broker's limit. */
const requestBytes = 64 * 1024
/** Without its texts. */
const acknowledgementBytes = 64

export function partitionKeyOf({
  topicId,
  partition,
}: Pick<SharedPartition, 'topicId' | 'partition'>): string {
  return `${topicId}:${partition}`
}

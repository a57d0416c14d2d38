// The records to be appended to one partition: an open batch, full batches that wait, and one in
// flight. Sending one at a time keeps the order through retries and lets batches grow while they
// wait. Owns the producer id and sequence numbers for the partition.

import { setTimeout } from '@samsa/base/timers'
import { Acks, type AppendResponse } from '@samsa/proto/grpc/gen/storage'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { BatchBuilder } from '@samsa/proto/record/batch-builder'
import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import { concernsOneRecord, errorOfCall, SamsaError } from './errors.ts'
import { batchBytesMax, hintsInARowMax, spareBatchesMax } from './limits.ts'
import { backoffMs, pause } from './retry.ts'

export interface OutgoingRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
  readonly timestampMs: number
}

export interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** Aborted once nobody waits for a record. The record is then not sent, where that is possible. */
export type Withdrawal = Pick<AbortSignal, 'aborted'>

export function withdrawn(): SamsaError {
  return new SamsaError('REQUEST_ABORTED', 'the caller no longer waits')
}

/** The buffers of a producer's batches, which are used again for the reason in append-link.ts. */
export class BatchMemory {
  readonly #spares: Buffer[] = []

  take(sizeBytes: number): Buffer {
    const spare = this.#spares.pop()
    // A small batch would tie up a large buffer, and a producer may have thousands in flight.
    const fits = spare !== undefined && spare.length >= sizeBytes && spare.length <= 4 * sizeBytes
    return fits ? spare : Buffer.allocUnsafe(Math.min(2 * sizeBytes, sizeBytes + 16 * 1024))
  }

  /** Nothing may refer to the buffer any more. */
  give(buffer: Buffer): void {
    const isKept = this.#spares.length < spareBatchesMax && buffer.length <= 2 * batchBytesMax
    if (isKept) this.#spares.push(buffer)
  }
}

/** What a queue needs from its producer. */
export interface QueueOptions {
  readonly topic: string
  readonly partition: number
  readonly batchBytes: number
  readonly lingerMs: number
  readonly compression: CompressionType
  readonly deliveryTimeoutMs: number
  readonly requestTimeoutMs: number
  readonly signal: AbortSignal
  readonly memory: BatchMemory
  /** Calls `check`, which may throw, just before it sends. */
  readonly append: (batch: Buffer, timeoutMs: number, check: () => void) => Promise<AppendResponse>
  /** Reports an error; returns true when it named a new leader that can be tried immediately. */
  readonly learn: (error: SamsaError) => boolean
  /** Resolves with an unused producer id. */
  readonly newIdentity: () => Promise<Identity>
  /** Frees buffer space of that many bytes. */
  readonly release: (bytes: number) => void
}

/** A record, and the caller that waits for it. */
export interface Queued extends OutgoingRecord {
  /** What it takes of the producer's buffer. */
  readonly bytes: number
  readonly withdrawal: Withdrawal | undefined
  resolve(offset: number): void
  reject(error: Error): void
}

interface Sealed {
  readonly records: readonly Queued[]
  readonly bytes: number
  readonly endMs: number
}

const sequenceLimit = 0x8000_0000

export class PartitionQueue {
  readonly #options: QueueOptions
  #records: Queued[] = []
  #bytes = 0
  #sinceMs = 0
  readonly #sealed: Sealed[] = []
  #isSending = false
  #cancelTimer: (() => void) | null = null
  #identity: Identity | null = null
  #sequence = 0

  constructor(options: QueueOptions) {
    this.#options = options
  }

  add(record: Queued): void {
    const { bytes } = record
    if (this.#records.length > 0 && this.#bytes + bytes > this.#options.batchBytes) this.#seal()
    if (this.#records.length === 0) this.#sinceMs = performance.now()
    this.#bytes += bytes
    this.#records.push(record)
    if (this.#bytes >= this.#options.batchBytes) this.#seal()
    this.#schedule()
  }

  /** Sends what was added without waiting for more records. */
  hurry(): void {
    if (this.#records.length > 0) this.#seal()
    this.#schedule()
  }

  #seal(): void {
    const endMs = this.#sinceMs + this.#options.deliveryTimeoutMs
    this.#sealed.push({ records: this.#records, bytes: this.#bytes, endMs })
    this.#records = []
    this.#bytes = 0
  }

  /** Sends the next batch if none is in flight and one is due. */
  #schedule(): void {
    if (this.#isSending) return
    if (this.#sealed.length === 0 && this.#records.length === 0) return
    if (this.#sealed.length > 0) return void this.#run()
    if (this.#cancelTimer !== null) return
    const waitMs = this.#sinceMs + this.#options.lingerMs - performance.now()
    if (waitMs > 0) {
      const timer = setTimeout(() => void this.#run(), waitMs)
      this.#cancelTimer = () => clearTimeout(timer)
      return
    }
    // Records of the same event loop turn share a batch. A timer would take a millisecond.
    const immediate = setImmediate(() => void this.#run())
    this.#cancelTimer = () => clearImmediate(immediate)
  }

  async #run(): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    this.#cancelTimer?.()
    this.#cancelTimer = null
    if (this.#sealed.length === 0 && this.#records.length > 0) this.#seal()
    for (;;) {
      const next = this.#sealed.shift()
      if (next === undefined) break
      await this.#deliver(withoutWithdrawn(next))
    }
    this.#isSending = false
    this.#schedule()
  }

  async #deliver(sealed: Sealed): Promise<void> {
    try {
      let { baseOffset: offset } = await this.#send(sealed)
      for (const record of sealed.records) record.resolve(offset++)
    } catch (cause) {
      const error = errorOfCall(cause)
      if (sealed.records.length > 1 && concernsOneRecord(error)) return this.#deliverHalves(sealed)
      for (const record of sealed.records) record.reject(error)
    }
    this.#options.release(sealed.bytes)
  }

  /** Finds the refused records, so that the others are still appended. */
  async #deliverHalves({ records, bytes, endMs }: Sealed): Promise<void> {
    const half = records.length >> 1
    for (const [from, to] of [[0, half], [half]]) {
      await this.#deliver({ records: records.slice(from, to), bytes: 0, endMs })
    }
    this.#options.release(bytes)
  }

  /** Retries until the batch is acknowledged, finally refused, or timed out. */
  async #send(sealed: Sealed): Promise<AppendResponse> {
    let batch: Buffer | null = null
    let memory: Buffer | null = null
    let isAmbiguous = false
    let hints = 0
    // A batch that may have been appended cannot be changed, so it is given up only as a whole.
    const check = () => {
      if (sealed.records.every(isWithdrawn)) throw withdrawn()
    }
    for (let attempt = 0; ; attempt++) {
      try {
        check()
        this.#identity ??= await this.#options.newIdentity()
        if (batch === null) {
          memory = this.#options.memory.take(batchHeaderBytes + sealed.bytes)
          batch = this.#build(sealed.records, this.#identity, memory)
        }
        const leftMs = sealed.endMs - performance.now()
        const timeoutMs = Math.max(1, Math.min(leftMs, this.#options.requestTimeoutMs))
        const appended = await this.#options.append(batch, timeoutMs, check)
        this.#sequence = (this.#sequence + sealed.records.length) % sequenceLimit
        // An earlier attempt may still wait in the stream to another broker.
        if (attempt === 0 && memory !== null) this.#options.memory.give(memory)
        return appended
      } catch (cause) {
        const error = errorOfCall(cause)
        const isLate = performance.now() >= sealed.endMs
        if (lostIdentity.has(error.code) && !isAmbiguous && !isLate) {
          // The broker refuses this producer id or sequence, and no earlier attempt can have been
          // appended, so the records can be sent under a new id.
          this.#forgetIdentity()
          batch = null
        } else {
          isAmbiguous ||= error.isAmbiguous
          this.#throwIfFinal(error, sealed, isAmbiguous)
        }
        const isNews = this.#options.learn(error)
        if (isNews && ++hints <= hintsInARowMax) continue
        hints = 0
        await pause(backoffMs(attempt), this.#options.signal)
      }
    }
  }

  #build(records: readonly OutgoingRecord[], identity: Identity, memory: Buffer): Buffer {
    const { compression } = this.#options
    const options = { ...identity, baseSequence: this.#sequence, compression }
    const builder = new BatchBuilder(options, memory)
    for (const record of records) builder.append(record)
    return builder.build()
  }

  /** Throws when a retry cannot succeed. */
  #throwIfFinal(error: SamsaError, sealed: Sealed, isAmbiguous: boolean): void {
    const isLate = performance.now() >= sealed.endMs
    const { aborted } = this.#options.signal
    if (error.retriable && !isLate && !aborted) return
    // The sequence numbers may have been used, so continue with a new producer id.
    if (isAmbiguous) this.#forgetIdentity()
    const { topic, partition } = this.#options
    const consequence = isAmbiguous
      ? 'the records may be there or not'
      : 'the records were not appended'
    const reason = error.message.slice(`${error.code}: `.length)
    throw new SamsaError(error.code, `${topic}-${partition}: ${reason}; ${consequence}`, {
      retriable: error.retriable,
      isAmbiguous,
      cause: error,
    })
  }

  #forgetIdentity(): void {
    this.#identity = null
    this.#sequence = 0
  }
}

function isWithdrawn({ withdrawal }: Queued): boolean {
  return withdrawal?.aborted === true
}

/** Rejects the others. */
function withoutWithdrawn(sealed: Sealed): Sealed {
  const { records } = sealed
  if (!records.some(isWithdrawn)) return sealed
  for (const record of records.filter(isWithdrawn)) record.reject(withdrawn())
  return { ...sealed, records: records.filter((record) => !isWithdrawn(record)) }
}

/** Errors that a new producer id resolves. */
const lostIdentity: ReadonlySet<string> = new Set([
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_PRODUCER_EPOCH',
])

export const acksOf = { all: Acks.ACKS_ALL, leader: Acks.ACKS_LEADER } as const

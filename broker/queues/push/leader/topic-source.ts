// A share partition as the source of a dispatcher: finds the single records in the batches that it
// takes. Records that cannot be read stay locked, so they are neither delivered nor deleted, until
// the queue is purged or its next leader tries again.

import { baseOffset, batchSize, lastOffset } from '@samsa/proto/record/batch'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { AcquiredRange } from '../../share-partition/acquire.ts'
import type { OpenQueue, QueueRules, QueueUser } from '../../share-partition/dispatch-types.ts'
import { type BatchReader, readBatches } from '../../share-partition/select/read-batches.ts'
import type { FoundBatch, OffsetRange } from '../../share-partition/types.ts'
import { takenMax } from '../limits.ts'
import type { Settlement } from '../messages.ts'
import type { Item } from '../record-bundle.ts'
import type { QueueSettings } from '../types.ts'
import { Deferred } from './deferred.ts'
import type { ReadLimits, Source, SourceHost } from './source.ts'

export function queueUserOf(host: SourceHost): QueueUser {
  let known: { readonly settings: QueueSettings; readonly rules: QueueRules } | null = null
  return {
    settings() {
      const settings = host.settings()
      if (known?.settings !== settings) {
        known = { settings, rules: { ...settings, deliveryLimit: settings.deliveriesMax } }
      }
      return known.rules
    },
    writeDeadLetters: (records, blocked) => {
      const messages = records.map((record) => {
        const { reason, copies, isRepeat } = record
        return { record, reason, copies, isRepeat }
      })
      return host.writeDeadLetters(messages, blocked)
    },
    credit: () => host.credit(),
    onChange: () => host.onChange(),
  }
}

export class TopicSource implements Source {
  readonly #queue: OpenQueue
  readonly #host: SourceHost
  readonly #unreadable: number[] = []
  readonly #deferred = new Deferred()
  readonly #bytesOf: (count: number) => number

  constructor(queue: OpenQueue, host: SourceHost, bytesOf: (count: number) => number) {
    this.#bytesOf = bytesOf
    this.#queue = queue
    this.#host = host
    queue.countDeferredBy(() => this.#deferred.count)
  }

  get isLoaded(): boolean {
    return this.#queue.isLoaded
  }

  get hasEnded(): boolean {
    return this.#queue.hasEnded
  }

  get isReady(): boolean {
    return this.#queue.isReady || this.#deferred.count > 0
  }

  get isFifo(): boolean {
    return this.#queue.isFifo
  }

  claim(offsets: readonly number[]): number[] {
    return this.#queue.claim(rangesOf(offsets)).flatMap(offsetsOf)
  }

  resume(): void {
    this.#queue.resume()
  }

  async take(request: ReadLimits): Promise<Item[]> {
    const deferred = this.#deferred
    if (deferred.lead <= 0 || !this.#queue.isReady) this.#requeueDeferred()
    const count = Math.min(request.count, Math.max(1, deferred.lead))
    const { batches, ranges, records } = await this.#queue.take(count, request.sizeBytes)
    deferred.onTaken(records)
    // Those before them have expired.
    if (records === 0 && deferred.count > 0 && !this.#queue.isReady && !this.hasEnded)
      return this.take(request)
    if (records === 0) return []
    const reader = new ItemReader(batches, ranges, request.sizeBytes)
    await readBatches(batchesOf(batches), batches, reader, (batch) =>
      this.#queue.decompressBatch(batch),
    )
    const { items } = reader
    if (items.length === records) return items
    const read = new Set(items.map(({ offset }) => offset))
    const left = ranges
      .flatMap(({ firstOffset: first, lastOffset: last }) => offsetsOf({ first, last }))
      .filter((offset) => !read.has(offset))
    const end = reader.isFull ? (items.at(-1)?.offset ?? 0) : Number.POSITIVE_INFINITY
    const unreadable = left.filter((offset) => offset < end)
    this.settle(left.slice(unreadable.length), 'unseen')
    if (unreadable.length > 0 && this.#unreadable.length === 0) {
      const text = `records from offset ${unreadable[0]} cannot be read, and stay unacknowledged`
      this.#host.onError(new Error(`${text}: move the leader to another replica, or purge`))
    }
    this.#unreadable.push(...unreadable)
    return items.length > 0 ? items : this.take(request)
  }

  settle(offsets: readonly number[], settlement: Settlement): void {
    const queue = this.#queue
    if (settlement === 'unseen') this.#deferred.onTaken(-offsets.length)
    if (settlement !== 'defer') queue.settle(rangesOf(offsets), settlement)
    else if (queue.hasRetryDelays || !this.isReady) queue.settle(rangesOf(offsets), 'requeue')
    else this.#deferred.add(offsets, queue.counts().ready - this.#deferred.count)
  }

  #requeueDeferred(): void {
    if (this.#deferred.count > 0) this.#queue.settle(rangesOf(this.#deferred.shift()), 'requeue')
  }

  stored(): Promise<boolean> {
    return this.#queue.stored()
  }

  trim(): Promise<void> {
    // A locked message cannot expire.
    if (this.#deferred.count > 0 && !this.#queue.isReady) this.#requeueDeferred()
    return this.#queue.trim()
  }

  prepareCounts(): Promise<void> | undefined {
    return this.#queue.prepareCounts()
  }

  counts() {
    const { ready, locked: unacked, paused, refused, endOffset } = this.#queue.counts()
    const bytes = { readyBytes: this.#bytesOf(ready), unackedBytes: this.#bytesOf(unacked) }
    return { ready, unacked, paused, refused, published: endOffset, ...bytes }
  }

  purge(): number {
    while (this.#deferred.count > 0) this.#requeueDeferred()
    this.settle(this.#unreadable.splice(0), 'unseen')
    return this.#queue.purge()
  }

  close(): void {
    this.#queue.close()
  }
}

/** Stops at the wanted size, which compressed batches may exceed by far. */
class ItemReader implements BatchReader {
  readonly items: Item[] = []
  readonly #batches: Buffer
  readonly #ranges: readonly AcquiredRange[]
  #next = 0
  #leftBytes: number

  constructor(batches: Buffer, ranges: readonly AcquiredRange[], sizeBytes: number) {
    this.#batches = batches
    this.#ranges = ranges
    this.#leftBytes = sizeBytes
  }

  get isFull(): boolean {
    return this.#leftBytes <= 0
  }

  #rangeFrom(offset: number): AcquiredRange | undefined {
    while ((this.#ranges[this.#next]?.lastOffset ?? offset) < offset) this.#next++
    return this.isFull ? undefined : this.#ranges[this.#next]
  }

  isKnown({ first, last }: FoundBatch): boolean {
    const range = this.#rangeFrom(first)
    return range === undefined || range.firstOffset > last
  }

  *read({ first, last, at }: FoundBatch, payload: Buffer): Generator<void, void, void> {
    let previous = first - 1
    for (const cursor = new RecordCursor(payload); cursor.next();) {
      const offset = first + cursor.offsetDelta
      // The records of a compressed batch may have been appended without a check.
      const range = offset > previous && offset <= last ? this.#rangeFrom(offset) : undefined
      if (range === undefined) return
      previous = offset
      if (cursor.count % takenMax === 0) yield
      if (offset < range.firstOffset) continue
      const { recordStart: start, recordEnd: end } = cursor
      const timestampMs = Number(recordTimestamp(cursor, this.#batches, at))
      const { deliveryCount } = range
      this.items.push({ offset, timestampMs, deliveryCount, payload, start, end })
      this.#leftBytes -= end - start
    }
  }

  leave(): void {
    // The caller finds the offsets that have no item.
  }
}

function batchesOf(batches: Buffer): FoundBatch[] {
  const found: FoundBatch[] = []
  for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
    found.push({ first: baseOffset(batches, at), last: lastOffset(batches, at), at })
  }
  return found
}

function rangesOf(offsets: readonly number[]): OffsetRange[] {
  const ranges: { first: number; last: number }[] = []
  for (const offset of offsets.toSorted((a, b) => a - b)) {
    const range = ranges.at(-1)
    if (range?.last === offset - 1) range.last = offset
    else ranges.push({ first: offset, last: offset })
  }
  return ranges
}

function offsetsOf({ first, last }: OffsetRange): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index)
}

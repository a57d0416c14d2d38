// The index of retained messages, and as many of the messages as fit into memory; the others are
// read from their topic when they are needed. Changes return the records that store them. Pure.

import { matches } from '@samsa/proto/mqtt/names'
import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import { retainedMessageBytesMax } from '../feed/limits.ts'
import type { LogMessage, RetainedQuery, SourceId } from '../feed/types.ts'
import { NameIndex } from './name-index.ts'
import { decodeRetained, encodeRetained, messageRecord } from './records.ts'

/** A stored message also names its Kafka topic. */
const retainedBytesMax = retainedMessageBytesMax + 1024
/** About what a message takes in the index, without its name and its record. */
const entryBytes = 300
/** Records up to this size stay in memory: a page of them would need hundreds of reads. */
const smallBytesMax = 1024
/**
 * Publishers are refused at the limit, but nodes hear of it late, and wills and Kafka's producers
 * are not refused. For them the index may take twice the limit, and at least this much more.
 */
const reserveBytesMin = 16 * 1024 * 1024

/** A page is complete at this size, or when this many names have been looked at. */
const pageBytes = 64 * 1024
const pageNames = 500

export interface RetainedEntry {
  readonly name: string
  readonly valueBytes: number
  /** Null once it is only in its topic. */
  value: Buffer | null
  /** Its offset in that topic; -1 until it is committed there. */
  storedOffset: number
  readonly expiresAtMs: number
  /** Empty if it is not known where the original is. */
  source: SourceId
  readonly offset: number
}

export interface EncodedPage {
  /** The gateway drops an empty list. */
  readonly bytes?: readonly Buffer[]
  readonly next: string | null
}

/** The memory that a message always takes. */
export function indexedBytes(name: string, valueBytes: number): number {
  return entryBytes + name.length + (valueBytes <= smallBytesMax ? valueBytes : 0)
}

/** A view, also one of Node's pool, would keep far more memory than it counts for. */
function detached(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  bytes.copy(copy)
  return copy
}

export class RetainedMessages {
  readonly bytesMax: number
  readonly #isMirror: boolean
  readonly #index = new NameIndex<RetainedEntry>()
  /** The stored entries with a large value in memory, oldest first. */
  readonly #cached = new Set<RetainedEntry>()
  #cachedBytes = 0
  /** The entries with a large value, by the records that will store them. */
  readonly #unstored = new WeakMap<KeyValueRecord, RetainedEntry>()
  /** Of large values: those of the writes in progress, and in a mirror all new ones. */
  #unstoredBytes = 0
  count = 0
  /** Without the values that can be read again. */
  sizeBytes = 0
  omittedCount = 0

  /** A mirror stores no changes until its promotion, so their values take the index's memory. */
  constructor(bytesMax: number, { isMirror = false } = {}) {
    this.bytesMax = bytesMax
    this.#isMirror = isMirror
  }

  get isFull(): boolean {
    return this.sizeBytes >= this.bytesMax
  }

  has(name: string): boolean {
    return this.#index.get(name) !== undefined
  }

  load(name: string, value: Buffer | null, storedOffset: number): void {
    this.#delete(name)
    const entry = value === null ? null : this.#add(decodeRetained(value), value, '')
    if (entry !== null) this.#markStored(entry, storedOffset)
  }

  /** An empty payload deletes. */
  retain(message: LogMessage, source: SourceId): KeyValueRecord {
    const { name, payload } = message
    this.#delete(name)
    if (payload.length === 0) return messageRecord(name, null)
    const value = encodeRetained(message)
    const record = messageRecord(name, value.length > retainedBytesMax ? null : value)
    const entry = this.#add(message, value, source)
    if (entry !== null && value.length > smallBytesMax) this.#unstored.set(record, entry)
    return record
  }

  /** The records, among them some from `retain`, are committed as one batch. */
  onStored(records: readonly KeyValueRecord[], lastOffset: number): void {
    for (const [index, record] of records.entries()) {
      const entry = this.#unstored.get(record)
      if (entry === undefined || this.#index.get(entry.name) !== entry) continue
      this.#markStored(entry, lastOffset - records.length + 1 + index)
    }
  }

  #markStored(entry: RetainedEntry, storedOffset: number): void {
    if (entry.valueBytes <= smallBytesMax) return
    entry.storedOffset = storedOffset
    this.#unstoredBytes -= entry.valueBytes
    this.#cache(entry)
  }

  /** Its value was read from the topic. Returns a copy, which the next queries may find here. */
  onRead(entry: RetainedEntry, bytes: Buffer): Buffer {
    const value = entry.value ?? detached(bytes)
    if (entry.value !== null || this.#index.get(entry.name) !== entry) return value
    entry.value = value
    this.#cache(entry)
    return value
  }

  #cache(entry: RetainedEntry): void {
    this.#cached.add(entry)
    this.#cachedBytes += entry.valueBytes
    this.#trimCache()
  }

  /** The latest stays even if it is larger than the limit. */
  #trimCache(): void {
    for (const entry of this.#cached) {
      if (this.sizeBytes + this.#cachedBytes <= this.bytesMax || this.#cached.size === 1) return
      this.#uncache(entry)
      entry.value = null
    }
  }

  #uncache(entry: RetainedEntry): void {
    if (this.#cached.delete(entry)) this.#cachedBytes -= entry.valueBytes
  }

  #add({ name, expiresAtMs, offset }: LogMessage, bytes: Buffer, source: SourceId) {
    const valueBytes = bytes.length
    const sizeBytes = this.sizeBytes + indexedBytes(name, valueBytes)
    const reserveBytes = Math.max(this.bytesMax, reserveBytesMin)
    const heldBytes = sizeBytes + (this.#isMirror ? this.#unstoredBytes : 0)
    if (heldBytes > this.bytesMax + reserveBytes || valueBytes > retainedBytesMax) {
      this.omittedCount++
      return null
    }
    const value = detached(bytes)
    const entry = { name, valueBytes, value, storedOffset: -1, expiresAtMs, source, offset }
    this.#index.set(name, entry)
    this.count++
    this.sizeBytes = sizeBytes
    if (valueBytes > smallBytesMax) this.#unstoredBytes += valueBytes
    this.#trimCache()
    return entry
  }

  #delete(name: string): void {
    const old = this.#index.set(name, null)
    if (old === undefined) return
    this.count--
    this.sizeBytes -= indexedBytes(name, old.valueBytes)
    if (old.valueBytes > smallBytesMax && old.storedOffset < 0)
      this.#unstoredBytes -= old.valueBytes
    this.#uncache(old)
  }

  /** Deletes as many as one batch takes. */
  expire(nowMs: number): KeyValueRecord[] {
    const records: KeyValueRecord[] = []
    const floorBytes = this.sizeBytes - retainedBytesMax / 4
    for (const { name } of this.#index.filter(({ expiresAtMs }) => expiresAtMs <= nowMs)) {
      if (this.sizeBytes < floorBytes) break
      this.#delete(name)
      records.push(messageRecord(name, null))
    }
    return records
  }

  /** The source has lost records, which will not come live any more. */
  onTruncated(id: SourceId): void {
    for (const entry of this.#index.filter(({ source }) => source === id)) entry.source = ''
  }

  page({ filter, after, positions, withLater }: RetainedQuery, nowMs: number) {
    const entries: RetainedEntry[] = []
    let [sizeBytes, nameCount] = [0, 0]
    for (const entry of this.#index.candidates(filter, after)) {
      const { name, valueBytes, source, offset, expiresAtMs } = entry
      const comesLive = !withLater && offset >= (positions[source] ?? Number.POSITIVE_INFINITY)
      if (!comesLive && expiresAtMs > nowMs && matches(filter, name)) {
        entries.push(entry)
        sizeBytes += valueBytes
      }
      if (sizeBytes >= pageBytes || ++nameCount >= pageNames) return { entries, next: name }
    }
    return { entries, next: null }
  }
}

// The retained messages in memory. One that does not fit is still stored, but left out here, and
// so is the one that it replaces. Changes return the records that store them. Pure.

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

/** A page is complete at this size, or when this many names have been looked at. */
const pageBytes = 64 * 1024
const pageNames = 500

interface Entry {
  readonly name: string
  readonly value: Buffer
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

const sizeOf = (name: string, value: Buffer) => entryBytes + name.length + value.length

export class RetainedMessages {
  readonly bytesMax: number
  readonly #index = new NameIndex<Entry>()
  count = 0
  sizeBytes = 0
  omittedCount = 0

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }

  load(name: string, value: Buffer | null): void {
    this.#delete(name)
    if (value !== null) this.#add(decodeRetained(value), value, '')
  }

  /** An empty payload deletes. */
  retain(message: LogMessage, source: SourceId): KeyValueRecord {
    const { name, payload } = message
    this.#delete(name)
    if (payload.length === 0) return messageRecord(name, null)
    const value = encodeRetained(message)
    this.#add(message, value, source)
    return messageRecord(name, value.length > retainedBytesMax ? null : value)
  }

  #add({ name, expiresAtMs, offset }: LogMessage, bytes: Buffer, source: SourceId): void {
    if (this.sizeBytes + sizeOf(name, bytes) > this.bytesMax || bytes.length > retainedBytesMax) {
      this.omittedCount++
      return
    }
    // A view, also one of Node's pool, would keep far more memory than it counts for.
    const value = Buffer.allocUnsafeSlow(bytes.length)
    bytes.copy(value)
    this.#index.set(name, { name, value, expiresAtMs, source, offset })
    this.count++
    this.sizeBytes += sizeOf(name, value)
  }

  #delete(name: string): void {
    const old = this.#index.set(name, null)
    if (old === undefined) return
    this.count--
    this.sizeBytes -= sizeOf(name, old.value)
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

  page({ filter, after, positions, withLater }: RetainedQuery, nowMs: number): EncodedPage {
    const bytes: Buffer[] = []
    let [sizeBytes, nameCount] = [0, 0]
    for (const entry of this.#index.candidates(filter, after)) {
      const { name, value, source, offset, expiresAtMs } = entry
      const comesLive = !withLater && offset >= (positions[source] ?? Number.POSITIVE_INFINITY)
      if (!comesLive && expiresAtMs > nowMs && matches(filter, name)) {
        bytes.push(value)
        sizeBytes += value.length
      }
      if (sizeBytes >= pageBytes || ++nameCount >= pageNames) return { bytes, next: name }
    }
    return { bytes, next: null }
  }
}

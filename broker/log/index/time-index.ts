// A segment's time index (.timeindex): 12 bytes an entry, the largest timestamp so far and the last
// offset of the batch that has it, relative to the segment's base. Timestamps strictly grow from
// entry to entry.

import { readTimestamp, writeTimestamp } from '@samsa/proto/record/batch'
import { addToTimestamp, type Timestamp } from '@samsa/proto/record/timestamp'
import type { LogFile } from '../segment/open-files.ts'
import { IndexFile, type Slot } from './index-file.ts'
import type { IndexPages } from './index-pages.ts'

const entryBytes = 12

export interface TimeIndexEntry {
  readonly timestamp: Timestamp
  /** The last offset of the batch with that timestamp. */
  readonly offset: number
}

const relativeOffset = (buffer: Buffer, at: number): number => buffer.readInt32BE(at + 8)

export class TimeIndex {
  readonly entries: IndexFile
  readonly #baseOffset: number
  /** Null for an empty index; undefined after `load` or `truncateTo`, until `last()` reads it. */
  #last: TimeIndexEntry | null | undefined = null

  constructor(file: LogFile, pages: IndexPages, baseOffset: number) {
    this.entries = new IndexFile(file, pages, entryBytes)
    this.#baseOffset = baseOffset
  }

  async load(): Promise<void> {
    await this.entries.load()
    this.#last = undefined
  }

  /** One entry is reserved for closing the segment, as in Kafka. */
  isFull(bytesMax: number): boolean {
    return this.entries.count >= Math.floor(bytesMax / entryBytes) - 1
  }

  /** Ignored if the timestamp is not larger. After `load` or `truncateTo`, call `last()` first. */
  append(entry: TimeIndexEntry): void {
    if (entry.timestamp <= (this.#last?.timestamp ?? -1)) return
    const { buffer, at } = this.entries.append()
    writeTimestamp(buffer, entry.timestamp, at)
    buffer.writeInt32BE(entry.offset - this.#baseOffset, at + 8)
    this.#last = entry
  }

  /** The entry with the largest timestamp; null for an empty index. */
  async last(): Promise<TimeIndexEntry | null> {
    if (this.#last === undefined) {
      const { count } = this.entries
      this.#last = count === 0 ? null : this.#decode(await this.entries.slot(count - 1))
    }
    return this.#last
  }

  /** The last entry with a timestamp before `timestamp`: batches up to its offset are all older. */
  async lastBefore(timestamp: Timestamp): Promise<TimeIndexEntry | null> {
    const slot = await this.entries.floor(addToTimestamp(timestamp, -1), readTimestamp)
    return slot === null ? null : this.#decode(slot)
  }

  /** Drops the entries of batches that hold `offset` or come after it. */
  async truncateTo(offset: number): Promise<void> {
    const slot = await this.entries.floor(offset - this.#baseOffset - 1, relativeOffset)
    await this.truncate(slot === null ? 0 : slot.entry + 1)
  }

  /** Keeps the first `count` entries. */
  async truncate(count: number): Promise<void> {
    await this.entries.truncate(count)
    this.#last = undefined
  }

  #decode({ buffer, at }: Slot): TimeIndexEntry {
    return {
      timestamp: readTimestamp(buffer, at),
      offset: this.#baseOffset + buffer.readInt32BE(at + 8),
    }
  }
}

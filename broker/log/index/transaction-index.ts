// A segment's index of aborted transactions (.txnindex): 34 bytes per entry, in the order of their
// abort markers. Most segments have none, and no file. Entries are kept in memory until written.

import { readInt64, writeInt64 } from '@samsa/proto/record/batch'
import type { LogFile } from '../open-files.ts'

const entryBytes = 34
const formatVersion = 0

export interface AbortedTxn {
  readonly producerId: number
  readonly firstOffset: number
  /** The offset of the abort marker. */
  readonly lastOffset: number
  /** The last stable offset after the marker: a search for later aborts can stop there. */
  readonly lastStableOffset: number
}

export class TransactionIndex {
  readonly #file: LogFile
  /** Entries in the file and in memory. */
  #count = 0
  #written = 0
  /** A failed write may have left entries in the file beyond #written. */
  #isWriteUnfinished = false
  /** Entries that are not written yet. */
  #pending: AbortedTxn[] = []
  #hasUnsynced = false

  constructor(file: LogFile) {
    this.#file = file
  }

  get file(): LogFile {
    return this.#file
  }

  get entryBytes(): number {
    return entryBytes
  }

  get count(): number {
    return this.#count
  }

  /** Counts the entries of the file; an incomplete last one is ignored. */
  async load(): Promise<void> {
    this.#count = Math.floor((await this.#file.sizeBytes()) / entryBytes)
    this.#written = this.#count
    // A process that was killed may have emptied the file without a sync.
    this.#hasUnsynced = this.#count === 0 && (await this.#file.exists())
  }

  append(entry: AbortedTxn): void {
    this.#pending.push(entry)
    this.#count++
  }

  async all(): Promise<readonly AbortedTxn[]> {
    if (this.#count === 0) return []
    const pending = [...this.#pending]
    return [...(await this.#readWritten()), ...pending]
  }

  async #readWritten(): Promise<AbortedTxn[]> {
    if (this.#written === 0) return []
    const buffer = Buffer.alloc(this.#written * entryBytes)
    const size = await this.#file.use((file) => file.read(buffer, 0, buffer.length, 0))
    const entries: AbortedTxn[] = []
    for (let at = 0; at + entryBytes <= size; at += entryBytes) entries.push(decode(buffer, at))
    return entries
  }

  async writeAll(): Promise<void> {
    const entries = [...this.#pending]
    if (entries.length === 0) return
    const buffer = Buffer.alloc(entries.length * entryBytes)
    entries.forEach((entry, index) => encode(buffer, index * entryBytes, entry))
    const position = this.#written * entryBytes
    await this.#file.useOrMake((file) => {
      this.#isWriteUnfinished = true
      return file.write([buffer], position)
    })
    this.#isWriteUnfinished = false
    this.#written += entries.length
    this.#hasUnsynced = true
    this.#pending = this.#pending.slice(entries.length)
  }

  async sync(): Promise<void> {
    await this.writeAll()
    if (!this.#hasUnsynced) return
    await this.#file.use((file) => file.sync())
    this.#hasUnsynced = false
  }

  /** Drops the transactions whose marker is at `offset` or after it. */
  async truncateTo(offset: number): Promise<void> {
    const kept = (await this.all()).filter((entry) => entry.lastOffset < offset)
    if (kept.length < this.#count) await this.truncate(kept.length)
  }

  /** Keeps the first `count` entries. */
  async truncate(count: number): Promise<void> {
    const isFileLonger = this.#written > count || this.#isWriteUnfinished
    this.#count = count
    this.#written = Math.min(this.#written, count)
    this.#pending = this.#pending.slice(0, count - this.#written)
    // Even if the file was that short: a process that was killed may have truncated it.
    this.#hasUnsynced ||= isFileLonger || this.#written > 0
    if (isFileLonger) await this.#file.use((file) => file.truncate(this.#written * entryBytes))
    this.#isWriteUnfinished = false
  }
}

function encode(buffer: Buffer, at: number, entry: AbortedTxn): void {
  buffer.writeInt16BE(formatVersion, at)
  writeInt64(buffer, entry.producerId, at + 2)
  writeInt64(buffer, entry.firstOffset, at + 10)
  writeInt64(buffer, entry.lastOffset, at + 18)
  writeInt64(buffer, entry.lastStableOffset, at + 26)
}

function decode(buffer: Buffer, at: number): AbortedTxn {
  return {
    producerId: readInt64(buffer, at + 2),
    firstOffset: readInt64(buffer, at + 10),
    lastOffset: readInt64(buffer, at + 18),
    lastStableOffset: readInt64(buffer, at + 26),
  }
}

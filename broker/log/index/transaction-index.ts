// A segment's index of aborted transactions (.txnindex): 34 bytes per entry, in the order of their
// abort markers. Most segments have none, and no file. Entries are kept in memory until written.

import { readInt64, writeInt64 } from '@samsa/proto/record/batch'
import type { LogFile } from '../segment/open-files.ts'

const entryBytes = 34
const formatVersion = 0
/** About two pages. */
const entriesPerRead = 240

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
  /** No marker in the file has a higher offset. */
  #writtenOffsetMax = Number.POSITIVE_INFINITY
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
    const pending = [...this.#pending]
    return [...(await this.#read(0, this.#written)), ...pending]
  }

  /** The entries whose marker is at `offset` or later, in pieces, so that a fetch can stop early. */
  async *since(offset: number): AsyncGenerator<readonly AbortedTxn[]> {
    // Taken together, because a write may move entries to the file meanwhile.
    const [written, pending] = [this.#written, this.#pending]
    const isBefore = ({ lastOffset }: AbortedTxn) => lastOffset < offset
    const first = offset > this.#writtenOffsetMax ? written : await this.#search(offset, written)
    for (let at = first; at < written; at += entriesPerRead) {
      const entries = await this.#read(at, Math.min(written, at + entriesPerRead))
      yield entries.filter((entry) => !isBefore(entry))
    }
    yield pending.slice(pending.findLastIndex(isBefore) + 1)
  }

  /** An entry at most one read before the first whose marker is at `offset` or later. */
  async #search(offset: number, written: number): Promise<number> {
    let [low, high] = [0, written]
    // The last entry first: most consumers are at the log's end.
    for (let at = high - 1; high - low > entriesPerRead; at = Math.floor((low + high) / 2)) {
      const [entry] = await this.#read(at, at + 1)
      if (entry !== undefined && entry.lastOffset < offset) low = at + 1
      else high = at
    }
    return low
  }

  async #read(from: number, to: number): Promise<AbortedTxn[]> {
    if (from >= to) return []
    const buffer = Buffer.alloc((to - from) * entryBytes)
    const size = await this.#file.use((file) =>
      file.read(buffer, 0, buffer.length, from * entryBytes),
    )
    const entries: AbortedTxn[] = []
    for (let at = 0; at + entryBytes <= size; at += entryBytes) entries.push(decode(buffer, at))
    return entries
  }

  async writeAll(): Promise<void> {
    const entries = [...this.#pending]
    const last = entries.at(-1)
    if (last === undefined) return
    const buffer = Buffer.alloc(entries.length * entryBytes)
    entries.forEach((entry, index) => encode(buffer, index * entryBytes, entry))
    const position = this.#written * entryBytes
    await this.#file.useOrMake((file) => {
      this.#isWriteUnfinished = true
      return file.write([buffer], position)
    })
    this.#isWriteUnfinished = false
    this.#written += entries.length
    this.#writtenOffsetMax = last.lastOffset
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

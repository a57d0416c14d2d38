// The base of the offset and time index: a file of entries of one size, which is only appended to
// or truncated. New entries are kept in memory (the tail) and written in bulk, because recovery can
// rebuild them; older ones are read by pages. Appending is synchronous and never waits for the
// disk.

import type { Timestamp } from '@samsa/proto/record/timestamp'
import { assert } from '../../runtime/assert.ts'
import { indexTailBytesMax } from '../limits.ts'
import type { LogFile } from '../segment/open-files.ts'
import type { IndexPages } from './index-pages.ts'

const pageBytesMax = 4096
const firstTailEntries = 8
const noEntries = Buffer.alloc(0)

/** The location of an entry in memory; valid until the next append. */
export interface Slot {
  readonly entry: number
  readonly buffer: Buffer
  readonly at: number
}

/** The value that entries are searched by; it never decreases between entries. */
export type EntryKey = (buffer: Buffer, at: number) => Timestamp

export class IndexFile {
  readonly #file: LogFile
  readonly #pages: IndexPages
  readonly #fileId: number
  readonly entryBytes: number
  readonly #pageEntries: number
  /**
   * Entries before it are only in the file; while the index grows, a multiple of a page's entries.
   */
  #tailStart = 0
  #tail: Buffer = noEntries
  #count = 0
  /** Entries that are on the file. */
  #written = 0
  /** The most entries that the file may have: a failed write can leave some beyond #written. */
  #attempted = 0
  #hasUnsynced = false
  #writing: Promise<void> = Promise.resolve()

  constructor(file: LogFile, pages: IndexPages, entryBytes: number) {
    this.#file = file
    this.#pages = pages
    this.#fileId = pages.newFileId()
    this.entryBytes = entryBytes
    this.#pageEntries = Math.floor(pageBytesMax / entryBytes)
  }

  get file(): LogFile {
    return this.#file
  }

  get count(): number {
    return this.#count
  }

  get sizeBytes(): number {
    return this.#count * this.entryBytes
  }

  /**
   * Whether the tail is long enough to be worth writing: the owner should call `writeFullPages`.
   */
  get tailIsLong(): boolean {
    return (this.#count - this.#tailStart) * this.entryBytes >= indexTailBytesMax
  }

  /** Bytes allocated for the tail. */
  get tailBytes(): number {
    return this.#tail.length
  }

  /** Counts the entries of the file; an incomplete last one is ignored. */
  async load(): Promise<void> {
    const size = await this.#file.sizeBytes()
    this.#count = Math.floor(size / this.entryBytes)
    this.#written = this.#count
    this.#attempted = this.#count
    this.#tailStart = this.#count
  }

  /** Adds an entry and returns where to write it. */
  append(): Slot {
    assert(this.#tailStart % this.#pageEntries === 0, 'an index that is only read was appended to')
    const at = (this.#count - this.#tailStart) * this.entryBytes
    if (at + this.entryBytes > this.#tail.length) this.#growTail()
    return { entry: this.#count++, buffer: this.#tail, at }
  }

  #growTail(): void {
    const entries = Math.max(firstTailEntries, (this.#tail.length / this.entryBytes) * 2)
    const grown = Buffer.alloc(entries * this.entryBytes)
    this.#tail.copy(grown)
    this.#tail = grown
  }

  async slot(entry: number): Promise<Slot> {
    assert(entry >= 0 && entry < this.#count, () => `index entry ${entry} of ${this.#count}`)
    return this.#slotInMemory(entry) ?? this.#readSlot(entry)
  }

  #slotInMemory(entry: number): Slot | undefined {
    if (entry >= this.#tailStart) {
      return { entry, buffer: this.#tail, at: (entry - this.#tailStart) * this.entryBytes }
    }
    const page = Math.floor(entry / this.#pageEntries)
    const buffer = this.#pages.get(this.#fileId, page)
    if (buffer === undefined) return undefined
    return { entry, buffer, at: (entry - page * this.#pageEntries) * this.entryBytes }
  }

  async #readSlot(entry: number): Promise<Slot> {
    const page = Math.floor(entry / this.#pageEntries)
    const buffer = await this.#readPage(page)
    return { entry, buffer, at: (entry - page * this.#pageEntries) * this.entryBytes }
  }

  async #readPage(page: number): Promise<Buffer> {
    const first = page * this.#pageEntries
    const entries = Math.min(this.#pageEntries, this.#written - first)
    const buffer = Buffer.alloc(entries * this.entryBytes)
    const count = await this.#file.use((file) =>
      file.read(buffer, 0, buffer.length, first * this.entryBytes),
    )
    if (count < buffer.length) throw new Error(`${this.#file.path} is shorter than it was`)
    this.#pages.put(this.#fileId, page, buffer)
    return buffer
  }

  /** The last entry whose key is at most `target`, or null. Needs no read if the tail has it. */
  async floor(target: Timestamp, key: EntryKey): Promise<Slot | null> {
    if (this.#count === 0) return null
    let low = 0
    let high = this.#tailStart - 1
    if (this.#tailStart < this.#count && key(this.#tail, 0) <= target) {
      low = this.#tailStart
      high = this.#count - 1
    }
    let found: Slot | null = null
    while (low <= high) {
      const middle = Math.floor((low + high) / 2)
      const slot = this.#slotInMemory(middle) ?? (await this.#readSlot(middle))
      if (key(slot.buffer, slot.at) <= target) {
        found = slot
        low = middle + 1
      } else {
        high = middle - 1
      }
    }
    return found
  }

  /** Writes the full pages of the tail and removes them from memory. */
  writeFullPages(): Promise<void> {
    const full = this.#count - (this.#count % this.#pageEntries)
    return this.#enqueue(() => this.#writeUpTo(full))
  }

  /** Writes all entries; the last, incomplete page also stays in memory. */
  writeAll(): Promise<void> {
    return this.#enqueue(() => this.#writeUpTo(this.#count))
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    const done = this.#writing.then(work)
    this.#writing = done.catch(() => undefined)
    return done
  }

  async #writeUpTo(end: number): Promise<void> {
    if (end > this.#written) {
      const bytes = this.#tail.subarray(
        (this.#written - this.#tailStart) * this.entryBytes,
        (end - this.#tailStart) * this.entryBytes,
      )
      // Copied, because the tail may change during the write.
      const copy = Buffer.from(bytes)
      await this.#file.useOrMake((file) => {
        this.#attempted = Math.max(this.#attempted, end)
        return file.write([copy], this.#written * this.entryBytes)
      })
      this.#hasUnsynced = true
      this.#written = end
    }
    this.#dropTailBefore(this.#written - (this.#written % this.#pageEntries))
  }

  #dropTailBefore(entry: number): void {
    if (entry <= this.#tailStart) return
    const rest = this.#tail.subarray(
      (entry - this.#tailStart) * this.entryBytes,
      (this.#count - this.#tailStart) * this.entryBytes,
    )
    this.#tail = Buffer.from(rest)
    this.#tailStart = entry
  }

  /** Writes the remaining entries and frees the tail: from now on the index is only read. */
  async freeze(): Promise<void> {
    await this.writeAll()
    // Kafka's tools expect a file for an empty index, too.
    if (this.#count === 0) await this.#file.useOrMake(async () => undefined)
    this.#tail = noEntries
    this.#tailStart = this.#count
  }

  /** Prepares a frozen or loaded index for appends. */
  async thaw(): Promise<void> {
    const first = this.#count - (this.#count % this.#pageEntries)
    if (first >= this.#tailStart) return
    const buffer = Buffer.alloc((this.#count - first) * this.entryBytes)
    await this.#file.use((file) => file.read(buffer, 0, buffer.length, first * this.entryBytes))
    this.#tail = buffer
    this.#tailStart = first
    // Its last page may be cached, without the entries to come.
    this.#dropPages()
  }

  /**
   * Keeps the first `count` entries, in memory and in the file; appends are possible afterwards.
   */
  async truncate(count: number): Promise<void> {
    assert(count <= this.#count, `truncation of ${this.#count} index entries to ${count}`)
    await this.#enqueue(async () => {
      this.#dropPages()
      this.#count = count
      if (this.#attempted > count) {
        const kept = Math.min(this.#written, count)
        await this.#file.use((file) => file.truncate(kept * this.entryBytes))
        this.#written = kept
        this.#attempted = kept
      }
      // Even if the file was that short: a process that was killed may have truncated it.
      this.#hasUnsynced = true
      if (this.#tailStart > count) {
        this.#tail = noEntries
        this.#tailStart = count
      }
      await this.thaw()
    })
  }

  /** Writes everything and forces it to the device. */
  async sync(): Promise<void> {
    await this.writeAll()
    if (!this.#hasUnsynced) return
    await this.#file.useOrMake((file) => file.sync())
    this.#hasUnsynced = false
  }

  #dropPages(): void {
    this.#pages.drop(this.#fileId, Math.ceil(this.#count / this.#pageEntries))
  }

  /** Frees the memory held for the file. */
  release(): void {
    this.#dropPages()
    this.#tail = noEntries
  }
}

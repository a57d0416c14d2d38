// A segment whose appends can be committed by its directory's journal. Keeps a copy of an append
// only if it is small and directly follows a commit, so a file without commits copies nothing.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { CachedFile, DiskFile } from '../disk.ts'
import type { Journal, Member } from './journal.ts'
import type { Entry } from './journal-format.ts'

/** A larger append is not written twice. This fits two batches of a producer's default size. */
export const entryBytesMax = 33 * 1024

export class JournalledFile implements DiskFile, Member {
  hasFailed = false
  readonly #file: DiskFile
  readonly #journal: Journal
  readonly #path: string
  readonly #name: string
  /** Of two syncs at once, only one would get the error. */
  readonly #syncs = new SerialTasks()
  /** Counts writes and truncations. The next three tell up to which of them they apply. */
  #version = 0
  #committed = -1
  #journalled = -1
  #synced = -1
  /** The only change since the last commit. */
  #entry: Entry | null = null

  constructor(file: DiskFile, journal: Journal, { path, name }: { path: string; name: string }) {
    this.#file = file
    this.#journal = journal
    this.#path = path
    this.#name = name
  }

  get cached(): CachedFile | null {
    return this.#file.cached ?? null
  }

  read(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    return this.#file.read(buffer, start, length, position)
  }

  write(buffers: readonly Buffer[], position: number): Promise<void> {
    const written = this.#file.write(buffers, position)
    if (this.#committed < 0) return written
    return written.then(
      () => this.#noteWritten(buffers, position),
      (error: unknown) => this.#noteFailed(error),
    )
  }

  writeNow(buffers: readonly Buffer[], position: number): boolean {
    try {
      const isWritten = this.#file.writeNow(buffers, position)
      if (isWritten && this.#committed >= 0) this.#noteWritten(buffers, position)
      return isWritten
    } catch (error) {
      return this.#noteFailed(error)
    }
  }

  #noteWritten(buffers: readonly Buffer[], position: number): void {
    const fits =
      this.#committed === this.#version &&
      !this.hasFailed &&
      buffers.reduce((sum, { length }) => sum + length, 0) <= entryBytesMax
    // A copy, because encryption reuses its buffer at once.
    this.#entry = fits ? { name: this.#name, position, bytes: Buffer.concat(buffers) } : null
    this.#version++
  }

  /** On NFS, a write may return the error of earlier ones. */
  #noteFailed(error: unknown): never {
    this.hasFailed = true
    throw error
  }

  async commit(): Promise<void> {
    const entry = this.#entry
    this.#entry = null
    await (entry === null ? this.sync() : this.#journal.commit(this, entry))
    this.#committed = this.#version
  }

  noteJournalled(): void {
    this.#journalled = this.#version
  }

  get #needsJournal(): boolean {
    return this.#journalled > this.#synced
  }

  sync(): Promise<void> {
    return this.#syncs.run(() => this.#sync())
  }

  settle(): Promise<void> {
    return this.#syncs.run(async () => {
      if (this.#needsJournal) await this.#sync()
    })
  }

  async #sync(): Promise<void> {
    this.#journal.requireIntact()
    const version = this.#version
    try {
      await this.#file.sync()
      this.#synced = version
    } catch (error) {
      this.#noteFailed(this.#needsJournal ? this.#journal.fail(error) : error)
    }
  }

  async truncate(sizeBytes: number): Promise<void> {
    await this.#journal.forget(this.#path)
    this.#entry = null
    this.#version++
    this.hasFailed = false
    await this.#file.truncate(sizeBytes)
  }

  sizeBytes(): Promise<number> {
    return this.#file.sizeBytes()
  }

  hasMissingPage(from: number, to: number): Promise<boolean> {
    return this.#file.hasMissingPage(from, to)
  }

  /** Syncs first: the kernel may forget the write errors of a file that nobody has open. */
  async close(): Promise<void> {
    if (this.#needsJournal) await this.settle().catch((error: unknown) => this.#journal.fail(error))
    await this.#file.close()
  }
}

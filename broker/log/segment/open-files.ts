// Limits the open file descriptors of all logs: a file is opened when it is used, and those used
// least recently are closed. Owns the descriptors of segments and their indexes.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { Disk, DiskFile, OpenMode } from '../../disk/disk.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { FileRange } from '../../runtime/file-range.ts'

export class OpenFiles {
  readonly disk: Disk
  #max: number
  /** Ordered by last use, oldest first. */
  readonly #open = new Set<LogFile>()
  #closing = 0

  constructor(disk: Disk, max: number) {
    this.disk = disk
    this.#max = max
  }

  /** Includes the files that are being closed because of the limit. */
  get count(): number {
    return this.#open.size + this.#closing
  }

  limitTo(max: number): void {
    this.#max = max
    this.#closeSurplus(null)
  }

  /** Marks a file as used, and closes idle ones while there are too many. */
  touch(file: LogFile): void {
    // Far from the limit the order does not matter, and each write would pay for it.
    if (this.#open.size * 2 >= this.#max) this.#open.delete(file)
    this.#open.add(file)
    this.#closeSurplus(file)
  }

  #closeSurplus(kept: LogFile | null): void {
    if (this.#open.size <= this.#max) return
    for (const old of this.#open) {
      if (old === kept || old.inUse) continue
      // Nothing is lost if closing an idle file fails: its writes and syncs have reported their
      // errors.
      this.#closing++
      old.close().then(this.#onClosed, this.#onClosed)
      if (this.#open.size <= this.#max) return
    }
  }

  readonly #onClosed = (): void => {
    this.#closing--
  }

  forget(file: LogFile): void {
    this.#open.delete(file)
  }
}

interface Descriptor {
  readonly file: DiskFile
  users: number
}

/** A node in the linked list of a file's truncations. */
interface Cut {
  readonly sizeBytes: number
  next: Cut | null
}

/** A file, opened on first use. */
export class LogFile {
  readonly #files: OpenFiles
  #path: string
  #descriptor: Descriptor | null = null
  readonly #opening = new SerialTasks()
  #users = 0
  #whenIdle: (() => void)[] = []
  #removed = false
  #lastCut: Cut = { sizeBytes: 0, next: null }

  constructor(files: OpenFiles, path: string) {
    this.#files = files
    this.#path = path
  }

  get path(): string {
    return this.#path
  }

  get inUse(): boolean {
    return this.#users > 0
  }

  /** Runs `action` on the file, which must exist. */
  use<T>(action: (file: DiskFile) => Promise<T>): Promise<T> {
    return this.#use('update', action)
  }

  /** Runs `action` on the file, which is created if needed. */
  useOrMake<T>(action: (file: DiskFile) => Promise<T>): Promise<T> {
    return this.#use('create', action)
  }

  /** Like `DiskFile.writeNow`; also false if the file is not open. */
  writeNow(buffers: readonly Buffer[], position: number): boolean {
    if (this.#removed || this.#descriptor === null) return false
    this.#files.touch(this)
    return this.#descriptor.file.writeNow(buffers, position)
  }

  /** Whether `readNow` and `range` can succeed. */
  get hasCacheAccess(): boolean {
    return (this.#descriptor?.file.cached ?? null) !== null
  }

  /** Fills the buffer from the page cache; false if that lacks some of it, or the file is closed. */
  readNow(buffer: Buffer, position: number): boolean {
    const cached = this.#removed ? null : this.#descriptor?.file.cached
    return cached?.read(buffer, 0, buffer.length, position) === buffer.length
  }

  /**
   * A range does not keep the file open, so that a slow client delays no deletion; it fails once
   * its bytes are gone.
   */
  range(position: number, length: number): FileRange {
    if (this.#descriptor !== null) this.#files.touch(this)
    const since = this.#lastCut
    const isGone = () => {
      let cut = since.next
      while (cut !== null && cut.sizeBytes >= position + length) cut = cut.next
      return cut !== null || this.#removed
    }
    return {
      position,
      length,
      descriptorNow: () => (isGone() ? null : (this.#descriptor?.file.cached?.descriptor ?? null)),
      read: async (buffer, start) => {
        const count = await this.use((file) =>
          file.read(buffer, 0, buffer.length, position + start),
        )
        if (count === buffer.length && !isGone()) return
        throw new BrokerError('KAFKA_STORAGE_ERROR', `${this.#path} was cut while it was sent`)
      },
    }
  }

  async #use<T>(mode: OpenMode, action: (file: DiskFile) => Promise<T>): Promise<T> {
    if (this.#removed) throw new BrokerError('KAFKA_STORAGE_ERROR', `${this.#path} was removed`)
    this.#users++
    let used = this.#descriptor
    try {
      if (used === null) used = await this.#open(mode)
      else used.users++
      this.#files.touch(this)
      return await action(used.file)
    } finally {
      this.#users--
      if (used !== null) this.#leave(used)
      if (this.#users === 0) for (const wake of this.#whenIdle.splice(0)) wake()
    }
  }

  /**
   * Truncates the file durably; creates it if needed. An empty file is reopened for the next write,
   * because the disk may encrypt it with another key.
   */
  async truncate(sizeBytes: number): Promise<void> {
    await this.useOrMake(async (file) => {
      // Recorded twice: for existing ranges, and for those created during the truncation.
      this.#noteCut(sizeBytes)
      await file.truncate(sizeBytes)
      this.#noteCut(sizeBytes)
      await file.sync()
    })
    if (sizeBytes === 0) await this.close()
  }

  #noteCut(sizeBytes: number): void {
    const cut = { sizeBytes, next: null }
    this.#lastCut.next = cut
    this.#lastCut = cut
  }

  /** Opens the file once for all concurrent callers, and counts each of them as a user. */
  #open(mode: OpenMode): Promise<Descriptor> {
    return this.#opening.run(async () => {
      this.#descriptor ??= { file: await this.#files.disk.open(this.#path, mode), users: 0 }
      this.#descriptor.users++
      return this.#descriptor
    })
  }

  #leave(used: Descriptor): void {
    used.users--
    if (used.users === 0 && used !== this.#descriptor) void used.file.close().catch(() => undefined)
  }

  /** Switches to a copy at another path; current users finish with the old file. */
  relocate(path: string): Promise<void> {
    return this.#opening.run(async () => {
      const before = this.#descriptor
      this.#path = path
      this.#descriptor = null
      this.#files.forget(this)
      if (before?.users === 0) await before.file.close().catch(() => undefined)
    })
  }

  /**
   * Renames the file, keeping an open descriptor. If the file does not exist, only the path
   * changes.
   */
  rename(path: string): Promise<void> {
    return this.#opening.run(async () => {
      const { disk } = this.#files
      if ((await disk.status(this.#path)) !== null) await disk.rename(this.#path, path)
      this.#path = path
    })
  }

  /** Waits for a rename in progress, during which the file may not be at `path`. */
  exists(): Promise<boolean> {
    return this.#opening.run(async () => (await this.#files.disk.status(this.#path)) !== null)
  }

  async sizeBytes(): Promise<number> {
    const status = await this.#files.disk.status(this.#path)
    return status?.sizeBytes ?? 0
  }

  /** Closes the file when it is unused; it reopens on the next use. */
  async close(): Promise<void> {
    while (this.#users > 0) {
      await new Promise<void>((resolve) => {
        this.#whenIdle.push(resolve)
      })
    }
    const descriptor = this.#descriptor
    if (descriptor === null) return
    this.#descriptor = null
    this.#files.forget(this)
    await descriptor.file.close()
  }

  /** Prevents further use, and closes the file when current users have finished. */
  async retire(): Promise<void> {
    this.#removed = true
    await this.close()
  }

  async remove(): Promise<void> {
    await this.retire()
    await this.#files.disk.remove(this.#path)
  }
}

// The journal of a log directory: makes the appends to many files durable by one write and one
// sync. Owns the journal's file, which exists only while it is needed, and is removed only when the
// files themselves have its bytes on the device. After a failure it stays for the next start.

import { dirname, join } from 'node:path'
import { forEachLimited, SerialTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Timers } from '../../runtime/clock.ts'
import type { Disk, DiskFile } from '../disk.ts'
import { isDiskFull } from '../disk-errors.ts'
import { type Entry, encodeGroup, journalName, journalPrefix } from './journal-format.ts'
import { concurrentFilesMax, replay } from './replay.ts'

/**
 * So many files are synced side by side, each for itself, and wait for no other. That leaves one of
 * the pool's four threads for the journal, which halves the CPU time from four files on.
 */
const directSyncsMax = 3
/** A group is copied and checksummed on the event loop. */
const groupEntriesMax = 256
/** A start reads the journal into memory. Far below the default reserve of a log directory. */
export const journalBytesMax = 32 * 1024 * 1024
/** By then Linux writes the files back anyway (vm.dirty_expire_centisecs). */
export const journalAgeMaxMs = 30_000

export interface JournalOptions {
  readonly timers: Timers
  readonly logger: Logger
  /** Never repeats: a former holder of the lease may yet write to its journal, or remove it. */
  readonly uniqueHex: () => string
}

/** A file whose appends the journal takes. */
export interface Member {
  /** An error may have dropped earlier bytes, which a later sync would not report. */
  readonly hasFailed: boolean
  sync(): Promise<void>
  /** Its last append goes into the journal. */
  noteJournalled(): void
  /** Syncs it if only the journal has some of its bytes on the device. */
  settle(): Promise<void>
}

interface Waiter {
  readonly member: Member
  readonly entry: Entry
  resolve(outcome?: Promise<void>): void
  reject(error: unknown): void
}

interface Generation {
  readonly name: string
  readonly file: DiskFile
  readonly timer: { cancel(): void }
  readonly members: Set<Member>
  /** Of the members and their folders. */
  readonly paths: Set<string>
  sizeBytes: number
}

export class Journal {
  readonly #disk: Disk
  readonly #directory: string
  readonly #options: JournalOptions
  readonly #tasks = new SerialTasks()
  readonly #failed = Promise.withResolvers<Error>()
  readonly #waiting: Waiter[] = []
  #failure: Error | null = null
  #current: Generation | null = null
  #ending: Promise<void> | null = null
  #isServing = false
  #directSyncs = 0

  /** `directory` is absolute and normalized, as are all paths given later. */
  constructor(disk: Disk, directory: string, options: JournalOptions) {
    this.#disk = disk
    this.#directory = directory
    this.#options = options
  }

  /** Replays and removes what an earlier process has left. */
  async recover(): Promise<void> {
    for (const name of await this.#disk.list(this.#directory)) {
      if (!name.startsWith(journalPrefix)) continue
      await replay(this.#disk, this.#directory, name, this.#options.logger)
      await this.#disk.remove(join(this.#directory, name))
    }
    // Also without a journal: a process may have removed it, and been killed before this sync.
    await this.#disk.syncDirectory(this.#directory)
  }

  /** Makes an append durable. All earlier bytes of the file must be durable already. */
  commit(member: Member, entry: Entry): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ member, entry, resolve, reject })
      this.#schedule()
    })
  }

  #schedule(): void {
    if (this.#isServing || this.#waiting.length === 0) return
    this.#isServing = true
    // Errors go to the waiters.
    setImmediate(() => void this.#serve(this.#waiting.splice(0, groupEntriesMax)))
  }

  async #serve(group: readonly Waiter[]): Promise<void> {
    // Nobody waits for a journal's end, which may have thousands of files to sync.
    const isShared = this.#ending === null && this.#directSyncs + group.length > directSyncsMax
    try {
      const isDurable = isShared && (await this.#tasks.run(() => this.#append(group)))
      for (const one of group) one.resolve(isDurable ? undefined : this.#syncDirectly(one.member))
    } catch (error) {
      for (const one of group) one.reject(error)
    }
    this.#isServing = false
    this.#schedule()
  }

  #syncDirectly(member: Member): Promise<void> {
    this.#directSyncs++
    return member.sync().finally(() => this.#directSyncs--)
  }

  /** False if the disk has no room for the group. */
  async #append(group: readonly Waiter[]): Promise<boolean> {
    this.requireIntact()
    try {
      const current = this.#current ?? (await this.#begin())
      const entries = group.map(({ member, entry }) => {
        member.noteJournalled()
        if (!current.members.has(member)) {
          const path = join(this.#directory, entry.name)
          current.members.add(member)
          current.paths.add(path).add(dirname(path))
        }
        return entry
      })
      const { name, file, sizeBytes } = current
      const bytes = encodeGroup(name, entries)
      if (!file.writeNow([bytes], sizeBytes)) await file.write([bytes], sizeBytes)
      await file.sync()
      current.sizeBytes += bytes.length
      if (current.sizeBytes >= journalBytesMax) this.#endSoon()
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw this.fail(error)
      this.#endSoon()
      return false
    }
  }

  async #begin(): Promise<Generation> {
    const name = journalName(this.#options.uniqueHex())
    const file = await this.#disk.open(join(this.#directory, name), 'create')
    const timer = this.#options.timers.schedule(journalAgeMaxMs, () => this.#endSoon())
    this.#current = { name, file, timer, members: new Set(), paths: new Set(), sizeBytes: 0 }
    await this.#disk.syncDirectory(this.#directory)
    return this.#current
  }

  /** Call before a file or its folder is cut, renamed or removed: a replay would undo that. */
  async forget(path: string): Promise<void> {
    if (this.#current?.paths.has(path) === true) await this.#end()
  }

  #endSoon(): void {
    this.#end().catch((error: unknown) => this.fail(error))
  }

  #end(): Promise<void> {
    this.#ending ??= this.#tasks.run(async () => {
      try {
        if (this.#current !== null) await this.#remove(this.#current)
      } catch (error) {
        throw this.fail(error)
      } finally {
        this.#ending = null
      }
    })
    return this.#ending
  }

  async #remove({ name, members }: Generation): Promise<void> {
    await forEachLimited([...members], concurrentFilesMax, (member) => member.settle())
    this.requireIntact()
    if ([...members].some((member) => member.hasFailed)) {
      await replay(this.#disk, this.#directory, name, this.#options.logger)
    }
    await this.#disk.remove(join(this.#directory, name))
    await this.#disk.syncDirectory(this.#directory)
    await this.#closeFile()
  }

  async #closeFile(): Promise<void> {
    const current = this.#current
    this.#current = null
    current?.timer.cancel()
    await current?.file.close()
  }

  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  /** The returned error has no code, so that it is never taken for a full disk, which passes. */
  fail(cause: unknown): Error {
    this.#failure ??= new Error(`syncing ${this.#directory} failed: ${String(cause)}`, { cause })
    this.#failed.resolve(this.#failure)
    return this.#failure
  }

  requireIntact(): void {
    if (this.#failure !== null) throw this.#failure
  }

  async close(): Promise<void> {
    try {
      await this.#end()
    } catch (error) {
      const fields = { directory: this.#directory, error }
      this.#options.logger.warn(fields, 'the journal is kept for the next start')
      // The directory has failed already, and its lock must still be released.
      await this.#closeFile().catch(() => undefined)
    }
  }
}

// A disk on which the segments of a locked directory share the syncs of `DiskFile.commit`. Locking
// replays the directory's journal, and releasing the lock removes it. Belongs below encryption, so
// that a journal has only encrypted records, and above the lease.

import { dirname, resolve } from 'node:path'
import type { DirectoryLock, Disk, DiskFile, OpenMode } from '../disk.ts'
import { Journal, type JournalOptions } from './journal.ts'
import { JournalledFile } from './journalled-file.ts'

export class JournalledDisk implements Disk {
  readonly #disk: Disk
  readonly #options: JournalOptions
  /** By the absolute path of the directory. */
  readonly #journals = new Map<string, Journal>()
  readonly readFile: Disk['readFile']
  readonly list: Disk['list']
  readonly status: Disk['status']
  readonly makeDirectory: Disk['makeDirectory']
  readonly makeFolderWith: Disk['makeFolderWith']
  readonly syncDirectory: Disk['syncDirectory']
  readonly space: Disk['space']

  constructor(disk: Disk, options: JournalOptions) {
    this.#disk = disk
    this.#options = options
    this.readFile = disk.readFile.bind(disk)
    this.list = disk.list.bind(disk)
    this.status = disk.status.bind(disk)
    this.makeDirectory = disk.makeDirectory.bind(disk)
    this.makeFolderWith = disk.makeFolderWith.bind(disk)
    this.syncDirectory = disk.syncDirectory.bind(disk)
    this.space = disk.space.bind(disk)
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    const opening = this.#disk.open(path, mode)
    if (mode === 'read' || !path.endsWith('.log')) return opening
    const whole = resolve(path)
    const directory = dirname(dirname(whole))
    const journal = this.#journals.get(directory)
    if (journal === undefined) return opening
    const name = whole.slice(directory.length).replace(/^\//, '')
    return opening.then((file) => new JournalledFile(file, journal, { path: whole, name }))
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#forget(from)
    await this.#forget(to)
    await this.#disk.rename(from, to)
  }

  async remove(path: string): Promise<void> {
    await this.#forget(path)
    await this.#disk.remove(path)
  }

  async #forget(path: string): Promise<void> {
    const whole = resolve(path)
    for (const journal of this.#journals.values()) await journal.forget(whole)
  }

  /** The lock also counts as lost when the journal fails. */
  async lock(path: string): Promise<DirectoryLock> {
    const lock = await this.#disk.lock(path)
    const directory = resolve(path)
    const journal = new Journal(this.#disk, directory, this.#options)
    try {
      await journal.recover()
    } catch (error) {
      await lock.release()
      throw error
    }
    this.#journals.set(directory, journal)
    const release = async () => {
      await journal.close()
      await lock.release()
    }
    return { ...lock, release, lost: Promise.race([lock.lost, journal.failed]) }
  }
}

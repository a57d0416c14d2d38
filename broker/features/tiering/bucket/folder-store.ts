// A store in a folder that several processes and machines may share: a file for each object. Never
// creates its root, so that a volume that is not mounted does not look empty.
// Calls to the file system are synchronous: an NFS server that hangs then blocks only the bucket's
// thread, and not the process's thread pool, which the logs need.

import { randomUUID } from 'node:crypto'
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { isDiskFull, isSystemError } from '../../../disk/disk-errors.ts'
import { BucketError, type Listing } from './bucket.ts'
import { isKey, pageKeysMax } from './keys.ts'
import { messageOf } from './messages.ts'
import type { Store } from './store.ts'

/** Unfinished files are in the root, so that those of a crash are found without a walk. */
const temporaryPrefix = '.samsa-upload-'
/** Removing one too early only fails its upload. */
const temporaryMsMax = 3_600_000
/** Each further attempt needs another process to remove a folder within microseconds. */
const attemptsMax = 100
const absent = ['ENOENT', 'ENOTDIR', 'EISDIR']
const denied = ['EACCES', 'EPERM', 'EROFS']

export class FolderStore implements Store {
  readonly #root: string
  readonly #isListed: (key: string) => boolean
  #sweptAtMs = Number.NEGATIVE_INFINITY

  constructor(root: string, isListed = isKey) {
    this.#root = root
    this.#isListed = isListed
  }

  put(key: string, parts: readonly Buffer[]): Promise<void> {
    return this.#try(`write ${key}`, () => {
      this.#sweep()
      const temporary = this.#path(temporaryPrefix + randomUUID())
      try {
        writeSynced(temporary, 'wx', parts)
        this.#moveIntoPlace(temporary, key)
      } catch (error) {
        ignoring(absent, () => unlinkSync(temporary))
        throw error
      }
      // All of them: another writer may have made one, and not synced it yet.
      this.#sync(foldersOf(key))
    })
  }

  get(key: string): Promise<Buffer | null> {
    return this.#try(`read ${key}`, () => ignoring(absent, () => readFileSync(this.#path(key))))
  }

  list(prefix: string, after: string): Promise<Listing> {
    return this.#try(`list ${prefix}*`, () => {
      const keys: string[] = []
      for (const key of this.#walk(prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix, after)) {
        if (keys.length === pageKeysMax) return { keys, isLast: false }
        keys.push(key)
      }
      return { keys, isLast: true }
    })
  }

  remove(keys: readonly string[]): Promise<void> {
    return this.#try('delete objects', () => {
      for (const key of keys) ignoring(absent, () => unlinkSync(this.#path(key)))
      const folders = [...new Set(keys.flatMap(foldersOf))].sort((a, b) => b.length - a.length)
      for (const folder of folders) {
        ignoring([...absent, 'ENOTEMPTY', 'EEXIST'], () => rmdirSync(this.#path(folder)))
      }
      this.#sync(folders)
    })
  }

  #path(key: string): string {
    return join(this.#root, key)
  }

  #moveIntoPlace(temporary: string, key: string): void {
    for (let attempt = 1; ; attempt++) {
      try {
        // One by one, because a recursive mkdir would make the root, too.
        for (const folder of attempt === 1 ? [] : foldersOf(key)) {
          ignoring(['EEXIST'], () => mkdirSync(this.#path(folder)))
        }
        renameSync(temporary, this.#path(key))
        return
      } catch (error) {
        if (!hasCode(error, ['ENOENT', 'ESTALE']) || attempt === attemptsMax) throw error
      }
    }
  }

  #sync(folders: readonly string[]): void {
    for (const folder of ['', ...folders]) {
      ignoring(absent, () => writeSynced(this.#path(folder), 'r', []))
    }
  }

  /** `folder` is empty, or ends with a slash. */
  *#walk(folder: string, prefix: string, after: string): Generator<string> {
    const entries = ignoring(absent, () => readdirSync(this.#path(folder), { withFileTypes: true }))
    // With its slash, a folder sorts as its keys do.
    const names = (entries ?? [])
      .filter(({ name }) => this.#isListed(name))
      .map((entry) => folder + entry.name + (entry.isDirectory() ? '/' : ''))
      .filter((name) => name.startsWith(prefix))
      .filter((name) => name > after || (name.endsWith('/') && after.startsWith(name)))
    for (const name of names.sort()) {
      if (name.endsWith('/')) yield* this.#walk(name, prefix, after)
      else yield name
    }
  }

  #sweep(): void {
    const nowMs = Date.now()
    if (Math.abs(nowMs - this.#sweptAtMs) < temporaryMsMax) return
    for (const name of readdirSync(this.#root).filter((one) => one.startsWith(temporaryPrefix))) {
      const path = this.#path(name)
      ignoring([...absent, ...denied], () => {
        if (nowMs - statSync(path).mtimeMs > temporaryMsMax) unlinkSync(path)
      })
    }
    this.#sweptAtMs = nowMs
  }

  async #try<Result>(what: string, work: () => Result): Promise<Result> {
    try {
      // Before and after: the volume may come or go meanwhile.
      this.#requireRoot()
      const result = work()
      this.#requireRoot()
      return result
    } catch (cause) {
      if (!isSystemError(cause)) throw cause
      const message = `cannot ${what} in ${this.#root} (${messageOf(cause)})${fixFor(cause)}`
      throw new BucketError(message, { cause })
    }
  }

  #requireRoot(): void {
    if (ignoring(absent, () => statSync(this.#root))?.isDirectory() === true) return
    throw new BucketError(
      `there is no folder ${this.#root}: mount its volume, create it, or correct samsa.bucket`,
    )
  }
}

/** From the outermost, without the root. */
function foldersOf(key: string): string[] {
  return Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index))
}

function writeSynced(path: string, flags: string, parts: readonly Buffer[]): void {
  const descriptor = openSync(path, flags)
  try {
    for (const part of parts) writeFileSync(descriptor, part)
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

function hasCode(error: unknown, codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '')
}

function ignoring<Result>(codes: readonly string[], work: () => Result): Result | null {
  try {
    return work()
  } catch (error) {
    if (hasCode(error, codes)) return null
    throw error
  }
}

function fixFor(error: unknown): string {
  if (isDiskFull(error)) return ': free space on its volume, or enlarge it'
  return hasCode(error, denied) ? ": let Samsa's user read and write that folder" : ''
}

// The files of a directory's lease: one per generation, and the newest is valid. A renewal changes
// only the file's modification time if possible, so that a full disk does not cost the lease.
// Network file systems propagate that at once, and revalidate a file when it is opened.

import { type FileHandle, link, open, readdir, rm, utimes } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { isDiskFull, isNotFound } from '../disk-errors.ts'

/** Cannot collide with the name of a partition's folder. */
const namePattern = /^\.samsa-lease\.(\d{1,15})$/

export interface StoredLease {
  readonly generation: number
  readonly beat: number
  readonly isReleased: boolean
  readonly formerMayWrite: boolean
  /** The holder's identity; empty if it crashed or ran out of space before writing it. */
  readonly identity: string
  /** Human-readable description of the holding process. */
  readonly holder: string
}

/**
 * States of equal length, overwritten in place. `left`: released by a process that had not yet
 * handled possible late writes of its predecessor.
 */
const [held, free, left] = ['held', 'free', 'left']
const unsettled = 'after one that may still write'
const contentBytesMax = 1024

/** File operations that a disk may refuse; tests replace them. */
export interface LeaseOperations {
  readonly open: typeof open
  readonly utimes: typeof utimes
}

export class LeaseFiles {
  readonly #directory: string
  readonly #operations: LeaseOperations
  #beat = 0
  #newestCreated = 0

  constructor(directory: string, operations: LeaseOperations = { open, utimes }) {
    this.#directory = directory
    this.#operations = operations
  }

  /** The last generation whose file this process created, even if the rest of `take` failed. */
  get newestCreated(): number {
    return this.#newestCreated
  }

  #path(generation: number): string {
    return join(this.#directory, `.samsa-lease.${generation}`)
  }

  async #generations(): Promise<number[]> {
    const names = await readdir(this.#directory)
    const found = names.flatMap((name) => {
      const match = namePattern.exec(name)
      return match === null ? [] : [Number(match[1])]
    })
    return found.sort((a, b) => a - b)
  }

  async newest(): Promise<StoredLease | null> {
    for (;;) {
      const generation = (await this.#generations()).at(-1)
      if (generation === undefined) return null
      const lease = await this.#read(generation)
      // Null means that a newer generation has just replaced the file, so look again.
      if (lease !== null) return lease
    }
  }

  async #read(generation: number): Promise<StoredLease | null> {
    try {
      const file = await open(this.#path(generation), 'r')
      try {
        const { mtimeMs: beat } = await file.stat()
        const { buffer, bytesRead } = await file.read(Buffer.alloc(contentBytesMax), 0)
        const text = buffer.toString('utf8', 0, bytesRead)
        const [state, holder = '', identity = '', former] = text.split('\n')
        const isReleased = state === free || state === left
        const formerMayWrite = state !== free && former === unsettled
        return { generation, beat, isReleased, formerMayWrite, identity, holder }
      } finally {
        await file.close()
      }
    } catch (error) {
      if (isNotFound(error)) return null
      throw error
    }
  }

  /** False if another process has created this generation or a later one. */
  async take(
    generation: number,
    { identity, formerMayWrite }: { readonly identity: string; readonly formerMayWrite: boolean },
  ): Promise<boolean> {
    const holder = `process ${process.pid} on ${hostname()}`
    const lines = [held, holder, identity, ...(formerMayWrite ? [unsettled] : []), '']
    try {
      await this.#make(generation, lines.join('\n'))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
      if (this.#newestCreated === generation) throw error
      if ((await this.#generations()).some((other) => other >= generation)) return false
      throw error
    }
    const all = await this.#generations()
    if (all.some((other) => other > generation)) {
      await rm(this.#path(generation), { force: true })
      return false
    }
    for (const other of all) if (other < generation) await rm(this.#path(other), { force: true })
    return true
  }

  /** Rejects if the file exists, or there is no space for it. */
  async #make(generation: number, content: string): Promise<void> {
    const path = this.#path(generation)
    let file: FileHandle
    try {
      file = await this.#operations.open(path, 'wx')
    } catch (error) {
      if (!isDiskFull(error) || !(await this.#linked(generation))) throw error
      return
    }
    this.#newestCreated = generation
    try {
      try {
        await file.write(content, 0)
      } finally {
        await file.close()
      }
    } catch (error) {
      // Without the identity in the file, a restart after a crash must wait for the lease.
      if (!isDiskFull(error)) throw error
    }
  }

  /**
   * Creates the generation as a hard link to our last file, which needs no space. A full disk may
   * stay full until old records are deleted, and that needs the lease. Returns false on failure.
   */
  async #linked(generation: number): Promise<boolean> {
    if (this.#newestCreated === 0) return false
    try {
      await link(this.#path(this.#newestCreated), this.#path(generation))
    } catch {
      return false
    }
    this.#newestCreated = generation
    return true
  }

  /** False if the file is gone. */
  async renew(generation: number): Promise<boolean> {
    // Steps of at least two whole seconds: some file systems have no finer timestamps.
    this.#beat = Math.max(this.#beat + 2, Math.floor(Date.now() / 1000))
    try {
      await this.#operations.utimes(this.#path(generation), this.#beat, this.#beat)
      return true
    } catch (error) {
      return isNotFound(error) ? false : this.#touch(generation)
    }
  }

  /**
   * Updates the modification time by a write. Only a file's owner may call utimes, and on SMB
   * shares and the like one user owns all files, regardless of who created them.
   */
  async #touch(generation: number): Promise<boolean> {
    try {
      await this.#write(generation, held)
      return true
    } catch (error) {
      if (isNotFound(error)) return false
      throw error
    }
  }

  release(generation: number, formerMayWrite: boolean): Promise<void> {
    return this.#write(generation, formerMayWrite ? left : free)
  }

  async #write(generation: number, state: string): Promise<void> {
    const file = await open(this.#path(generation), 'r+')
    try {
      await file.write(state, 0)
    } finally {
      await file.close()
    }
  }
}

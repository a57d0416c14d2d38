// The indexes (hold-index.ts) that a node's hold logs have opened, by path. SQLite takes 250 KB for
// each connection, and most queues never hold a record. So an index has no file until it is first
// changed, and only those used most recently have a connection. Owns the connections and files.

import { existsSync, rmSync } from 'node:fs'
import { HoldIndex } from './hold-index.ts'

/** An index without a connection; `offset` is its position, and null while it has no file. */
interface ClosedIndex {
  readonly offset: number | null
  readonly cancelled: number
}

export class OpenIndexes {
  readonly #connectedMax: number
  /** Least recently used first. */
  readonly #connected = new Map<string, HoldIndex>()
  readonly #closed = new Map<string, ClosedIndex>()
  /** Answers for all that have no file. */
  #blank: HoldIndex | null = null

  constructor(connectedMax: number) {
    this.#connectedMax = connectedMax
  }

  /** An unreadable index is replaced with an empty one, and rebuilt from the log. */
  open(path: string): void {
    if (this.has(path)) return
    try {
      if (existsSync(path)) return void this.#connect(path, 0)
    } catch {
      removeFiles(path)
    }
    this.#closed.set(path, { offset: null, cancelled: 0 })
  }

  has(path: string): boolean {
    return this.#connected.has(path) || this.#closed.has(path)
  }

  isBlank(path: string): boolean {
    return this.#closed.get(path)?.offset === null
  }

  /** The result must not be changed. */
  forReading(path: string): HoldIndex {
    if (!this.isBlank(path)) return this.forChanging(path)
    this.#blank ??= new HoldIndex(':memory:')
    return this.#blank
  }

  forChanging(path: string): HoldIndex {
    const known = this.#connected.get(path)
    if (known !== undefined) {
      this.#connected.delete(path)
      this.#connected.set(path, known)
      return known
    }
    const closed = this.#closed.get(path)
    if (closed === undefined) throw new Error(`the index ${path} is not open`)
    this.#closed.delete(path)
    // A write-ahead log may have outlasted its file.
    if (closed.offset === null) removeFiles(path)
    const index = this.#connect(path, closed.cancelled)
    if (index.position.offset === (closed.offset ?? 0)) return index
    // The next batches would be added to an index that lacks the earlier ones.
    this.close(path)
    throw new Error(`the index ${path} was changed or removed while it was not in use`)
  }

  #connect(path: string, cancelled: number): HoldIndex {
    const [oldest] = this.#connected
    if (oldest !== undefined && this.#connected.size >= this.#connectedMax) this.#rest(...oldest)
    const index = new HoldIndex(path, cancelled)
    this.#connected.set(path, index)
    return index
  }

  #rest(path: string, index: HoldIndex): void {
    this.close(path)
    this.#closed.set(path, { offset: index.position.offset, cancelled: index.cancelled })
  }

  close(path: string): void {
    const index = this.#connected.get(path)
    this.#connected.delete(path)
    this.#closed.delete(path)
    index?.close()
  }

  /** Closes the index, and deletes its file. */
  discard(path: string): void {
    try {
      this.close(path)
    } catch {
      // The file is deleted anyway.
    }
    removeFiles(path)
  }
}

function removeFiles(path: string): void {
  for (const end of ['', '-wal', '-shm', '-journal']) rmSync(path + end, { force: true })
}

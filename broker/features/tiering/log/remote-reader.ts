// Reads a tiered log from below its local start. The batches of a response and their aborted
// transactions come from one tier. Whatever fails is a KAFKA_STORAGE_ERROR, which clients retry:
// OFFSET_OUT_OF_RANGE would reset them.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import type { LocalLog } from '../../../log/local-log.ts'
import { DownloadingError, storageError } from '../../../log/log-errors.ts'
import type { LogRead, ReadOptions } from '../../../log/partition-log.ts'
import {
  abortedSince,
  readForConsumer,
  type StoredRead,
} from '../../../log/read/consumer-reader.ts'
import { UnseenRuns } from '../../../log/read/unseen-runs.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Entry } from './formats.ts'
import { ahead, failurePauseMs, kept, locatedMax } from './limits.ts'
import { allocateNew, readObject } from './object-reader.ts'
import type { RemoteStore } from './remote-store.ts'

export interface RemoteReaderOptions {
  readonly log: LocalLog
  readonly store: RemoteStore
  readonly state: () => RemoteLog | undefined
  /** Readers that were turned away should come again. */
  readonly wake: () => void
  readonly onError: (error: Error) => void
}

const notCached = storageError('the object is not in the cache')

export class RemoteReader {
  readonly #options: RemoteReaderOptions
  readonly #unseen = new UnseenRuns()
  /** The latest come last. Each begins where the one before it ended, so gaps are covered. */
  #located: Entry[] = []
  /** Reads that go on for non-blocking readers, by offset. */
  readonly #pending = new Map<number, Promise<void>>()
  #failure: { readonly offset: number; readonly atMs: number; readonly error: unknown } | null =
    null
  /** Offsets between the last object and the uploaded end. */
  #gap = { from: -1, to: -1 }

  constructor(options: RemoteReaderOptions) {
    this.#options = options
  }

  async read(options: ReadOptions): Promise<LogRead> {
    const { store } = this.#options
    try {
      const read = await this.#read(options, (entry, reads, isFinished) => {
        if (reads === 2 || isFinished) this.#readAhead(entry)
      })
      store.reads.hits++
      return read
    } catch (error) {
      if (error !== notCached) throw error
      const failure = this.#failure
      if (failure?.offset === options.offset) {
        this.#failure = null
        if (store.monotonicMs() - failure.atMs < kept.unreadMs) throw failure.error
      }
      throw new DownloadingError(this.#inBackground(options))
    }
  }

  #inBackground(options: ReadOptions): Promise<void> {
    const { store, wake } = this.#options
    const isAdmitted = store.reads.pending < store.config().pendingReadsMax
    const key = isAdmitted || this.#pending.has(options.offset) ? options.offset : -1
    const known = this.#pending.get(key)
    if (known !== undefined) return known
    const arrival = (isAdmitted ? this.#prepare(options) : store.pause(kept.readMs)).then(() => {
      this.#pending.delete(key)
      wake()
    })
    this.#pending.set(key, arrival)
    return arrival
  }

  /** Makes the same read, so that the next attempt finds all that it needs. Never rejects. */
  async #prepare(options: ReadOptions): Promise<void> {
    const { store } = this.#options
    store.reads.misses++
    store.reads.pending++
    try {
      const used: Entry[] = []
      const blocking = {
        ...options,
        maxBytes: 1,
        minOneBatch: true,
        isNonBlocking: false,
        allocate: allocateNew,
      }
      await this.#read(blocking, (entry) => used.push(entry))
      for (const entry of used.slice(-1)) store.cache.keep(entry)
    } catch (error) {
      await store.pause(failurePauseMs)
      this.#failure = { offset: options.offset, atMs: store.monotonicMs(), error }
    } finally {
      store.reads.pending--
    }
  }

  async #read(options: ReadOptions, onRead: OnRead): Promise<LogRead> {
    const readStored = (piece: ReadOptions) => this.#readStored(piece, onRead)
    if (options.forConsumer === true) return readForConsumer(readStored, this.#unseen, options)
    const { records, nextOffset, aborted } = await readStored(options)
    return { records, nextOffset, abortedTransactions: abortedSince(records, aborted) }
  }

  async #readStored(options: ReadOptions, onRead: OnRead): Promise<StoredRead> {
    const { log, store } = this.#options
    for (;;) {
      const { from, to } = this.#gap
      const offset = options.offset >= from ? Math.max(to, options.offset) : options.offset
      if (offset >= log.logStartOffset) return log.readStored({ ...options, offset })
      const entry = this.#entryAt(offset)
      const object = entry && store.cache.peek(entry)
      if (entry && object) {
        const read = readObject(object, options)
        const isFinished = read.nextOffset >= entry.endOffset
        onRead(entry, store.cache.wasRead(entry, { isFinished }), isFinished)
        return read
      }
      if (options.isNonBlocking === true) throw notCached
      await this.guarded(entry ? store.cache.load(entry) : this.#find(offset))
    }
  }

  #entryAt(offset: number): Entry | undefined {
    return this.#located.findLast((one) => one.baseOffset <= offset && offset < one.endOffset)
  }

  async #find(offset: number): Promise<void> {
    const state = this.#options.state()
    if (state === undefined || offset < state.startOffset) {
      throw new BrokerError('OFFSET_OUT_OF_RANGE', `offset ${offset} has just been deleted`)
    }
    // A follower can learn of a local deletion before it learns of the upload.
    if (offset >= state.endOffset) throw storageError(`offset ${offset} is not known as uploaded`)
    const found = await this.#locate(state, offset)
    if (found.length === 0) this.#gap = { from: offset, to: state.endOffset }
  }

  async #locate({ manifest }: RemoteLog, offset: number): Promise<Entry[]> {
    const { manifests } = this.#options.store
    const entries = await manifests.from(await manifests.contents(manifest), offset, ahead.objects)
    const found = entries.map((entry, index) => {
      const baseOffset = Math.min(entry.baseOffset, entries[index - 1]?.endOffset ?? offset)
      return { ...entry, baseOffset }
    })
    const others = this.#located.filter((one) => found.every(({ key }) => key !== one.key))
    this.#located = [...others, ...found].slice(-locatedMax)
    return found
  }

  #readAhead({ endOffset }: Entry): void {
    const { store, log } = this.#options
    const state = this.#options.state()
    if (state === undefined || endOffset >= log.logStartOffset) return
    if (endOffset < state.startOffset) return
    const loadAll = (entries: readonly Entry[]) => {
      let bytes = 0
      for (const entry of entries) {
        bytes += entry.bytes
        if (bytes > ahead.bytes || entry.baseOffset >= log.logStartOffset) return
        store.cache.loadAhead(entry)
      }
    }
    // The reader will get the error when it is there.
    this.#locate(state, endOffset).then(loadAll, () => undefined)
  }

  /** Reports an error of the store, and turns it into one for clients. */
  guarded<T>(work: Promise<T>): Promise<T> {
    return work.catch((error: Error) => {
      if (error instanceof BrokerError) throw error
      this.#located = []
      this.#options.onError(error)
      throw storageError('reading from the bucket failed', error)
    })
  }
}

type OnRead = (entry: Entry, reads: number, isFinished: boolean) => void

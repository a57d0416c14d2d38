// The bucket as all remote logs of a broker share it: caches, rate limits (KIP-956), the bounds of
// work in progress, and its counters.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { Throttle } from '../../../log/maintenance/throttle.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { Waiters } from '../../../runtime/pause.ts'
import type { Bucket, Verifier } from '../bucket/bucket.ts'
import type { TieringConfig } from '../config.ts'
import { type DataObject, decodeData, type Entry } from './formats.ts'
import { concurrentDownloadsMax, type Layout, layout } from './limits.ts'
import { Manifests, missing } from './manifests.ts'
import { ObjectCache } from './object-cache.ts'

export interface RemoteStoreOptions {
  readonly bucket: Bucket & Verifier
  readonly config: () => TieringConfig
  readonly clock: Clock
  readonly timers: Timers
  /** Returns the memory of a download at once; by default that is left to the collector. */
  readonly free?: (content: Buffer) => void
  readonly layout?: Layout
}

const counter = () => ({ requests: 0, errors: 0, bytes: 0 })
export type Operation = 'copy' | 'fetch' | 'list' | 'delete' | 'replica_start'

export class RemoteStore {
  readonly config: () => TieringConfig
  readonly clock: Clock
  readonly timers: Timers
  readonly layout: Layout
  readonly bucket: Omit<Bucket, 'close'> & Verifier
  readonly manifests: Manifests
  readonly cache: ObjectCache
  /** Each holds one object in memory. */
  readonly uploads: LimitedTasks
  readonly copyRate: Throttle
  readonly counters: Readonly<Record<Operation, ReturnType<typeof counter>>> = {
    copy: counter(),
    fetch: counter(),
    list: counter(),
    delete: counter(),
    replica_start: counter(),
  }
  readonly reads = { hits: 0, misses: 0, pending: 0 }
  readonly #fetchRate: Throttle
  readonly #uncached: LimitedTasks
  readonly #free: (object: DataObject) => void
  readonly #pauses: Waiters
  /** Those of the key file at the last look. */
  keyIds: readonly string[] = []
  aborted = false

  constructor(options: RemoteStoreOptions) {
    this.#pauses = new Waiters(options.timers)
    const { config, clock, timers } = options
    this.config = config
    this.clock = clock
    this.timers = timers
    this.layout = options.layout ?? layout
    this.bucket = this.#counting(options.bucket)
    this.manifests = new Manifests(this.bucket)
    this.#free = ({ records }) => options.free?.(records)
    this.cache = new ObjectCache({
      clock,
      timers,
      download: (entry) => this.#download(entry),
      free: this.#free,
      bytesMax: () => config().cacheBytes,
    })
    const fitting = Math.ceil(config().cacheBytes / 4 / this.layout.objectBytes)
    this.uploads = new LimitedTasks(Math.min(fitting, concurrentDownloadsMax))
    this.#uncached = new LimitedTasks(Math.min(fitting, concurrentDownloadsMax))
    this.copyRate = new Throttle(this, () => config().copyBytesPerSecond)
    this.#fetchRate = new Throttle(this, () => config().fetchBytesPerSecond)
  }

  #counting(bucket: Bucket & Verifier): RemoteStore['bucket'] {
    const { copy, fetch } = this.counters
    return {
      put: async (key, parts) => {
        const bytes = parts.reduce((sum, { length }) => sum + length, 0)
        const keyId = await this.counted('copy', bucket.put(key, parts))
        copy.bytes += bytes
        return keyId
      },
      get: async (key) => {
        const content = await this.counted('fetch', bucket.get(key))
        fetch.bytes += content?.length ?? 0
        return content
      },
      verify: (key) => this.counted('fetch', bucket.verify(key)),
      keyIds: () => bucket.keyIds(),
      list: (prefix, after) => this.counted('list', bucket.list(prefix, after)),
      remove: async (keys) => {
        if (keys.length > 0) await this.counted('delete', bucket.remove(keys))
      },
    }
  }

  counted<T>(operation: Operation, request: Promise<T>): Promise<T> {
    this.counters[operation].requests++
    return request.catch((error: unknown) => {
      this.counters[operation].errors++
      throw error
    })
  }

  async #download({ key, bytes }: Entry): Promise<DataObject> {
    await this.#fetchRate.pay(bytes)
    const content = await this.bucket.get(key)
    if (content === null) throw missing(key)
    return decodeData(content)
  }

  /** For work that needs an object for longer than the cache allows. */
  withObject<T>(entry: Entry, use: (object: DataObject) => Promise<T>): Promise<T> {
    return this.#uncached.run(async () => {
      const object = await this.#download(entry)
      const result = await use(object)
      this.#free(object)
      return result
    })
  }

  /** Rejects after that time; the work goes on. */
  async within<T>(timeoutMs: number, work: Promise<T>): Promise<T> {
    const result = await withTimeout(work, timeoutMs, this.timers)
    if (result !== timedOut) return result
    throw new BrokerError('REQUEST_TIMED_OUT', 'the bucket has not answered in time')
  }

  monotonicMs(): number {
    return this.clock.monotonicMs()
  }

  /** Ends early when the store is closed. */
  pause(ms: number): Promise<void> {
    return this.#pauses.wait(ms)
  }

  close(): void {
    this.aborted = true
    this.#pauses.close()
    this.cache.close()
  }
}

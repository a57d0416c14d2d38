// The bucket as the broker uses it. Checksums, encryption and the store run in a thread, which
// starts with the first call, and again after it has died. Owns the thread and the pending calls.

import { Worker } from 'node:worker_threads'
import { setTimeout, systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import { threadEntry } from '../../../runtime/thread-entry.ts'
import type { BucketAccess } from '../config.ts'
import { type Bucket, BucketError, type Listing, ObjectError, type Verifier } from './bucket.ts'
import {
  asBuffer,
  type Call,
  type FromBucketThread,
  forTransfer,
  messageOf,
  type Results,
  type ToBucketThread,
} from './messages.ts'
import type { Variables } from './s3/settings.ts'
import type { Finding, Versioning } from './store.ts'

const entry = threadEntry(import.meta.url, 'store-thread')
/** Limits of the heap; the objects are outside of it. */
const resourceLimits = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 128 }
/** A call to a file system cannot be broken off. Requests to S3 have shorter deadlines. */
const silenceMsMax = { folder: 60_000, s3: 900_000 }
const closeMsMax = 2000

interface Pending {
  resolve(result: unknown): void
  reject(error: BucketError): void
}

export class BucketThread implements Bucket, Verifier {
  readonly #access: BucketAccess
  readonly #env: Variables | undefined
  readonly #pending = new Map<number, Pending>()
  #worker: Worker | null = null
  #nextId = 0
  /** Runs while calls are pending, and so also keeps the process alive. */
  #silence: NodeJS.Timeout | undefined
  /** While the thread hangs, calls fail at once: their memory would pile up in its queue. */
  #hang: string | null = null
  #isClosed = false

  /** `env` has the AWS_ variables; by default those of the process. */
  constructor(access: BucketAccess, env?: Variables) {
    this.#access = access
    this.#env = env
  }

  async put(key: string, buffers: readonly Buffer[]): Promise<string | undefined> {
    const { parts, moved } = forTransfer(buffers)
    return await this.#call({ type: 'put', key, parts }, moved)
  }

  async get(key: string): Promise<Buffer | null> {
    const bytes = await this.#call({ type: 'get', key })
    return bytes === null ? null : asBuffer(bytes)
  }

  verify(key: string): Promise<string | null> {
    return this.#call({ type: 'verify', key })
  }

  async keyIds(): Promise<readonly string[]> {
    return this.#access.keyFile === null ? [] : await this.#call({ type: 'keyIds' })
  }

  list(prefix: string, after: string): Promise<Listing> {
    return this.#call({ type: 'list', prefix, after })
  }

  async remove(keys: readonly string[]): Promise<void> {
    if (keys.length > 0) await this.#call({ type: 'remove', keys })
  }

  /** See `Store.inspect`. */
  inspect(key: string): Promise<Finding[]> {
    return this.#call({ type: 'inspect', key })
  }

  versioning(): Promise<Versioning> {
    return this.#call({ type: 'versioning' })
  }

  /** Pending and later calls fail. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#failAll('the bucket is closed')
    const worker = this.#worker
    this.#worker = null
    if (worker === null) return
    await withTimeout(worker.terminate(), closeMsMax, systemTimers)
  }

  #call<Request extends Call>(call: Request, moved: ArrayBuffer[] = []) {
    return new Promise<Results[Request['type']]>((resolve, reject) => {
      if (this.#isClosed) return reject(new BucketError('the bucket is closed'))
      if (this.#hang !== null) return reject(new BucketError(this.#hang))
      const id = this.#nextId++
      try {
        // Throws at the system's limit of threads.
        this.#worker ??= this.#start()
        this.#worker.postMessage({ id, call } satisfies ToBucketThread, moved)
      } catch (cause) {
        return reject(new BucketError(`the bucket's thread failed: ${messageOf(cause)}`, { cause }))
      }
      this.#pending.set(id, { resolve, reject })
      if (this.#pending.size === 1) this.#watch()
    })
  }

  #start(): Worker {
    const worker = new Worker(entry, {
      name: 'bucket',
      workerData: this.#access,
      env: this.#env,
      resourceLimits,
    })
    let reason = ''
    worker.on('message', (response: FromBucketThread) => this.#settle(response))
    worker.on('error', (error) => {
      reason = `: ${messageOf(error)}`
    })
    worker.on('exit', () => {
      this.#worker = null
      this.#hang = null
      this.#failAll(`the bucket's thread broke off${reason}`)
    })
    worker.unref()
    return worker
  }

  #settle(response: FromBucketThread): void {
    const pending = this.#pending.get(response.id)
    this.#pending.delete(response.id)
    this.#hang = null
    this.#watch()
    if (response.type === 'done') pending?.resolve(response.result)
    else if (response.object !== null)
      pending?.reject(new ObjectError(response.message, response.object))
    else pending?.reject(new BucketError(response.message))
  }

  #watch(): void {
    clearTimeout(this.#silence)
    if (this.#pending.size === 0) return
    const { url, location } = this.#access
    this.#silence = setTimeout(() => {
      this.#hang = `${url} does not answer: check its server and the network`
      this.#failAll(this.#hang)
    }, silenceMsMax[location.kind])
  }

  #failAll(message: string): void {
    clearTimeout(this.#silence)
    for (const pending of this.#pending.values()) pending.reject(new BucketError(message))
    this.#pending.clear()
  }
}

// The store in S3, or in a server that speaks its protocol. Believes only what a response says
// expressly: that an object is stored, absent or deleted, or that a listing is complete.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { BucketError, type Listing, ObjectError } from '../bucket.ts'
import { isKey, pageKeysMax } from '../keys.ts'
import type { Finding, Store, Versioning } from '../store.ts'
import { checksumFor, requireConfirmed } from './checksum.ts'
import { notS3, S3Error } from './errors.ts'
import { inspectChecksums, inspectLifecycle, inspectVersioning, versioningOf } from './inspect.ts'
import { defaultTimes, Requests } from './requests.ts'
import type { S3Settings } from './settings.ts'

const objectBytesMax = 2 ** 31
/** Pages without keys in a row, as delete markers cause them. */
const emptyPagesMax = 10_000
const singleDeletesMax = 8

export class S3Store implements Store {
  readonly #settings: S3Settings
  readonly #requests: Requests
  readonly #isListed: (key: string) => boolean
  #deletesMany = true

  constructor(settings: S3Settings, times = defaultTimes, isListed = isKey) {
    this.#isListed = isListed
    this.#settings = settings
    this.#requests = new Requests(settings, times)
  }

  put(key: string, parts: readonly Buffer[]): Promise<void> {
    const checksum = checksumFor(this.#settings.checksum, parts)
    const purpose = { what: `write ${key}`, right: 's3:PutObject' }
    return this.#requests.run(purpose, async (client, signal) => {
      requireConfirmed(await client.put(this.#whole(key), parts, checksum, signal), checksum, parts)
    })
  }

  get(key: string): Promise<Buffer | null> {
    // Without the right to list, a missing key is denied.
    const purpose = { what: `read ${key}`, right: 's3:GetObject and s3:ListBucket' }
    const read = this.#requests.run(purpose, async (client, signal) => {
      const { chunks, sizeBytes } = await client.get(this.#whole(key), signal)
      return await collect(chunks, sizeBytes)
    })
    return read.catch(nullIfAbsent).catch((error: unknown) => {
      const defect = error instanceof S3Error ? error.defect : null
      throw defect === null ? error : new ObjectError((error as Error).message, { key, defect })
    })
  }

  async list(prefix: string, after: string): Promise<Listing> {
    for (let token = '', count = 0; count < emptyPagesMax; count++) {
      const { next, ...listing } = await this.#page(prefix, after, token)
      if (listing.isLast || listing.keys.length > 0) return listing
      if (next === '' || next === token) break
      token = next
    }
    throw new BucketError(
      `the listing of ${prefix}* in ${this.#settings.location} does not advance`,
    )
  }

  async remove(keys: readonly string[]): Promise<void> {
    for (let at = 0; at < keys.length; at += pageKeysMax) {
      const some = keys.slice(at, at + pageKeysMax)
      const left = this.#deletesMany && some.length > 1 ? await this.#deleteMany(some) : some
      await forEachLimited(left ?? some, singleDeletesMax, (key) => this.#delete(key))
      // Only now is it known that the kind of request was refused, and not the caller.
      if (left === null) this.#deletesMany = false
    }
  }

  async inspect(key: string): Promise<Finding[]> {
    return [
      await inspectChecksums(this.#requests, this.#whole(key), this.#settings.checksum),
      await inspectVersioning(this.#requests),
      await inspectLifecycle(this.#requests, this.#settings.prefix),
    ]
  }

  versioning(): Promise<Versioning> {
    return versioningOf(this.#requests)
  }

  #whole(key: string): string {
    return this.#settings.prefix + key
  }

  #page(prefix: string, after: string, token: string) {
    const purpose = { what: `list ${prefix}*`, right: 's3:ListBucket' }
    // Some servers refuse a start that is outside of the prefix.
    if (after > prefix && !after.startsWith(prefix)) return { keys: [], isLast: true, next: '' }
    const from = { after: after === '' || after < prefix ? '' : this.#whole(after), token }
    return this.#requests.run(purpose, async (client, signal) => {
      const page = await client.list(this.#whole(prefix), from, signal)
      const names = (page.Contents ?? []).map(({ Key = '' }) => Key)
      const isRequested = names.every((name) => name.startsWith(this.#whole(prefix)))
      if (page.IsTruncated === undefined || !isRequested) {
        throw new BucketError(`the answer is not that listing: ${notS3}`)
      }
      const keys = names
        .map((name) => name.slice(this.#settings.prefix.length))
        .filter(this.#isListed)
      if (keys.some((key, index) => key <= (keys[index - 1] ?? after))) {
        throw new BucketError('the server does not list in order: use a general purpose bucket')
      }
      return { keys, isLast: !page.IsTruncated, next: page.NextContinuationToken ?? '' }
    })
  }

  /** Returns the keys whose deletion is not confirmed; null if the request is refused. */
  async #deleteMany(keys: readonly string[]): Promise<string[] | null> {
    const whole = keys.map((key) => this.#whole(key))
    try {
      const { Deleted = [] } = await this.#requests.run(
        { what: 'delete objects', right: 's3:DeleteObject' },
        (client, signal) => client.deleteMany(whole, signal),
      )
      const deleted = new Set(Deleted.map(({ Key }) => Key))
      return keys.filter((key) => !deleted.has(this.#whole(key)))
    } catch (error) {
      // Some servers lack it, or the checksum that the SDK adds to it (aws-sdk-js-v3#6819).
      if (error instanceof S3Error && error.status !== null && !error.isTransient) return null
      throw error
    }
  }

  async #delete(key: string): Promise<void> {
    const purpose = { what: `delete ${key}`, right: 's3:DeleteObject' }
    await this.#requests
      .run(purpose, (client, signal) => client.delete(this.#whole(key), signal))
      .catch(nullIfAbsent)
  }
}

/** Any other 404 may come from a proxy, or mean that the bucket is gone. */
function nullIfAbsent(error: unknown): null {
  if (error instanceof S3Error && error.code === 'NoSuchKey') return null
  throw error
}

/** A body that ends before its announced size makes `chunks` throw. */
async function collect(chunks: AsyncIterable<Buffer>, sizeBytes = 0): Promise<Buffer> {
  let bytes = Buffer.alloc(0)
  let end = 0
  for await (const chunk of chunks) {
    const needed = Math.max(sizeBytes, end + chunk.length)
    if (needed > objectBytesMax) throw new BucketError('it is larger than any object of Samsa')
    if (needed > bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * end))
      bytes.copy(larger, 0, 0, end)
      bytes = larger
    }
    end += chunk.copy(bytes, end)
  }
  return bytes.subarray(0, end)
}

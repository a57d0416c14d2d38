// Reads manifests and their pages, and keeps those that were used last.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { LRUCache } from 'lru-cache'
import { type Bucket, keysOf, ObjectError } from '../bucket/bucket.ts'
import {
  type Contents,
  decodeManifest,
  decodePage,
  type Entry,
  type Manifest,
  parseKey,
} from './formats.ts'
import { cachedEntriesMax, concurrentDownloadsMax } from './limits.ts'

export class MissingObjectError extends ObjectError {}

export function missing(key: string): ObjectError {
  const hint = 'is there a lifecycle rule that deletes objects?'
  return new MissingObjectError(`the bucket lacks ${key}: ${hint}`, { key, defect: 'missing' })
}

export interface Listed {
  readonly key: string
  readonly sequence: number
}

export class Manifests {
  readonly #bucket: Pick<Bucket, 'get' | 'list'>
  readonly #downloads = new LimitedTasks(concurrentDownloadsMax)
  readonly #cached = new LRUCache<string, Contents>({
    maxSize: cachedEntriesMax,
    sizeCalculation: ({ pages, objects }) =>
      Math.min(1 + pages.length + objects.length, cachedEntriesMax),
  })

  constructor(bucket: Pick<Bucket, 'get' | 'list'>) {
    this.#bucket = bucket
  }

  /** Never cached, because its producers can be large. Null if the bucket lacks it. */
  async download(key: string): Promise<Manifest | null> {
    const content = await this.#downloads.run(() => this.#bucket.get(key))
    return content === null ? null : decodeManifest(content)
  }

  /** The manifests in a folder, whether they were committed or not; the oldest comes first. */
  async listed(folder: string): Promise<Listed[]> {
    const keys = await keysOf(this.#bucket, `${folder}manifest-`)
    return keys.flatMap((key) => {
      const parsed = parseKey(key)
      return parsed === null ? [] : [{ key, sequence: parsed.sequence }]
    })
  }

  /** Two leaders may have written one for the last sequence: then it is the longer one. */
  async newestOf(listed: readonly Listed[]): Promise<Manifest | null> {
    let newest: Manifest | null = null
    for (const { key } of listed.filter(({ sequence }) => sequence === listed.at(-1)?.sequence)) {
      const one = await this.download(key)
      if (one !== null && one.endOffset >= (newest?.endOffset ?? 0)) newest = one
    }
    return newest
  }

  async contents(manifest: string): Promise<Contents> {
    return manifest === '' ? { pages: [], objects: [] } : this.#get(manifest, decodeManifest)
  }

  async page({ key }: Entry): Promise<readonly Entry[]> {
    return (await this.#get(key, decodePage)).objects
  }

  /** The data objects that match, in order. A page that does not match is not read. */
  async *objects(contents: Contents, matches: (entry: Entry) => boolean): AsyncGenerator<Entry> {
    for (const page of contents.pages) {
      if (!matches(page)) continue
      for (const entry of await this.page(page)) if (matches(entry)) yield entry
    }
    for (const entry of contents.objects) if (matches(entry)) yield entry
  }

  /** The data object with the offset, or the next one, and some after it. */
  async from(contents: Contents, offset: number, count = 1): Promise<Entry[]> {
    const found: Entry[] = []
    for await (const entry of this.objects(contents, ({ endOffset }) => endOffset > offset)) {
      if (found.push(entry) === count) break
    }
    return found
  }

  /** Whether the key is that of one of its pages or data objects. */
  async has(contents: Contents, key: string): Promise<boolean> {
    const offset = parseKey(key)?.offset ?? null
    const entries = offset === null ? contents.pages : await this.from(contents, offset)
    return entries.some((entry) => entry.key === key)
  }

  async #get(key: string, decode: (content: Buffer) => Contents): Promise<Contents> {
    const known = this.#cached.get(key)
    if (known !== undefined) return known
    const content = await this.#downloads.run(() => this.#bucket.get(key))
    if (content === null) throw missing(key)
    const { pages, objects } = decode(content)
    this.#cached.set(key, { pages, objects })
    return { pages, objects }
  }
}

// A stream as the consumers of one node see it. Owns its reads, which consumers at the same offset
// share, and the one request with which all of them wait at its end.

import type { ReadResponse } from '../../peer/gateway/leader.ts'
import type { LogResponse } from './leader.ts'
import type { Page, PageCache } from './pages.ts'

export interface FeedOptions {
  readonly topicId: string
  readonly cache: PageCache
  /** Like `wait`, it gives null after a pause if no leader has answered. */
  readonly read: (offset: number) => Promise<ReadResponse | null>
  readonly wait: (knownEnd: number) => Promise<LogResponse | null>
  readonly parse: (from: number, response: ReadResponse) => Promise<Page>
  readonly onError: (error: unknown) => void
}

export class Feed {
  readonly totals = { delivered: 0, acked: 0 }
  readonly #options: FeedOptions
  /** For each consumer, what tells it that the stream is deleted. */
  readonly #consumers = new Set<() => void>()
  readonly #reads = new Map<number, Promise<Page | null>>()
  #wait: Promise<null> | null = null
  #knownEnd = 0

  constructor(options: FeedOptions) {
    this.#options = options
  }

  get topicId(): string {
    return this.#options.topicId
  }

  get consumerCount(): number {
    return this.#consumers.size
  }

  /** Returns what ends it. */
  attach(onDeleted: () => void): () => void {
    this.#consumers.add(onDeleted)
    return () => {
      this.#consumers.delete(onDeleted)
      if (this.#consumers.size === 0) this.#options.cache.forget(this.topicId)
    }
  }

  cached(offset: number): Page | undefined {
    return this.#options.cache.find(this.topicId, offset)
  }

  /** Null: ask again. */
  load(offset: number): Promise<Page | null> {
    if (offset >= this.#knownEnd) {
      this.#wait ??= this.#waitForMore().finally(() => (this.#wait = null))
      return this.#wait
    }
    const read =
      this.#reads.get(offset) ?? this.#read(offset).finally(() => this.#reads.delete(offset))
    this.#reads.set(offset, read)
    return read
  }

  async #waitForMore(): Promise<null> {
    const response = await this.#options.wait(this.#knownEnd)
    if (response !== null) this.#knownEnd = response.endOffset
    return null
  }

  async #read(offset: number): Promise<Page | null> {
    const { read, parse, cache } = this.#options
    const response = await read(offset)
    if (response === null) return null
    // Only a log that has lost its end answers so; a late response must not hide later records.
    if (response.endOffset <= offset) this.#knownEnd = response.endOffset
    const page = await parse(offset, response)
    if (this.#consumers.size > 0 && page.to > offset) cache.add(this.topicId, page)
    return page
  }

  onError(error: unknown): void {
    this.#options.onError(error)
  }

  close(): void {
    for (const onDeleted of this.#consumers) onDeleted()
  }
}

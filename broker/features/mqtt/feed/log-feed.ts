// The node's Feed. Owns the pages of messages, by which followers and sessions share their work: a
// record becomes a message once for all that keep up.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { ReadCache, Shelf } from '../../../queues/read/cache.ts'
import { InFlightMap } from '../../../runtime/in-flight-map.ts'
import * as limits from './limits.ts'
import { startOf } from './naming.ts'
import type { Namings } from './namings.ts'
import { type ParsedPage, partOf } from './pages.ts'
import type { Reader } from './reader.ts'
import type { Routes } from './routes.ts'
import type { Feed, Page, Positions, RetainedPage, RetainedQuery, SourceId } from './types.ts'

export interface LogFeedOptions {
  readonly routes: Routes
  readonly leaders: Leaders
  readonly reader: Reader
  readonly namings: Pick<Namings, 'of'>
  readonly retained: { readonly page: Feed['retained'] }
  readonly readCache: ReadCache
  readonly logger: Logger
}

type Shelves = Map<SourceId, Shelf<ParsedPage>>

export class LogFeed implements Feed {
  readonly #options: LogFeedOptions
  /** Two, so that live traffic does not push out what returning sessions share. */
  readonly #live: Shelves = new Map()
  readonly #ranges: Shelves = new Map()
  /** By source and offset. */
  readonly #polls = new InFlightMap<string, Promise<Page | null>>()
  readonly #rangeReads = new Map<SourceId, LimitedTasks>()

  constructor(options: LogFeedOptions) {
    this.#options = options
    options.routes.onChange(() => this.#forget())
  }

  sources(filter?: string): SourceId[] {
    const { routes } = this.#options
    return routes.topics(filter).flatMap((topic) => routes.sourcesOf(topic).map(({ id }) => id))
  }

  onChange(listener: () => void): () => void {
    return this.#options.routes.onChange(listener)
  }

  ends(sources: readonly SourceId[]): Promise<Positions> {
    return this.#options.reader.ends(sources)
  }

  retained(query: RetainedQuery): Promise<RetainedPage> {
    return this.#options.retained.page(query)
  }

  follow(...[id, start, onPage]: Parameters<Feed['follow']>): () => void {
    const { routes, leaders, namings, logger } = this.#options
    let from = start
    let isStopped = false
    const isNeeded = () => !isStopped && !leaders.isClosed && routes.source(id) !== undefined
    const step = async () => {
      if (typeof from !== 'number') {
        from = startOf(await namings.of(id), routes.source(id)?.topic ?? '', from)
        if (isNeeded()) await onPage({ from, to: from, messages: [] })
      }
      const page = this.#cached(id, from) ?? (await this.#poll(id, from))
      if (page === null) return leaders.pause()
      if (page.to === from || !isNeeded()) return
      await onPage(partOf(page, { from, to: page.to }))
      from = page.to
    }
    const onError = async (error: unknown) => {
      if (!isNeeded()) return
      logger.warn({ ...routes.describe(id), error }, "MQTT's subscribers wait for a partition")
      await leaders.pause()
    }
    const run = async () => {
      while (isNeeded()) await step().catch(onError)
    }
    // It never rejects, and must not call back before this returns.
    void Promise.resolve().then(run)
    return () => {
      isStopped = true
    }
  }

  #poll(id: SourceId, offset: number): Promise<Page | null> {
    const key = `${id}@${offset}`
    const poll =
      this.#polls.get(key) ??
      this.#options.reader
        .page(id, { offset, maxBytes: limits.readBytesMax, waitMs: limits.pollMs })
        .finally(() => this.#polls.delete(key))
        .then((page) => this.#keep(this.#live, id, offset, page))
    this.#polls.set(key, poll)
    return poll
  }

  async read(id: SourceId, range: Pick<Page, 'from' | 'to'>): Promise<Page | null> {
    const page = this.#cached(id, range.from) ?? (await this.#readRange(id, range))
    return page && partOf(page, range)
  }

  #readRange(id: SourceId, { from: offset, to }: Pick<Page, 'from' | 'to'>): Promise<Page | null> {
    const { reader, leaders } = this.#options
    const { offsetBytes, readBytesMin, readBytesMax } = limits
    const maxBytes = Math.min(readBytesMin + (to - offset) * offsetBytes, readBytesMax)
    const deadlineMs = leaders.deadlineMs()
    const reads = this.#rangeReads.get(id) ?? new LimitedTasks(limits.rangeReadsMax)
    this.#rangeReads.set(id, reads)
    return reads.run(async () => {
      const cached = this.#cached(id, offset)
      if (cached !== undefined) return cached
      const until = Math.max(to, offset + limits.readRecordsMin)
      const page = await reader.page(id, { offset, until, maxBytes, deadlineMs })
      return this.#keep(this.#ranges, id, offset, page)
    })
  }

  #cached(id: SourceId, offset: number): Page | undefined {
    const find = (shelves: Shelves) => this.#options.readCache.find(shelves.get(id) ?? [], offset)
    return find(this.#live) ?? find(this.#ranges)
  }

  #keep(shelves: Shelves, id: SourceId, requested: number, page: ParsedPage | null): Page | null {
    if (page === null) return null
    // Other records will get the offsets that the log has lost.
    if (page.from < requested) this.#forget()
    const [{ readCache }, shelf] = [this.#options, shelves.get(id) ?? []]
    shelves.set(id, shelf)
    if (page.to > page.from) readCache.add(shelf, page)
    if (shelves === this.#live) readCache.forget(shelf, limits.livePagesMax)
    return page
  }

  #forget(): void {
    this.#live.clear()
    this.#ranges.clear()
    this.#rangeReads.clear()
  }
}

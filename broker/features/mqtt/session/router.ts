// Connects a set of sessions to the log: follows the partitions that their filters overlap, matches
// each record once for all of them, and reads for those that are behind. Owns the trie and the
// positions. It never waits for a client.

import type { Logger } from '@samsa/base/logger'
import { matches } from '@samsa/proto/mqtt/names'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { overlaps } from '@samsa/proto/mqtt/rules'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import { unexpired } from '../feed/records.ts'
import type {
  Feed,
  IsNeeded,
  LogMessage,
  Page,
  Positions,
  RetainedPage,
  RetainedQuery,
  SourceId,
} from '../feed/types.ts'
import type { Actor, Rights } from '../rights.ts'
import type { SysStats } from '../sys-stats.ts'
import { FilterTrie } from './filter-trie.ts'
import { keptPagesMax, retryMs, sliceSteps, sysStatsIntervalMs, unfollowMs } from './limits.ts'
import type { Session, SessionHost } from './session.ts'
import type { Subscribed } from './subscriptions.ts'

export interface RouterOptions {
  readonly feed: Feed
  readonly sysStats: Pick<SysStats, 'messages'>
  readonly rights: Pick<Rights, 'mayReceive' | 'mayPublish'>
  readonly clock: Clock
  /** For expiry: wall time that one wrong clock cannot advance (peer/cluster-time.ts). */
  readonly reachedMs: () => number
  readonly timers: Timers
  readonly logger: Logger
  readonly admit: (holder: string, bytes: number) => boolean
  readonly onLost: (recordCount: number) => void
}

interface Followed {
  /** All before it has been offered; -1 while the start is unknown. */
  position: number
  readonly stop: () => void
}

const sys = '$SYS'
const isOfSys = (filter: string) => filter.startsWith(`${sys}/`)

export class Router implements SessionHost {
  readonly trie = new FilterTrie<Session, Subscribed>()
  readonly admit: RouterOptions['admit']
  readonly onLost: RouterOptions['onLost']
  readonly #options: RouterOptions
  readonly #followed = new Map<SourceId, Followed>()
  /** Each looks whether its ends are reached. */
  readonly #waiting = new Set<() => void>()
  readonly #keepingPages = new Set<Session>()
  #stopListening: (() => void) | null = null
  #unfollowTimer: { cancel(): void } | null = null
  #statsTimer: { cancel(): void } | null = null
  #steps = 0
  #nextSlice: Promise<void> | null = null

  constructor(options: RouterOptions) {
    this.#options = options
    this.admit = options.admit
    this.onLost = options.onLost
  }

  /** Call when the stored sessions are in the trie. */
  start(positions: Positions): void {
    this.#followNeeded(positions)
    if (this.trie.hasFirstLevel(sys)) this.#offerStatsLater()
    this.#stopListening = this.#options.feed.onChange(() => {
      this.#keepOnly(new Set(this.#options.feed.sources()))
      this.#followNeeded({})
      // Messages under a removed rule may be on their way.
      this.#unfollowLater()
      for (const check of this.#waiting) check()
    })
  }

  /** Without a position, the source has got its rule after the subscriptions began. */
  #followNeeded(positions: Positions): void {
    const known = new Map<string, boolean>()
    const isNeeded: IsNeeded = (filter) => {
      const found = known.get(filter) ?? [...this.#filters()].some((own) => overlaps(own, filter))
      known.set(filter, found)
      return found
    }
    for (const source of this.#neededSources()) this.#follow(source, positions[source] ?? isNeeded)
  }

  *#filters(): Generator<string> {
    for (const subscribers of this.trie.all()) {
      const [first] = subscribers.entries()
      if (first !== undefined) yield first[1].filter
    }
  }

  close(): void {
    this.#stopListening?.()
    this.#stopListening = null
    this.#unfollowTimer?.cancel()
    this.#statsTimer?.cancel()
    this.#keepOnly(new Set())
  }

  nowMs(): number {
    return this.#options.reachedMs()
  }

  mayReceive(actor: Actor, { name, topic, key }: LogMessage): boolean {
    return this.#options.rights.mayReceive(actor, name, topic, key)
  }

  positions(sources: Iterable<SourceId> = this.#followed.keys()): Positions {
    const positions: Record<SourceId, number> = {}
    for (const source of sources) {
      const position = this.#followed.get(source)?.position ?? -1
      if (position >= 0) positions[source] = position
    }
    return positions
  }

  /**
   * Calls back once all that was confirmed so far under these filters has been offered. A
   * subscription that begins then gets no old message as a live one.
   */
  catchUp(filters: readonly string[], onDone: (reached: Positions | MqttError) => void): void {
    const sources = this.#sourcesOf(filters)
    const wait = (ends: Positions) => {
      if (this.#stopListening === null) return
      for (const source of this.#sourcesOf(filters)) {
        if (ends[source] !== undefined) this.#follow(source, ends[source])
      }
      const isBehind = (source: SourceId) =>
        (this.#followed.get(source)?.position ?? Number.POSITIVE_INFINITY) < (ends[source] ?? -1)
      const check = () => {
        if (sources.some(isBehind)) return
        this.#waiting.delete(check)
        const present = this.#sourcesOf(filters)
        const requested = new Set(sources)
        if (!present.every((source) => requested.has(source))) return this.catchUp(filters, onDone)
        if (filters.some(isOfSys)) this.#offerStatsLater()
        onDone(this.positions(present))
      }
      this.#waiting.add(check)
      check()
    }
    this.#options.feed.ends(sources).then(wait, (error: Error) => {
      onDone(new MqttError(reasons.serverUnavailable, `A topic cannot be read: ${error.message}`))
    })
  }

  #sourcesOf(filters: readonly string[]): SourceId[] {
    const sources = new Set<SourceId>()
    for (const filter of filters) {
      for (const source of this.#options.feed.sources(filter)) sources.add(source)
    }
    return [...sources]
  }

  #neededSources(): Set<SourceId> {
    const { feed } = this.#options
    const neededSources = new Set<SourceId>()
    const { length } = feed.sources()
    for (const filter of this.#filters()) {
      for (const source of feed.sources(filter)) neededSources.add(source)
      if (neededSources.size === length) break
    }
    return neededSources
  }

  #follow(source: SourceId, from: number | IsNeeded): void {
    if (this.#followed.has(source)) return
    const followed: Followed = {
      position: typeof from === 'number' ? from : -1,
      stop: this.#options.feed.follow(source, from, (page) => this.#onPage(source, followed, page)),
    }
    this.#followed.set(source, followed)
    if (this.#unfollowTimer === null) this.#unfollowLater()
  }

  #unfollowLater(): void {
    this.#unfollowTimer?.cancel()
    this.#unfollowTimer = this.#options.timers.schedule(unfollowMs, () => {
      if (this.#waiting.size === 0) this.#keepOnly(this.#neededSources())
      this.#unfollowTimer = null
      if (this.#followed.size > 0) this.#unfollowLater()
    })
  }

  #keepOnly(sources: ReadonlySet<SourceId>): void {
    for (const [source, { stop }] of this.#followed) {
      if (!sources.has(source) && this.#followed.delete(source)) stop()
    }
  }

  async #onPage(source: SourceId, followed: Followed, page: Page): Promise<void> {
    if (page.from < followed.position) {
      const sessions = new Map([...this.trie.all()].flatMap((each) => [...each.entries()]))
      for (const session of sessions.keys()) session.truncate(source, page.from)
    } else if (followed.position >= 0) this.onLost(page.from - followed.position)
    const nowMs = this.nowMs()
    for (const stored of page.messages) {
      if (this.#steps > sliceSteps) {
        await this.#yield()
        if (this.#followed.get(source) !== followed) return
      }
      const message = unexpired(stored, nowMs)
      if (message !== null) this.#offer(source, message)
      followed.position = stored.offset + 1
    }
    followed.position = page.to
    for (const check of this.#waiting) check()
  }

  #offer(source: SourceId, message: LogMessage): void {
    const found = this.trie.match(message.name)
    const [first] = found
    this.#steps += 1 + (first?.size ?? 0)
    if (first === undefined) return
    if (found.length === 1) {
      for (const [session, subscription] of first.entries()) {
        session.offer(source, message, [subscription])
      }
      return
    }
    const bySession = new Map<Session, Subscribed[]>()
    for (const subscribers of found) {
      this.#steps += subscribers.size
      for (const [session, subscription] of subscribers.entries()) {
        const matching = bySession.get(session)
        if (matching === undefined) bySession.set(session, [subscription])
        else matching.push(subscription)
      }
    }
    for (const [session, matching] of bySession) session.offer(source, message, matching)
  }

  #offerStatsLater(): void {
    // It never rejects.
    this.#statsTimer ??= this.#options.timers.schedule(
      sysStatsIntervalMs,
      () => void this.#offerStats(),
    )
  }

  async #offerStats(): Promise<void> {
    const messages = this.trie.hasFirstLevel(sys) ? await this.#options.sysStats.messages() : []
    for (const message of messages) {
      if (this.#steps > sliceSteps) await this.#yield()
      if (this.#stopListening === null) return
      const sessions = new Map(this.trie.match(message.name).flatMap((each) => [...each.entries()]))
      this.#steps += sessions.size
      for (const session of sessions.keys()) session.offerStat(message)
    }
    this.#statsTimer = null
    if (this.trie.hasFirstLevel(sys)) this.#offerStatsLater()
  }

  #yield(): Promise<void> {
    this.#nextSlice ??= nextIteration().then(() => {
      this.#nextSlice = null
      this.#steps = 0
    })
    return this.#nextSlice
  }

  readonly read: SessionHost['read'] = (range, onRead) => {
    const reading = this.#options.feed.read(range.source, range).then((page) => {
      if (page?.to === range.from) throw new Error('the new leader has not committed so far yet')
      return page
    })
    this.#pass(reading, onRead)
  }

  readonly readRetained: SessionHost['readRetained'] = (query, onRead) => {
    const stored = this.#options.feed.retained(query)
    this.#pass(isOfSys(query.filter) ? this.#withStats(query, stored) : stored, onRead)
  }

  async #withStats({ filter, after }: RetainedQuery, stored: Promise<RetainedPage>) {
    const [{ messages, next }, all] = await Promise.all([stored, this.#options.sysStats.messages()])
    const sysStats = all.filter(
      ({ name }) => name > after && name <= (next ?? name) && matches(filter, name),
    )
    return { messages: [...messages, ...sysStats].sort((a, b) => (a.name < b.name ? -1 : 1)), next }
  }

  #pass<Read extends Pick<Page, 'messages'> | null>(
    reading: Promise<Read>,
    onRead: (page?: Read) => void,
  ): void {
    const pass = (page?: Read): void => {
      if (this.#stopListening === null) return
      // Cached pages would otherwise follow each other without a turn for the sockets.
      if (this.#steps > sliceSteps) return void this.#yield().then(() => pass(page))
      this.#steps += 10 + (page?.messages.length ?? 0)
      onRead(page)
    }
    reading.then(pass, (error: unknown) => {
      this.#options.logger.debug({ error }, 'the messages of an MQTT session cannot be read yet')
      if (this.#stopListening !== null) this.#options.timers.schedule(retryMs, () => pass())
    })
  }

  onPageKept(session: Session): void {
    this.#keepingPages.delete(session)
    const [oldest = session] = this.#keepingPages.add(session)
    if (this.#keepingPages.size <= keptPagesMax) return
    this.#keepingPages.delete(oldest)
    oldest.dropPage()
  }
}

// The cache of fetch sessions (KIP-227), with Kafka's rules for evictions. Pure: time and
// randomness are passed in. A session belongs to its principal; the rights to its partitions are
// checked for each request.

import type { FetchedTopic, FetchSession } from './fetch-session.ts'
import { sessionPartitionsMax, sessionSafeMs } from './limits.ts'

export interface FetchSessionsOptions {
  /** `max.incremental.fetch.session.cache.slots` */
  readonly slots: () => number
  /** From 0 to 1. */
  readonly random: () => number
  readonly partitionsMax?: number
}

export interface SessionOwner {
  readonly principal: string
  /** Whether requests name topics by id (KIP-516). */
  readonly usesTopicIds: boolean
}

export interface KeptSession extends SessionOwner {
  readonly id: number
  readonly session: FetchSession
  /** The epoch that the next request must have. */
  readonly epoch: number
}

interface Entry extends KeptSession {
  epoch: number
  readonly createdMs: number
  usedMs: number
  /** The number of partitions counted in the total. */
  size: number
}

export const noSession = 0
const idMax = 0x7fff_ffff
const epochMax = 0x7fff_ffff
const firstEpoch = 1

export type SessionError =
  'FETCH_SESSION_ID_NOT_FOUND' | 'INVALID_FETCH_SESSION_EPOCH' | 'FETCH_SESSION_TOPIC_ID_ERROR'

export class FetchSessions {
  readonly #options: FetchSessionsOptions
  /** Ordered by last use, oldest first. */
  readonly #entries = new Map<number, Entry>()
  #partitionCount = 0
  #evictedCount = 0

  constructor(options: FetchSessionsOptions) {
    this.#options = options
  }

  get count(): number {
    return this.#entries.size
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  get evictedCount(): number {
    return this.#evictedCount
  }

  /** Number of partitions in a session; 0 if it does not exist. */
  sizeOf(sessionId: number): number {
    return this.#entries.get(sessionId)?.session.size ?? 0
  }

  /** The topics of a session; none if it does not exist. */
  topicsOf(sessionId: number): Iterable<FetchedTopic> {
    return this.#entries.get(sessionId)?.session.topics ?? []
  }

  /** The session of a request, with its epoch incremented; or the error. */
  resume(
    { sessionId, sessionEpoch }: { readonly sessionId: number; readonly sessionEpoch: number },
    owner: SessionOwner,
    nowMs: number,
  ): KeptSession | SessionError {
    const entry = this.#entries.get(sessionId)
    if (entry?.principal !== owner.principal) return 'FETCH_SESSION_ID_NOT_FOUND'
    if (entry.epoch !== sessionEpoch) return 'INVALID_FETCH_SESSION_EPOCH'
    if (entry.usesTopicIds !== owner.usesTopicIds) return 'FETCH_SESSION_TOPIC_ID_ERROR'
    entry.epoch = entry.epoch === epochMax ? firstEpoch : entry.epoch + 1
    entry.usedMs = nowMs
    this.#entries.delete(sessionId)
    this.#entries.set(sessionId, entry)
    return entry
  }

  /** Stores a new session and returns its id; 0 if there is no room. */
  keep(session: FetchSession, owner: SessionOwner, nowMs: number): number {
    const { size } = session
    if (!this.#makeRoom(size, nowMs)) return noSession
    const id = this.#newId()
    const { principal, usesTopicIds } = owner
    const times = { createdMs: nowMs, usedMs: nowMs }
    this.#entries.set(id, {
      id,
      session,
      principal,
      usesTopicIds,
      epoch: firstEpoch,
      ...times,
      size,
    })
    this.#partitionCount += size
    return id
  }

  /**
   * Updates the size after a request. Returns false if the session is no longer cached: it became
   * empty or too large, or had been removed before.
   */
  resized({ id, session }: KeptSession, nowMs: number): boolean {
    const entry = this.#entries.get(id)
    if (entry === undefined || entry.session !== session) return false
    this.#partitionCount += session.size - entry.size
    entry.size = session.size
    if (session.size > 0 && this.#partitionCount <= this.#partitionsMax) return true
    this.#unlink(entry)
    if (session.size === 0 || !this.#makeRoom(session.size, nowMs)) {
      session.close()
      return false
    }
    this.#entries.set(id, entry)
    this.#partitionCount += entry.size
    return true
  }

  /** Removes the principal's session, because its client starts a new one or needs none. */
  end(sessionId: number, principal: string): void {
    const entry = this.#entries.get(sessionId)
    if (entry?.principal === principal) this.#remove(entry)
  }

  get #partitionsMax(): number {
    return this.#options.partitionsMax ?? sessionPartitionsMax
  }

  #makeRoom(size: number, nowMs: number): boolean {
    const slots = this.#options.slots()
    if (size > this.#partitionsMax || slots <= 0) return false
    while (this.#entries.size >= slots || this.#partitionCount + size > this.#partitionsMax) {
      const victim = this.#evictable(size, nowMs)
      if (victim === null) return false
      this.#remove(victim)
      this.#evictedCount++
    }
    return true
  }

  /** A session that may be evicted for a new one of that size. */
  #evictable(size: number, nowMs: number): Entry | null {
    const [oldest] = this.#entries.values()
    if (oldest !== undefined && nowMs - oldest.usedMs > sessionSafeMs) return oldest
    let smallest: Entry | null = null
    for (const entry of this.#entries.values()) {
      if (nowMs - entry.createdMs <= sessionSafeMs || entry.size >= size) continue
      if (smallest === null || entry.size < smallest.size) smallest = entry
    }
    return smallest
  }

  #remove(entry: Entry): void {
    this.#unlink(entry)
    entry.session.close()
  }

  #unlink(entry: Entry): void {
    if (this.#entries.delete(entry.id)) this.#partitionCount -= entry.size
  }

  #newId(): number {
    for (;;) {
      const id = 1 + Math.floor(this.#options.random() * idMax)
      if (id <= idMax && !this.#entries.has(id)) return id
    }
  }
}

// Bounds all that a node keeps of its reads, in size and in age. Each user has its own shelves, and
// the cache removes from any of them what was used longest ago.

import { firstWhere } from '@samsa/base/search'
import { LRUCache } from 'lru-cache'
import { assert } from '../../runtime/assert.ts'
import type { Timers } from '../../runtime/clock.ts'
import { cachedBytesMax, cachedCountMax, cachedFraction, cachedMs } from './limits.ts'

/** What is known of the offsets from `from` to before `to`. */
export interface Span {
  readonly from: number
  readonly to: number
  /** About what it keeps in memory. */
  readonly sizeBytes: number
}

/** The spans of one log, sorted by `from`. It begins empty, and only the cache changes it. */
export type Shelf<Kept extends Span> = Kept[]

export class ReadCache {
  readonly #timers: Timers
  readonly #spans: LRUCache<Span, Shelf<Span>>
  readonly #shelves = new WeakMap<object, Map<string, Shelf<Span>>>()
  #timer: { cancel(): void } | null = null

  /** `limitBytes` is the node's memory limit. */
  constructor(timers: Timers, limitBytes: number | null = null) {
    this.#timers = timers
    this.#spans = new LRUCache({
      max: cachedCountMax,
      maxSize: Math.floor(Math.min(cachedBytesMax, (limitBytes ?? Infinity) * cachedFraction)),
      dispose: (shelf, span) => void shelf.splice(shelf.indexOf(span), 1),
    })
  }

  get sizeBytes(): number {
    return this.#spans.calculatedSize
  }

  /** For a user that is made anew for each request. The shelf lasts as long as `owner`. */
  shelfOf<Kept extends Span>(owner: object, name: string): Shelf<Kept> {
    const shelves = this.#shelves.getOrInsertComputed(owner, () => new Map())
    return shelves.getOrInsertComputed(name, () => []) as Shelf<Kept>
  }

  find<Kept extends Span>(shelf: Shelf<Kept>, offset: number): Kept | undefined {
    const span = shelf[firstWhere(shelf, ({ from }) => from > offset) - 1]
    if (span === undefined || offset >= span.to) return undefined
    // It counts as used.
    this.#spans.get(span)
    return span
  }

  /** The span replaces those within it. It stays whatever its size, or its readers would crawl. */
  add<Kept extends Span>(shelf: Shelf<Kept>, span: Kept): void {
    assert(span.from < span.to, 'a span without offsets is cached')
    const at = firstWhere(shelf, ({ from }) => from >= span.from)
    for (const other of shelf.slice(at)) if (other.to <= span.to) this.#spans.delete(other)
    shelf.splice(at, 0, span)
    this.#spans.set(span, shelf, { size: Math.min(span.sizeBytes, this.#spans.maxSize) })
    this.#timer ??= this.#timers.schedule(cachedMs, () => this.clear())
  }

  /** All but the last `keptCount`. */
  forget(shelf: Shelf<Span>, keptCount = 0): void {
    for (const span of shelf.slice(0, Math.max(0, shelf.length - keptCount)))
      this.#spans.delete(span)
  }

  /** Also ends its timer. */
  clear(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#spans.clear()
  }
}

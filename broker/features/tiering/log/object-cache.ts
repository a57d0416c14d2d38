// Downloaded data objects, in memory. Room is reserved before a download, one download serves
// all who wait for it, and none is cancelled. While there is no room, readers take turns.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import type { DataObject, Entry } from './formats.ts'
import { cacheIdleMs, concurrentDownloadsMax, kept } from './limits.ts'

export interface ObjectCacheOptions {
  readonly download: (entry: Entry) => Promise<DataObject>
  /** Called for an evicted object, whose memory nobody uses any more. */
  readonly free: (object: DataObject) => void
  readonly bytesMax: () => number
  readonly clock: Clock
  readonly timers: Timers
}

interface Slot {
  readonly entry: Entry
  readonly arrival: PromiseWithResolvers<void>
  object: DataObject | null
  arrivedMs: number
  keptUntilMs: number
  reads: number
}

/** So that tiny objects cannot be millions. */
const slotBytesMin = 64 * 1024
const weightOf = ({ bytes }: Entry) => Math.max(bytes, slotBytesMin)

export class ObjectCache {
  readonly #options: ObjectCacheOptions
  /** Those that have room; the least recently used comes first. */
  readonly #slots = new Map<string, Slot>()
  /** Those that wait for room, in order. */
  readonly #waiting = new Map<string, Slot>()
  readonly #downloads = new LimitedTasks(concurrentDownloadsMax)
  #bytes = 0
  #timer: { cancel(): void } | null = null
  #isClosed = false

  constructor(options: ObjectCacheOptions) {
    this.#options = options
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The object must not be used after an `await`. */
  peek({ key }: Entry): DataObject | null {
    return this.#slots.get(key)?.object ?? null
  }

  /** Call after each read of an object; returns their number. */
  wasRead({ key }: Entry, { isFinished }: { isFinished: boolean }): number {
    const slot = this.#slots.get(key)
    if (slot === undefined) return 0
    const untilMs = this.#options.clock.monotonicMs() + kept.readMs
    slot.keptUntilMs = isFinished ? 0 : Math.min(untilMs, slot.arrivedMs + kept.unreadMs)
    this.#slots.delete(key)
    this.#slots.set(key, slot)
    if (isFinished) this.#admitIn(0)
    return ++slot.reads
  }

  /** Its reader has yet to come. */
  keep({ key }: Entry): void {
    const slot = this.#slots.get(key)
    if (slot?.object) slot.keptUntilMs = this.#options.clock.monotonicMs() + kept.unreadMs
  }

  /** Resolves when `peek` has the object. A failure is not remembered. */
  load(entry: Entry): Promise<void> {
    const known = this.#slots.get(entry.key) ?? this.#waiting.get(entry.key)
    if (known !== undefined) return known.arrival.promise
    const arrival = Promise.withResolvers<void>()
    const times = { arrivedMs: 0, keptUntilMs: Number.POSITIVE_INFINITY }
    this.#waiting.set(entry.key, { entry, arrival, object: null, ...times, reads: 0 })
    this.#admit()
    return arrival.promise
  }

  /** Leaves half of the room to objects that somebody waits for. */
  loadAhead(entry: Entry): void {
    if (this.#waiting.size > 0 || this.#slots.has(entry.key)) return
    const nowMs = this.#options.clock.monotonicMs()
    let bytes = weightOf(entry)
    for (const slot of this.#slots.values()) {
      if (slot.keptUntilMs > nowMs) bytes += weightOf(slot.entry)
    }
    // Its reader will try again, and report the error.
    if (bytes <= this.#options.bytesMax() / 2) this.load(entry).catch(() => undefined)
  }

  #admit(): void {
    for (const [key, slot] of this.#waiting) {
      // An object that is larger than the cache is admitted alone.
      const bytesMax = Math.max(0, this.#options.bytesMax() - weightOf(slot.entry))
      if (!this.#isClosed && !this.#shrinkTo(bytesMax)) return this.#admitIn(kept.readMs / 5)
      this.#waiting.delete(key)
      this.#slots.set(key, slot)
      this.#bytes += weightOf(slot.entry)
      this.#download(slot).then(slot.arrival.resolve, slot.arrival.reject)
    }
    this.#later(cacheIdleMs, () => {
      if (!this.#shrinkTo(0)) this.#admit()
    })
  }

  #admitIn(delayMs: number): void {
    if (this.#waiting.size > 0) this.#later(delayMs, () => this.#admit())
  }

  #later(delayMs: number, action: () => void): void {
    this.#timer?.cancel()
    if (!this.#isClosed) this.#timer = this.#options.timers.schedule(delayMs, action)
  }

  async #download(slot: Slot): Promise<void> {
    try {
      slot.object = await this.#downloads.run(() => this.#options.download(slot.entry))
      slot.arrivedMs = this.#options.clock.monotonicMs()
      this.keep(slot.entry)
    } catch (error) {
      this.#evict(slot)
      throw error
    }
  }

  /** Evicts first what was read to its end. */
  #shrinkTo(bytesMax: number): boolean {
    for (const untilMs of [0, this.#options.clock.monotonicMs()]) {
      for (const slot of this.#slots.values()) {
        if (this.#bytes <= bytesMax) return true
        if (slot.keptUntilMs <= untilMs) this.#evict(slot)
      }
    }
    return this.#bytes <= bytesMax
  }

  #evict({ entry, object }: Slot): void {
    this.#slots.delete(entry.key)
    this.#bytes -= weightOf(entry)
    if (object !== null) this.#options.free(object)
  }

  /** Those who wait get the error of the closed bucket. */
  close(): void {
    this.#isClosed = true
    this.#admit()
  }
}

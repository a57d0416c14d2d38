// Keeps the deliveries of a share partition below a rate: no stretch of time as long as the window
// has more than the limit. Pure. Deliveries are stored before they are made, so that neither a new
// leader nor a restart of all workers begins with a fresh allowance.

import type { DeliveryRate } from '../../config/share-groups.ts'
import type { RecentDeliveries } from '../../coordinator/share/persister.ts'
import { rateGrantMs, rateSlotsMax } from './limits.ts'

/** What the store is told in advance: until `endMs`, the deliveries stay within `total`. */
interface Grant {
  readonly total: number
  readonly endMs: number
}

const none: Grant = { total: 0, endMs: -Infinity }

export class RateLimit {
  /** Ascending. The last one takes deliveries until its end. */
  readonly #slots: { count: number; readonly endMs: number }[]
  #windowMs = 0
  /** Deliveries since the load. */
  #total = 0
  #wanted = none
  #writing = none
  #stored = none
  #isBehind = false

  constructor(stored: readonly RecentDeliveries[] = [], nowMs = 0) {
    // The clock of the former leader may have been ahead.
    const endMsMax = nowMs + rateGrantMs
    this.#slots = stored.map(({ count, endMs }) => ({ count, endMs: Math.min(endMs, endMsMax) }))
  }

  /** When the oldest deliveries stop counting. */
  get nextExpiryMs(): number {
    return (this.#slots[0]?.endMs ?? Infinity) + this.#windowMs
  }

  expire(nowMs: number, rate: DeliveryRate | null | undefined): void {
    this.#windowMs = rate?.windowMs ?? 0
    while (this.nextExpiryMs <= nowMs) this.#slots.shift()
  }

  left({ max }: DeliveryRate): number {
    return this.#slots.reduce((rest, { count }) => rest - count, max)
  }

  /** Whether deliveries wait for a write. */
  get isBehind(): boolean {
    return this.#isBehind
  }

  /** How many of `count` records may be delivered now. If the store must hear of them first, 0. */
  allow(count: number, nowMs: number, rate: DeliveryRate): number {
    this.expire(nowMs, rate)
    const wanted = Math.min(count, this.left(rate))
    if (wanted <= 0) return 0
    const granted = nowMs <= this.#stored.endMs ? this.#stored.total - this.#total : 0
    if (granted > 0) return Math.min(wanted, granted)
    // A busy group saves writes. The next leader takes what is not used as delivered.
    const last = this.#slots.at(-1)
    const recent = last !== undefined && last.endMs + rateGrantMs > nowMs ? last.count : 0
    const ahead = Math.min(recent, Math.floor(rate.max / rateSlotsMax))
    this.#wanted = { total: this.#total + wanted + ahead, endMs: Math.ceil(nowMs + rateGrantMs) }
    this.#isBehind = true
    return 0
  }

  /** Call with what `allow` has allowed, or less. */
  onDelivered(count: number, nowMs: number): void {
    if (count === 0) return
    this.#total += count
    const last = this.#slots.at(-1)
    if (last !== undefined && nowMs <= last.endMs) {
      last.count += count
      return
    }
    if (this.#slots.length >= rateSlotsMax) this.#joinClosest()
    const slotMs = Math.min(this.#windowMs / rateSlotsMax, rateGrantMs)
    this.#slots.push({ count, endMs: Math.ceil(nowMs + slotMs) })
  }

  /** The earlier deliveries then count a little longer. */
  #joinClosest(): void {
    const slots = this.#slots
    const gaps = slots.map(({ endMs }, at) => (slots[at + 1]?.endMs ?? Infinity) - endMs)
    const at = gaps.indexOf(Math.min(...gaps))
    const [[joined], later] = [slots.splice(at, 1), slots[at]]
    if (joined !== undefined && later !== undefined) later.count += joined.count
  }

  /** Returns what the next leader must count; undefined if the store has that. */
  onWriteBegun(): RecentDeliveries[] | undefined {
    this.#writing = this.#wanted
    if (!this.#isBehind) return undefined
    const { total, endMs } = this.#wanted
    const lastEndMs = this.#slots.at(-1)?.endMs ?? endMs
    const grant = { count: total - this.#total, endMs: Math.max(endMs, lastEndMs) }
    return [...this.#slots.map((slot) => ({ ...slot })), grant]
  }

  onStored(): void {
    this.#stored = this.#writing
    this.#isBehind = this.#stored !== this.#wanted
  }
}

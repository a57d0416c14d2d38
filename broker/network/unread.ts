// Limits what a node has sent and its clients have not read, over all protocols. When that memory
// is short, deliveries wait, and the clients that do not read are cut off, so the others go on.
// Workers that have messages to work on are cut off only if somebody else has none.
// Requests and their small responses never wait for it.

import type { Duplex } from 'node:stream'
import { assert } from '../runtime/assert.ts'
import type { Timers } from '../runtime/clock.ts'
import { InFlightMap } from '../runtime/in-flight-map.ts'
import { pause } from '../runtime/pause.ts'
import {
  responseTakenMaxMs,
  smallDeliveryBytes,
  unreadCheckMs,
  unreadShortFraction,
  unreadStalledMs,
} from './limits.ts'
import { sentBytesOf } from './socket-reader.ts'

export interface UnreadHolder {
  /** By its progress a client is seen to read a large response. */
  readonly socket: Duplex
  /** Frees the memory, by ending the connection or stream. */
  evict(): void
  /** After `admits` has refused, it may be asked again. */
  onRoom?(): void
  /** Whether its client has unacknowledged messages, and so a reason not to read. */
  isBusy?(): boolean
}

export class UnreadBudget {
  readonly bytesMax: number
  readonly timers: Timers
  /** Only its accounts change these. */
  usedBytes = 0
  evictedCount = 0
  /** Since the last check, a client that has nothing to work on was refused. */
  hasStarved = false
  /** In the order of their turns. */
  readonly waiting = new Set<Unread>()
  /** The number of accounts that hold each buffer which is sent to many. */
  readonly #shared = new InFlightMap<Buffer, number>()
  /** Those that have held bytes since the last check. */
  readonly #holders = new Set<Unread>()
  readonly #onEvicted: (count: number) => void
  #isCheckDue = false
  #isWakeDue = false

  constructor(bytesMax: number, timers: Timers, onEvicted = (_count: number) => {}) {
    this.bytesMax = bytesMax
    this.timers = timers
    this.#onEvicted = onEvicted
  }

  /** The rest is kept for small deliveries, which a socket takes at once. */
  get isShort(): boolean {
    return this.usedBytes >= this.bytesMax * unreadShortFraction
  }

  get isSpent(): boolean {
    return this.usedBytes >= this.bytesMax
  }

  /** It must be closed. */
  open(holder: UnreadHolder): Unread {
    return new Unread(this, holder)
  }

  /** For its accounts, like `share` and `give`. */
  watch(account: Unread): void {
    this.#holders.add(account)
    this.#checkSoon()
  }

  #checkSoon(): void {
    if (!this.#isCheckDue) this.timers.schedule(unreadCheckMs, () => this.#check())
    this.#isCheckDue = true
  }

  /** Returns the bytes that this adds to the memory in use. */
  share(buffer: Buffer, change: 1 | -1): number {
    const count = (this.#shared.get(buffer) ?? 0) + change
    if (count === 0) this.#shared.delete(buffer)
    else this.#shared.set(buffer, count)
    return count === Math.max(0, change) ? change * buffer.length : 0
  }

  give(bytes: number): void {
    this.usedBytes -= bytes
    assert(this.usedBytes >= 0, 'more unread bytes are given back than were held')
    if (this.waiting.size === 0 || this.#isWakeDue) return
    this.#isWakeDue = true
    setImmediate(() => this.#wake())
  }

  /** No more than will fit: each of the others would read its records for nothing. */
  #wake(): void {
    this.#isWakeDue = false
    let plannedBytes = this.usedBytes
    for (const account of Array.from(this.waiting)) {
      const { expectedBytes } = account
      const fraction = expectedBytes > smallDeliveryBytes ? unreadShortFraction : 1
      if (plannedBytes >= this.bytesMax * fraction) continue
      plannedBytes += expectedBytes
      this.waiting.delete(account)
      account.wake()
    }
  }

  /** Time counts in checks, so that a stall of this node cuts off nobody. */
  #check(): void {
    this.#isCheckDue = false
    const stalled: Unread[] = []
    for (const account of this.#holders) {
      if (account.check()) stalled.push(account)
      else if (account.heldBytes === 0) this.#holders.delete(account)
    }
    for (const account of this.waiting) if (account.checkStarved()) this.hasStarved = true
    if (this.isShort) this.#evict(stalled, { sparesBusy: !this.hasStarved && !this.isSpent })
    this.hasStarved = false
    this.#wake()
    if (this.#holders.size + this.waiting.size > 0) this.#checkSoon()
  }

  /** The largest first, and workers last: their jobs would run twice. */
  #evict(stalled: readonly Unread[], { sparesBusy }: { readonly sparesBusy: boolean }): void {
    const bySize = stalled.toSorted((a, b) => b.heldBytes - a.heldBytes)
    const { idle = [], busy = [] } = Object.groupBy(bySize, (one) => (one.isBusy ? 'busy' : 'idle'))
    const countBefore = this.evictedCount
    for (const account of sparesBusy ? idle : [...idle, ...busy]) {
      if (this.usedBytes <= (this.bytesMax * unreadShortFraction) / 2) break
      this.evictedCount++
      account.evict()
    }
    if (this.evictedCount > countBefore) this.#onEvicted(this.evictedCount - countBefore)
  }
}

/** What one connection, or one stream of it, has not read. */
export class Unread {
  heldBytes = 0
  readonly #budget: UnreadBudget
  readonly #holder: UnreadHolder
  /** Of its deliveries so far, by which the next is judged. */
  #largestBytes = 0
  /** Their bytes are a part of `heldBytes`. */
  #shared: Buffer[] | null = null
  #wakers: Set<() => void> | undefined
  #isWatched = false
  #isClosed = false
  #sentBytes = 0
  /** Since its socket has taken a byte, and since it has taken a whole write. */
  #stalledMs = 0
  #unfinishedMs = 0
  /** Since it was last admitted, while its socket had room. */
  #waitedMs = 0

  constructor(budget: UnreadBudget, holder: UnreadHolder) {
    this.#budget = budget
    this.#holder = holder
  }

  get expectedBytes(): number {
    return this.heldBytes + this.#largestBytes
  }

  get isBusy(): boolean {
    return this.#holder.isBusy?.() === true
  }

  /** A client may wait for more messages before it acknowledges any, so it is not busy for ever. */
  get #isStarved(): boolean {
    if (this.heldBytes > smallDeliveryBytes) return false
    return this.#waitedMs >= responseTakenMaxMs || !this.isBusy
  }

  /** Whether a delivery may go out now; if not, the holder is told when to ask again. */
  admits(bytes = 0): boolean {
    const budget = this.#budget
    if (budget.isShort) this.#largestBytes = Math.max(this.#largestBytes, bytes)
    const isSmall = !budget.isSpent && this.expectedBytes <= smallDeliveryBytes
    if (!budget.isShort || isSmall || this.#isClosed) {
      this.#waitedMs = 0
      return true
    }
    budget.waiting.add(this)
    budget.hasStarved ||= this.#isStarved
    return false
  }

  /** Call after a refusal: until it may be asked again, or for that time. */
  room(durationMs: number, signal: AbortSignal): Promise<void> {
    this.#wakers ??= new Set()
    return pause(
      this.#budget.timers,
      this.#budget.waiting.has(this) ? durationMs : 0,
      signal,
      this.#wakers,
    )
  }

  /** For bytes that are in memory already, so it may exceed the budget. `shared` counts once. */
  hold(bytes: number, shared?: Buffer): void {
    if (this.#isClosed) return
    this.heldBytes += bytes
    this.#largestBytes = Math.max(this.#largestBytes, bytes)
    if (shared) (this.#shared ??= []).push(shared)
    this.#budget.usedBytes += shared ? this.#budget.share(shared, 1) : bytes
    if (!this.#isWatched) this.#budget.watch(this)
    this.#isWatched = true
  }

  /** `sharedCount` of the oldest shared buffers are among the bytes. */
  release(bytes: number, sharedCount = 0): void {
    if (this.#isClosed) return
    this.heldBytes -= bytes
    assert(this.heldBytes >= 0, 'a client has read more than it was sent')
    this.#stalledMs = 0
    this.#unfinishedMs = 0
    let freedBytes = bytes
    for (const buffer of (sharedCount > 0 && this.#shared?.splice(0, sharedCount)) || []) {
      freedBytes -= buffer.length + this.#budget.share(buffer, -1)
    }
    this.#budget.give(freedBytes)
  }

  close(): void {
    this.release(this.heldBytes, this.#shared?.length)
    this.#isClosed = true
    this.#budget.waiting.delete(this)
  }

  /** For the budget, like the methods below it: whether its client reads nothing, or hardly. */
  check(): boolean {
    this.#isWatched = this.heldBytes > 0
    if (!this.#isWatched) return false
    const sentBytes = sentBytesOf(this.#holder.socket)
    if (sentBytes !== this.#sentBytes) this.#stalledMs = 0
    this.#sentBytes = sentBytes
    const isStalled = this.#stalledMs >= unreadStalledMs || this.#unfinishedMs >= responseTakenMaxMs
    this.#stalledMs += unreadCheckMs
    this.#unfinishedMs += unreadCheckMs
    return isStalled
  }

  /** While it waits. */
  checkStarved(): boolean {
    if (this.heldBytes <= smallDeliveryBytes) this.#waitedMs += unreadCheckMs
    return this.#isStarved
  }

  wake(): void {
    for (const wake of this.#wakers ?? []) wake()
    this.#holder.onRoom?.()
  }

  evict(): void {
    this.close()
    this.#holder.evict()
  }
}

// Limits the memory for frames that do not fit a connection's first chunk, over all connections.
// When it is full, further connections are not read and wait in order. The connection that has held
// memory the longest is then closed, once that exceeds `frameBudgetHeldMaxMs`: a frame arrives
// within moments unless its client stalls.

import { setTimeout } from '@samsa/base/timers'
import type { NetworkBudgets } from '../config/memory-budgets.ts'
import { evictionsPerIterationMax, frameBudgetHeldMaxMs, ordinaryFrameBytesMax } from './limits.ts'

export interface FrameSender {
  /** Memory was reserved. */
  admitted(): void
  /** Closes the connection, because others wait for its memory. */
  evict(): void
  /**
   * Until when the node itself held the connection back, for a quota or for earlier writes; that
   * time does not count as slow. Infinite while the end is unknown.
   */
  heldBackUntilMs(): number
}

/**
 * Frames up to `ordinaryFrameBytesMax` have a limit of their own. With one common limit, large
 * half-received frames could use it up and delay producers of small batches.
 */
export class FrameBudgets {
  readonly #ordinary: FrameBudget
  readonly #large: FrameBudget

  constructor(budgets: NetworkBudgets, monotonicMs: () => number) {
    this.#ordinary = new FrameBudget(budgets.ordinaryFrameBytes, monotonicMs)
    this.#large = new FrameBudget(budgets.largeFrameBytes, monotonicMs)
  }

  of(frameBytes: number): FrameBudget {
    return frameBytes > ordinaryFrameBytesMax ? this.#large : this.#ordinary
  }

  /** Call when the connection closed. */
  leave(sender: FrameSender): void {
    this.#ordinary.leave(sender)
    this.#large.leave(sender)
  }
}

interface Reservation {
  bytes: number
  sinceMs: number
}

export class FrameBudget {
  readonly #bytesMax: number
  readonly #monotonicMs: () => number
  /** In the order of `sinceMs`, oldest first. */
  readonly #reservations = new Map<FrameSender, Reservation>()
  readonly #waiting = new Map<FrameSender, number>()
  #usedBytes = 0
  #timer: NodeJS.Timeout | null = null

  constructor(bytesMax: number, monotonicMs: () => number) {
    this.#bytesMax = bytesMax
    this.#monotonicMs = monotonicMs
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Reserves memory. False: the sender waits until `admitted`, which may be called at once. */
  take(sender: FrameSender, bytes: number): boolean {
    if (this.#waiting.size === 0 && this.#hasRoomFor(bytes)) {
      this.#admit(sender, bytes)
      return true
    }
    this.#waiting.set(sender, bytes)
    this.#makeRoom()
    return false
  }

  /** Frees memory: a request was started or is done. */
  give(sender: FrameSender, bytes: number): void {
    const stay = this.#reservations.get(sender)
    if (stay === undefined) return
    this.#reservations.delete(sender)
    this.#usedBytes -= bytes
    stay.bytes -= bytes
    // A connection whose frames make progress counts as new.
    stay.sinceMs = this.#monotonicMs()
    if (stay.bytes > 0) this.#reservations.set(sender, stay)
    this.#admitNext()
  }

  /** Call when the connection closed. */
  leave(sender: FrameSender): void {
    this.#waiting.delete(sender)
    this.give(sender, this.#reservations.get(sender)?.bytes ?? 0)
    this.#admitNext()
  }

  /** A frame larger than the limit is admitted when nothing else is reserved. */
  #hasRoomFor(bytes: number): boolean {
    return this.#usedBytes === 0 || this.#usedBytes + bytes <= this.#bytesMax
  }

  #admit(sender: FrameSender, bytes: number): void {
    this.#usedBytes += bytes
    const stay = this.#reservations.get(sender)
    if (stay === undefined) this.#reservations.set(sender, { bytes, sinceMs: this.#monotonicMs() })
    else stay.bytes += bytes
  }

  #admitNext(): void {
    for (const [sender, bytes] of this.#waiting) {
      if (!this.#hasRoomFor(bytes)) return
      this.#waiting.delete(sender)
      this.#admit(sender, bytes)
      sender.admitted()
    }
  }

  /** Closes connections that held memory for too long; runs again when the next one is due. */
  #makeRoom(): void {
    if (this.#timer !== null) return
    let evictions = 0
    let retryMs = Number.POSITIVE_INFINITY
    for (const [sender, { sinceMs }] of this.#reservations) {
      if (this.#waiting.size === 0) return
      const heldMs = this.#monotonicMs() - Math.max(sinceMs, sender.heldBackUntilMs())
      const leftMs = Math.max(
        frameBudgetHeldMaxMs - Math.max(heldMs, 0),
        evictions < evictionsPerIterationMax ? 0 : 1,
      )
      retryMs = Math.min(retryMs, leftMs > 0 ? leftMs : retryMs)
      // Still held back, so it does not count as slow; later connections in the list may.
      if (heldMs < 0) continue
      if (leftMs > 0) break
      evictions++
      sender.evict()
    }
    if (retryMs === Number.POSITIVE_INFINITY) return
    this.#timer = setTimeout(() => {
      this.#timer = null
      this.#makeRoom()
    }, retryMs)
    this.#timer.unref()
  }
}

// Bounds the memory of large messages that have arrived in part. When the budget is spent, only the
// connection that began first is read, and those of users who are within their share. So some
// message always completes, and an announced size reserves nothing.

import type { Timers } from '../runtime/clock.ts'
import { UserShares } from '../runtime/user-shares.ts'
import { arrivalMaxMs } from './limits.ts'

export interface Sender {
  /** Must not change while it holds bytes. */
  readonly principal: string
  /** `mustWait` may have changed. */
  update(): void
  /** Must end the connection, and set its bytes to 0. */
  evict(reason: string): void
  /** Whether it waits for the node, and is not slow itself. */
  isHeldUp?(): boolean
}

export interface ArrivalLimits {
  readonly bytesMax: number
  /** Each connection may hold this much outside the budget. */
  readonly freeBytes: number
  readonly messageBytesMax: number
}

export class Arrivals {
  readonly #limits: ArrivalLimits
  readonly #timers: Timers
  readonly #held = new Map<Sender, number>()
  readonly #shares: UserShares
  /** The one that is read in any case, while the budget is spent. */
  #first: Sender | undefined
  #deadline: { cancel(): void } | undefined

  constructor(limits: ArrivalLimits, timers: Timers) {
    this.#limits = limits
    this.#timers = timers
    this.#shares = new UserShares(limits.bytesMax)
  }

  mustWait(sender: Sender): boolean {
    if (this.#first === undefined || this.#first === sender) return false
    return this.#held.has(sender) && !this.#shares.admits(sender.principal, 0)
  }

  set(sender: Sender, heldBytes: number): void {
    const { bytesMax, freeBytes, messageBytesMax } = this.#limits
    const bytes = Math.max(0, heldBytes - freeBytes)
    if (bytes === 0 && !this.#held.has(sender)) return
    if (bytes > Math.max(bytesMax, messageBytesMax)) {
      return sender.evict('too many large messages arrive at once: publish them one by one')
    }
    this.#shares.take(sender.principal, bytes - (this.#held.get(sender) ?? 0))
    if (bytes === 0) this.#held.delete(sender)
    else this.#held.set(sender, bytes)
    const first = this.#shares.total > bytesMax ? this.#held.keys().next().value : undefined
    if (first !== this.#first) this.#prefer(first)
    sender.update()
  }

  #prefer(first: Sender | undefined): void {
    this.#first = first
    this.#deadline?.cancel()
    if (first !== undefined) {
      this.#deadline = this.#timers.schedule(arrivalMaxMs, () => {
        if (first.isHeldUp?.() === true) return this.#prefer(first)
        first.evict('a large message arrives too slowly while the node is short of memory')
      })
    }
    for (const sender of this.#held.keys()) sender.update()
  }
}

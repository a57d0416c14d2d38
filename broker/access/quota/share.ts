// Computes how long one connection is delayed by a quota that several connections may share. Pure:
// the time is passed in. Together the connections get what the quota allows; one that uses little
// waits little, whatever the others owe.

import type { Account } from './account.ts'
import { entryWaitMaxMs } from './limits.ts'

const msPerSecond = 1000

export class Share {
  readonly account: Account
  /** The connection may continue from this time on. */
  #dueMs = 0
  #hasJoined = false
  #hasLeft = false
  /** Charged by `enter`, in addition to what `spend` charges later; refunded by `leave`. */
  #deposit = 0

  constructor(account: Account) {
    this.account = account
  }

  /**
   * The delay of a received request. If the quota has a debt, a connection's first request waits
   * for it and is charged at once, so that requests that arrive together go one after the other.
   */
  enter(amount: number, nowMs: number): number {
    if (!this.#join()) return 0
    const owedMs = this.account.waitMs(nowMs)
    if (owedMs === 0) return 0
    this.#deposit = amount
    this.account.spend(amount, nowMs)
    return Math.min(owedMs, entryWaitMaxMs)
  }

  /**
   * Charges the amount and returns the delay: until the quota has no debt, or until this
   * connection's share of the rate has paid for its own use.
   */
  spend(amount: number, nowMs: number): number {
    this.#join()
    const { account } = this
    const owedMs = account.spend(amount, nowMs)
    const sharers = Math.max(1, account.sharers)
    const ownMs = (amount / Math.max(0, account.limit)) * sharers * msPerSecond
    this.#dueMs = Math.min(nowMs + owedMs, Math.max(this.#dueMs, nowMs) + ownMs)
    account.throttleMs = Math.max(0, Math.ceil(this.#dueMs - nowMs))
    return account.throttleMs
  }

  /** The connection closed, or has another quota now. */
  leave(nowMs: number): void {
    if (this.#hasJoined && !this.#hasLeft) this.account.sharers--
    this.#hasLeft = true
    if (this.#deposit > 0) this.account.spend(-this.#deposit, nowMs)
    this.#deposit = 0
  }

  #join(): boolean {
    if (this.#hasJoined || this.#hasLeft) return false
    this.#hasJoined = true
    this.account.sharers++
    return true
  }
}

// Divides a budget among users, so that none can take it from the others. A user may hold four
// times as much as stays free of the budget and a reserve of a quarter. So a single user gets
// exactly the budget, a second one then a fifth as much, and rivals end up with equal parts.

import { MemoryBudget, type MemoryBudgetOptions } from './memory-budget.ts'

const reserveFraction = 1 / 4

/** The most that all users may hold together, if the one who asks would then hold `own`. */
function totalMaxFor(own: number, budget: number): number {
  return budget + Math.max(0, budget - own) * reserveFraction
}

/** For what is counted as it comes and goes: channels, or the bytes of requests. */
export class UserShares {
  readonly #budget: number
  readonly #byUser = new Map<string, number>()
  #total = 0

  constructor(budget: number) {
    this.#budget = budget
  }

  get total(): number {
    return this.#total
  }

  heldBy(user: string): number {
    return this.#byUser.get(user) ?? 0
  }

  admits(user: string, amount: number): boolean {
    return this.#total + amount <= totalMaxFor(this.heldBy(user) + amount, this.#budget)
  }

  /** Takes `amount` if it is admitted; more than the whole budget is, while nothing is held. */
  tryTake(user: string, amount: number): boolean {
    if (this.#total > 0 && !this.admits(user, amount)) return false
    this.take(user, amount)
    return true
  }

  /** For what is there already: may exceed the share. */
  take(user: string, amount: number): void {
    const held = this.heldBy(user) + amount
    if (held === 0) this.#byUser.delete(user)
    else this.#byUser.set(user, held)
    this.#total += amount
  }

  give(user: string, amount: number): void {
    this.take(user, -amount)
  }
}

export interface MemorySharesOptions extends Omit<MemoryBudgetOptions, 'count'> {
  /** Visits all the state. */
  readonly count: (add: (user: string, bytes: number) => void) => void
}

/** For state whose removal is found by recounting, as in a MemoryBudget. */
export class MemoryShares {
  readonly budget: MemoryBudget
  /** As of the last count, and what was admitted since. */
  #shares: UserShares

  constructor({ count, ...options }: MemorySharesOptions) {
    this.#shares = new UserShares(options.bytesMax)
    const recount = () => {
      const shares = new UserShares(options.bytesMax)
      count((user, bytes) => shares.take(user, bytes))
      this.#shares = shares
      return shares.total
    }
    this.budget = new MemoryBudget({ ...options, count: recount })
  }

  admit(user: string, bytes: number, now: { readonly monotonicMs: number }): boolean {
    if (bytes <= 0) return true
    const totalMax = () => totalMaxFor(this.#shares.heldBy(user) + bytes, this.budget.bytesMax)
    if (!this.budget.admitUpTo(bytes, now, totalMax)) return false
    this.#shares.take(user, bytes)
    return true
  }
}

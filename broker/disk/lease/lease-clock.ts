// The clock of a lease's holder. Unlike Linux's monotonic clock it includes time spent in suspend,
// detected as a forward jump of the system clock. If the system clock is set forward for another
// reason, the lease expires early and is reacquired. A process that waits for a lease must not use
// this clock: it would take over too early.

/** Smaller differences are clock drift, which the lease times allow for. */
const jumpMinMs = 1_000

export class HolderClock {
  readonly #monotonicMs: () => number
  readonly #systemMs: () => number
  #sleptMs = 0
  /** System clock minus monotonic clock, at the start or the last jump. */
  #aheadMs: number

  /** The clock equals the monotonic time until the machine is first suspended. */
  constructor(monotonicMs = () => performance.now(), systemMs = () => Date.now()) {
    this.#monotonicMs = monotonicMs
    this.#systemMs = systemMs
    this.#aheadMs = systemMs() - monotonicMs()
  }

  nowMs(): number {
    const monotonicMs = this.#monotonicMs()
    const aheadMs = this.#systemMs() - monotonicMs
    const jumpMs = aheadMs - this.#aheadMs
    if (Math.abs(jumpMs) >= jumpMinMs) {
      this.#aheadMs = aheadMs
      this.#sleptMs += Math.max(0, jumpMs)
    }
    return monotonicMs + this.#sleptMs
  }
}

// Limits background work to a rate in bytes per second, by pausing after the work. Short pauses are
// added up until they are long enough for a timer.

export interface ThrottledWork {
  /** Whether the work should end; read repeatedly. */
  readonly aborted: boolean
  pause(ms: number): Promise<void>
  monotonicMs(): number
}

/** About the resolution of timers. */
const debtMsMin = 20
/** Longest pause, so that an end of the work is noticed. */
const pauseMsMax = 1000

export class Throttle {
  readonly #work: ThrottledWork
  readonly #bytesPerSecond: () => number
  #paidUpToMs: number

  /** A rise of the rate ends the pauses, which a very low one may have made days long. */
  constructor(work: ThrottledWork, bytesPerSecond: () => number) {
    this.#work = work
    this.#bytesPerSecond = bytesPerSecond
    this.#paidUpToMs = work.monotonicMs()
  }

  async pay(bytes: number): Promise<void> {
    // Time in which the disk was too slow to use the rate is not saved up.
    const now = this.#work.monotonicMs()
    const from = Math.max(this.#paidUpToMs, now - debtMsMin)
    const rate = this.#bytesPerSecond()
    // Its own time: those who pay later must not hold it up.
    const untilMs = from + (bytes * 1000) / Math.max(1, rate)
    this.#paidUpToMs = untilMs
    while (this.#bytesPerSecond() <= rate) {
      const debtMs = untilMs - this.#work.monotonicMs()
      if (debtMs < debtMsMin || this.#work.aborted) return
      await this.#work.pause(Math.min(debtMs, pauseMsMax))
    }
    this.#paidUpToMs = this.#work.monotonicMs()
  }
}

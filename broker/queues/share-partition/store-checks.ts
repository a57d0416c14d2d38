// Rate-limits the checks whether the stored state of a share partition was replaced. One runs at a
// time, with a pause between them. Every `request` is followed by a later check, which is
// repeated until it has a result.

import type { Clock, Timers } from '../../runtime/clock.ts'
import { storeCheckEveryMs } from './limits.ts'

export class StoreChecks {
  readonly #time: { readonly clock: Clock; readonly timers: Timers }
  readonly #check: () => Promise<boolean>
  #begunMs = Number.NEGATIVE_INFINITY
  #timer: { cancel(): void } | null = null
  #isRequested = false
  #isRunning = false
  #isClosed = false

  /** `check` never rejects; it resolves with false if it must be repeated. */
  constructor(
    time: { readonly clock: Clock; readonly timers: Timers },
    check: () => Promise<boolean>,
  ) {
    this.#time = time
    this.#check = check
  }

  request(): void {
    this.#isRequested = true
    if (this.#isClosed || this.#isRunning || this.#timer !== null) return
    const { clock, timers } = this.#time
    const delayMs = this.#begunMs + storeCheckEveryMs - clock.monotonicMs()
    if (delayMs > 0) this.#timer = timers.schedule(delayMs, () => void this.#run())
    else void this.#run()
  }

  async #run(): Promise<void> {
    this.#timer = null
    this.#isRequested = false
    this.#isRunning = true
    this.#begunMs = this.#time.clock.monotonicMs()
    const hasResponse = await this.#check()
    this.#isRunning = false
    if (this.#isRequested || !hasResponse) this.request()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }
}

// The one timer of a share partition, for the lock or pause that ends next.

import type { Clock, Timers } from '../../runtime/clock.ts'
import type { Deliveries } from './deliveries.ts'
import { runsPerTimerMs } from './limits.ts'

export class LockTimer {
  readonly #time: { readonly clock: Clock; readonly timers: Timers }
  readonly #onDue: () => void
  #timer: { cancel(): void } | null = null
  #dueMs = Infinity

  constructor(time: { readonly clock: Clock; readonly timers: Timers }, onDue: () => void) {
    this.#time = time
    this.#onDue = onDue
  }

  watch(deliveries: Deliveries | null): void {
    if (deliveries === null || deliveries.nextLockEndMs >= this.#dueMs) return
    this.#timer?.cancel()
    this.#dueMs = deliveries.nextLockEndMs
    const leastMs = Math.floor(deliveries.size / runsPerTimerMs)
    const delayMs = Math.max(leastMs, this.#dueMs - this.#time.clock.monotonicMs())
    this.#timer = this.#time.timers.schedule(delayMs, () => {
      this.#dueMs = Infinity
      this.#onDue()
    })
  }

  close(): void {
    this.#timer?.cancel()
    this.#dueMs = -Infinity
  }
}

// Waits that end with their time, their signal or a call from elsewhere. Unlike a race of promises,
// a wait that has ended leaves nothing behind.

import type { Timers } from './clock.ts'

/** While it waits, `wakers` has the function that ends it. Never rejects. */
export function pause(
  timers: Timers,
  durationMs: number,
  signal?: AbortSignal,
  wakers?: Set<() => void>,
): Promise<void> {
  if (durationMs <= 0 || signal?.aborted) return Promise.resolve()
  return new Promise((resolve) => {
    const end = () => {
      timer.cancel()
      signal?.removeEventListener('abort', end)
      wakers?.delete(end)
      resolve()
    }
    const timer = timers.schedule(durationMs, end)
    signal?.addEventListener('abort', end)
    wakers?.add(end)
  })
}

/** Those who wait for an event, each for a limited time. */
export class Waiters {
  readonly #timers: Timers
  readonly #ends = new Set<() => void>()
  #isClosed = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** Ends with its time, with `wake`, or when `others` are woken. Never rejects. */
  wait(durationMs: number, others: Waiters = this): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel()
        this.#ends.delete(end)
        others.#ends.delete(end)
        resolve()
      }
      const timer = this.#timers.schedule(durationMs, end)
      this.#ends.add(end)
      others.#ends.add(end)
    })
  }

  wake(): void {
    for (const end of this.#ends) end()
  }

  /** Later waits end at once, too. */
  close(): void {
    this.#isClosed = true
    this.wake()
  }
}

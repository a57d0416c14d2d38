// Measures how long a request occupies this thread, over all its time slices: the basis of request
// quotas. Waiting does not count.

import { AsyncLocalStorage } from 'node:async_hooks'

const ofThisRequest = new AsyncLocalStorage<BusyTime>()

export class BusyTime {
  #ms = 0
  #isCounting = false

  get ms(): number {
    return this.#ms
  }

  /** Measures `work` until it first waits, and everything it later runs with `counted`. */
  ofAll<Result>(work: () => Result): Result {
    return ofThisRequest.run(this, () => this.count(work))
  }

  count<Result>(work: () => Result): Result {
    if (this.#isCounting) return work()
    this.#isCounting = true
    const beganMs = performance.now()
    try {
      return work()
    } finally {
      this.#ms += performance.now() - beganMs
      this.#isCounting = false
    }
  }
}

/** Runs a piece of work, until it first waits, and adds its time to the current request. */
export function counted<Result>(work: () => Result): Result {
  const busyTime = ofThisRequest.getStore()
  return busyTime === undefined ? work() : busyTime.count(work)
}

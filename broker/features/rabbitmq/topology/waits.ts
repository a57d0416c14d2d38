// Waits for conditions on the state of the cluster, each for a limited time.

import type { Timers } from '../../../runtime/clock.ts'
import { MessagingError } from '../errors.ts'
import { spreadTimeoutMs } from './limits.ts'

export class Waits {
  readonly #timers: Timers
  readonly #checks = new Set<() => void>()
  #isClosed = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** `obstacle` says what is still in the way, or null. It is asked again at each `wake`. */
  async until(obstacle: () => string | null): Promise<void> {
    if (obstacle() === null) return
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const check = (isLate = false) => {
      const reason = obstacle()
      if (reason === null) resolve()
      else if (this.#isClosed)
        reject(new MessagingError('CONNECTION_FORCED', 'the node is stopping'))
      else if (isLate) reject(new MessagingError('INTERNAL_ERROR', `timed out: ${reason}`))
    }
    const timer = this.#timers.schedule(spreadTimeoutMs, () => check(true))
    this.#checks.add(check)
    check()
    await promise.finally(() => {
      timer.cancel()
      this.#checks.delete(check)
    })
  }

  wake(): void {
    for (const check of this.#checks) check()
  }

  close(): void {
    this.#isClosed = true
    this.wake()
  }
}

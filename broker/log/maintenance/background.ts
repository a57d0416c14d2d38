// Runs tasks in the background: now, after a delay, or again and again. Passes their errors to a
// callback. Its owner must stop it before closing what the tasks use.

import type { Timers } from '../../runtime/clock.ts'

export class Background {
  readonly #timers: Timers
  readonly #onError: (what: string, error: unknown) => void
  readonly #pending = new Set<{ cancel(): void }>()
  readonly #running = new Set<Promise<void>>()
  #isStopped = false

  constructor(timers: Timers, onError: (what: string, error: unknown) => void) {
    this.#timers = timers
    this.#onError = onError
  }

  run(what: string, work: () => Promise<void>): void {
    const run = work()
      .catch((error: unknown) => this.#onError(what, error))
      .finally(() => {
        this.#running.delete(run)
      })
    this.#running.add(run)
  }

  /** Delays above the limit of Node's timers are cut to 24 days. */
  later(what: string, delayMs: number, work: () => Promise<void>): void {
    const timer = this.#timers.schedule(Math.min(delayMs, delayMsMax), () => {
      this.#pending.delete(timer)
      this.run(what, work)
    })
    this.#pending.add(timer)
  }

  /**
   * Each run starts an interval after the last one has ended, so that no task overlaps itself. The
   * interval is read before each run.
   */
  repeat(what: string, intervalMs: () => number, work: () => Promise<void>): void {
    if (this.#isStopped) return
    this.later(what, Math.max(1, intervalMs()), async () => {
      try {
        await work()
      } finally {
        this.repeat(what, intervalMs, work)
      }
    })
  }

  /** Cancels the tasks that have not started, and resolves once the others are done. */
  async stop(): Promise<void> {
    this.#isStopped = true
    // Running tasks may schedule others.
    while (this.#pending.size > 0 || this.#running.size > 0) {
      for (const timer of this.#pending) timer.cancel()
      this.#pending.clear()
      await Promise.all(this.#running)
    }
  }
}

const delayMsMax = 2_147_483_647

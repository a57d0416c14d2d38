// Timers for a thread that may stand still: in a paused machine, under a quota of CPU, in a long
// collection. Afterwards Node runs all overdue timers before it reads a socket, so locks, sessions
// and calls would time out although their renewals and responses have arrived. Owns the last stall.

import type { Clock, Timers } from './clock.ts'

/** A timer that is this late shows a stall. */
const stallMsMin = 250
/** After a stall, the time for reading what has arrived. */
const readMs = 200
/**
 * Overdue timers are spread over this time, in their order. So a heartbeat that this node sends on
 * a client's behalf comes well before the timeout that it prevents.
 */
const spreadMs = 300

export class Stalls {
  readonly #clock: Clock
  readonly #timers: Timers
  #last = { startMs: Number.NEGATIVE_INFINITY, endMs: Number.NEGATIVE_INFINITY }

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock
    this.#timers = timers
  }

  /**
   * Never postponed. A stall is seen only if a timer is due early in it, so a frequent one, such as
   * that of the heartbeats, has to be among these or the `tolerant` ones.
   */
  readonly prompt: Timers = {
    schedule: (delayMs, action) => {
      const dueMs = this.#clock.monotonicMs() + delayMs
      return this.#timers.schedule(delayMs, () => {
        this.#onFired(dueMs)
        action()
      })
    },
  }

  /** Postponed once after a stall, by half a second at most. */
  readonly tolerant: Timers = {
    schedule: (delayMs, action) => {
      const scheduledMs = this.#clock.monotonicMs()
      const dueMs = scheduledMs + Math.max(0, delayMs)
      let timer = this.#timers.schedule(delayMs, () => {
        const nowMs = this.#onFired(dueMs)
        const leftMs = scheduledMs < this.#last.endMs ? this.#resumeMs(dueMs) - nowMs : 0
        if (leftMs > 0) timer = this.#timers.schedule(leftMs, action)
        else action()
      })
      return { cancel: () => timer.cancel() }
    },
  }

  /** Returns the time. */
  #onFired(dueMs: number): number {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - Math.max(dueMs, this.#last.endMs) >= stallMsMin) {
      this.#last = { startMs: dueMs, endMs: nowMs }
    }
    return nowMs
  }

  #resumeMs(dueMs: number): number {
    const { startMs, endMs } = this.#last
    const fraction = Math.min(1, Math.max(0, dueMs - startMs) / (endMs - startMs))
    return endMs + readMs + fraction * spreadMs
  }
}

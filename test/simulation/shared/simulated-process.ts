// A simulated process. All its inputs, including timers, pass through here, so that it can be
// paused or killed at any moment. A killed process's code may still run, so code that executes its
// effects must check that it is alive.

import type { EventQueue } from './event-queue.ts'

export class SimulatedProcess {
  readonly name: string
  readonly #events: EventQueue
  #isAlive = true
  /** Inputs queued while paused; null while running. */
  #held: (() => void)[] | null = null

  constructor(name: string, events: EventQueue) {
    this.name = name
    this.#events = events
  }

  get isAlive(): boolean {
    return this.#isAlive
  }

  get isPaused(): boolean {
    return this.#held !== null
  }

  get nowMs(): number {
    return this.#events.nowMs
  }

  /** Delivers an input now. */
  take(happen: () => void): void {
    if (!this.#isAlive) return
    if (this.#held !== null) this.#held.push(happen)
    else happen()
  }

  /** Delivers an input after a delay. */
  after(delayMs: number, happen: () => void): { cancel(): void } {
    const planned = { isCancelled: false }
    const unlessCancelled = () => {
      if (!planned.isCancelled) happen()
    }
    this.#events.after(delayMs, () => this.take(unlessCancelled))
    return {
      cancel: () => {
        planned.isCancelled = true
      },
    }
  }

  /** Implements the product's timer interface. */
  schedule(delayMs: number, action: () => void): { cancel(): void } {
    return this.after(delayMs, action)
  }

  kill(): void {
    this.#isAlive = false
    this.#held = null
  }

  pause(): void {
    if (this.#isAlive) this.#held ??= []
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const happen of held) this.after(0, happen)
  }
}

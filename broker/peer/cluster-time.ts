// The time by which the delays of records are measured (queues/held). So that one node's wrong
// clock cannot shorten a delay, it combines this node's clock with the time that the active
// controller reports (controller/sessions/node-clocks.ts). Each response gives a lower and an upper
// bound of that time. Pure.

import type { Clock } from '../runtime/clock.ts'

/** `requestedAtMs` and `respondedAtMs` are on this node's monotonic clock. */
export interface TimeSample {
  /** The controller's time when it answered. */
  readonly wallMs: number
  readonly requestedAtMs: number
  readonly respondedAtMs: number
}

/**
 * The fastest responses give the tightest bounds. Few are kept, so a corrected clock counts soon.
 */
const samplesMax = 8

export class ClusterTime {
  readonly #clock: Clock
  #samples: TimeSample[] = []
  #isForgetting = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  learn(sample: TimeSample): void {
    const known = this.#isForgetting ? [] : this.#samples.slice(1 - samplesMax)
    this.#isForgetting = false
    this.#samples = [...known, sample]
  }

  /**
   * Call when the controller changes. The old samples stay in use until the new one reports its
   * time, because this node's clock alone may be wrong.
   */
  forget(): void {
    this.#isForgetting = true
  }

  /** A lower bound of both this node's clock and the controller's. */
  reachedMs(): number {
    const nowMs = this.#clock.nowMs()
    const least = this.#samples.map(({ wallMs, respondedAtMs }) => wallMs - respondedAtMs)
    const controllerMs = Math.max(...least) + this.#clock.monotonicMs()
    return least.length === 0 ? nowMs : Math.floor(Math.min(nowMs, controllerMs))
  }

  /** An upper bound of both this node's clock and the controller's. */
  latestMs(): number {
    const nowMs = this.#clock.nowMs()
    const most = this.#samples.map(({ wallMs, requestedAtMs }) => wallMs - requestedAtMs)
    const controllerMs = Math.min(...most) + this.#clock.monotonicMs()
    return most.length === 0 ? nowMs : Math.ceil(Math.max(nowMs, controllerMs))
  }
}

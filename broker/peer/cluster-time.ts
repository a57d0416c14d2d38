// What time it is for delays, which a wrong clock of one node must not shorten: the time that the
// active controller tells (controller/sessions/node-clocks.ts) counts beside the own clock. Each
// answer gives a lower and an upper bound of it. Pure.

import type { Clock } from '../clock.ts'

/** All but wallMs on the monotonic clock of this node. */
export interface TimeSample {
  /** The controller's time as it answered. */
  readonly wallMs: number
  readonly askedAtMs: number
  readonly answeredAtMs: number
}

/** The quickest answers of so many tell best; a clock that was put right counts soon. */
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
   * Another controller has another clock. The one before counts until that has told its time: the
   * own clock alone may be wrong.
   */
  forget(): void {
    this.#isForgetting = true
  }

  /** Both clocks have reached it. */
  reachedMs(): number {
    const nowMs = this.#clock.nowMs()
    const least = this.#samples.map(({ wallMs, answeredAtMs }) => wallMs - answeredAtMs)
    const controllerMs = Math.max(...least) + this.#clock.monotonicMs()
    return least.length === 0 ? nowMs : Math.floor(Math.min(nowMs, controllerMs))
  }

  /** Neither clock is beyond it. */
  latestMs(): number {
    const nowMs = this.#clock.nowMs()
    const most = this.#samples.map(({ wallMs, askedAtMs }) => wallMs - askedAtMs)
    const controllerMs = Math.min(...most) + this.#clock.monotonicMs()
    return most.length === 0 ? nowMs : Math.ceil(Math.max(nowMs, controllerMs))
  }
}

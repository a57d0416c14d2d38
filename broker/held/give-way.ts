// Lets other threads run in the middle of the index's work. Linux may queue a woken thread behind a
// running one until the next tick, up to 4 ms, even if another processor is idle: during a burst of
// deliveries, that delays other producers. A lower priority is no remedy, because deliveries must
// be punctual on a busy machine, too.

import { native } from '@samsa/proto/record/native'

/** Work between two yields. */
const workMs = 0.15
/** A yield that took longer met a busy thread, not one that only had a request to answer. */
const busyMs = 2
/** After that there is no yield for this many times as long, so as to keep a fair share. */
const restFactor = 4

export class Yielder {
  readonly #monotonicMs: () => number
  readonly #yieldThread: () => void
  #dueMs = 0

  constructor(monotonicMs: () => number, yieldThread: () => void) {
    this.#monotonicMs = monotonicMs
    this.#yieldThread = yieldThread
  }

  yieldIfDue(): void {
    const beganMs = this.#monotonicMs()
    if (beganMs < this.#dueMs) return
    this.#yieldThread()
    const endedMs = this.#monotonicMs()
    const tookMs = endedMs - beganMs
    this.#dueMs = endedMs + (tookMs > busyMs ? tookMs * restFactor : workMs)
  }
}

const yielder = new Yielder(() => performance.now(), native.yieldThread ?? (() => {}))

/** Call often during long work; usually it only reads the clock. */
export function giveWay(): void {
  yielder.yieldIfDue()
}

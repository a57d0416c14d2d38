// Lets other threads run during long work of the thread that indexes and delivers delayed records
// (hold-indexes.ts). Linux may queue a woken thread behind a running one until the next tick, up to
// 4 ms, even if another processor is idle: during a burst of deliveries, that delays other
// producers. A lower priority is no remedy, because deliveries must be punctual on a busy machine,
// too.

import { native } from '@samsa/proto/record/native'

/** Work between two yields. */
const workMs = 0.15
/** A yield that takes longer than this means that a busy thread competes for the processor. */
const busyMs = 2
/** After a slow yield, none follows for this multiple of its duration, to keep a fair CPU share. */
const restFactor = 4

export class Yielder {
  isEnabled = true
  readonly #monotonicMs: () => number
  readonly #yieldThread: () => void
  #dueMs = 0

  constructor(monotonicMs: () => number, yieldThread: () => void) {
    this.#monotonicMs = monotonicMs
    this.#yieldThread = yieldThread
  }

  yieldIfDue(): void {
    if (!this.isEnabled) return
    const beganMs = this.#monotonicMs()
    if (beganMs < this.#dueMs) return
    this.#yieldThread()
    const endedMs = this.#monotonicMs()
    const tookMs = endedMs - beganMs
    this.#dueMs = endedMs + (tookMs > busyMs ? tookMs * restFactor : workMs)
  }
}

const yielder = new Yielder(
  () => performance.now(),
  () => native.yieldThread?.(),
)

/**
 * Whether the work that follows gives way. Deliveries that keep up with their due times should not:
 * their steps are short, and each yield to a busy thread, such as V8's compiler, makes them late.
 */
export function setYielding(isEnabled: boolean): void {
  yielder.isEnabled = isEnabled
}

/** Call often during long work; usually it only reads the clock. */
export function yieldProcessor(): void {
  yielder.yieldIfDue()
}

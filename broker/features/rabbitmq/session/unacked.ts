// A channel's delivery tags: which lock each stands for, and by when it must be settled.

import type { Lock } from '../../../queues/push/types.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { InFlightMap } from '../../../runtime/in-flight-map.ts'
import { preconditionFailed } from '../errors.ts'
import { overdueCheckMs } from './limits.ts'

export interface Unsettled {
  readonly tag: number
  readonly lock: Lock
  readonly timeoutMs: number
  readonly dueMs: number
}

interface Time {
  readonly clock: Clock
  readonly timers: Timers
}

export class Unacked {
  readonly #time: Time
  readonly #onOverdue: (timeoutMs: number) => void
  /** In the order of the tags. */
  #byTag = new InFlightMap<number, Unsettled>()
  #lastTag = 0
  #timer: { cancel(): void } | undefined
  #checkAtMs = Number.POSITIVE_INFINITY

  constructor(time: Time, onOverdue: (timeoutMs: number) => void) {
    this.#time = time
    this.#onOverdue = onOverdue
  }

  get size(): number {
    return this.#byTag.size
  }

  /** For a delivery that is not acknowledged. */
  nextTag(): number {
    return ++this.#lastTag
  }

  /** Returns its tag. A timeout of 0 means none. */
  add(lock: Lock, timeoutMs: number): number {
    const tag = this.nextTag()
    const dueMs = this.#time.clock.monotonicMs() + (timeoutMs || Number.POSITIVE_INFINITY)
    this.#byTag.set(tag, { tag, lock, timeoutMs, dueMs })
    this.#checkBy(dueMs)
    return tag
  }

  /** Removes the delivery; with `isMultiple` also all before it, and for the tag 0 all. */
  take(tag: number, isMultiple: boolean): Unsettled[] {
    const last = this.#byTag.get(tag)
    if (last === undefined && !(isMultiple && tag === 0)) {
      throw preconditionFailed(`unknown delivery tag ${tag}`)
    }
    const taken = []
    for (const each of isMultiple || last === undefined ? this.#byTag.values() : [last]) {
      taken.push(each)
      this.#byTag.delete(each.tag)
      if (each === last) break
    }
    return taken
  }

  /** Undoes `take`. */
  restore(taken: readonly Unsettled[]): void {
    if (taken.length === 0) return
    const all = [...taken, ...this.#byTag.values()].sort((a, b) => a.tag - b.tag)
    this.#byTag = new InFlightMap(all.map((each) => [each.tag, each]))
    for (const { dueMs } of taken) this.#checkBy(dueMs)
  }

  close(): void {
    this.#timer?.cancel()
    this.#checkAtMs = Number.NEGATIVE_INFINITY
    this.#byTag = new InFlightMap()
  }

  #checkBy(dueMs: number): void {
    if (dueMs >= this.#checkAtMs) return
    const { clock, timers } = this.#time
    const delayMs = Math.max(overdueCheckMs, dueMs - clock.monotonicMs())
    this.#checkAtMs = dueMs
    this.#timer?.cancel()
    this.#timer = timers.schedule(delayMs, () => this.#check())
  }

  #check(): void {
    const nowMs = this.#time.clock.monotonicMs()
    this.#checkAtMs = Number.POSITIVE_INFINITY
    for (const { dueMs, timeoutMs } of this.#byTag.values()) {
      if (dueMs <= nowMs) return this.#onOverdue(timeoutMs)
      this.#checkBy(dueMs)
    }
  }
}

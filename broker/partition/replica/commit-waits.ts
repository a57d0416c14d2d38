// The requests that wait for records of a partition to be committed, in offset order, with their
// timeouts. `CommitTimeouts` is shared by all partitions, so that one timer serves all of them.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Clock, Timers } from '../../runtime/clock.ts'

/** A timeout may be reported this much late. */
const expiryIntervalMs = 50

export interface CommitWaiter {
  /** `error`: null when the records are committed. */
  onCommit(error: KafkaErrorName | null): void
}

interface Wait {
  readonly lastOffset: number
  readonly deadlineMs: number
  readonly waiter: CommitWaiter
}

/** Ends the waits that timed out, for all partitions of a node. */
export class CommitTimeouts {
  readonly #clock: Clock
  readonly #timers: Timers
  readonly #waiting = new Set<CommitWaits>()
  #timer: { cancel(): void } | null = null

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock
    this.#timers = timers
  }

  /** The deadline of a wait that begins now. */
  deadline(timeoutMs: number): number {
    return this.#clock.monotonicMs() + timeoutMs
  }

  watch(waits: CommitWaits): void {
    this.#waiting.add(waits)
    this.#timer ??= this.#timers.schedule(expiryIntervalMs, () => this.#expire())
  }

  #expire(): void {
    this.#timer = null
    const nowMs = this.#clock.monotonicMs()
    for (const waits of this.#waiting) {
      waits.expire(nowMs)
      if (waits.size === 0) this.#waiting.delete(waits)
    }
    if (this.#waiting.size === 0) return
    this.#timer ??= this.#timers.schedule(expiryIntervalMs, () => this.#expire())
  }

  close(): void {
    this.#timer?.cancel()
    this.#timer = null
  }
}

export class CommitWaits {
  readonly #timeouts: CommitTimeouts
  /** Sorted by offset. */
  #waits: Wait[] = []

  constructor(timeouts: CommitTimeouts) {
    this.#timeouts = timeouts
  }

  get size(): number {
    return this.#waits.length
  }

  /** Calls the waiter once `lastOffset` is committed, or with an error if that cannot be known. */
  add(lastOffset: number, timeoutMs: number, waiter: CommitWaiter): void {
    const wait = { lastOffset, deadlineMs: this.#timeouts.deadline(timeoutMs), waiter }
    // Waits come in offset order, except those for an earlier batch, such as a duplicate.
    let at = this.#waits.length
    while (at > 0 && (this.#waits[at - 1]?.lastOffset ?? -1) > lastOffset) at--
    if (at === this.#waits.length) this.#waits.push(wait)
    else this.#waits.splice(at, 0, wait)
    if (this.#waits.length === 1) this.#timeouts.watch(this)
  }

  /** Ends the waits below the high watermark; with `error` if the ISR is too small by now. */
  advance(highWatermark: number, error: KafkaErrorName | null): void {
    let count = 0
    while ((this.#waits[count]?.lastOffset ?? highWatermark) < highWatermark) count++
    if (count === 0) return
    for (const wait of this.#waits.splice(0, count)) wait.waiter.onCommit(error)
  }

  expire(nowMs: number): void {
    const due = this.#waits.filter(({ deadlineMs }) => deadlineMs <= nowMs)
    if (due.length === 0) return
    this.#waits = this.#waits.filter(({ deadlineMs }) => deadlineMs > nowMs)
    for (const wait of due) wait.waiter.onCommit('REQUEST_TIMED_OUT')
  }

  /** Ends all waits with an error: the leadership ended, or the log failed. */
  end(error: KafkaErrorName): void {
    for (const wait of this.#waits.splice(0)) wait.waiter.onCommit(error)
  }
}

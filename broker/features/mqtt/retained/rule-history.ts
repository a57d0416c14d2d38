// Keeps the spans of one partition's rules (feed/naming.ts) up to date. Owns them, and gives them
// out only when they are stored and agree with the present rules.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { removedRuleMs } from '../feed/limits.ts'
import { dueChange, firstSpans, isLeaving, type Span, withRemovals } from '../feed/naming.ts'

export interface RuleHistoryOptions {
  /** Of the rules that lead to the topic now. */
  readonly filters: () => readonly string[]
  /** Undefined if the partition is gone. */
  readonly end: () => Promise<number | undefined>
  /** Stores `spans`. */
  readonly save: () => Promise<void>
  /** Repeats the work until it succeeds or the leadership ends. */
  readonly retry: (work: () => Promise<void>) => Promise<void>
  readonly clock: Clock
  readonly timers: Timers
}

export class RuleHistory {
  spans: readonly Span[]
  /** Null while they are behind the rules. */
  current: readonly Span[] | null = null
  readonly #options: RuleHistoryOptions
  readonly #updates = new SerialTasks()
  #stored: readonly Span[] | undefined
  #changeCount = 0
  #timer: { cancel(): void } | null = null
  #isStopped = false

  constructor(stored: readonly Span[] | undefined, options: RuleHistoryOptions) {
    this.#options = options
    this.#stored = stored
    this.spans = stored ?? firstSpans(options.filters())
  }

  /** Call it at the start, too. */
  onRules(): void {
    const { filters, clock } = this.#options
    this.spans = withRemovals(this.spans, filters(), clock.nowMs())
    this.current = null
    this.#changeCount++
    this.#updateSoon()
  }

  #updateSoon(): void {
    // It never rejects.
    void this.#updates.run(() => this.#options.retry(() => this.#update()))
  }

  async #update(): Promise<void> {
    const { filters, end, save, clock, timers } = this.#options
    const changeCount = this.#changeCount
    // After a later change, another update follows.
    const isOutdated = () => this.#isStopped || changeCount !== this.#changeCount
    if (isOutdated()) return
    const change = dueChange(this.spans, filters(), clock.nowMs())
    if (change !== null) {
      const offset = await end()
      if (offset === undefined || isOutdated()) return
      this.spans = change(offset)
    }
    const { spans } = this
    if (spans !== this.#stored) await save()
    this.#stored = spans
    if (isOutdated()) return
    this.current = spans
    this.#timer?.cancel()
    if (!spans.some(isLeaving)) return
    this.#timer = timers.schedule(removedRuleMs / 10, () => this.#updateSoon())
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }
}

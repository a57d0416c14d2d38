// The leader's part in a planned end of its epoch, which the controller asks for in the metadata:
// clients' batches wait, the in-sync replicas get all earlier ones, and the leader offers to go.
// So no acknowledged record is lost, and no producer is left in doubt about a written batch.

import { backoffMs } from '@samsa/base/backoff'
import type { Timers } from '../../runtime/clock.ts'

/**
 * How long batches wait in one attempt, and then pass until the next. One round trip is usual; the
 * longer waits are for followers with a backlog.
 */
const pausesMs = [500, 8_000] as const

export interface HandoverOptions {
  readonly timers: Timers
  /** Passes the log's end, once the writes that have begun are done. */
  readonly whenWritten: (onEnd: (endOffset: number) => void) => void
  /** Whether all in-sync replicas have the log up to this offset. */
  readonly isReplicated: (endOffset: number) => boolean
  /** Tells the controller. Called again and again, until the handover is closed. */
  readonly offer: () => void
  /** Whether the controller may have had an offer in this leader epoch already. */
  readonly isOffered: boolean
}

export class Handover {
  readonly #options: HandoverOptions
  #pause: PromiseWithResolvers<void> | null = null
  #timer: { cancel(): void } | null = null
  #attempts = 0
  #endOffset: number | null = null
  #isOffered: boolean

  constructor(options: HandoverOptions) {
    this.#options = options
    this.#isOffered = options.isOffered
  }

  /** While it is not null, batches of clients must wait for it. */
  get pause(): Promise<void> | null {
    return this.#pause?.promise ?? null
  }

  /**
   * From now on another replica may lead at any time. If the controller is so slow that batches
   * pass again, none may be acknowledged before it is committed.
   */
  get isOffered(): boolean {
    return this.#isOffered
  }

  /** Call after the progress of followers, after metadata, and regularly. */
  check(): void {
    const { isReplicated, offer } = this.#options
    if (this.#pause === null && !this.#isOffered) return
    if (this.#endOffset === null || !isReplicated(this.#endOffset)) return
    this.#isOffered = true
    offer()
  }

  close(): void {
    this.#timer?.cancel()
    this.#attempts++
    this.#endOffset = null
    this.#resume()
  }

  attempt(): void {
    const { timers, whenWritten } = this.#options
    const pauseMs = backoffMs(this.#attempts, pausesMs)
    const attempt = ++this.#attempts
    this.#pause = Promise.withResolvers()
    this.#endOffset = null
    this.#timer = timers.schedule(pauseMs, () => {
      this.#resume()
      if (!this.#isOffered) this.#timer = timers.schedule(pauseMs, () => this.attempt())
    })
    whenWritten((endOffset) => {
      if (attempt !== this.#attempts) return
      this.#endOffset = endOffset
      this.check()
    })
  }

  #resume(): void {
    this.#pause?.resolve()
    this.#pause = null
  }
}

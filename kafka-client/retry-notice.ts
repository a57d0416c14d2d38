// Tells the user why the client keeps retrying, once that has lasted for a while and then
// periodically.

import { noticeAfterMs, noticeIntervalMs } from './limits.ts'

export class RetryNotice {
  readonly #report: (reason: string) => void
  #reportedMs = Number.NEGATIVE_INFINITY

  constructor(report: (reason: string) => void) {
    this.#report = report
  }

  /** Reports another failure of an operation that has been failing since `sinceMs`. */
  failed(error: unknown, sinceMs: number, nowMs: number): void {
    const lastedMs = nowMs - sinceMs
    if (lastedMs < noticeAfterMs || nowMs - this.#reportedMs < noticeIntervalMs) return
    this.#reportedMs = nowMs
    const reason = error instanceof Error ? error.message : String(error)
    this.#report(`still trying after ${Math.round(lastedMs / 1_000)} s: ${reason}`)
  }
}

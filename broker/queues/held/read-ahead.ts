// Decides when the leader of a hold log (hold-leader.ts) reads records shortly before they are due.
// After a pause they may have left the page cache, and V8 may not have compiled the code that reads
// them; the first deliveries then fall behind. What is read ahead is discarded, so it cannot be
// delivered early or despite a cancel. Pure.

/** Time without deliveries that counts as a pause; also the least time between reads ahead. */
const pauseMs = 10_000
/** Reading ahead begins this long before the first due time. */
const leadMs = 600
/**
 * With less time left it would compete with the deliveries. A megabyte of scattered records of
 * 1 KiB takes about this long on a new node with two cores (`npm run bench -- held`).
 */
const leadMsMin = 200
/** Records are read if they are due within this time after the first one. */
const spanMs = 200

export interface Waiting {
  /** When to plan again. */
  readonly wakeAtMs: number
  /** Read the records that are due until this time now; null to read none. */
  readonly readUntilMs: number | null
}

export class ReadAhead {
  #lastReadMs = Number.NEGATIVE_INFINITY

  /** Call when a plan has found due records. */
  onDelivery(nowMs: number): void {
    this.#lastReadMs = nowMs
  }

  /** Call after each plan. */
  waitFor({ nextDueMs, nowMs }: { readonly nextDueMs: number; readonly nowMs: number }): Waiting {
    const leftMs = nextDueMs - nowMs
    if (nextDueMs - this.#lastReadMs < pauseMs || leftMs < leadMsMin) {
      return { wakeAtMs: nextDueMs, readUntilMs: null }
    }
    if (leftMs > leadMs) return { wakeAtMs: nextDueMs - leadMs, readUntilMs: null }
    this.#lastReadMs = nowMs
    return { wakeAtMs: nextDueMs, readUntilMs: nextDueMs + spanMs }
  }
}

// Limits the memory of one kind of state that a node keeps for clients. Admitted growth is added to
// the total; freed or loaded state is found by recounting, so that code that removes state or
// undoes a change need not update the total. A change that needs no more memory is never refused.

import { BrokerError } from './errors.ts'

/** Least interval between recounts of a full budget, because each visits all the state. */
const recountMs = 1_000
/** A recount is also due when this fraction of the limit was admitted since the last one. */
const recountFraction = 1 / 8
/** Least interval between reports of refusals, because refused clients retry at once. */
const reportMs = 60_000

/**
 * The error of a coordinator without memory. Clients retry it, and succeed once other state is
 * removed.
 */
export const noRoomError = 'COORDINATOR_NOT_AVAILABLE'

export interface Shortage {
  readonly bytes: number
  readonly bytesMax: number
  /** Since the node started. */
  readonly refusedCount: number
}

export interface MemoryBudgetOptions {
  readonly count: () => number
  readonly bytesMax: number
  /** Called for a refusal, at most once a minute. */
  readonly onFull?: ((shortage: Shortage) => void) | undefined
}

interface Moment {
  readonly monotonicMs: number
}

export class MemoryBudget {
  readonly bytesMax: number
  /** Returns the bytes in use; visits all the state. */
  readonly count: () => number
  readonly #onFull: MemoryBudgetOptions['onFull']
  #countedBytes = 0
  /** Time of the last recount; null forces one at the next `admit`. */
  #countedAtMs: number | null = null
  #admittedBytes = 0
  #refusedCount = 0
  #reportedAtMs = Number.NEGATIVE_INFINITY

  constructor({ count, bytesMax, onFull }: MemoryBudgetOptions) {
    this.count = count
    this.bytesMax = bytesMax
    this.#onFull = onFull
  }

  get refusedCount(): number {
    return this.#refusedCount
  }

  /** Whether there is room for `bytes` more; if so, they count from now on. */
  admit(bytes: number, now: Moment, bytesMax = this.bytesMax): boolean {
    return this.admitUpTo(bytes, now, () => bytesMax)
  }

  /** For a limit that a recount may change. */
  admitUpTo(bytes: number, { monotonicMs }: Moment, bytesMax: () => number): boolean {
    if (bytes <= 0) return true
    const isDue =
      this.#countedAtMs === null ||
      this.#admittedBytes > this.bytesMax * recountFraction ||
      (this.#bytes + bytes > bytesMax() && monotonicMs - this.#countedAtMs >= recountMs)
    if (isDue) {
      this.#countedBytes = this.count()
      this.#countedAtMs = monotonicMs
      this.#admittedBytes = 0
    }
    if (this.#bytes + bytes > bytesMax()) {
      this.#noteRefusal(monotonicMs)
      return false
    }
    this.#admittedBytes += bytes
    return true
  }

  /** Like `admit`, for requests that are refused by throwing. */
  require(bytes: number, now: Moment, what = 'members'): void {
    if (this.admit(bytes, now)) return
    throw new BrokerError(noRoomError, `This coordinator has reached its memory limit for ${what}.`)
  }

  /** Forces a recount: loaded state does not pass through `admit`, and may exceed the limit. */
  onLoaded(): void {
    this.#countedAtMs = null
  }

  get #bytes(): number {
    return this.#countedBytes + this.#admittedBytes
  }

  #noteRefusal(monotonicMs: number): void {
    const refusedCount = ++this.#refusedCount
    if (monotonicMs - this.#reportedAtMs < reportMs) return
    this.#reportedAtMs = monotonicMs
    this.#onFull?.({ bytes: this.#bytes, bytesMax: this.bytesMax, refusedCount })
  }
}

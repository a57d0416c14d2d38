// The window of a share partition: all offsets before its start are finished, and none from its end
// on was delivered yet. Stored as runs of offsets with the same state, in one sorted array without
// gaps. Owns the runs and their counts; the state transitions are in deliveries.ts, acquire.ts and
// give-up.ts.

import { assert } from '../../runtime/assert.ts'
import type { GiveUpReason } from './terms.ts'

export type DeliveryState =
  | 'available'
  /** Released, and not deliverable until its delay has passed (KIP-1395). */
  | 'waiting'
  | 'acquired'
  /** Given up, and archived once its dead letter is written (KIP-1191). */
  | 'archiving'
  | 'acknowledged'
  /** Finished otherwise; also a run of finished records with different outcomes. */
  | 'archived'

/** Why a record gets a dead letter. Stored by position, from 1: add new reasons at the end. */
export const deadLetterReasons = ['rejected', 'delivery_limit', 'expired'] as const

export type DeadLetterReason = (typeof deadLetterReasons)[number]

export interface Run {
  first: number
  last: number
  state: DeliveryState
  /** Deliveries so far. */
  deliveries: number
  /** The session that has acquired the records. */
  owner: number
  /** When acquired or waiting records become available again. */
  lockEndMs: number
  /** The state of an acquired run once its acknowledgement is stored; null if none is pending. */
  next: DeliveryState | null
  /** The delay that the member requested with its release; 0: the group's backoff. */
  delayMs: number
  /** Number of the write that stores `next` or the archiving state, counted from 1; 0: none. */
  write: number
  /** Why the run is archiving, or will be; null if unknown. */
  reason: DeadLetterReason | null
  /** The run has a change that is not in any write yet. */
  isUnwritten: boolean
}

/** Called for every change of a run. */
export interface RunWatcher {
  onChange(before: Readonly<Run>, after: Readonly<Run>, reason: GiveUpReason | null): void
}

export const noOwner = 0

const untouched = {
  state: 'available',
  deliveries: 0,
  owner: noOwner,
  lockEndMs: 0,
  next: null,
  delayMs: 0,
  write: 0,
  reason: null,
  isUnwritten: false,
} as const

export function isFinal(state: DeliveryState): boolean {
  return state === 'acknowledged' || state === 'archived'
}

export function sizeOf({ first, last }: Pick<Run, 'first' | 'last'>): number {
  return last - first + 1
}

export class Window {
  watcher: RunWatcher | null = null
  #start: number
  readonly #runs: Run[] = []
  #locks = 0
  #available = 0
  #waiting = 0
  #archiving = 0

  constructor(start: number) {
    this.#start = start
  }

  get start(): number {
    return this.#start
  }

  /** Exclusive. */
  get end(): number {
    const last = this.#runs.at(-1)
    return last === undefined ? this.#start : last.last + 1
  }

  /** Unfinished offsets that were delivered at least once or wait for their dead letters. */
  get locks(): number {
    return this.#locks
  }

  get available(): number {
    return this.#available
  }

  get archiving(): number {
    return this.#archiving
  }

  get waiting(): number {
    return this.#waiting
  }

  get runs(): readonly Readonly<Run>[] {
    return this.#runs
  }

  /** Index of the run that contains the offset; the number of runs if it is past the end. */
  indexAt(offset: number): number {
    let [low, high] = [0, this.#runs.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#runs[middle]?.last ?? offset) < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  at(index: number): Readonly<Run> | undefined {
    return this.#runs[index]
  }

  /** Extends the window to include `last`; the new offsets are available and undelivered. */
  extendTo(last: number): void {
    const first = this.end
    assert(last >= first, 'the window grows at its end')
    const run = { ...untouched, first, last }
    this.#tally(run, 1)
    this.#runs.push(run)
    this.#join(this.#runs.length - 1, this.#runs.length)
  }

  /** Removes the last run if it is available and was never delivered. */
  retract(): void {
    const last = this.#runs.at(-1)
    if (last === undefined || last.state !== 'available' || last.deliveries > 0) return
    this.#runs.pop()
    this.#tally(last, -1)
  }

  /** Changes the offsets from `first` to `last`, then merges equal neighbouring runs. */
  update(
    first: number,
    last: number,
    change: (run: Run) => void,
    reason: GiveUpReason | null = null,
  ): void {
    if (first > last || this.#runs.length === 0) return
    const from = this.#cut(first)
    const to = this.#cut(last + 1)
    for (let index = from; index < to; index++) this.#change(index, change, reason)
    this.#join(from, to)
  }

  /** Changes each run for which `applies` is true, without splitting it. */
  updateEach(applies: (run: Readonly<Run>) => boolean, change: (run: Run) => void): void {
    let [from, to] = [-1, 0]
    for (let index = 0; index < this.#runs.length; index++) {
      const run = this.#runs[index]
      if (run === undefined || !applies(run)) continue
      this.#change(index, change)
      if (from < 0) from = index
      to = index + 1
    }
    if (from >= 0) this.#join(from, to)
  }

  /** Drops everything before the offset. */
  startAt(offset: number): void {
    const count = this.#cut(offset)
    for (const run of this.#runs.splice(0, count)) this.#tally(run, -1)
    this.#start = offset
  }

  #change(index: number, change: (run: Run) => void, reason: GiveUpReason | null = null): void {
    const run = this.#runs[index]
    if (run === undefined) return
    const before = this.watcher === null ? null : { ...run }
    this.#tally(run, -1)
    change(run)
    this.#tally(run, 1)
    if (before !== null) this.watcher?.onChange(before, run, reason)
  }

  #tally(run: Run, sign: 1 | -1): void {
    const size = sign * sizeOf(run)
    if (run.state === 'available') this.#available += size
    if (run.state === 'waiting') this.#waiting += size
    if (run.state === 'archiving') this.#archiving += size
    if (!isFinal(run.state) && (run.state !== 'available' || run.deliveries > 0)) {
      this.#locks += size
    }
  }

  /**
   * Splits a run at the offset and returns the index of the run that begins there. Splits nothing
   * if the offset is outside the window.
   */
  #cut(offset: number): number {
    const index = this.indexAt(offset)
    const run = this.#runs[index]
    if (run === undefined || run.first >= offset) return index
    this.#runs.splice(index + 1, 0, { ...run, first: offset })
    run.last = offset - 1
    return index + 1
  }

  /** Merges equal neighbouring runs, from the one before `from` to the one at `to`. */
  #join(from: number, to: number): void {
    const begin = Math.max(0, from - 1)
    const end = Math.min(this.#runs.length, to + 1)
    let kept = begin
    for (let index = begin + 1; index < end; index++) {
      const [before, run] = [this.#runs[kept], this.#runs[index]]
      if (before === undefined || run === undefined) break
      if (areAlike(before, run)) absorb(before, run)
      else this.#runs[++kept] = run
    }
    if (kept + 1 < end) this.#runs.splice(kept + 1, end - kept - 1)
  }
}

function areAlike(a: Run, b: Run): boolean {
  // The outcome and the delivery count of finished records do not matter.
  if (isFinal(a.state) && isFinal(b.state)) return true
  return (
    a.state === b.state &&
    a.deliveries === b.deliveries &&
    a.owner === b.owner &&
    a.lockEndMs === b.lockEndMs &&
    a.next === b.next &&
    a.delayMs === b.delayMs &&
    a.write === b.write &&
    a.reason === b.reason &&
    a.isUnwritten === b.isUnwritten
  )
}

/**
 * Finished runs that differ are written again as one, so that the stored state stays small, too.
 * That batch has the larger delivery count, and is archived if the outcomes differ: by Kafka's
 * rules (merge-batches.ts) it then replaces all that is stored for its offsets.
 */
function absorb(run: Run, next: Run): void {
  run.isUnwritten ||=
    next.isUnwritten || run.state !== next.state || run.deliveries !== next.deliveries
  if (next.state === 'archived') run.state = 'archived'
  run.last = next.last
  run.deliveries = Math.max(run.deliveries, next.deliveries)
}

// The window of a share partition: from its start, before which everything is finished, to its end,
// behind which nothing was delivered yet. Its offsets are kept as runs that are alike, in one
// sorted array without holes. Owns the runs and counts them; which state may follow which is
// deliveries.ts.

import { assert } from '../assert.ts'
import type { GiveUpReason } from './terms.ts'

export type DeliveryState =
  | 'available'
  /** Released, and not to be given to anybody for a while (KIP-1395). */
  | 'waiting'
  | 'acquired'
  /** Given up, and archived once its dead letter is written (KIP-1191). */
  | 'archiving'
  | 'acknowledged'
  | 'archived'

/** Why a record gets a dead letter. The store has their numbers, from 1: new ones come last. */
export const deadLetterReasons = ['rejected', 'delivery_limit', 'expired'] as const

export type DeadLetterReason = (typeof deadLetterReasons)[number]

export interface Run {
  first: number
  last: number
  state: DeliveryState
  /** Deliveries so far. */
  deliveries: number
  /** Of acquired records: the session that has them. */
  owner: number
  /** Of acquired and waiting records: when they are available again. */
  lockEndMs: number
  /** What an acquired run becomes once that is stored; null where nothing was asked for. */
  next: DeliveryState | null
  /** Of a run that is going to wait: how long its member has asked for; 0: the group's backoff. */
  delayMs: number
  /** The write that stores it, or that the run is archiving, counted from 1; 0: none. */
  write: number
  /** Of what is archiving, or is going to be; null where it is not known. */
  reason: DeadLetterReason | null
  /** The store knows of another state, or of none. */
  isUnwritten: boolean
}

/** Is told of every change of a run. */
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
  #acknowledged = 0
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

  /** Offsets that are acquired, or were and may be again, or wait for their dead letters. */
  get locks(): number {
    return this.#locks
  }

  get available(): number {
    return this.#available
  }

  get archiving(): number {
    return this.#archiving
  }

  /** What the window is held to: what was archived, or never delivered, costs nothing. */
  get delivered(): number {
    return this.#locks + this.#acknowledged
  }

  get runs(): readonly Readonly<Run>[] {
    return this.#runs
  }

  /** The run that has the offset; the number of runs where it is behind all of them. */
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

  /** Has the window go to that offset: what is new was never delivered. */
  extendTo(last: number): void {
    const first = this.end
    assert(last >= first, 'the window grows at its end')
    const run = { ...untouched, first, last }
    this.#tally(run, 1)
    this.#runs.push(run)
    this.#join(this.#runs.length - 1, this.#runs.length)
  }

  /** Takes back what was added and not delivered. */
  retract(): void {
    const last = this.#runs.at(-1)
    if (last === undefined || last.state !== 'available' || last.deliveries > 0) return
    this.#runs.pop()
    this.#tally(last, -1)
  }

  /** Changes everything from `first` to `last`, and joins what is alike then. */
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

  /** Changes the runs that `change` is for, each as a whole. */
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
    if (run.state === 'acknowledged') this.#acknowledged += size
    if (run.state === 'archiving') this.#archiving += size
    if (!isFinal(run.state) && (run.state !== 'available' || run.deliveries > 0)) {
      this.#locks += size
    }
  }

  /** Has a run begin at the offset, and returns its index; no run where the offset is outside. */
  #cut(offset: number): number {
    const index = this.indexAt(offset)
    const run = this.#runs[index]
    if (run === undefined || run.first >= offset) return index
    this.#runs.splice(index + 1, 0, { ...run, first: offset })
    run.last = offset - 1
    return index + 1
  }

  /** Joins neighbours that are alike, from the one before `from` to the one at `to`. */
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
  if (a.state !== b.state) return false
  // How often it took is no matter any more.
  if (isFinal(a.state)) return true
  return (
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

/** The store takes a state for newer by its deliveries, so the larger number stays. */
function absorb(run: Run, next: Run): void {
  run.last = next.last
  run.deliveries = Math.max(run.deliveries, next.deliveries)
  run.isUnwritten ||= next.isUnwritten
}

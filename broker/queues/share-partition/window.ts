// The window of a share partition: all offsets before its start are finished, and none from its end
// on was delivered yet. Kept as runs of offsets with the same state, without gaps. Owns the runs
// and their counts; deliveries.ts leads to the state transitions.

import { assert } from '../../runtime/assert.ts'
import { runsMax } from './limits.ts'
import { type Rank, RunPages } from './run-pages.ts'
import type { GiveUpReason, OffsetRange } from './types.ts'

export type DeliveryState =
  | 'available'
  /** Released, and not deliverable until its delay has passed (KIP-1395). */
  | 'waiting'
  /** Behind an unfinished record with the same key (key-order.ts). */
  | 'blocked'
  /** A member may have it from an earlier leader, and gets time to say so. */
  | 'reserved'
  | 'acquired'
  /** Given up, and archived once its dead letter is written (KIP-1191). */
  | 'archiving'
  | 'acknowledged'
  /** Finished otherwise; also a run of finished records with different outcomes. */
  | 'archived'

/** Why a record gets a dead letter. Stored by position, from 1: add new reasons at the end. */
export const deadLetterReasons = ['rejected', 'delivery_limit', 'expired', 'maxlen'] as const

export type DeadLetterReason = (typeof deadLetterReasons)[number]

export interface Run {
  first: number
  last: number
  state: DeliveryState
  /** Deliveries so far. */
  deliveries: number
  /** Those of them that ended without an acknowledgement (locks.ts). */
  interruptions: number
  /** The session that has acquired the records. */
  owner: number
  /** When acquired, reserved or waiting records become available again. */
  lockEndMs: number
  /** The acquired records still wait in their member's buffer (unseen.ts). */
  isUnseen: boolean
  /** The state of an acquired run once its acknowledgement is stored; null if none is pending. */
  next: DeliveryState | null
  /** The delay that the member requested with its release; 0: the group's backoff. */
  delayMs: number
  /** The end of a pause that is stored; 0: none. */
  dueMs: number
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
/** The owner for all consumers of a queue that pushes. Its locks do not expire. */
export const dispatcher = -1

function untouched(first: number, last: number): Run {
  return {
    first,
    last,
    state: 'available',
    deliveries: 0,
    interruptions: 0,
    owner: noOwner,
    lockEndMs: 0,
    isUnseen: false,
    next: null,
    delayMs: 0,
    dueMs: 0,
    write: 0,
    reason: null,
    isUnwritten: false,
  }
}

type FinalState = 'acknowledged' | 'archived'

export function isFinal(state: DeliveryState): state is FinalState {
  return state === 'acknowledged' || state === 'archived'
}

export function sizeOf({ first, last }: Pick<Run, 'first' | 'last'>): number {
  return last - first + 1
}

/** A search for `Window.select`. Make it once: pages remember their results by its identity. */
export function where(applies: (run: Readonly<Run>) => boolean): Rank<Run> {
  return (run) => (applies(run) ? 0 : Infinity)
}

export class Window {
  watcher: RunWatcher | null = null
  /** Called when records are finished or dropped. Must not change the window. */
  onFinished: ((run: Readonly<Run>) => void) | null = null
  runsMax = runsMax
  #start: number
  readonly #runs = new RunPages(absorb)
  #locks = 0
  #storedLocks = 0
  #done = 0
  readonly #counts = {
    available: 0,
    waiting: 0,
    blocked: 0,
    reserved: 0,
    acquired: 0,
    archiving: 0,
  }

  constructor(start: number) {
    this.#start = start
  }

  get start(): number {
    return this.#start
  }

  /** Exclusive. */
  get end(): number {
    return (this.#runs.last?.last ?? this.#start - 1) + 1
  }

  /** Unfinished offsets that were delivered at least once or wait for their dead letters. */
  get locks(): number {
    return this.#locks
  }

  /** Those of the waiting offsets that a consumer has (stored-locks.ts). */
  get storedLocks(): number {
    return this.#storedLocks
  }

  /** Offsets that are finished, or will be once their acknowledgements are stored. */
  get done(): number {
    return this.#done
  }

  /** Unfinished offsets by state. */
  get counts(): Readonly<Record<Exclude<DeliveryState, FinalState>, number>> {
    return this.#counts
  }

  get runCount(): number {
    return this.#runs.count
  }

  /** Copies the whole list. */
  get runs(): readonly Readonly<Run>[] {
    return this.#runs.all()
  }

  /** The run with the offset; the first one for an offset before the start. */
  at(offset: number): Readonly<Run> | undefined {
    return this.#runs.at(offset)
  }

  select(rank: Rank<Run>, rankMax = 0): Iterable<Readonly<Run>> {
    return this.#runs.select(rank, rankMax)
  }

  lowest(rank: Rank<Run>): number {
    return this.#runs.lowest(rank)
  }

  /** Extends the window to include `last`; the new offsets are available and undelivered. */
  extendTo(last: number): void {
    const first = this.end
    assert(last >= first, 'the window grows at its end')
    const run = untouched(first, last)
    this.#tally(run, 1)
    this.#runs.push(run)
  }

  /** Removes the runs at the end that are available and were never delivered. */
  retract(): void {
    const runs = this.#runs
    while (runs.last?.state === 'available' && runs.last.deliveries === 0) {
      runs.remove(runs.last, (run) => this.#tally(run, -1))
    }
  }

  /** Changes the offsets from `first` to `last`, then merges equal neighbouring runs. */
  update(
    first: number,
    last: number,
    change: (run: Run) => void,
    reason: GiveUpReason | null = null,
  ): void {
    if (first > last) return
    this.#runs.update({ first, last }, (run) => {
      const before = this.watcher === null ? null : { ...run }
      const wasFinal = isFinal(run.state)
      this.#tally(run, -1)
      change(run)
      this.#tally(run, 1)
      if (before !== null) this.watcher?.onChange(before, run, reason)
      if (!wasFinal && isFinal(run.state)) this.onFinished?.(run)
    })
  }

  /** The ranges may be runs of this window. */
  updateEach(ranges: Iterable<OffsetRange>, change: (run: Run) => void): void {
    const joined: { first: number; last: number }[] = []
    for (const { first, last } of ranges) {
      const before = joined.at(-1)
      if (before?.last === first - 1) before.last = last
      else joined.push({ first, last })
    }
    for (const { first, last } of joined) this.update(first, last, change)
  }

  /** Drops everything before the offset. */
  startAt(offset: number): void {
    if (offset > this.end) this.extendTo(offset - 1)
    this.#runs.remove({ first: this.#start, last: offset - 1 }, (run) => {
      this.#tally(run, -1)
      if (!isFinal(run.state)) this.onFinished?.({ ...run, isUnwritten: true })
    })
    this.#start = offset
  }

  /** Drops the finished offsets at the start. */
  advance(): void {
    const run = this.at(this.#start)
    if (run !== undefined && isFinal(run.state)) this.startAt(run.last + 1)
  }

  #tally(run: Run, sign: 1 | -1): void {
    const { state, next, deliveries } = run
    const size = sign * sizeOf(run)
    if (isFinal(next ?? state)) this.#done += size
    if (isFinal(state)) return
    this.#counts[state] += size
    if (state === 'waiting' && run.owner !== noOwner) this.#storedLocks += size
    if (state === 'blocked' || state === 'reserved') return
    if (state !== 'available' || deliveries > 0) this.#locks += size
  }
}

function areAlike(a: Run, b: Run): boolean {
  // The outcome and the delivery count of finished records do not matter.
  if (isFinal(a.state) && isFinal(b.state)) return true
  return (
    a.state === b.state &&
    a.deliveries === b.deliveries &&
    a.interruptions === b.interruptions &&
    a.owner === b.owner &&
    a.lockEndMs === b.lockEndMs &&
    a.isUnseen === b.isUnseen &&
    a.next === b.next &&
    a.delayMs === b.delayMs &&
    a.dueMs === b.dueMs &&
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
function absorb(run: Run, next: Run): boolean {
  if (!areAlike(run, next)) return false
  run.isUnwritten ||=
    next.isUnwritten || run.state !== next.state || run.deliveries !== next.deliveries
  if (next.state === 'archived') run.state = 'archived'
  run.last = next.last
  run.deliveries = Math.max(run.deliveries, next.deliveries)
  return true
}

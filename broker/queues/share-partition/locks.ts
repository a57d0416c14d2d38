// How locks end without a stored acknowledgement, and how they pass to a new leader. Pure; changes
// the window of records in flight (window.ts). The functions that end locks return their number.

import { freed, outcomeOf } from './acknowledgements.ts'
import { free } from './give-up.ts'
import { deliveriesMax } from './limits.ts'
import { retryDueMs } from './release-backoff.ts'
import type { DeliverySettings, OffsetRange, Settlement } from './types.ts'
import { undeliver } from './unseen.ts'
import { noOwner, type Run, sizeOf, type Window, where } from './window.ts'

const acquired = where(({ state }) => state === 'acquired')
const reserved = where(({ state }) => state === 'reserved')

/** When the run changes by itself. A pending acknowledgement stops that, unless it is undone. */
export function timeOf({ state, next, lockEndMs }: Readonly<Run>): number {
  const isTimed = state === 'waiting' || state === 'reserved' || state === 'acquired'
  return isTimed && next === null ? lockEndMs : Infinity
}

/** Also ends pauses and reservations; that needs no write, as they are stored as available. */
export function expireLocks(window: Window, nowMs: number, settings: DeliverySettings): number {
  const before = window.counts.acquired
  window.updateEach(window.select(timeOf, nowMs), (run) => {
    if (run.state === 'acquired') return interrupt(run, settings)
    run.state = 'available'
    // The store must still learn that a stored lock (stored-locks.ts) was made shorter.
    if (run.owner === noOwner || !run.isUnwritten) run.dueMs = 0
    run.owner = noOwner
    run.lockEndMs = 0
  })
  return before - window.counts.acquired
}

/** Workers that decide about retries themselves need to tell a crash from a failure. */
function interrupt(run: Run, settings: DeliverySettings): void {
  if (settings.retryDelaysMs) run.interruptions = Math.min(run.interruptions + 1, run.deliveries)
  free(run, freed(run.deliveries, settings))
}

export type Lock = Readonly<Pick<Run, 'owner' | 'lockEndMs'>>

/** The owners of all locks; some come several times. */
export function* lockOwners(window: Window): Generator<number, void> {
  for (const { owner } of window.select(acquired)) yield owner
}

/** Frees the owner's unseen records, and lets its other locks end by `lockEndMs`. */
export function suspendLocks(window: Window, { owner, lockEndMs }: Lock): void {
  const own = [...window.select(acquired)].filter((run) => run.owner === owner)
  window.updateEach(own, (run) => {
    if (run.isUnseen && run.next === null) undeliver(run)
    else run.lockEndMs = Math.min(run.lockEndMs, lockEndMs)
  })
}

/** Pending acknowledgements are still stored; if that fails, their locks end at `lockEndMs`. */
export function releaseLocks(
  window: Window,
  { owner, lockEndMs }: Lock,
  settings: DeliverySettings,
): number {
  const before = window.counts.acquired
  const own = [...window.select(acquired)].filter((run) => run.owner === owner)
  window.updateEach(own, (run) => {
    if (run.next !== null) run.lockEndMs = lockEndMs
    else if (run.isUnseen) undeliver(run)
    else interrupt(run, settings)
  })
  return before - window.counts.acquired
}

interface Settling {
  readonly owner: number
  readonly how: Settlement
  readonly nowMs: number
}

export function settleLocks(
  window: Window,
  ranges: readonly OffsetRange[],
  { owner, how, nowMs }: Settling,
  settings: DeliverySettings,
): number {
  let count = 0
  window.updateEach(ranges, (run) => {
    if (run.state !== 'acquired' || run.owner !== owner || run.next !== null) return
    count += sizeOf(run)
    if (how === 'unseen') return undeliver(run)
    const { deliveries } = run
    const next =
      how === 'requeue' ? freed(deliveries, settings) : outcomeOf(how, deliveries, settings)
    free(run, next)
    if (how === 'requeue' && next.state === 'available' && settings.retryDelaysMs) {
      run.state = 'waiting'
      run.dueMs = retryDueMs(run, settings.retryDelaysMs, nowMs)
      run.lockEndMs = run.dueMs
    }
  })
  return count
}

/** Keeps the available records up to `last` for the members that may have them. */
export function reserve(
  window: Window,
  { last, lockEndMs }: Pick<Run, 'last' | 'lockEndMs'>,
): void {
  if (last >= window.end) window.extendTo(last)
  window.update(window.start, last, (run) => {
    if (run.state !== 'available') return
    run.state = 'reserved'
    run.lockEndMs = lockEndMs
  })
}

/** Lets the reservation expire at `lockEndMs`. */
export function shortenReservation(window: Window, lockEndMs: number): void {
  window.updateEach([...window.select(reserved)], (run) => {
    run.lockEndMs = lockEndMs
  })
}

/** Locks records that an earlier leader has delivered, where `isFree`. Returns those. */
export function claim(
  window: Window,
  { first, last }: OffsetRange,
  { owner, lockEndMs }: Lock,
  isFree: (run: Readonly<Run>) => boolean,
): OffsetRange[] {
  const granted: OffsetRange[] = []
  window.update(first, last, (run) => {
    if (!isFree(run)) return
    granted.push({ first: run.first, last: run.last })
    run.state = 'acquired'
    run.deliveries = Math.min(run.deliveries + 1, deliveriesMax)
    run.owner = owner
    run.lockEndMs = lockEndMs
  })
  return granted
}

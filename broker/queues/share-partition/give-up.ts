// Finishes records without an acknowledgement: those that have expired, and those that the group's
// filter rejects. Pure; changes the window of records in flight (window.ts).

import { givenUp, type Outcome } from './acknowledgements.ts'
import type { DeliverySettings, GiveUpReason, OffsetRange } from './terms.ts'
import { noOwner, type Run, sizeOf, type Window } from './window.ts'

/**
 * Gives up the available, waiting and acquired records in the range, and returns their number.
 * Acknowledged records stay unchanged, also while being stored. Extends the window if necessary.
 */
export function giveUp(
  window: Window,
  { first, last }: OffsetRange,
  reason: GiveUpReason,
  settings: DeliverySettings,
): number {
  if (last < first) return 0
  if (last >= window.end) window.extendTo(last)
  const outcome = reason === 'unfiltered' ? finished : givenUp(reason, settings)
  let count = 0
  const change = (run: Run) => {
    if (!isFree(run)) return
    count += sizeOf(run)
    free(run, outcome)
  }
  window.update(Math.max(first, window.start), last, change, reason)
  return count
}

/** Leaves acquired and waiting records as they are, and returns false if there are any. */
export function giveUpAvailable(
  window: Window,
  { first, last }: OffsetRange,
  reason: GiveUpReason,
  settings: DeliverySettings,
): boolean {
  if (last >= window.end) window.extendTo(last)
  let isAll = true
  for (let offset = first; offset <= last; ) {
    const run = window.at(window.indexAt(offset))
    if (run === undefined || run.first > last) break
    const range = { first: offset, last: Math.min(run.last, last) }
    offset = range.last + 1
    if (run.state === 'available') giveUp(window, range, reason, settings)
    else if (run.state === 'acquired' || run.state === 'waiting') isAll = false
  }
  return isAll
}

const finished = { state: 'archived', reason: null } as const

function isFree({ state, next }: Run): boolean {
  return state === 'available' || state === 'waiting' || (state === 'acquired' && next === null)
}

/** Removes the run's owner and lock, and sets its new state. */
export function free(run: Run, { state, reason }: Outcome): void {
  run.state = state
  run.reason = reason
  run.owner = noOwner
  run.lockEndMs = 0
  run.isUnwritten = true
}

// Finishes records without an acknowledgement: those that are expired, filtered out, dropped,
// purged, cancelled or deleted. Pure; changes the window of records in flight (window.ts).

import { givenUp, type Outcome } from './acknowledgements.ts'
import type { DeliverySettings, GiveUpReason, OffsetRange } from './types.ts'
import { isFinal, noOwner, type Run, sizeOf, type Window, where } from './window.ts'

const isReady = ({ state }: Readonly<Run>) => state === 'available' || state === 'blocked'
const isGivenUp = ({ state, next }: Readonly<Run>) => (next ?? state) === 'archiving'
export const ready = where(isReady)
const awaitingLetters = where(isGivenUp)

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
  const outcome =
    reason === 'unfiltered' || reason === 'purged' ? finished : givenUp(reason, settings)
  // A time to live drops what nobody has wanted in time. It must not hide that workers have failed.
  const afterFailures: Outcome =
    reason === 'expired' && settings.deadLetters ? { state: 'archiving', reason } : outcome
  let count = 0
  const change = (run: Run) => {
    if (!isFree(run)) return
    count += sizeOf(run)
    free(run, run.deliveries > 0 ? afterFailures : outcome)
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
  for (let offset = first; offset <= last;) {
    const run = window.at(offset)
    if (run === undefined || run.first > last) break
    const range = { first: offset, last: Math.min(run.last, last) }
    offset = range.last + 1
    if (isReady(run)) giveUp(window, range, reason, settings)
    else if (run.state !== 'archiving' && !isFinal(run.state)) isAll = false
  }
  return isAll
}

/** Gives up `count` ready records before the offset `end`, if there are so many. */
export function dropOldest(
  window: Window,
  { count, end }: { readonly count: number; readonly end: number },
  settings: DeliverySettings,
): number {
  let dropped = 0
  for (;;) {
    const [{ first, last } = { first: window.end, last: Infinity }] = window.select(ready)
    const range = { first, last: Math.min(last, end - 1, first + count - dropped - 1) }
    if (range.last < first) return dropped
    dropped += giveUp(window, range, 'maxlen', settings)
  }
}

/** Finishes the ready and waiting records before `end`, and returns their number. */
export function purge(
  window: Window,
  end: number,
  onPurged?: (range: OffsetRange) => void,
): number {
  if (end > window.end) window.extendTo(end - 1)
  const before = window.done
  const change = (run: Run) => {
    if (!isReady(run) && run.state !== 'waiting') return
    free(run, finished)
    onPurged?.({ first: run.first, last: run.last })
  }
  window.update(window.start, end - 1, change, 'purged')
  return window.done - before
}

/** Finishes the record unless a member's application has it, and returns whether it did. */
export function cancel(window: Window, offset: number): boolean {
  if (offset < window.start) return false
  if (offset >= window.end) window.extendTo(offset)
  const run = window.at(offset)
  if (run === undefined || run.next !== null) return false
  // A member must ask before it starts an unseen record, and is then refused.
  if (!isReady(run) && run.state !== 'waiting' && !run.isUnseen) return false
  window.update(offset, offset, (one) => free(one, finished), 'purged')
  return true
}

/** Finishes all before the log's start, except records that wait for their dead letters. */
export function finishDeleted(window: Window, logStart: number): void {
  const [awaited] = window.select(awaitingLetters)
  if (awaited === undefined || awaited.first >= logStart) return window.startAt(logStart)
  if (logStart > window.end) window.extendTo(logStart - 1)
  window.update(window.start, logStart - 1, (run) => {
    if (isGivenUp(run) || isFinal(run.state)) return
    free(run, finished)
    run.next = null
    run.write = 0
  })
}

const finished = { state: 'archived', reason: null } as const

function isFree({ state, next }: Run): boolean {
  return next === null && state !== 'archiving' && !isFinal(state)
}

/** Removes the run's owner and lock, and sets its new state. */
export function free(run: Run, { state, reason }: Outcome): void {
  run.state = state
  run.reason = reason
  run.owner = noOwner
  run.lockEndMs = 0
  run.isUnseen = false
  run.dueMs = 0
  run.isUnwritten = true
}

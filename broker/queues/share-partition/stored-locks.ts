// Locks that are stored before their delivery, so they can last for hours and outlast any leader.
// Such a lock is a pause: it counts among no member's locks, and blocks the record's key. It
// belongs to whoever names the delivery count. Pure; changes the window (window.ts).

import { freed, outcomeOf } from './acknowledgements.ts'
import { free } from './give-up.ts'
import type { DeliverySettings, OffsetRange } from './types.ts'
import { isFinal, type Run, type Window } from './window.ts'

export interface StoredLock {
  readonly endMs: number
  /** Its holder renews it until the application sets an end. */
  readonly isLease: boolean
}

/** `unseen`: no consumer has got the record, so its delivery does not count. */
export type LockChange = 'accept' | 'reject' | 'unseen' | StoredLock

export interface LockedRecord {
  readonly offset: number
  readonly deliveryCount: number
}

/** Tells such a pause from a retry's. No session, dispatcher or receive has this number. */
const anyHolder = -9

function lockUntil(run: Run, { endMs, isLease }: StoredLock): void {
  free(run, { state: 'waiting', reason: null })
  run.owner = anyHolder
  // The lowest bit tells a lease, so that a new leader knows it, too.
  run.dueMs = run.lockEndMs = 2 * Math.ceil(endMs / 2) + (isLease ? 0 : 1)
}

/**
 * Replaces the owner's locks, and returns their offsets. Gives up the records whose last allowed
 * delivery has passed.
 */
export function storeLocks(
  window: Window,
  ranges: readonly OffsetRange[],
  { owner, lock }: { readonly owner: number; readonly lock: StoredLock },
  settings: DeliverySettings,
): Set<number> {
  const offsets = new Set<number>()
  window.updateEach(ranges, (run) => {
    if (run.state !== 'acquired' || run.owner !== owner || run.next !== null) return
    if (run.deliveries > settings.deliveryCountLimit) {
      run.deliveries--
      return free(run, freed(run.deliveries, settings))
    }
    lockUntil(run, lock)
    for (let offset = run.first; offset <= run.last; offset++) offsets.add(offset)
  })
  return offsets
}

/** Returns false if the lock has ended. A finished record can be accepted or rejected again. */
export function changeStoredLock(
  window: Window,
  { offset, deliveryCount }: LockedRecord,
  change: LockChange,
  settings: DeliverySettings,
): boolean {
  const run = offset < window.start ? null : window.at(offset)
  if (run === undefined) return false
  if (run === null || isFinal(run.state) || run.state === 'archiving') {
    return change === 'accept' || change === 'reject'
  }
  // A renewal must not undo the end that the application has set.
  const isRenewal = typeof change === 'object' && change.isLease
  const isLocked = run.state === 'waiting' && (!isRenewal || run.dueMs % 2 === 0)
  // A lock that has run out, as during an election, goes on if nobody else has got the record.
  const isFree = run.state === 'available' || run.state === 'blocked'
  const isHeld = isLocked || (isFree && change !== 'unseen')
  if (!isHeld || run.deliveries !== deliveryCount) return false
  window.update(offset, offset, (one) => {
    if (change === 'unseen') {
      one.deliveries--
      free(one, { state: 'available', reason: null })
    } else if (typeof change === 'string') free(one, outcomeOf(change, one.deliveries, settings))
    else lockUntil(one, change)
  })
  return true
}

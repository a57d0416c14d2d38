// Converts a window to the format of the state store, and back: batches of offsets with Kafka's
// state codes. Pure. Locks are never stored.

import type {
  StateBatch,
  StateWrite,
  StoredDeliveryState,
} from '../../coordinator/share/persister.ts'
import { completeCountMax } from '../../coordinator/share/position.ts'
import {
  type DeliveryState,
  deadLetterReasons,
  isFinal,
  type Run,
  type Window,
  where,
} from './window.ts'

export const unwritten = where(({ isUnwritten }) => isUnwritten)
const unfinished = where(({ state, next }) => !isFinal(next ?? state))

/**
 * Builds a write of the unwritten runs, or of all if `isWhole`. Pending acknowledgements count as
 * applied, which they are once stored. Finished runs at the start only advance the start offset.
 */
export function stateWrite(
  window: Window,
  { isWhole }: { readonly isWhole: boolean },
): Omit<StateWrite, 'stateEpoch' | 'leaderEpoch'> {
  const [first] = window.select(unfinished)
  const startOffset = first?.first ?? window.end
  const deliveryCompleteCount = window.done - (startOffset - window.start)
  const batches: StateBatch[] = []
  for (const run of isWhole ? window.runs : window.select(unwritten)) {
    if (run.first >= startOffset) addBatch(batches, run)
  }
  return {
    startOffset,
    deliveryCompleteCount: Math.min(deliveryCompleteCount, completeCountMax),
    batches,
  }
}

function addBatch(batches: StateBatch[], run: Run): void {
  const { first, last, state, next, deliveries } = run
  const deliveryState = storedState(next ?? state)
  const isLocked = state === 'acquired' && next === null
  const deliveryCount = isLocked ? deliveries - 1 : deliveries
  // An available record without a counted delivery or a pause needs no stored state.
  if (deliveryCount === 0 && deliveryState === 0 && run.dueMs === 0) return
  const reason = deliveryState === 3 ? storedReason(run) : undefined
  const interruptions = deliveryState === 0 ? run.interruptions : 0
  const before = batches.at(-1)
  const continues =
    before?.lastOffset === first - 1 &&
    before.deliveryState === deliveryState &&
    before.deliveryCount === deliveryCount &&
    before.reason === reason &&
    (before.interruptions ?? 0) === interruptions &&
    (before.dueMs ?? 0) === run.dueMs
  if (continues) {
    batches[batches.length - 1] = { ...before, lastOffset: last }
    return
  }
  const batch = { firstOffset: first, lastOffset: last, deliveryState, deliveryCount }
  if (interruptions > 0) Object.assign(batch, { interruptions })
  if (run.dueMs > 0) batches.push(Object.assign(batch, { dueMs: run.dueMs }))
  else batches.push(reason === undefined ? batch : { ...batch, reason })
}

function storedReason({ reason }: Run): number | undefined {
  return reason === null ? undefined : deadLetterReasons.indexOf(reason) + 1
}

function storedState(state: DeliveryState): StoredDeliveryState {
  if (state === 'acknowledged') return 2
  if (state === 'archiving') return 3
  return state === 'archived' ? 4 : 0
}

/** A stored pause counts if it ends after `nowMs`, and up to `dueMsMax`. */
export function restore(
  window: Window,
  batch: StateBatch,
  { nowMs, dueMsMax }: { readonly nowMs: number; readonly dueMsMax: number },
): void {
  const { firstOffset, lastOffset, deliveryState, deliveryCount, reason, dueMs = 0 } = batch
  if (lastOffset >= window.end) window.extendTo(lastOffset)
  window.update(firstOffset, lastOffset, (run) => {
    run.deliveries = deliveryCount
    run.interruptions = batch.interruptions ?? 0
    if (deliveryState === 2) run.state = 'acknowledged'
    else if (deliveryState === 4) run.state = 'archived'
    else if (deliveryState === 3) {
      run.state = 'archiving'
      run.reason = deadLetterReasons[(reason ?? 0) - 1] ?? null
    } else if (Math.min(dueMs, dueMsMax) > nowMs) {
      run.state = 'waiting'
      run.dueMs = dueMs
      run.lockEndMs = Math.min(dueMs, dueMsMax)
    }
  })
}

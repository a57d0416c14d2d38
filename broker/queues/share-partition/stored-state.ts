// Converts a window to the format of the state store: batches of offsets with Kafka's state codes.
// Pure. Locks are never stored: they end with their leader.

import type {
  StateBatch,
  StateWrite,
  StoredDeliveryState,
} from '../../coordinator/share/persister.ts'
import {
  type DeliveryState,
  deadLetterReasons,
  isFinal,
  type Run,
  sizeOf,
  type Window,
} from './window.ts'

/** Kafka's field has 32 bits; more records can be finished behind one that waits for days. */
const countMax = 2 ** 31 - 1

/**
 * Builds a write of the unwritten runs, or of all if `isWhole`. Pending acknowledgements count as
 * applied, which they are once stored. Finished runs at the start only advance the start offset.
 */
export function stateWrite(
  { start, runs }: Pick<Window, 'start' | 'runs'>,
  { isWhole }: { readonly isWhole: boolean },
): Omit<StateWrite, 'stateEpoch' | 'leaderEpoch'> {
  let startOffset = start
  let deliveryCompleteCount = 0
  const batches: StateBatch[] = []
  for (const run of runs) {
    const isDone = isFinal(run.next ?? run.state)
    if (isDone && run.first === startOffset) {
      startOffset = run.last + 1
      continue
    }
    if (isDone) deliveryCompleteCount += sizeOf(run)
    if (run.isUnwritten || isWhole) addBatch(batches, run)
  }
  return { startOffset, deliveryCompleteCount: Math.min(deliveryCompleteCount, countMax), batches }
}

function addBatch(batches: StateBatch[], run: Run): void {
  const { first, last, state, next, deliveries } = run
  const deliveryState = storedState(next ?? state)
  const isLocked = state === 'acquired' && next === null
  const deliveryCount = isLocked ? deliveries - 1 : deliveries
  // An available record without a counted delivery needs no stored state.
  if (deliveryCount === 0 && deliveryState === 0) return
  const reason = deliveryState === 3 ? storedReason(run) : undefined
  const before = batches.at(-1)
  const goesOn =
    before?.lastOffset === first - 1 &&
    before.deliveryState === deliveryState &&
    before.deliveryCount === deliveryCount &&
    before.reason === reason
  if (goesOn) {
    batches[batches.length - 1] = { ...before, lastOffset: last }
    return
  }
  const batch = { firstOffset: first, lastOffset: last, deliveryState, deliveryCount }
  batches.push(reason === undefined ? batch : { ...batch, reason })
}

function storedReason({ reason }: Run): number | undefined {
  return reason === null ? undefined : deadLetterReasons.indexOf(reason) + 1
}

function storedState(state: DeliveryState): StoredDeliveryState {
  if (state === 'acknowledged') return 2
  if (state === 'archiving') return 3
  return state === 'archived' ? 4 : 0
}

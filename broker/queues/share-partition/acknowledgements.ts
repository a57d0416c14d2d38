// Validates a member's acknowledgements and splits them into steps. Pure; changes nothing. One bad
// acknowledgement fails all that the request has for the partition.

import { assert, assertNever } from '../../runtime/assert.ts'
import type { DeliverySettings } from './types.ts'
import type { DeadLetterReason, DeliveryState, Window } from './window.ts'

/** Indexed by their codes in requests. */
export const ackTypes = ['gap', 'accept', 'release', 'reject', 'renew'] as const

export type AckType = (typeof ackTypes)[number]

/** A batch as in ShareFetch and ShareAcknowledge requests. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  /** One type for all records, or one per record. */
  readonly acknowledgeTypes: readonly number[]
  /** Delay of released records, instead of the group's backoff. Not in Kafka's requests. */
  readonly delayMs?: number
  /** Tells a new leader which delivery is meant; 0: any. Not in Kafka's requests. */
  readonly deliveryCount?: number
  /** For the dead letter of a single rejected record. Not in Kafka's requests. */
  readonly error?: string
}

/** What a worker tells of a job as it acknowledges that record. See storage.proto. */
export interface JobReport {
  readonly id: string
  readonly runningMs: number | null
  readonly isFirst: boolean
  readonly isChild: boolean
  readonly progress: Buffer | null
  readonly result: Buffer | null
}

export interface AckStep {
  readonly first: number
  readonly last: number
  readonly type: AckType
  /** 0 if no delay was requested. */
  readonly delayMs: number
}

export type AckError = 'INVALID_REQUEST' | 'INVALID_RECORD_STATE'

/** Whether the batches are valid in a request; `mayRenew`: the request declares renewals. */
export function areWellFormed(
  batches: readonly AcknowledgementBatch[],
  { mayRenew }: { readonly mayRenew: boolean },
): boolean {
  const typeMax = mayRenew ? 4 : 3
  let before = -1
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    if (firstOffset <= before || lastOffset < firstOffset) return false
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) return false
    if (types.some((type) => type < 0 || type > typeMax)) return false
    before = lastOffset
  }
  return true
}

/** Ranges of one type each, ascending. */
export function* stepsOf(batches: readonly AcknowledgementBatch[]): Generator<AckStep, void> {
  for (const { firstOffset, lastOffset, acknowledgeTypes: types, delayMs = 0 } of batches) {
    let first = firstOffset
    for (let index = 1; index < types.length; index++) {
      if (types[index] === types[index - 1]) continue
      yield { first, last: firstOffset + index - 1, type: typeOf(types[index - 1]), delayMs }
      first = firstOffset + index
    }
    yield { first, last: lastOffset, type: typeOf(types.at(-1)), delayMs }
  }
}

function typeOf(number: number | undefined): AckType {
  const type = ackTypes[number ?? 0]
  assert(type !== undefined, 'types are checked before')
  return type
}

/**
 * Returns the error that refuses the step, or null. Ignores offsets before the window (window.ts),
 * which are finished.
 */
export function refusalOf(
  window: Window,
  owner: number,
  { first, last }: AckStep,
): AckError | null {
  const { start, end } = window
  if (last < start) return null
  // As in Kafka, the error depends on whether the share partition has any records in flight.
  if (last >= end) return start === end ? 'INVALID_RECORD_STATE' : 'INVALID_REQUEST'
  for (let run = window.at(first); ; run = window.at(run.last + 1)) {
    if (run === undefined || run.first > last) return null
    const isHeld = run.state === 'acquired' && run.next === null && run.owner === owner
    if (!isHeld) return 'INVALID_RECORD_STATE'
  }
}

/** A record's next state, and the reason if it gets a dead letter. */
export interface Outcome {
  readonly state: DeliveryState
  readonly reason: DeadLetterReason | null
}

const archived: Outcome = { state: 'archived', reason: null }
const available: Outcome = { state: 'available', reason: null }

export function outcomeOf(
  type: Exclude<AckType, 'renew'>,
  deliveries: number,
  settings: DeliverySettings,
): Outcome {
  switch (type) {
    case 'accept':
      return { state: 'acknowledged', reason: null }
    case 'gap':
      return archived
    case 'reject':
      return givenUp('rejected', settings)
    case 'release': {
      const { releaseBackoff = null, retryDelaysMs = null } = settings
      const outcome = freed(deliveries, settings)
      const waits = (retryDelaysMs ?? releaseBackoff) !== null && outcome.state === 'available'
      return waits ? { state: 'waiting', reason: null } : outcome
    }
    default:
      return assertNever(type)
  }
}

/** Outcome for a record that is released, also by an expired lock or an ended session. */
export function freed(deliveries: number, settings: DeliverySettings): Outcome {
  const mayCome = deliveries < settings.deliveryCountLimit
  return mayCome ? available : givenUp('delivery_limit', settings)
}

/**
 * Outcome for a record that is rejected, expired or at its delivery limit: archiving if it gets a
 * dead letter, otherwise archived.
 */
export function givenUp(
  reason: DeadLetterReason,
  { deadLetters = null }: DeliverySettings,
): Outcome {
  const isNeeded = deadLetters !== null && (reason !== 'expired' || deadLetters.takesExpired)
  return isNeeded ? { state: 'archiving', reason } : archived
}

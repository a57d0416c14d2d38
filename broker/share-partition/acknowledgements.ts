// What a member says of the records that it has acquired, checked and made into steps. Pure;
// changes nothing. One bad acknowledgement refuses all that a request has for the partition.

import { assert, assertNever } from '../assert.ts'
import type { DeliverySettings } from './terms.ts'
import type { DeadLetterReason, DeliveryState, Window } from './window.ts'

/** By their numbers in requests. */
export const ackTypes = ['gap', 'accept', 'release', 'reject', 'renew'] as const

export type AckType = (typeof ackTypes)[number]

/** As requests have it. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  /** One for all records, or one a record. */
  readonly acknowledgeTypes: readonly number[]
  /** Of released records, instead of the group's backoff. Kafka's requests have no such field. */
  readonly delayMs?: number
}

export interface AckStep {
  readonly first: number
  readonly last: number
  readonly type: AckType
  /** 0 where none was asked for. */
  readonly delayMs: number
}

export type AckError = 'INVALID_REQUEST' | 'INVALID_RECORD_STATE'

/** Whether batches are such as a request may have; `mayRenew`: it says that it renews locks. */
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

/** Why the step cannot be done; null where it can. What is finished already is passed over. */
export function refusalOf(
  window: Window,
  owner: number,
  { first, last }: AckStep,
): AckError | null {
  const { start, end } = window
  if (last < start) return null
  // Kafka knows of no such record, or that it was not fetched, by whether it has any in memory.
  if (last >= end) return start === end ? 'INVALID_RECORD_STATE' : 'INVALID_REQUEST'
  for (let index = window.indexAt(Math.max(first, start)); ; index++) {
    const run = window.runs[index]
    if (run === undefined || run.first > last) return null
    const isHeld = run.state === 'acquired' && run.next === null && run.owner === owner
    if (!isHeld) return 'INVALID_RECORD_STATE'
  }
}

/** What a record becomes, and why it gets a dead letter then. */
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
      const { releaseBackoff = null } = settings
      const outcome = freed(deliveries, settings)
      const waits = releaseBackoff !== null && outcome.state === 'available'
      return waits ? { state: 'waiting', reason: null } : outcome
    }
    default:
      return assertNever(type)
  }
}

/** Of a record that its member has had for too long, or has left with. */
export function freed(deliveries: number, settings: DeliverySettings): Outcome {
  const mayCome = deliveries < settings.deliveryCountLimit
  return mayCome ? available : givenUp('delivery_limit', settings)
}

/** It waits for its dead letter where the group has a topic for those. */
export function givenUp(
  reason: DeadLetterReason,
  { deadLetters = null }: DeliverySettings,
): Outcome {
  const isWanted = deadLetters !== null && (reason !== 'expired' || deadLetters.takesExpired)
  return isWanted ? { state: 'archiving', reason } : archived
}

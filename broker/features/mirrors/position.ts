// Where a group stands in a partition, and where a mirror moves it. Pure.

import { hash } from 'node:crypto'
import type { GroupOffset } from '@samsa/kafka-client/groups/group-offsets'
import type { Progress } from '../../coordinator/share/persister.ts'
import {
  decodePosition,
  encodePosition,
  furthestOf,
  loweredPosition,
  type SharePosition,
} from '../../coordinator/share/position.ts'

export interface Position extends Omit<GroupOffset, 'state'> {
  readonly offset: number
  /** Of a share group, unless the source tells only its start offset. */
  readonly progress?: Progress
}

const shared = ({ offset, progress }: Position): SharePosition => ({
  batches: [],
  ...progress,
  startOffset: offset,
})

function movedTo(position: Position, { startOffset, ...progress }: SharePosition): Position {
  return { ...position, offset: startOffset, progress }
}

/** Throws a DecodeError. */
export function positionOf({ state, ...one }: GroupOffset & { readonly offset: number }): Position {
  return state === undefined ? one : movedTo(one, decodePosition(state))
}

/** Changes whenever the group moves at the source. */
export function digestOf({ offset, state }: GroupOffset): string {
  return state === undefined ? String(offset) : hash('sha256', state)
}

export function loweredTo(position: Position, end: number): Position {
  const lowered = loweredPosition(shared(position), end)
  return lowered === null ? position : movedTo(position, lowered)
}

/** Null if the group stays `here`. */
export function nextPosition(
  here: Position | undefined,
  wanted: Position,
  { mayGoBack }: { readonly mayGoBack: boolean },
): Position | null {
  if (here === undefined) return wanted
  const next = mayGoBack ? shared(wanted) : furthestOf(shared(here), shared(wanted))
  const isSame =
    next.startOffset === here.offset &&
    (here.progress === undefined || encodePosition(next).equals(encodePosition(shared(here))))
  return isSame ? null : movedTo(wanted, next)
}

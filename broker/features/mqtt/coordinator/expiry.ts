// How long a stored session outlives its connection, and whether it is one to end. Pure.

import type { SessionCondition } from '@samsa/proto/kafka/mqtt-admin'
import { neverExpires } from '@samsa/proto/mqtt/message'
import type { MemberState } from './records.ts'

/** `expiryMs` is samsa.mqtt.session.expiry.ms. It is not stored, so a change applies to all. */
export function expirySecondsOf({ expirySeconds }: MemberState, expiryMs: number): number {
  return expirySeconds === neverExpires && expiryMs >= 0 ? expiryMs / 1000 : expirySeconds
}

/** Null while it is connected. */
export function offlineMsOf({ connection, leftAtMs }: MemberState, nowMs: number): number | null {
  return connection === null ? Math.max(0, Math.floor(nowMs - leftAtMs)) : null
}

export function meets(state: MemberState, condition: SessionCondition, nowMs: number): boolean {
  const { principal = state.actor.principal, offlineMsMin = -1 } = condition
  return principal === state.actor.principal && (offlineMsOf(state, nowMs) ?? -1) >= offlineMsMin
}

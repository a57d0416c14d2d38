// Checks the identity of members, extends their sessions, and updates and removes them.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { JoinGroupEvent } from '../events.ts'
import { newMemberJoinTimeoutMs } from '../limits.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, keptProtocols, noDeadline } from './classic-member.ts'
import {
  awaitJoin,
  joinError,
  respondToJoin,
  respondToSync,
  syncError,
  unknownMemberId,
} from './responses.ts'

/**
 * Checks that the member and its static instance are known to the group. An instance id that
 * another member has taken over is fenced (KIP-345).
 */
export function validateMember(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): KafkaErrorName | null {
  if (groupInstanceId !== null) {
    const owner = group.staticMembers.get(groupInstanceId)
    if (owner === undefined) return 'UNKNOWN_MEMBER_ID'
    if (owner !== memberId) return 'FENCED_INSTANCE_ID'
  }
  return group.members.has(memberId) ? null : 'UNKNOWN_MEMBER_ID'
}

/** Call this when the member has sent a request or was answered: its session starts again. */
export function extendSession(
  step: Step,
  group: ClassicGroup,
  member: ClassicMember,
  timeoutMs: number = member.sessionTimeoutMs,
): void {
  member.deadlineMs = step.now.monotonicMs + timeoutMs
  armTimer(step, group, member.deadlineMs)
}

/**
 * A member with a waiting request needs no heartbeat; a new one still has a deadline, because
 * nothing else would remove it.
 */
export function isExpired(member: ClassicMember, nowMs: number): boolean {
  if (member.deadlineMs > nowMs) return false
  return member.isNew || (member.awaitingJoin === null && member.awaitingSync === null)
}

/**
 * Removes the member and answers its waiting requests. The caller handles the effects on the
 * rebalance.
 */
export function removeMember(step: Step, group: ClassicGroup, member: ClassicMember): void {
  respondToJoin(step, group, member, joinError(unknownMemberId, 'UNKNOWN_MEMBER_ID'))
  respondToSync(step, member, syncError('UNKNOWN_MEMBER_ID'))
  member.deadlineMs = noDeadline
  group.remove(member.memberId)
}

/** Updates the member from the request and makes it wait for the rebalance. */
export function updateMember(
  step: Step,
  group: ClassicGroup,
  member: ClassicMember,
  event: JoinGroupEvent,
): void {
  group.setProtocols(member, keptProtocols(event.request.protocols))
  member.rebalanceTimeoutMs = rebalanceTimeoutMs(event)
  member.sessionTimeoutMs = event.request.sessionTimeoutMs
  awaitJoin(step, group, member, event.token)
  if (member.isNew) extendSession(step, group, member, newMemberJoinTimeoutMs)
}

/** Version 0 has no rebalance timeout; the session timeout applies instead. */
export function rebalanceTimeoutMs({ apiVersion, request }: JoinGroupEvent): number {
  return apiVersion === 0 ? request.sessionTimeoutMs : Math.max(request.rebalanceTimeoutMs, 0)
}

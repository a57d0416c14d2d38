// Creates the responses to JoinGroup and SyncGroup, and sends all of them to waiting members, so
// that each request is answered exactly once.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { JoinGroupResponse, SyncGroupResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import type { Token } from '../token.ts'
import type { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, metadataFor, noAssignment } from './classic-member.ts'

/** Member id in responses to clients that have none, or should forget theirs. */
export const unknownMemberId = ''

export function joinError(memberId: string, error: KafkaErrorName): JoinGroupResponse {
  return {
    errorCode: errorCodes[error],
    protocolName: null,
    leader: '',
    memberId,
    members: [],
  }
}

/** The response for a member of the current generation. */
export function joinResponse(
  group: ClassicGroup,
  member: ClassicMember,
  overrides: Partial<JoinGroupResponse> = {},
): JoinGroupResponse {
  return {
    errorCode: errorCodes.NONE,
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? '',
    memberId: member.memberId,
    members: group.leaderId === member.memberId ? joinedMembers(group) : [],
    ...overrides,
  }
}

function joinedMembers(group: ClassicGroup): JoinGroupResponse['members'] {
  return Array.from(group.members.values(), (member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, group.protocolName),
  }))
}

export function syncError(error: KafkaErrorName): SyncGroupResponse {
  return { errorCode: errorCodes[error], assignment: noAssignment }
}

export function syncResponse(group: ClassicGroup, member: ClassicMember): SyncGroupResponse {
  return {
    errorCode: errorCodes.NONE,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    assignment: member.assignment,
  }
}

/** Answers the member's waiting JoinGroup; false if it has none. */
export function respondToJoin(
  step: Step,
  group: ClassicGroup,
  member: ClassicMember,
  response: JoinGroupResponse,
): boolean {
  const token = group.setAwaitingJoin(member, null)
  if (token === null) return false
  step.respond(token, response)
  return true
}

/** Answers the member's waiting SyncGroup; false if it has none. */
export function respondToSync(
  step: Step,
  member: ClassicMember,
  response: SyncGroupResponse,
): boolean {
  const token = member.awaitingSync
  if (token === null) return false
  member.awaitingSync = null
  step.respond(token, response)
  return true
}

/** Answers all waiting requests of a group that no longer exists. */
export function respondToWaiting(step: Step, group: ClassicGroup, error: KafkaErrorName): void {
  for (const member of group.members.values()) {
    respondToJoin(step, group, member, joinError(member.memberId, error))
    respondToSync(step, member, syncError(error))
  }
}

/**
 * Makes the member wait for this JoinGroup. An earlier one came over another connection, which is
 * probably dead; if it is not, its client is told to join again.
 */
export function awaitJoin(
  step: Step,
  group: ClassicGroup,
  member: ClassicMember,
  token: Token<JoinGroupResponse>,
): void {
  const before = group.setAwaitingJoin(member, token)
  if (before !== null) step.respond(before, joinError(member.memberId, 'REBALANCE_IN_PROGRESS'))
}

export function awaitSync(
  step: Step,
  member: ClassicMember,
  token: Token<SyncGroupResponse>,
): void {
  respondToSync(step, member, syncError('REBALANCE_IN_PROGRESS'))
  member.awaitingSync = token
}

// LeaveGroup for classic groups. From v3 on several members at once (KIP-345), also when an
// administrator removes members by instance id.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { LeaveGroupEvent } from '../events.ts'
import type { LeaveGroupRequest } from '../messages.ts'
import type { Step } from '../step.ts'
import type { ClassicGroup } from './classic-group.ts'
import { removeMember, validateMember } from './membership.ts'
import { completeJoinIfReady, rebalance } from './rebalance.ts'
import { unknownMemberId } from './responses.ts'

type LeavingMember = LeaveGroupRequest['members'][number]

export function leaveGroup(step: Step, { groupId, request, token }: LeaveGroupEvent): void {
  const group = step.state.classicGroup(groupId)
  const sizeBefore = group?.members.size
  const members = request.members.map((leaving) => {
    const error = group === undefined ? 'UNKNOWN_MEMBER_ID' : leave(step, group, leaving)
    const { memberId, groupInstanceId } = leaving
    return { memberId, groupInstanceId, errorCode: errorCodes[error] }
  })
  if (group !== undefined && group.state !== 'Empty') {
    // A pending member has no partitions, but the rebalance may be waiting for it.
    if (group.members.size !== sizeBefore) rebalance(step, group)
    else completeJoinIfReady(step, group)
  }
  step.respond(token, { errorCode: errorCodes.NONE, members })
}

function leave(
  step: Step,
  group: ClassicGroup,
  { memberId, groupInstanceId }: LeavingMember,
): KafkaErrorName {
  if (group.pendingMembers.delete(memberId)) return 'NONE'
  const leavingId =
    memberId === unknownMemberId && groupInstanceId !== null
      ? group.staticMembers.get(groupInstanceId)
      : memberId
  if (leavingId === undefined) return 'UNKNOWN_MEMBER_ID'
  const error = validateMember(group, leavingId, groupInstanceId)
  if (error !== null) return error
  const member = group.members.get(leavingId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  removeMember(step, group, member)
  return 'NONE'
}

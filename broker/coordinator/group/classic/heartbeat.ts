// Heartbeat for classic groups: extends a member's session, and tells it to rejoin during a
// rebalance.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { HeartbeatEvent } from '../events.ts'
import type { Step } from '../step.ts'
import { extendSession, validateMember } from './membership.ts'

export function heartbeat(step: Step, event: HeartbeatEvent): void {
  step.respond(event.token, { errorCode: errorCodes[beat(step, event)] })
}

function beat(step: Step, { groupId, request }: HeartbeatEvent): KafkaErrorName {
  const group = step.state.classicGroup(groupId)
  if (group === undefined) return 'UNKNOWN_MEMBER_ID'
  const error = validateMember(group, request.memberId, request.groupInstanceId)
  if (error !== null) return error
  if (request.generationId !== group.generationId) return 'ILLEGAL_GENERATION'
  const member = group.members.get(request.memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  extendSession(step, group, member)
  return group.state === 'PreparingRebalance' ? 'REBALANCE_IN_PROGRESS' : 'NONE'
}

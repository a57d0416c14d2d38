// LeaveGroup (key 13), versions 0-5: removes members from a classic group: one until v2, several
// from v3 on, each with its own error, static members also by instance id (KIP-345). KIP-800 reason
// (v5).
// Differs from Kafka: a member id that was assigned but never joined leaves without a rebalance.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'

const severalMembersSince = 3

export const leaveGroup: Handler<'leaveGroup'> = async (request, { groups }, context) => {
  if (context.apiVersion >= severalMembersSince) return groups.leaveGroup(request, context)
  const { groupId, memberId } = request
  const members = [{ memberId, groupInstanceId: null, reason: null }]
  const response = await groups.leaveGroup({ groupId, memberId, members }, context)
  const memberError = response.members?.[0]?.errorCode ?? errorCodes.NONE
  return { errorCode: response.errorCode === errorCodes.NONE ? memberError : response.errorCode }
}

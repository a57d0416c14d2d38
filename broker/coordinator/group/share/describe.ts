// ShareGroupDescribe for share groups (KIP-932).

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { named } from '../consumer/describe.ts'
import { undescribed } from '../kind.ts'
import type { DescribedShareGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import { notAShareGroup } from './leave.ts'

/** There is only one assignor. */
const assignorName = 'simple'

export function describeShareGroup(step: Step, groupId: string): DescribedShareGroup {
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'share') {
    const { message } = notAShareGroup(groupId, group !== undefined)
    return describeShareError(groupId, 'GROUP_ID_NOT_FOUND', message)
  }
  return {
    errorCode: errorCodes.NONE,
    groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName,
    members: Array.from(group.members.values(), (member) => ({
      memberId: member.memberId,
      rackId: member.rackId,
      memberEpoch: member.memberEpoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: member.subscribedTopics,
      assignment: named(step, member.assigned),
    })),
  }
}

export function describeShareError(
  groupId: string,
  error: KafkaErrorName,
  errorMessage = errorByName(error).text,
): DescribedShareGroup {
  return undescribed(groupId, error, errorMessage)
}

// ShareGroupDescribe and ListGroups for share groups (KIP-932).

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { toTopicPartitions } from '../consumer/partitions.ts'
import type { DescribedShareGroup, ListedGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import { notAShareGroup } from './leave.ts'
import type { ShareGroup } from './share-group.ts'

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
      assignment: {
        topicPartitions: toTopicPartitions(member.assigned).flatMap((topic) => {
          // Leaves out deleted topics, whose names are unknown.
          const topicName = step.topics.byId(topic.topicId)?.name
          return topicName === undefined ? [] : [{ ...topic, topicName }]
        }),
      },
    })),
  }
}

export function describeShareError(
  groupId: string,
  error: KafkaErrorName,
  errorMessage = errorByName(error).text,
): DescribedShareGroup {
  return {
    errorCode: errorCodes[error],
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
}

export function listedShareGroup({ groupId, state }: ShareGroup): ListedGroup {
  return { groupId, protocolType: 'share', groupState: state, groupType: 'share' }
}

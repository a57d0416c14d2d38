// ConsumerGroupDescribe for groups of the consumer protocol.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { undescribed } from '../kind.ts'
import type { DescribedConsumerGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { noPartitions, toTopicPartitions } from './partitions.ts'

/** KIP-1099. */
const memberTypes = { classic: 0, consumer: 1 } as const

export function describeConsumerGroup(step: Step, groupId: string): DescribedConsumerGroup {
  const group = step.state.groups.get(groupId)
  if (group === undefined) {
    return undescribed(groupId, 'GROUP_ID_NOT_FOUND', `Group ${groupId} not found.`)
  }
  if (group.type !== 'consumer') {
    return undescribed(groupId, 'GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
  }
  return {
    errorCode: errorCodes.NONE,
    groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: group.preferredAssignor ?? step.config.consumer.assignors[0] ?? '',
    members: Array.from(group.members.values(), (member) => describedMember(step, group, member)),
  }
}

function describedMember(
  step: Step,
  group: ConsumerGroup,
  member: ConsumerMember,
): DescribedConsumerGroup['members'][number] {
  return {
    memberId: member.memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopics],
    subscribedTopicRegex: member.subscribedRegex,
    assignment: named(step, member.assigned),
    targetAssignment: named(step, group.target(member.memberId) ?? noPartitions),
    memberType: member.classic === null ? memberTypes.consumer : memberTypes.classic,
  }
}

/** Leaves out deleted topics, whose names are unknown. */
export function named(step: Step, partitions: Parameters<typeof toTopicPartitions>[0]) {
  const topicPartitions = toTopicPartitions(partitions).flatMap((topic) => {
    const topicName = step.topics.byId(topic.topicId)?.name
    return topicName === undefined ? [] : [{ ...topic, topicName }]
  })
  return { topicPartitions }
}

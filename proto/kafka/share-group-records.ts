// The __consumer_offsets records of share groups (KIP-932), in Kafka's own format: members (10),
// group and assignment epochs (11, 12), each member's target (13) and current (14) assignment, and
// which share partitions have a state at the share coordinator (15).

import { message } from '../wire/message.ts'
import {
  array,
  bigint64,
  int8,
  int32,
  int64,
  nullable,
  string,
  tagged,
  uuid,
} from '../wire/types.ts'

const ofGroup = { groupId: string }
const ofMember = { groupId: string, memberId: string }
const keyVersions = { versions: '0', flexible: 'none' } as const
const valueVersions = { versions: '0', flexible: '0+' } as const

export const shareGroupMemberMetadataKey = message(
  { name: 'ShareGroupMemberMetadataKey', ...keyVersions },
  ofMember,
)

export const shareGroupMemberMetadataValue = message(
  { name: 'ShareGroupMemberMetadataValue', ...valueVersions },
  {
    rackId: nullable(string),
    clientId: string,
    clientHost: string,
    subscribedTopicNames: array(string),
  },
)

export const shareGroupMetadataKey = message(
  { name: 'ShareGroupMetadataKey', ...keyVersions },
  ofGroup,
)

export const shareGroupMetadataValue = message(
  { name: 'ShareGroupMetadataValue', ...valueVersions },
  {
    epoch: int32,
    // KIP-1101: changes when a subscribed topic does.
    metadataHash: bigint64,
  },
)

export const shareGroupTargetAssignmentMetadataKey = message(
  { name: 'ShareGroupTargetAssignmentMetadataKey', ...keyVersions },
  ofGroup,
)

export const shareGroupTargetAssignmentMetadataValue = message(
  { name: 'ShareGroupTargetAssignmentMetadataValue', ...valueVersions },
  {
    assignmentEpoch: int32,
    // KIP-1263.
    assignmentTimestamp: tagged(0, int64, { ignorable: true }),
  },
)

export const shareGroupTargetAssignmentMemberKey = message(
  { name: 'ShareGroupTargetAssignmentMemberKey', ...keyVersions },
  ofMember,
)

const topicPartitions = array({ topicId: uuid, partitions: array(int32) })

export const shareGroupTargetAssignmentMemberValue = message(
  { name: 'ShareGroupTargetAssignmentMemberValue', ...valueVersions },
  { topicPartitions },
)

export const shareGroupCurrentMemberAssignmentKey = message(
  { name: 'ShareGroupCurrentMemberAssignmentKey', ...keyVersions },
  ofMember,
)

export const shareGroupCurrentMemberAssignmentValue = message(
  { name: 'ShareGroupCurrentMemberAssignmentValue', ...valueVersions },
  {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    assignedPartitions: topicPartitions,
  },
)

export const shareGroupStatePartitionMetadataKey = message(
  { name: 'ShareGroupStatePartitionMetadataKey', ...keyVersions },
  ofGroup,
)

const statePartitions = array({ topicId: uuid, topicName: string, partitions: array(int32) })

export const shareGroupStatePartitionMetadataValue = message(
  { name: 'ShareGroupStatePartitionMetadataValue', ...valueVersions },
  {
    initializingTopics: statePartitions,
    initializedTopics: statePartitions,
    deletingTopics: array({ topicId: uuid, topicName: string }),
    // Samsa's own: how many partitions each topic had when the group began to use it.
    samsaFirstCounts: tagged(10_000, array({ topicId: uuid, count: int32 })),
  },
)

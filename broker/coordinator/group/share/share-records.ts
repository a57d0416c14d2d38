// Encodes and decodes the records of share groups in `__consumer_offsets`, as one union type.

import {
  encodeGroupRecordKey,
  type GroupRecordKey,
  type GroupRecordName,
} from '@samsa/proto/kafka/group-records'
import {
  shareGroupCurrentMemberAssignmentValue,
  shareGroupMemberMetadataValue,
  shareGroupMetadataValue,
  shareGroupStatePartitionMetadataValue,
  shareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMetadataValue,
} from '@samsa/proto/kafka/share-group-records'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import { assertNever } from '../../../runtime/assert.ts'
import type { KeyValueRecord } from '../../partition-writer.ts'
import { type AssignmentRecord } from '../apply-record.ts'
import { type Partitions, toPartitions, toTopicPartitions } from '../consumer/partitions.ts'
import { read, readTargetEpoch } from '../record-values.ts'
import type { StatePartitions, StateTopic } from './share-group.ts'
import type { ShareMember } from './share-member.ts'

type MemberMetadata = Pick<ShareMember, 'rackId' | 'clientId' | 'clientHost' | 'subscribedTopics'>
type CurrentAssignment = Pick<ShareMember, 'memberEpoch' | 'previousMemberEpoch' | 'assigned'>

/** `value` null removes the entry. */
export type ShareGroupRecord = { readonly groupId: string } & (
  | AssignmentRecord<MemberMetadata, Partitions, CurrentAssignment>
  | {
      readonly type: 'epoch'
      readonly value: { readonly epoch: number; readonly metadataHash: bigint } | null
    }
  | { readonly type: 'statePartitions'; readonly value: StatePartitions | null }
)

const version = 0
/** Kafka's MemberState for a member with its complete assignment; share groups have no other. */
const stableState = 0

export function encodeShareRecord(record: ShareGroupRecord): KeyValueRecord {
  return { key: encodeKey(record), value: encodeValue(record) }
}

const namesOfGroup = {
  epoch: 'shareGroupMetadata',
  targetEpoch: 'shareGroupTargetAssignmentMetadata',
  statePartitions: 'shareGroupStatePartitionMetadata',
} as const
const namesOfMember = {
  member: 'shareGroupMemberMetadata',
  target: 'shareGroupTargetAssignmentMember',
  current: 'shareGroupCurrentMemberAssignment',
} as const

function encodeKey(record: ShareGroupRecord): Buffer {
  const { groupId } = record
  if (!('memberId' in record)) return encodeGroupRecordKey(namesOfGroup[record.type], { groupId })
  return encodeGroupRecordKey(namesOfMember[record.type], { groupId, memberId: record.memberId })
}

function encodeValue({ type, value }: ShareGroupRecord): Buffer | null {
  if (value === null) return null
  switch (type) {
    case 'member': {
      const fields = { ...value, subscribedTopicNames: value.subscribedTopics }
      return encodeVersioned(shareGroupMemberMetadataValue, fields, version)
    }
    case 'epoch':
      return encodeVersioned(shareGroupMetadataValue, value, version)
    case 'targetEpoch': {
      const fields = { assignmentEpoch: value.epoch, assignmentTimestamp: value.timestampMs }
      return encodeVersioned(shareGroupTargetAssignmentMetadataValue, fields, version)
    }
    case 'target': {
      const fields = { topicPartitions: toTopicPartitions(value) }
      return encodeVersioned(shareGroupTargetAssignmentMemberValue, fields, version)
    }
    case 'current': {
      const assignedPartitions = toTopicPartitions(value.assigned)
      const fields = { ...value, state: stableState, assignedPartitions }
      return encodeVersioned(shareGroupCurrentMemberAssignmentValue, fields, version)
    }
    case 'statePartitions': {
      const { initializing, initialized, deleting, firstCounts } = value
      const fields = {
        initializingTopics: toStateTopics(initializing),
        initializedTopics: toStateTopics(initialized),
        deletingTopics: Array.from(deleting, ([topicId, topicName]) => ({ topicId, topicName })),
        samsaFirstCounts: Array.from(firstCounts, ([topicId, count]) => ({ topicId, count })),
      }
      return encodeVersioned(shareGroupStatePartitionMetadataValue, fields, version)
    }
    default:
      return assertNever(type)
  }
}

function toStateTopics(topics: ReadonlyMap<string, StateTopic>) {
  return Array.from(topics, ([topicId, { name, partitions }]) => ({
    topicId,
    topicName: name,
    partitions: [...partitions].sort((a, b) => a - b),
  }))
}

type ShareRecordName = Extract<GroupRecordName, `share${string}`>
export type ShareRecordKey = Extract<GroupRecordKey, { type: ShareRecordName }>

export function isShareKey(key: GroupRecordKey): key is ShareRecordKey {
  return key.type.startsWith('share')
}

/** Throws DecodeError for a damaged value and for an unknown version. */
export function decodeShareRecord(key: ShareRecordKey, bytes: Buffer | null): ShareGroupRecord {
  const { groupId } = key
  switch (key.type) {
    case 'shareGroupMemberMetadata': {
      const value = read(shareGroupMemberMetadataValue, bytes)
      const member =
        value === null
          ? null
          : { ...value, subscribedTopics: value.subscribedTopicNames.toSorted() }
      return { type: 'member', groupId, memberId: key.memberId, value: member }
    }
    case 'shareGroupMetadata':
      return { type: 'epoch', groupId, value: read(shareGroupMetadataValue, bytes) }
    case 'shareGroupTargetAssignmentMetadata': {
      const value = readTargetEpoch(shareGroupTargetAssignmentMetadataValue, bytes)
      return { type: 'targetEpoch', groupId, value }
    }
    case 'shareGroupTargetAssignmentMember': {
      const value = read(shareGroupTargetAssignmentMemberValue, bytes)
      const target = value === null ? null : toPartitions(value.topicPartitions)
      return { type: 'target', groupId, memberId: key.memberId, value: target }
    }
    case 'shareGroupCurrentMemberAssignment': {
      const value = read(shareGroupCurrentMemberAssignmentValue, bytes)
      const current =
        value === null ? null : { ...value, assigned: toPartitions(value.assignedPartitions) }
      return { type: 'current', groupId, memberId: key.memberId, value: current }
    }
    case 'shareGroupStatePartitionMetadata':
      return { type: 'statePartitions', groupId, value: readStatePartitions(bytes) }
    default:
      return assertNever(key)
  }
}

function readStatePartitions(bytes: Buffer | null): StatePartitions | null {
  const value = read(shareGroupStatePartitionMetadataValue, bytes)
  if (value === null) return null
  return {
    initializing: fromStateTopics(value.initializingTopics),
    initialized: fromStateTopics(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
    firstCounts: new Map(value.samsaFirstCounts.map(({ topicId, count }) => [topicId, count])),
  }
}

function fromStateTopics(
  topics: readonly {
    readonly topicId: string
    readonly topicName: string
    readonly partitions: readonly number[]
  }[],
): ReadonlyMap<string, StateTopic> {
  return new Map(
    topics.map(({ topicId, topicName: name, partitions }) => [
      topicId,
      { name, partitions: new Set(partitions) },
    ]),
  )
}

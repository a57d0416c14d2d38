// The __consumer_offsets records of classic groups and offset commits, and the keys of all record
// types, in Kafka's own format, so that each can read the other's. A key starts with an int16
// record type, a value with the version of its schema (KIP-915: later ones only add tagged fields).

import { type Decoded, type Encodable, message } from '../wire/message.ts'
import { Reader } from '../wire/reader.ts'
import {
  array,
  bytes,
  exactInt64,
  field,
  int32,
  int64,
  nullable,
  string,
  tagged,
  uuid,
} from '../wire/types.ts'
import { Writer } from '../wire/writer.ts'
import {
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupMemberMetadataKey,
  consumerGroupMetadataKey,
  consumerGroupPartitionMetadataKey,
  consumerGroupRegularExpressionKey,
  consumerGroupTargetAssignmentMemberKey,
  consumerGroupTargetAssignmentMetadataKey,
} from './consumer-group-records.ts'
import {
  shareGroupCurrentMemberAssignmentKey,
  shareGroupMemberMetadataKey,
  shareGroupMetadataKey,
  shareGroupStatePartitionMetadataKey,
  shareGroupTargetAssignmentMemberKey,
  shareGroupTargetAssignmentMetadataKey,
} from './share-group-records.ts'
import {
  streamsGroupCurrentMemberAssignmentKey,
  streamsGroupMemberMetadataKey,
  streamsGroupMetadataKey,
  streamsGroupTargetAssignmentMemberKey,
  streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTopologyKey,
} from './streams-group-records.ts'

const keyBytesGuess = 128

export const offsetCommitKey = message(
  { name: 'OffsetCommitKey', versions: '0', flexible: 'none' },
  {
    group: string,
    topic: string,
    partition: int32,
  },
)

const offsetCommitValueIsIn = {
  name: 'OffsetCommitValue',
  versions: '0-4',
  flexible: '4+',
} as const

const offsetCommitValueFields = {
  offset: exactInt64,
  leaderEpoch: field(int32, { since: 3, default: -1, ignorable: true }),
  metadata: string,
  commitTimestamp: int64,
  expireTimestamp: field(int64, { since: 1, until: 1, default: -1, ignorable: true }),
  topicId: tagged(0, uuid, { since: 4, ignorable: true }),
} as const

export const offsetCommitValue = message(offsetCommitValueIsIn, offsetCommitValueFields)

/** Has a tagged field of Samsa's, with a tag far from Kafka's; other readers skip it. */
export const ownOffsetCommitValue = message(offsetCommitValueIsIn, {
  ...offsetCommitValueFields,
  // An offset above 2^53; `offset` then has the nearest value that nodes of any version can read.
  exactOffset: tagged(10_000, exactInt64, { since: 4, default: -1 }),
})

export const groupMetadataKey = message(
  { name: 'GroupMetadataKey', versions: '0', flexible: 'none' },
  {
    group: string,
  },
)

export const groupMetadataValue = message(
  { name: 'GroupMetadataValue', versions: '0-4', flexible: '4+' },
  {
    protocolType: string,
    generation: int32,
    protocol: nullable(string),
    leader: nullable(string),
    currentStateTimestamp: field(int64, { since: 2, default: -1, ignorable: true }),
    members: array({
      memberId: string,
      groupInstanceId: field(nullable(string), { since: 3, default: null, ignorable: true }),
      clientId: string,
      clientHost: string,
      rebalanceTimeout: field(int32, { since: 1, default: -1, ignorable: true }),
      sessionTimeout: int32,
      subscription: bytes,
      assignment: bytes,
    }),
  },
)

/** The record type: the int16 before a key. Type 0 is an offset commit from before Kafka 0.9. */
const recordTypes = {
  legacyOffsetCommit: 0,
  offsetCommit: 1,
  groupMetadata: 2,
  consumerGroupMetadata: 3,
  consumerGroupPartitionMetadata: 4,
  consumerGroupMemberMetadata: 5,
  consumerGroupTargetAssignmentMetadata: 6,
  consumerGroupTargetAssignmentMember: 7,
  consumerGroupCurrentMemberAssignment: 8,
  shareGroupMemberMetadata: 10,
  shareGroupMetadata: 11,
  shareGroupTargetAssignmentMetadata: 12,
  shareGroupTargetAssignmentMember: 13,
  shareGroupCurrentMemberAssignment: 14,
  shareGroupStatePartitionMetadata: 15,
  consumerGroupRegularExpression: 16,
  streamsGroupMetadata: 17,
  streamsGroupMemberMetadata: 19,
  streamsGroupTargetAssignmentMetadata: 20,
  streamsGroupTargetAssignmentMember: 21,
  streamsGroupCurrentMemberAssignment: 22,
  streamsGroupTopology: 23,
} as const

const keyVersion = 0

const keys = {
  offsetCommit: offsetCommitKey,
  groupMetadata: groupMetadataKey,
  consumerGroupMetadata: consumerGroupMetadataKey,
  consumerGroupPartitionMetadata: consumerGroupPartitionMetadataKey,
  consumerGroupMemberMetadata: consumerGroupMemberMetadataKey,
  consumerGroupTargetAssignmentMetadata: consumerGroupTargetAssignmentMetadataKey,
  consumerGroupTargetAssignmentMember: consumerGroupTargetAssignmentMemberKey,
  consumerGroupCurrentMemberAssignment: consumerGroupCurrentMemberAssignmentKey,
  shareGroupMemberMetadata: shareGroupMemberMetadataKey,
  shareGroupMetadata: shareGroupMetadataKey,
  shareGroupTargetAssignmentMetadata: shareGroupTargetAssignmentMetadataKey,
  shareGroupTargetAssignmentMember: shareGroupTargetAssignmentMemberKey,
  shareGroupCurrentMemberAssignment: shareGroupCurrentMemberAssignmentKey,
  shareGroupStatePartitionMetadata: shareGroupStatePartitionMetadataKey,
  consumerGroupRegularExpression: consumerGroupRegularExpressionKey,
  streamsGroupMetadata: streamsGroupMetadataKey,
  streamsGroupMemberMetadata: streamsGroupMemberMetadataKey,
  streamsGroupTargetAssignmentMetadata: streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTargetAssignmentMember: streamsGroupTargetAssignmentMemberKey,
  streamsGroupCurrentMemberAssignment: streamsGroupCurrentMemberAssignmentKey,
  streamsGroupTopology: streamsGroupTopologyKey,
} as const

export type GroupRecordName = keyof typeof keys
export type GroupRecordKeyOf<N extends GroupRecordName> = Decoded<(typeof keys)[N]>

export type GroupRecordKey =
  | { [N in GroupRecordName]: { readonly type: N } & GroupRecordKeyOf<N> }[GroupRecordName]
  | { readonly type: 'unknown'; readonly recordType: number }

const namesByType = new Map<number, GroupRecordName>([
  [recordTypes.legacyOffsetCommit, 'offsetCommit'],
  ...(Object.keys(keys) as GroupRecordName[]).map((name) => [recordTypes[name], name] as const),
])

export function encodeGroupRecordKey<N extends GroupRecordName>(
  name: N,
  key: Encodable<(typeof keys)[N]>,
): Buffer {
  const writer = new Writer(keyBytesGuess)
  writer.int16(recordTypes[name])
  keys[name].encode(writer, key as never, keyVersion)
  return writer.toBuffer()
}

/** Reads any key. Records of unknown types must be kept and skipped. */
export function decodeGroupRecordKey(key: Buffer): GroupRecordKey {
  const reader = new Reader(key)
  const recordType = reader.int16()
  const type = namesByType.get(recordType)
  if (type === undefined) return { type: 'unknown', recordType }
  return { type, ...keys[type].decode(reader, keyVersion) } as GroupRecordKey
}

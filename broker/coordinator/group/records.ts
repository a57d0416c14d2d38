// The records of classic groups and their commits in `__consumer_offsets`, in the versions that
// Apache Kafka 4.3.1 writes.

import {
  decodeGroupRecordKey,
  encodeGroupRecordKey,
  type GroupRecordKey,
  groupMetadataValue,
  ownOffsetCommitValue,
} from '@samsa/proto/kafka/group-records'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import { DecodeError } from '@samsa/proto/wire/errors'
import { saturated } from '@samsa/proto/wire/int64'
import type { Decoded, Encodable, Message } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import type { KeyValueRecord } from '../partition-writer.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import { type ClassicMember, metadataFor } from './classic/classic-member.ts'
import type { CommittedOffset, OffsetKey } from './offsets/offset-store.ts'

/** Only version 1 has an expiry time; it lacks the leader epoch and topic id of version 4. */
const offsetValueVersionWithExpiry = 1
const offsetValueVersion = 4
const groupValueVersion = 3

export type GroupMetadata = Decoded<typeof groupMetadataValue>

export type ClassicRecord =
  | {
      readonly type: 'offset'
      readonly groupId: string
      readonly key: OffsetKey
      /** null removes the offset. */
      readonly value: CommittedOffset | null
    }
  /** `metadata` null removes the group. */
  | { readonly type: 'group'; readonly groupId: string; readonly metadata: GroupMetadata | null }

export function offsetRecord(
  groupId: string,
  key: OffsetKey,
  committed: CommittedOffset,
): KeyValueRecord {
  const { offset } = committed
  // An offset above 2^53 needs a field of version 4, so its own expiry time is not stored.
  const isPlain = typeof offset === 'number'
  const expires = committed.expireTimestampMs !== -1 && isPlain
  const version = expires ? offsetValueVersionWithExpiry : offsetValueVersion
  const value = {
    offset: isPlain ? offset : saturated(offset),
    exactOffset: isPlain ? -1 : offset,
    leaderEpoch: committed.leaderEpoch,
    metadata: committed.metadata,
    commitTimestamp: committed.commitTimestampMs,
    expireTimestamp: committed.expireTimestampMs,
    topicId: committed.topicId,
  }
  return {
    key: offsetKey(groupId, key),
    value: encodeVersioned(ownOffsetCommitValue, value, version),
  }
}

export function offsetTombstone(groupId: string, key: OffsetKey): KeyValueRecord {
  return { key: offsetKey(groupId, key), value: null }
}

function offsetKey(groupId: string, { topic, partition }: OffsetKey): Buffer {
  return encodeGroupRecordKey('offsetCommit', { group: groupId, topic, partition })
}

/** The record of the group with these assignments. */
export function groupRecord(
  group: ClassicGroup,
  assignmentOf: (member: ClassicMember) => Buffer,
): KeyValueRecord {
  const value: Encodable<typeof groupMetadataValue> = {
    protocolType: group.protocolType ?? '',
    generation: group.generationId,
    protocol: group.protocolName ?? group.lastProtocolName,
    leader: group.needsRebalance ? null : group.leaderId,
    currentStateTimestamp: group.stateTimestampMs ?? -1,
    members: Array.from(group.members.values(), (member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: metadataFor(member, group.protocolName),
      assignment: assignmentOf(member),
    })),
  }
  return {
    key: encodeGroupRecordKey('groupMetadata', { group: group.groupId }),
    value: encodeVersioned(groupMetadataValue, value, groupValueVersion),
  }
}

export function groupTombstone(groupId: string): KeyValueRecord {
  return { key: encodeGroupRecordKey('groupMetadata', { group: groupId }), value: null }
}

/** Null for records of other kinds. Throws DecodeError for a damaged one. */
export function readClassicRecord(key: GroupRecordKey, bytes: Buffer | null): ClassicRecord | null {
  switch (key.type) {
    case 'offsetCommit': {
      const value = bytes === null ? null : committedOffset(bytes)
      return {
        type: 'offset',
        groupId: key.group,
        key: { topic: key.topic, partition: key.partition },
        value,
      }
    }
    case 'groupMetadata': {
      const metadata = bytes === null ? null : decodeVersioned(groupMetadataValue, bytes)
      return { type: 'group', groupId: key.group, metadata }
    }
    default:
      return null
  }
}

/** The group of an unreadable record; null if its key is unreadable or of an unknown type. */
export function groupOfRecord({ key }: KeyValueRecord): string | null {
  try {
    const decoded = decodeGroupRecordKey(key)
    if (decoded.type === 'unknown') return null
    return 'group' in decoded ? decoded.group : decoded.groupId
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}

function committedOffset(bytes: Buffer): CommittedOffset {
  const value = decodeVersioned(ownOffsetCommitValue, bytes)
  return {
    offset: value.exactOffset === -1 ? value.offset : value.exactOffset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp,
    topicId: value.topicId,
  }
}

function decodeVersioned<Out, In>(schema: Message<Out, In>, bytes: Buffer): Out {
  const reader = new Reader(bytes)
  const version = reader.int16()
  if (version < schema.versions.min || version > schema.versions.max) {
    throw new DecodeError(`${schema.name} of unknown version ${version}`, 0)
  }
  return schema.decode(reader, version)
}

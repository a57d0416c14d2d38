// Implements GroupKind for groups of the classic protocol.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { type GroupKind, type MemoryRules, sinceCommit } from '../kind.ts'
import { baseBytes, namesBytes, totalBytes } from '../member-sizes.ts'
import type { DescribedGroup, OffsetCommitRequest } from '../messages.ts'
import { protocolTypeBytes } from '../offsets/offset-sizes.ts'
import { groupTombstone } from '../records.ts'
import type { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, protocolsBytes } from './classic-member.ts'
import { describeGroup, describeGroupError, listedGroup } from './describe.ts'
import { onGroupLoaded } from './load.ts'
import { extendSession, validateMember } from './membership.ts'
import { onAbandoned, onTimeout } from './timeouts.ts'

/** Estimates the memory of a classic group. */
const classicMemory: MemoryRules<ClassicGroup> = {
  membersBytes: ({ members, pendingMembers }) =>
    totalBytes(members, memberBytes) + namesBytes(pendingMembers.keys()),
  keptBytes: ({ protocolType }) => protocolTypeBytes(protocolType),
  replacedProtocolsBytes(group, { memberId, groupInstanceId }) {
    const member = group.memberOfRequest(memberId, groupInstanceId)
    return member === undefined ? null : protocolsBytes(member.protocols)
  },
}

export const classicKind: GroupKind<ClassicGroup, DescribedGroup> = {
  listed: listedGroup,
  describe: {
    respond: (step, event) => describeGroup(step.state, event),
    refuse: describeGroupError,
    waitsForWrite: false,
  },
  memory: classicMemory,
  onLoaded: onGroupLoaded,
  onRestored(step, group) {
    // The group is back after a failed write; its timer may have fired while it was gone.
    group.timerAtMs = step.now.monotonicMs
    step.schedule(group.groupId, step.now.monotonicMs)
  },
  onTimeout,
  onAbandoned,
  tombstones: ({ persisted, groupId }) => (persisted ? [groupTombstone(groupId)] : []),
  offsets: {
    validateCommit: (_, group, { request }) => validateCommit(group, request),
    onCommit(step, group, { memberId }) {
      const member = group.members.get(memberId)
      if (member !== undefined) extendSession(step, group, member)
    },
    validateTransactional(_, group, { memberId, groupInstanceId, generationId }) {
      const error = validateMember(group, memberId, groupInstanceId)
      if (error !== null) return error
      // Also accepted while waiting for the assignment, because REBALANCE_IN_PROGRESS is fatal for
      // producers.
      return generationId === group.generationId ? null : 'ILLEGAL_GENERATION'
    },
    validateFetch: () => null,
    /** Subscribed topics are only known for groups with the protocol type `consumer`. */
    validateDelete: ({ state, usesConsumerProtocol }) =>
      state !== 'Empty' && !usesConsumerProtocol ? 'NON_EMPTY_GROUP' : null,
    retentionStart(group, { lastingProtocols }) {
      if (group.protocolType === null) return sinceCommit
      const protocol = group.protocolName ?? group.lastProtocolName
      if (protocol !== null && lastingProtocols.has(protocol)) return null
      if (group.state === 'Empty') {
        const emptySinceMs = group.stateTimestampMs
        // Up to format 9 a stored empty group does not tell whose it is. Its offsets stay if the
        // clients of a lasting protocol are served here, unless they have leader epochs: those
        // clients know none.
        const mayLast = protocol === null && [...lastingProtocols.values()].includes(true)
        return ({ commitTimestampMs, leaderEpoch }) =>
          mayLast && leaderEpoch < 0 ? Infinity : (emptySinceMs ?? commitTimestampMs)
      }
      const knowsItsTopics = group.usesConsumerProtocol && group.subscribedTopics !== null
      return group.state === 'Stable' && knowsItsTopics ? sinceCommit : null
    },
    mayExpire: ({ pendingMembers }) => pendingMembers.size === 0,
  },
}

function validateCommit(
  group: ClassicGroup,
  { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId }: OffsetCommitRequest,
): KafkaErrorName | null {
  if (generationId < 0 && group.state === 'Empty') return null
  if (generationId >= 0 || memberId !== '' || groupInstanceId !== null) {
    const error = validateMember(group, memberId, groupInstanceId)
    if (error !== null) return error
    if (generationId !== group.generationId) return 'ILLEGAL_GENERATION'
  } else if (group.state !== 'Empty') {
    return 'UNKNOWN_MEMBER_ID'
  }
  // The member has joined this generation, but has no assignment yet.
  return group.state === 'CompletingRebalance' ? 'REBALANCE_IN_PROGRESS' : null
}

function memberBytes(member: ClassicMember): number {
  const { protocols, assignment, groupInstanceId } = member
  const bytes = baseBytes(member) + (groupInstanceId?.length ?? 0)
  return bytes + protocolsBytes(protocols) + assignment.length
}

// Estimates the memory of a classic group.

import type { MemoryRules } from '../kind.ts'
import { baseBytes, namesBytes, totalBytes } from '../member-sizes.ts'
import { protocolTypeBytes } from '../offsets/offset-sizes.ts'
import type { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, protocolsBytes } from './classic-member.ts'

export const classicMemory: MemoryRules<ClassicGroup> = {
  membersBytes: ({ members, pendingMembers }) =>
    totalBytes(members, memberBytes) + namesBytes(pendingMembers.keys()),
  keptBytes: ({ protocolType }) => protocolTypeBytes(protocolType),
  replacedProtocolsBytes(group, { memberId, groupInstanceId }) {
    const member = group.memberOfRequest(memberId, groupInstanceId)
    return member === undefined ? null : protocolsBytes(member.protocols)
  },
}

function memberBytes(member: ClassicMember): number {
  const { protocols, assignment, groupInstanceId } = member
  const bytes = baseBytes(member) + (groupInstanceId?.length ?? 0)
  return bytes + protocolsBytes(protocols) + assignment.length
}

// Estimates the memory that the members of all groups of one coordinator use, and by how much a
// JoinGroup makes it grow. Each kind of group counts its own members.

import { MemoryBudget, type MemoryBudgetOptions } from '../../runtime/memory-budget.ts'
import { protocolsBytes } from './classic/classic-member.ts'
import type { JoinGroupEvent } from './events.ts'
import type { Group } from './group.ts'
import { kindOf } from './kinds.ts'
import { membersBytesMax } from './limits.ts'
import { memberOverheadBytes, namesBytes } from './member-sizes.ts'

export class MemberMemory extends MemoryBudget {
  constructor(
    groups: () => Iterable<Group>,
    bytesMax = membersBytesMax,
    onFull?: MemoryBudgetOptions['onFull'],
  ) {
    super({ count: () => countMembersBytes(groups()), bytesMax, onFull })
  }
}

function countMembersBytes(groups: Iterable<Group>): number {
  let bytes = 0
  for (const group of groups) bytes += kindOf(group).memory.membersBytes(group)
  return bytes
}

/** By how much a JoinGroup may make its group grow. */
export function joinGrowth(
  group: Group | undefined,
  { request, clientId }: JoinGroupEvent,
): number {
  const bytes = protocolsBytes(request.protocols)
  const replaced = group && kindOf(group).memory.replacedProtocolsBytes?.(group, request)
  if (typeof replaced === 'number') return bytes - replaced
  // Counted twice, because the member id contains the client id or the instance id.
  return memberOverheadBytes + bytes + 2 * namesBytes([clientId, request.groupInstanceId])
}

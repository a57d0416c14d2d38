// Estimates the memory of a share group's members, and by how much a heartbeat makes it grow.

import type { MemoryRules } from '../kind.ts'
import { baseBytes, namesBytes, subscriberGrowth, totalBytes } from '../member-sizes.ts'
import type { ShareGroup } from './share-group.ts'
import type { ShareMember } from './share-member.ts'

export const shareMemory: MemoryRules<ShareGroup> = {
  membersBytes: ({ members }) => totalBytes(members, memberBytes),
}

export function heartbeatGrowth(group: ShareGroup, updated: ShareMember): number {
  return subscriberGrowth(
    { before: group.members.get(updated.memberId), updated },
    bytesBesidesTopics,
  )
}

function memberBytes(member: ShareMember): number {
  return bytesBesidesTopics(member) + namesBytes(member.subscribedTopics)
}

function bytesBesidesTopics(member: ShareMember): number {
  return baseBytes(member) + (member.rackId?.length ?? 0)
}

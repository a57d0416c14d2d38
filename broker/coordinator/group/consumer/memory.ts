// Estimates the memory of a consumer group's members, and by how much a heartbeat makes it grow.

import { protocolsBytes } from '../classic/classic-member.ts'
import type { MemoryRules } from '../kind.ts'
import { baseBytes, namesBytes, subscriberGrowth, totalBytes } from '../member-sizes.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'

export const consumerMemory: MemoryRules<ConsumerGroup> = {
  membersBytes: ({ members }) => totalBytes(members, memberBytes),
  replacedProtocolsBytes(group, { memberId, groupInstanceId }) {
    const member = group.members.get(group.effectiveMemberId(memberId, groupInstanceId))
    return member === undefined ? null : protocolsBytes(member.classic?.protocols ?? [])
  },
}

export function heartbeatGrowth(group: ConsumerGroup, updated: ConsumerMember): number {
  return subscriberGrowth(
    { before: group.members.get(updated.memberId), updated },
    bytesBesidesTopics,
  )
}

function memberBytes(member: ConsumerMember): number {
  return bytesBesidesTopics(member) + namesBytes(member.subscribedTopics)
}

function bytesBesidesTopics(member: ConsumerMember): number {
  const { rackId, instanceId, subscribedRegex, classic } = member
  const bytes = baseBytes(member) + (rackId?.length ?? 0) + (instanceId?.length ?? 0)
  return bytes + subscribedRegex.length + (classic === null ? 0 : protocolsBytes(classic.protocols))
}

// Estimates the memory that the members of all groups of one coordinator use, and by how much a
// request makes it grow.

import { MemoryBudget, type MemoryBudgetOptions } from '../../memory-budget.ts'
import { type ClassicMember, protocolsBytes } from './classic/classic-member.ts'
import type { ConsumerMember } from './consumer/consumer-member.ts'
import type { JoinGroupEvent } from './events.ts'
import { membersBytesMax } from './limits.ts'
import type { Group } from './shard-state.ts'
import type { ShareMember } from './share/share-member.ts'
import type { StreamsMember } from './streams/streams-member.ts'
import type { Topology } from './streams/topology.ts'

type Member = ClassicMember | ConsumerMember | ShareMember | StreamsMember

/** Rough sizes of a member's objects, and of a string in a list besides its characters. */
const memberOverheadBytes = 1024
const nameOverheadBytes = 32

export class MemberMemory extends MemoryBudget {
  readonly #topologyBytes = new WeakMap<Topology, number>()

  constructor(
    groups: () => Iterable<Group>,
    bytesMax = membersBytesMax,
    onFull?: MemoryBudgetOptions['onFull'],
  ) {
    super({ count: () => this.#count(groups()), bytesMax, onFull })
  }

  topologyBytes(topology: Topology): number {
    const bytes = this.#topologyBytes.get(topology) ?? JSON.stringify(topology).length
    this.#topologyBytes.set(topology, bytes)
    return bytes
  }

  #count(groups: Iterable<Group>): number {
    let bytes = 0
    for (const group of groups) bytes += this.#groupBytes(group)
    return bytes
  }

  #groupBytes(group: Group): number {
    let bytes = 0
    for (const member of group.members.values()) bytes += memberBytes(member)
    if (group.type === 'classic') bytes += namesBytes(group.pendingMembers.keys())
    if (group.type === 'streams' && group.topology !== null) {
      bytes += this.topologyBytes(group.topology)
    }
    return bytes
  }
}

/** By how much a heartbeat makes its group grow. */
export function heartbeatGrowth(group: Group, told: Exclude<Member, ClassicMember>): number {
  const before = group.members.get(told.memberId)
  if (before === undefined) return memberBytes(told)
  // Most heartbeats do not change the subscribed topics, so skip counting that long list.
  if ('subscribedTopics' in told && 'subscribedTopics' in before) {
    const isSame = told.subscribedTopics === before.subscribedTopics
    if (isSame) return bytesBesidesTopics(told) - bytesBesidesTopics(before)
  }
  return memberBytes(told) - memberBytes(before)
}

/** By how much a JoinGroup may make its group grow. */
export function joinGrowth(
  group: Group | undefined,
  { request, clientId }: JoinGroupEvent,
): number {
  const { memberId, groupInstanceId, protocols } = request
  const bytes = protocolsBytes(protocols)
  if (group?.type === 'classic') {
    const member = group.memberBehind(memberId, groupInstanceId)
    if (member !== undefined) return bytes - protocolsBytes(member.protocols)
  } else if (group?.type === 'consumer') {
    const member = group.members.get(group.placeOf(memberId, groupInstanceId))
    if (member !== undefined) return bytes - protocolsBytes(member.classic?.protocols ?? [])
  }
  // Counted twice, because the member id contains the client id or the instance id.
  return memberOverheadBytes + bytes + 2 * namesBytes([clientId, groupInstanceId])
}

function memberBytes(member: Member): number {
  const topicsBytes = 'subscribedTopics' in member ? namesBytes(member.subscribedTopics) : 0
  return bytesBesidesTopics(member) + topicsBytes
}

function bytesBesidesTopics(member: Member): number {
  let bytes = memberOverheadBytes + member.memberId.length + member.clientId.length
  if ('protocols' in member) {
    bytes += protocolsBytes(member.protocols) + member.assignment.length
    return bytes + (member.groupInstanceId?.length ?? 0)
  }
  bytes += member.rackId?.length ?? 0
  if ('instanceId' in member) bytes += member.instanceId?.length ?? 0
  if ('classic' in member) {
    bytes += member.subscribedRegex.length
    if (member.classic !== null) bytes += protocolsBytes(member.classic.protocols)
  } else if ('clientTags' in member) {
    bytes += member.processId.length + (member.userEndpoint?.host.length ?? 0)
    bytes += namesBytes(member.clientTags.keys()) + namesBytes(member.clientTags.values())
  }
  return bytes
}

function namesBytes(names: Iterable<string | null>): number {
  let bytes = 0
  for (const name of names) bytes += nameOverheadBytes + (name?.length ?? 0)
  return bytes
}

// Members of the classic protocol in a group of the consumer protocol, while consumers are upgraded
// from one to the other (KIP-848). Handles their JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
// Their generation is the member epoch; the coordinator assigns partitions, and there is no leader.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { attempt } from '../attempt.ts'
import type { Changes } from '../changes.ts'
import { keptProtocols, noDeadline, protocolsBytes } from '../classic/classic-member.ts'
import { memberIdRequiredSince } from '../classic/join.ts'
import { rebalanceTimeoutMs } from '../classic/membership.ts'
import { joinError, syncError, unknownMemberId } from '../classic/responses.ts'
import { extendSession } from '../deadlines.ts'
import type { HeartbeatEvent, JoinGroupEvent, LeaveGroupEvent, SyncGroupEvent } from '../events.ts'
import { identifierBytesMax, memberProtocolsBytesMax, membersPerGroupMax } from '../limits.ts'
import { deadlinesOf } from '../member-deadlines.ts'
import type { JoinGroupResponse, LeaveGroupResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, newMember, sameNames, sortedTopics } from './consumer-member.ts'
import { type ClassicSubscription, readSubscription, writeAssignment } from './consumer-protocol.ts'
import { startJoinDeadline, startSyncDeadline } from './deadlines.ts'
import { allowsDowngrade, downgradeGroup } from './downgrade.ts'
import { storeMember } from './heartbeat.ts'
import { replaceStaticMember, staticMember, unknownMember } from './identify.ts'
import { removeMembers } from './leave.ts'
import { reconcileMember } from './reconcile-member.ts'
import { refreshRegexes } from './regex.ts'
import { refreshEpoch, refreshTarget } from './subscription.ts'

const consumerProtocol = 'consumer'

export function joinClassically(step: Step, group: ConsumerGroup, event: JoinGroupEvent): void {
  const { request } = event
  attempt(
    step,
    event,
    (error) => joinError(request.memberId, error),
    (changes) => join(step, changes, group, event),
  )
}

function join(
  step: Step,
  changes: Changes,
  group: ConsumerGroup,
  event: JoinGroupEvent,
): JoinGroupResponse {
  const { request, apiVersion, clientId, clientHost, uuid } = event
  const isUnknown = request.memberId === unknownMemberId
  const memberId = isUnknown ? `${request.groupInstanceId ?? clientId}-${uuid}` : request.memberId
  const subscription = checkJoin(step, group, event, memberId)
  if (isUnknown && request.groupInstanceId === null && apiVersion >= memberIdRequiredSince) {
    return joinError(memberId, 'MEMBER_ID_REQUIRED')
  }
  const replaced =
    request.groupInstanceId === null ? undefined : group.staticMember(request.groupInstanceId)
  const isDowngrade = replaced !== undefined && downgradesBy(step, group, replaced)
  const before = memberForJoin(changes, group, event, memberId)
  const after: ConsumerMember = {
    ...before,
    instanceId: request.groupInstanceId ?? before.instanceId,
    rackId: subscription.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs(event),
    subscribedTopics: sortedTopics(subscription.topics),
    subscribedRegex: '',
    clientId,
    clientHost,
    classic: {
      sessionTimeoutMs: request.sessionTimeoutMs,
      protocols: keptProtocols(request.protocols),
    },
  }
  const regexChange = storeMember(changes, group, { before, after })
  const changed =
    !sameNames(before.subscribedTopics, after.subscribedTopics) || regexChange !== 'none'
  refreshRegexes(step, group, event)
  refreshEpoch(step, changes, { group, must: changed })
  if (!isDowngrade) refreshTarget(step, changes, group)
  const member = reconcileMember(step, changes, {
    group,
    member: group.members.get(memberId) ?? after,
    subscriptionChanged: changed,
    owned: subscription.owned,
  })
  if (isDowngrade) {
    downgradeGroup(step, changes, {
      group,
      leaving: new Set(),
      // Without a rebalance, members that still wait for their targets are not told to rejoin.
      rebalances: changed || group.state !== 'Stable',
    })
  } else {
    extendSession(step, group, member)
    startSyncDeadline(step, group, member)
  }
  return {
    errorCode: errorCodes.NONE,
    memberId,
    generationId: member.memberEpoch,
    protocolType: consumerProtocol,
    protocolName: request.protocols[0]?.name ?? null,
    leader: '',
    members: [],
  }
}

function checkJoin(
  step: Step,
  group: ConsumerGroup,
  { request }: JoinGroupEvent,
  memberId: string,
): ClassicSubscription {
  if (Buffer.byteLength(memberId) > identifierBytesMax) {
    throw new BrokerError('INVALID_REQUEST', 'The member id is too long.')
  }
  if (protocolsBytes(request.protocols) > memberProtocolsBytesMax) {
    throw new BrokerError('MESSAGE_TOO_LARGE', 'The protocols are larger than could be stored.')
  }
  const sizeMax = Math.min(step.config.consumer.maxSize, membersPerGroupMax)
  const memberKey = group.effectiveMemberId(memberId, request.groupInstanceId)
  if (group.members.size >= sizeMax && !group.members.has(memberKey)) {
    throw new BrokerError('GROUP_MAX_SIZE_REACHED', 'The consumer group is full.')
  }
  const [first] = request.protocols
  const supports =
    request.protocolType === consumerProtocol &&
    request.protocols.some(
      ({ name }) => (group.classicProtocols.get(name) ?? 0) === group.classicCount,
    )
  const subscription =
    supports && first !== undefined ? readSubscription(first.metadata, step.topics) : null
  if (subscription === null) {
    const message = `Member ${memberId}'s protocols are not supported.`
    throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL', message)
  }
  return subscription
}

/**
 * Whether replacing this static member downgrades the group: it is the last member of the consumer
 * protocol, and the configuration allows a downgrade.
 */
function downgradesBy(step: Step, group: ConsumerGroup, replaced: ConsumerMember): boolean {
  return (
    replaced.classic === null &&
    group.classicCount === group.members.size - 1 &&
    allowsDowngrade(step, group.members.size)
  )
}

function memberForJoin(
  changes: Changes,
  group: ConsumerGroup,
  { request }: JoinGroupEvent,
  memberId: string,
): ConsumerMember {
  const { groupInstanceId } = request
  if (groupInstanceId === null) return group.members.get(memberId) ?? newMember(memberId)
  if (request.memberId !== unknownMemberId) {
    return staticMember(group, { instanceId: groupInstanceId, memberId })
  }
  const existing = group.staticMember(groupInstanceId)
  return existing === undefined
    ? newMember(memberId)
    : replaceStaticMember(changes, group, { existing, memberId })
}

/** The member of a request of the classic protocol; refuses members that use the other protocol. */
function classicMember(
  group: ConsumerGroup,
  {
    memberId,
    groupInstanceId,
    generationId,
  }: { memberId: string; groupInstanceId: string | null; generationId: number },
): ConsumerMember & { readonly classic: NonNullable<ConsumerMember['classic']> } {
  const member =
    groupInstanceId === null
      ? group.members.get(memberId)
      : staticMember(group, { instanceId: groupInstanceId, memberId })
  if (member === undefined) throw unknownMember(group.groupId, memberId)
  const { classic } = member
  if (classic === null) {
    const message = `Member ${memberId} does not use the classic protocol.`
    throw new BrokerError('UNKNOWN_MEMBER_ID', message)
  }
  if (generationId !== member.memberEpoch) {
    const message = `The generation of member ${memberId} is ${member.memberEpoch}.`
    throw new BrokerError('ILLEGAL_GENERATION', message)
  }
  return { ...member, classic }
}

export function syncClassically(step: Step, group: ConsumerGroup, event: SyncGroupEvent): void {
  const { request } = event
  attempt(step, event, syncError, () => {
    const member = classicMember(group, request)
    const [first] = member.classic.protocols
    const { protocolType, protocolName } = request
    if (
      (protocolType !== null && protocolType !== consumerProtocol) ||
      (protocolName !== null && protocolName !== first?.name)
    ) {
      throw new BrokerError(
        'INCONSISTENT_GROUP_PROTOCOL',
        'The member joined with a different protocol.',
      )
    }
    if (group.groupEpoch > member.memberEpoch && member.state !== 'UnrevokedPartitions') {
      startJoinDeadline(step, group, member)
      throw new BrokerError('REBALANCE_IN_PROGRESS', 'The member is to join again.')
    }
    deadlinesOf(group, member.memberId).syncMs = noDeadline
    extendSession(step, group, member)
    const metadata = first?.metadata ?? Buffer.alloc(0)
    return {
      errorCode: errorCodes.NONE,
      protocolType,
      protocolName,
      assignment: writeAssignment(member.assigned, metadata, step.topics),
    }
  })
}

export function heartbeatClassically(
  step: Step,
  group: ConsumerGroup,
  event: HeartbeatEvent,
): void {
  const refused = (error: KafkaErrorName) => ({ errorCode: errorCodes[error] })
  attempt(step, event, refused, (changes) => {
    const member = classicMember(group, event.request)
    // There is no leader that would notice new partitions.
    refreshEpoch(step, changes, { group, must: false })
    extendSession(step, group, member)
    const isBehind =
      member.memberEpoch < group.groupEpoch ||
      member.state === 'UnrevokedPartitions' ||
      (member.state === 'UnreleasedPartitions' && !waitsForOthers(group, member))
    if (!isBehind) return refused('NONE')
    startJoinDeadline(step, group, member)
    return refused('REBALANCE_IN_PROGRESS')
  })
}

/** Whether some partitions of the member's target still belong to other members. */
function waitsForOthers(group: ConsumerGroup, member: ConsumerMember): boolean {
  for (const [topicId, partitions] of group.target(member.memberId) ?? []) {
    const assigned = member.assigned.get(topicId)
    for (const partition of partitions) {
      if (assigned?.has(partition) === true) continue
      if (group.ownerCount(topicId, partition) > 0) return true
    }
  }
  return false
}

export function leaveClassically(step: Step, group: ConsumerGroup, event: LeaveGroupEvent): void {
  const refused = (error: KafkaErrorName): LeaveGroupResponse => ({
    errorCode: errorCodes[error],
    members: [],
  })
  attempt(step, event, refused, (changes) => {
    const leaving = new Map<string, ConsumerMember>()
    const members = event.request.members.map(({ memberId, groupInstanceId }) => {
      const found = leavingMember(group, { memberId, groupInstanceId })
      if (typeof found !== 'string') leaving.set(found.memberId, found)
      const errorCode = errorCodes[typeof found === 'string' ? found : 'NONE']
      return { memberId, groupInstanceId, errorCode }
    })
    removeMembers(step, changes, { group, members: [...leaving.values()] })
    return { errorCode: errorCodes.NONE, members }
  })
}

function leavingMember(
  group: ConsumerGroup,
  { memberId, groupInstanceId }: { memberId: string; groupInstanceId: string | null },
): ConsumerMember | KafkaErrorName {
  if (groupInstanceId === null) return group.members.get(memberId) ?? 'UNKNOWN_MEMBER_ID'
  const member = group.staticMember(groupInstanceId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  const isOther = memberId !== unknownMemberId && memberId !== member.memberId
  return isOther ? 'FENCED_INSTANCE_ID' : member
}

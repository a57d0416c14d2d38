// Finds the member of a request and checks whether it may continue: epochs fence removed members,
// instance ids fence processes that were replaced (KIP-345, KIP-848).

import { BrokerError } from '../../../runtime/errors.ts'
import { checkEpoch } from '../admission.ts'
import type { Changes } from '../changes.ts'
import { deadlinesOf } from '../member-deadlines.ts'
import { joinEpoch, staticLeaveEpoch } from '../member-epochs.ts'
import type { ConsumerHeartbeatRequest } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, newMember } from './consumer-member.ts'
import { isWithin, noPartitions } from './partitions.ts'

interface Heartbeat {
  readonly request: ConsumerHeartbeatRequest
  /** The id in the request, or a new one if it has none. */
  readonly memberId: string
}

/** The current member for a heartbeat; a new one if it joins. */
export function memberForHeartbeat(
  step: Step,
  changes: Changes,
  group: ConsumerGroup,
  { request, memberId }: Heartbeat,
): ConsumerMember {
  const { instanceId, memberEpoch } = request
  const isJoin = memberEpoch === joinEpoch
  if (instanceId === null) {
    const member = group.members.get(memberId)
    if (member === undefined && !isJoin) throw unknownMember(group.groupId, memberId)
    if (member !== undefined) checkMember(member, request)
    return member ?? newMember(memberId)
  }
  const existing = group.staticMember(instanceId)
  if (isJoin) {
    if (existing === undefined) return group.members.get(memberId) ?? newMember(memberId)
    const isAway = existing.classic !== null || existing.memberEpoch === staticLeaveEpoch
    // The member repeats its join because it missed the response.
    if (!isAway && existing.memberId === memberId) return existing
    if (!isAway) checkReleased(step, group, { existing, memberId })
    return replaceStaticMember(changes, group, { existing, memberId })
  }
  const member = staticMember(group, { instanceId, memberId })
  checkMember(member, request)
  return member
}

/** Number of heartbeats after which a live member would have contacted a new coordinator. */
const heartbeatsMissed = 2

/**
 * An instance id can be taken over when the connection of its member's last heartbeat has closed;
 * if that process is still alive, it is fenced like any replaced one. A new coordinator does not
 * know the connections yet, so others must wait until a live member would have contacted it.
 */
function checkReleased(
  step: Step,
  group: ConsumerGroup,
  { existing, memberId }: { existing: ConsumerMember; memberId: string },
): void {
  const { connection, sessionMs } = deadlinesOf(group, existing.memberId)
  if (connection === null) return
  const owner = `the instance id is owned by ${existing.memberId} member.`
  const joining = `Static member ${memberId} with instance id ${existing.instanceId}`
  if (connection !== undefined) {
    const message = `${joining} cannot join the group because ${owner}`
    throw new BrokerError('UNRELEASED_INSTANCE_ID', message)
  }
  const { heartbeatIntervalMs, sessionTimeoutMs } = step.config.consumer.settings(group.groupId)
  const sinceMs = step.now.monotonicMs - (sessionMs - sessionTimeoutMs)
  if (sinceMs > heartbeatsMissed * heartbeatIntervalMs) return
  const message = `${joining} has to wait: it is not known yet whether ${owner}`
  throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', message)
}

export function unknownMember(groupId: string, memberId: string): BrokerError {
  return new BrokerError(
    'UNKNOWN_MEMBER_ID',
    `Member ${memberId} is not a member of group ${groupId}.`,
  )
}

/** The member with this instance id, if the request comes from it. */
export function staticMember(
  group: ConsumerGroup,
  { instanceId, memberId }: { instanceId: string; memberId: string },
): ConsumerMember {
  const member = group.staticMember(instanceId)
  if (member === undefined) {
    throw new BrokerError('UNKNOWN_MEMBER_ID', `Instance id ${instanceId} is unknown.`)
  }
  if (member.memberId !== memberId) {
    throw new BrokerError(
      'FENCED_INSTANCE_ID',
      `Static member ${memberId} with instance id ${instanceId} was fenced by member ` +
        `${member.memberId}.`,
    )
  }
  return member
}

function checkMember(member: ConsumerMember, request: ConsumerHeartbeatRequest): void {
  const { memberEpoch: epoch, topicPartitions: owned } = request
  const ownsOnlyItsOwn = () => owned !== null && isWithin(owned, member.assigned)
  checkEpoch(member, { kind: 'consumer', epoch, ownsOnlyItsOwn })
}

/** The new member takes over the target and the assignment of the old one. */
export function replaceStaticMember(
  changes: Changes,
  group: ConsumerGroup,
  { existing, memberId }: { existing: ConsumerMember; memberId: string },
): ConsumerMember {
  const { groupId } = group
  const replacement = { ...existing, memberId, memberEpoch: 0, previousMemberEpoch: 0 }
  const target = group.target(existing.memberId) ?? noPartitions
  removeMember(changes, group, existing.memberId)
  changeConsumer(changes, { type: 'member', groupId, memberId, value: replacement })
  changeConsumer(changes, { type: 'target', groupId, memberId, value: target })
  changeConsumer(changes, { type: 'current', groupId, memberId, value: replacement })
  return replacement
}

export function removeMember(changes: Changes, group: ConsumerGroup, memberId: string): void {
  const { groupId } = group
  changeConsumer(changes, { type: 'current', groupId, memberId, value: null })
  changeConsumer(changes, { type: 'target', groupId, memberId, value: null })
  changeConsumer(changes, { type: 'member', groupId, memberId, value: null })
}

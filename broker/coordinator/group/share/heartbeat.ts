// ShareGroupHeartbeat (KIP-932): members join, stay in and leave a share group with this request.
// The response has the member's epoch and, after a change, its partitions.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { admitGroup, checkSize } from '../admission.ts'
import { attempt } from '../attempt.ts'
import type { Changes } from '../changes.ts'
import { unknownMember } from '../consumer/identify.ts'
import { samePartitions, toTopicPartitions } from '../consumer/partitions.ts'
import { extendSession } from '../deadlines.ts'
import type { ShareHeartbeatEvent } from '../events.ts'
import { joinEpoch, leaveEpoch } from '../member-epochs.ts'
import type { ShareHeartbeatRequest, ShareHeartbeatResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeShare } from './apply.ts'
import { leaveShareGroup, notAShareGroup } from './leave.ts'
import { heartbeatGrowth } from './memory.ts'
import { shareHeartbeatError } from './request-check.ts'
import { ShareGroup } from './share-group.ts'
import { newShareMember, type ShareMember, sameMetadata, sameSubscription } from './share-member.ts'
import {
  awaitsState,
  beginInitializing,
  isRepeatedRequest,
  rememberAwaited,
  rememberRequested,
  type StateTopics,
  startsOfAdded,
  withoutState,
} from './state-partitions.ts'
import { hasUnassigned, reconcileShareMember, refreshEpoch, refreshTarget } from './target.ts'

/**
 * Heartbeat interval of a member that will soon get partitions. With the usual interval its first
 * poll would take five seconds.
 */
const soonMs = 500

export function shareHeartbeat(step: Step, event: ShareHeartbeatEvent): void {
  const { request } = event
  attempt(step, event, shareHeartbeatError, (changes) =>
    request.memberEpoch === leaveEpoch
      ? leaveShareGroup(step, changes, request)
      : beat(step, changes, event),
  )
}

function beat(step: Step, changes: Changes, event: ShareHeartbeatEvent): ShareHeartbeatResponse {
  const { request } = event
  const group = groupForHeartbeat(step, changes, request)
  const before = memberForHeartbeat(group, request)
  const updated = withRequest(before, event)
  step.memory.require(heartbeatGrowth(group, updated), step.now)
  const { groupId } = group
  const { memberId } = request
  const isKnown = group.members.has(memberId)
  if (!isKnown || !sameMetadata(before, updated)) {
    changeShare(changes, { type: 'member', groupId, memberId, value: updated })
  }
  const { initializeRetryIntervalMs: retryIntervalMs } = step.config.share
  const nowMs = step.now.monotonicMs
  rememberAwaited(group, step.topics)
  const missing = withoutState(group, { topics: step.topics, nowMs, retryIntervalMs })
  // The group epoch is also the state epoch of requests to the share coordinator. A repeated
  // request needs a higher one, to fence the earlier request if that is still in progress.
  const must =
    !isKnown ||
    !sameSubscription(before, updated) ||
    hasUnassigned(step, group) ||
    isRepeatedRequest(group, missing)
  refreshEpoch(step, changes, { group, must })
  refreshTarget(step, changes, group)
  const member = reconcileShareMember(step, changes, { group, member: updated })
  if (missing.size > 0) requestState(step, changes, { group, topics: missing })
  changes.afterwards(() => extendSession(step, group, { memberId }))
  return respond(step, group, { request, before, member })
}

function groupForHeartbeat(
  step: Step,
  changes: Changes,
  { groupId, memberId, memberEpoch }: ShareHeartbeatRequest,
): ShareGroup {
  const group = step.state.groups.get(groupId)
  if (group === undefined && memberEpoch === joinEpoch) {
    const created = new ShareGroup(groupId)
    admitGroup(step, changes, { created, replaced: undefined })
    return created
  }
  if (group?.type !== 'share') throw notAShareGroup(groupId, group !== undefined)
  if (group.isBeingDeleted) {
    const message = `Share group ${groupId} is being deleted.`
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', message)
  }
  checkSize(group, { kind: 'share', memberId, maxSize: step.config.share.maxSize })
  return group
}

/** The current member; a new one if it joins. */
function memberForHeartbeat(group: ShareGroup, request: ShareHeartbeatRequest): ShareMember {
  const { memberId, memberEpoch: epoch } = request
  const member = group.members.get(memberId)
  if (epoch === joinEpoch) return member ?? newShareMember(memberId)
  if (member === undefined) throw unknownMember(group.groupId, memberId)
  // It may have missed the response with its current epoch.
  if (epoch === member.memberEpoch || epoch === member.previousMemberEpoch) return member
  throw new BrokerError(
    'FENCED_MEMBER_EPOCH',
    `The share group member has a ${epoch > member.memberEpoch ? 'greater' : 'smaller'} member ` +
      `epoch (${epoch}) than the one known by the group coordinator (${member.memberEpoch}). The ` +
      'member must abandon all its partitions and rejoin.',
  )
}

/** The member with the fields of the request; omitted ones are unchanged. */
function withRequest(
  before: ShareMember,
  { request, clientId, clientHost }: ShareHeartbeatEvent,
): ShareMember {
  const { rackId, subscribedTopicNames: names } = request
  return {
    ...before,
    rackId: rackId ?? before.rackId,
    subscribedTopics: names === null ? before.subscribedTopics : [...new Set(names)].sort(),
    clientId,
    clientHost,
  }
}

/** Creates missing states of share partitions, which can only be assigned if they have one. */
function requestState(
  step: Step,
  changes: Changes,
  { group, topics }: { readonly group: ShareGroup; readonly topics: StateTopics },
): void {
  const { groupId, groupEpoch: stateEpoch } = group
  const value = beginInitializing(group, topics, step.topics)
  changeShare(changes, { type: 'statePartitions', groupId, value })
  rememberRequested(group, topics, { atMs: step.now.monotonicMs, stateEpoch })
  changes.whenWritten({
    type: 'changeState',
    job: {
      what: 'initialize',
      groupId,
      topics,
      stateEpoch,
      startOffsets: startsOfAdded(value, topics),
      reason: { type: 'subscribed' },
    },
  })
}

function isAboutToChange(group: ShareGroup): boolean {
  if (group.assignmentEpoch < group.groupEpoch) return true
  return awaitsState(group) && !group.hasFailedState
}

interface ResponseContext {
  readonly request: ShareHeartbeatRequest
  readonly before: ShareMember
  readonly member: ShareMember
}

function respond(
  step: Step,
  group: ShareGroup,
  { request, before, member }: ResponseContext,
): ShareHeartbeatResponse {
  const { heartbeatIntervalMs } = step.config.share.settings(group.groupId)
  const isFull = request.memberEpoch === joinEpoch || request.subscribedTopicNames !== null
  const mustReport = isFull || !samePartitions(before.assigned, member.assigned)
  return {
    errorCode: errorCodes.NONE,
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: isAboutToChange(group)
      ? Math.min(soonMs, heartbeatIntervalMs)
      : heartbeatIntervalMs,
    assignment: mustReport ? { topicPartitions: toTopicPartitions(member.assigned) } : null,
  }
}

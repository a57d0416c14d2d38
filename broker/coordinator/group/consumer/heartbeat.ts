// ConsumerGroupHeartbeat (KIP-848): members join, stay in and leave a group with this request. The
// response has the member's epoch and, after a change, its partitions.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { admitGroup, checkSize } from '../admission.ts'
import { attempt } from '../attempt.ts'
import type { Changes } from '../changes.ts'
import { extendSession } from '../deadlines.ts'
import type { ConsumerHeartbeatEvent } from '../events.ts'
import { deadlinesOf } from '../member-deadlines.ts'
import { joinEpoch, leaveEpoch, staticLeaveEpoch } from '../member-epochs.ts'
import type { ConsumerHeartbeatRequest, ConsumerHeartbeatResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import { ConsumerGroup } from './consumer-group.ts'
import {
  type ConsumerMember,
  sameNames,
  sameSubscription,
  sortedTopics,
} from './consumer-member.ts'
import { memberForHeartbeat } from './identify.ts'
import { leaveConsumerGroup } from './leave.ts'
import { heartbeatGrowth } from './memory.ts'
import { samePartitions, toTopicPartitions } from './partitions.ts'
import { reconcileMember } from './reconcile-member.ts'
import { onRegexChange, refreshRegexes } from './regex.ts'
import { assignorOf, refreshEpoch, refreshTarget } from './subscription.ts'
import { upgradeGroup } from './upgrade.ts'

export function consumerHeartbeat(step: Step, event: ConsumerHeartbeatEvent): void {
  const { request } = event
  const isLeaving = request.memberEpoch === leaveEpoch || request.memberEpoch === staticLeaveEpoch
  attempt(step, event, heartbeatError, (changes) =>
    isLeaving ? leaveConsumerGroup(step, changes, request) : beat(step, changes, event),
  )
}

export function heartbeatError(
  error: KafkaErrorName,
  errorMessage: string | null = null,
): ConsumerHeartbeatResponse {
  return { errorCode: errorCodes[error], errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 }
}

function beat(
  step: Step,
  changes: Changes,
  event: ConsumerHeartbeatEvent,
): ConsumerHeartbeatResponse {
  const { request, uuid } = event
  const group = groupForHeartbeat(step, changes, request)
  const memberId = request.memberId === '' ? uuid : request.memberId
  checkSize(group, {
    kind: 'consumer',
    memberId: group.effectiveMemberId(memberId, request.instanceId),
    maxSize: step.config.consumer.maxSize,
  })
  const assignorBefore = assignorOf(step, group)
  const before = memberForHeartbeat(step, changes, group, { request, memberId })
  const updated = withRequest(before, event)
  step.memory.require(heartbeatGrowth(group, updated), step.now)
  const regexChange = storeMember(changes, group, { before, after: updated })
  const topicsChanged = !sameNames(before.subscribedTopics, updated.subscribedTopics)
  refreshRegexes(step, group, event)
  const must =
    group.groupEpoch === 0 ||
    topicsChanged ||
    regexChange === 'resolved' ||
    assignorOf(step, group) !== assignorBefore
  refreshEpoch(step, changes, { group, must })
  refreshTarget(step, changes, group)
  const member = reconcileMember(step, changes, {
    group,
    member: group.members.get(memberId) ?? updated,
    subscriptionChanged: topicsChanged || regexChange !== 'none',
    owned: request.topicPartitions,
  })
  extendSession(step, group, member)
  deadlinesOf(group, memberId).connection = event.connection
  return respond(step, request, { groupId: group.groupId, before, member })
}

function groupForHeartbeat(
  step: Step,
  changes: Changes,
  { groupId, memberEpoch }: ConsumerHeartbeatRequest,
): ConsumerGroup {
  const group = step.state.groups.get(groupId)
  if (group?.type === 'consumer') return group
  const classic = step.state.classicGroup(groupId)
  if (memberEpoch !== joinEpoch || group !== classic) {
    const what = group === undefined ? 'not found' : 'is not a consumer group'
    const message =
      group === undefined ? `Consumer group ${groupId} ${what}.` : `Group ${groupId} ${what}.`
    throw new BrokerError('GROUP_ID_NOT_FOUND', message)
  }
  if (classic !== undefined && classic.members.size > 0) return upgradeGroup(step, changes, classic)
  const created = new ConsumerGroup(groupId)
  admitGroup(step, changes, { created, replaced: classic })
  return created
}

/** The member with the fields of the request; omitted ones are unchanged. */
function withRequest(
  before: ConsumerMember,
  { request, clientId, clientHost }: ConsumerHeartbeatEvent,
): ConsumerMember {
  const names = request.subscribedTopicNames
  return {
    ...before,
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs:
      request.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? before.serverAssignor,
    subscribedTopics: names === null ? before.subscribedTopics : sortedTopics(names),
    subscribedRegex: request.subscribedTopicRegex ?? before.subscribedRegex,
    clientId,
    clientHost,
    classic: null,
  }
}

/** Stores the member's metadata if it is new or changed. Returns how its pattern changed. */
export function storeMember(
  changes: Changes,
  group: ConsumerGroup,
  { before, after }: { before: ConsumerMember; after: ConsumerMember },
): ReturnType<typeof onRegexChange> {
  const { groupId } = group
  const { memberId } = after
  if (!group.members.has(memberId) || !sameSubscription(before, after)) {
    changeConsumer(changes, { type: 'member', groupId, memberId, value: after })
  }
  return onRegexChange(changes, group, { before, after })
}

function respond(
  step: Step,
  request: ConsumerHeartbeatRequest,
  { groupId, before, member }: { groupId: string; before: ConsumerMember; member: ConsumerMember },
): ConsumerHeartbeatResponse {
  const isFullRequest =
    request.rebalanceTimeoutMs !== -1 &&
    (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
    request.topicPartitions !== null
  const mustReport =
    isFullRequest ||
    request.memberEpoch === joinEpoch ||
    !samePartitions(before.assigned, member.assigned)
  return {
    errorCode: errorCodes.NONE,
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: step.config.consumer.settings(groupId).heartbeatIntervalMs,
    assignment: mustReport ? { topicPartitions: toTopicPartitions(member.assigned) } : null,
  }
}

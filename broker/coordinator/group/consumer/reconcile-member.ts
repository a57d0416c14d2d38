// Moves a member as close to its target as currently possible, and stores the result.

import type { Changes } from '../changes.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, isReconciled } from './consumer-member.ts'
import { startRevocationDeadline } from './deadlines.ts'
import { noPartitions, sameAssigned, type TopicPartitions } from './partitions.ts'
import { reconcile } from './reconcile.ts'
import { subscribedTopicIds } from './subscription.ts'

export function reconcileMember(
  step: Step,
  changes: Changes,
  {
    group,
    member,
    subscriptionChanged,
    owned,
  }: {
    readonly group: ConsumerGroup
    readonly member: ConsumerMember
    readonly subscriptionChanged: boolean
    readonly owned: readonly TopicPartitions[] | null
  },
): ConsumerMember {
  const { groupId, assignmentEpoch } = group
  if (!subscriptionChanged && isReconciled(member, assignmentEpoch)) return member
  const { memberId } = member
  const subscribed = subscribedTopicIds(step, group, member)
  const next = reconcile(member, {
    targetEpoch: assignmentEpoch,
    target: group.target(memberId) ?? noPartitions,
    isSubscribed: (topicId) => subscribed.has(topicId),
    ownerCount: (topicId, partition) => group.ownerCount(topicId, partition),
    subscriptionChanged,
    owned,
  })
  if (sameState(member, next)) return member
  changeConsumer(changes, { type: 'current', groupId, memberId, value: next })
  startRevocationDeadline(step, group, next)
  return next
}

function sameState(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    sameAssigned(a.assigned, b.assigned) &&
    sameAssigned(a.pendingRevocation, b.pendingRevocation)
  )
}

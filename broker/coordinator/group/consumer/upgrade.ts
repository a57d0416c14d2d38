// Converts a classic group to a consumer group when its first member of the consumer protocol joins
// (KIP-848). The other members keep their assignments and continue with the classic protocol.

import { BrokerError } from '../../../runtime/errors.ts'
import type { Changes } from '../changes.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import { type ClassicMember, metadataFor } from '../classic/classic-member.ts'
import { respondToWaiting } from '../classic/responses.ts'
import { extendSession } from '../deadlines.ts'
import { groupTombstone } from '../records.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, newMember, sortedTopics } from './consumer-member.ts'
import { readAssignment, readSubscription } from './consumer-protocol.ts'
import { metadataHash } from './metadata-hash.ts'
import { assignedAt, type Partitions } from './partitions.ts'

export function upgradeGroup(step: Step, changes: Changes, classic: ClassicGroup): ConsumerGroup {
  const { groupId } = classic
  checkUpgrade(step, classic)
  const members = Array.from(classic.members.values(), (member) =>
    upgradedMember(step, classic, member),
  )
  const group = new ConsumerGroup(groupId)
  changes.add([groupTombstone(groupId)], () => {
    step.state.groups.set(groupId, classic)
    // Its timer may have fired meanwhile without an effect.
    classic.timerAtMs = step.now.monotonicMs
    step.schedule(groupId, step.now.monotonicMs)
  })
  step.state.groups.set(groupId, group)
  const epoch = Math.max(classic.generationId, 0)
  for (const { member } of members) {
    changeConsumer(changes, { type: 'member', groupId, memberId: member.memberId, value: member })
  }
  const hash = metadataHash(group.subscribedTopics, step.topics)
  group.topicsVersion = step.topics.version
  changeConsumer(changes, { type: 'epoch', groupId, value: { epoch, metadataHash: hash } })
  for (const { member, target } of members) {
    changeConsumer(changes, { type: 'target', groupId, memberId: member.memberId, value: target })
  }
  changeConsumer(changes, { type: 'targetEpoch', groupId, value: { epoch, timestampMs: 0 } })
  for (const { member } of members) {
    changeConsumer(changes, { type: 'current', groupId, memberId: member.memberId, value: member })
  }
  changes.afterwards(() => {
    respondToWaiting(step, classic, 'REBALANCE_IN_PROGRESS')
    // The result of a pending assignment write no longer reaches the classic group. If that group
    // is restored, its leader may send the assignment again.
    classic.assignmentInFlight = null
    for (const { member } of members) extendSession(step, group, member)
  })
  return group
}

function checkUpgrade(step: Step, group: ClassicGroup): void {
  const { migrationPolicy, maxSize } = step.config.consumer
  const because =
    migrationPolicy !== 'UPGRADE' && migrationPolicy !== 'BIDIRECTIONAL'
      ? 'because online upgrade is disabled'
      : !group.usesConsumerProtocol
        ? 'because the group does not use the consumer embedded protocol'
        : group.members.size > maxSize
          ? 'because the group size exceeds the consumer group maximum size'
          : null
  if (because !== null) throw cannotUpgrade(group, because)
}

function cannotUpgrade({ groupId }: ClassicGroup, because: string): BrokerError {
  return new BrokerError(
    'GROUP_ID_NOT_FOUND',
    `Cannot upgrade classic group ${groupId} to consumer group ${because}.`,
  )
}

function upgradedMember(
  step: Step,
  group: ClassicGroup,
  classic: ClassicMember,
): { member: ConsumerMember; target: Partitions } {
  const metadata =
    group.protocolName === null
      ? (classic.protocols[0]?.metadata ?? Buffer.alloc(0))
      : metadataFor(classic, group.protocolName)
  const subscription = readSubscription(metadata, step.topics)
  const target = readAssignment(classic.assignment, step.topics)
  if (subscription === null || target === null) {
    throw cannotUpgrade(group, 'because the embedded consumer protocol is malformed')
  }
  if (target === 'custom') {
    throw cannotUpgrade(
      group,
      'because an unsupported custom assignor is in use. Please refer to the documentation or ' +
        'switch to a default assignor before re-attempting the upgrade',
    )
  }
  const epoch = Math.max(group.generationId, 0)
  const member: ConsumerMember = {
    ...newMember(classic.memberId),
    instanceId: classic.groupInstanceId,
    rackId: subscription.rackId,
    clientId: classic.clientId,
    clientHost: classic.clientHost,
    rebalanceTimeoutMs: classic.rebalanceTimeoutMs,
    subscribedTopics: sortedTopics(subscription.topics),
    classic: { sessionTimeoutMs: classic.sessionTimeoutMs, protocols: classic.protocols },
    memberEpoch: epoch,
    previousMemberEpoch: epoch,
    assigned: assignedAt(target, epoch),
  }
  return { member, target }
}

// Converts a classic group to a consumer group when its first member of the consumer protocol joins
// (KIP-848). The other members keep their assignments and continue with the classic protocol.
// Whatever one of them may still read goes to nobody else until it has rejoined without it.

import { BrokerError } from '../../../runtime/errors.ts'
import type { Changes } from '../changes.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { respondToWaiting } from '../classic/responses.ts'
import { extendSession } from '../deadlines.ts'
import { groupTombstone } from '../records.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, newMember, sortedTopics } from './consumer-member.ts'
import { readAssignment, readSubscription } from './consumer-protocol.ts'
import { metadataHash } from './metadata-hash.ts'
import {
  assignedAt,
  Claims,
  filtered,
  type Partitions,
  samePartitions,
  toPartitions,
  toTopicPartitions,
} from './partitions.ts'
import { partitionCounts } from './subscription.ts'

export function upgradeGroup(step: Step, changes: Changes, classic: ClassicGroup): ConsumerGroup {
  const { groupId } = classic
  checkUpgrade(step, classic)
  // The epoch 0 is that of a member that joins.
  const epoch = Math.max(classic.generationId, 1)
  const claims = new Claims(partitionCounts(step))
  const members = Array.from(classic.members.values(), (member) =>
    upgradedMember(step, member, { group: classic, epoch, claims }),
  )
  const group = new ConsumerGroup(groupId)
  changes.add([groupTombstone(groupId)], () => {
    step.state.groups.set(groupId, classic)
    // Its timer may have fired meanwhile without an effect.
    classic.timerAtMs = step.now.monotonicMs
    step.schedule(groupId, step.now.monotonicMs)
  })
  step.state.groups.set(groupId, group)
  for (const { member } of members) {
    changeConsumer(changes, { type: 'member', groupId, memberId: member.memberId, value: member })
  }
  const hash = metadataHash(group.subscribedTopics, step.topics)
  group.topicsVersion = step.topics.version
  // A static member that comes back changes no subscription, so nothing else would raise the epoch.
  const isSettled =
    classic.state === 'Stable' &&
    members.every(({ isAsAssigned }) => isAsAssigned) &&
    [...group.subscribedTopics].every((name) =>
      claims.isAllClaimed(step.topics.byName(name)?.id ?? ''),
    )
  const value = { epoch: isSettled ? epoch : epoch + 1, metadataHash: hash }
  changeConsumer(changes, { type: 'epoch', groupId, value })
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

interface UpgradeContext {
  readonly group: ClassicGroup
  readonly epoch: number
  /** A client's assignor may assign a partition twice, or one that no longer exists. */
  readonly claims: Claims
}

function upgradedMember(
  step: Step,
  classic: ClassicMember,
  { group, epoch, claims }: UpgradeContext,
): { member: ConsumerMember; target: Partitions; isAsAssigned: boolean } {
  // Its next SyncGroup names the group's protocol, and is checked against its first one.
  const protocols = classic.protocols.toSorted(
    (a, b) => Number(b.name === group.protocolName) - Number(a.name === group.protocolName),
  )
  const subscription = readSubscription(protocols[0]?.metadata ?? Buffer.alloc(0), step.topics)
  const assignment = readAssignment(classic.assignment, step.topics)
  if (subscription === null || assignment === null) {
    throw cannotUpgrade(group, 'because the embedded consumer protocol is malformed')
  }
  if (assignment === 'custom') {
    throw cannotUpgrade(
      group,
      'because an unsupported custom assignor is in use. Please refer to the documentation or ' +
        'switch to a default assignor before re-attempting the upgrade',
    )
  }
  const target = claims.claim(assignment)
  // A cooperative member reads what it joined with until it has handled an assignment without it.
  const held = toPartitions([...toTopicPartitions(assignment), ...subscription.owned])
  const revoking = filtered(
    held,
    (topicId, partition) =>
      claims.exists(topicId, partition) && target.get(topicId)?.has(partition) !== true,
  )
  const member: ConsumerMember = {
    ...newMember(classic.memberId),
    instanceId: classic.groupInstanceId,
    rackId: subscription.rackId,
    clientId: classic.clientId,
    clientHost: classic.clientHost,
    rebalanceTimeoutMs: classic.rebalanceTimeoutMs,
    subscribedTopics: sortedTopics(subscription.topics),
    classic: { sessionTimeoutMs: classic.sessionTimeoutMs, protocols },
    memberEpoch: epoch,
    previousMemberEpoch: epoch,
    state: revoking.size === 0 ? 'Stable' : 'UnrevokedPartitions',
    assigned: assignedAt(target, epoch),
    pendingRevocation: assignedAt(revoking, epoch),
  }
  return { member, target, isAsAssigned: samePartitions(target, assignment) }
}

// Reconciles the assignment of a member with its target (KIP-848). The member first gives up
// partitions that are not in the target, then moves to the target's epoch and gets partitions that
// others have given up. Pure; follows Kafka's CurrentAssignmentBuilder.

import { assertNever } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { ConsumerMember, MemberState } from './consumer-member.ts'
import type { TopicPartitions } from './partitions.ts'
import { type AssignedPartitions, noPartitions, type Partitions } from './partitions.ts'

export interface Reconciliation {
  readonly targetEpoch: number
  readonly target: Partitions
  /** Whether the member subscribes to the topic and the topic exists. */
  readonly isSubscribed: (topicId: string) => boolean
  /** How many members, including this one, have the partition or are still giving it up. */
  readonly ownerCount: (topicId: string, partition: number) => number
  readonly subscriptionChanged: boolean
  /** The partitions that the member reports; null if the request has none. */
  readonly owned: readonly TopicPartitions[] | null
}

/** The member's next state. It may be a new object even if nothing has changed. */
export function reconcile(member: ConsumerMember, how: Reconciliation): ConsumerMember {
  switch (member.state) {
    case 'Stable':
      if (member.memberEpoch !== how.targetEpoch) return nextAssignment(member, how)
      return how.subscriptionChanged ? withoutUnsubscribed(member, how) : member
    case 'UnrevokedPartitions':
      if (!stillOwns(member.pendingRevocation, how)) return nextAssignment(member, how)
      return how.subscriptionChanged ? withoutUnsubscribed(member, how) : member
    case 'UnreleasedPartitions':
      return nextAssignment(member, how)
    case 'Unknown':
      // A state written by a newer coordinator: the member starts again without partitions.
      if (how.owned === null || how.owned.length > 0) {
        throw new BrokerError(
          'FENCED_MEMBER_EPOCH',
          'The consumer group member is in a unknown state. ' +
            'The member must abandon all its partitions and rejoin.',
        )
      }
      return nextAssignment({ ...member, memberEpoch: how.targetEpoch }, how)
    default:
      return assertNever(member.state)
  }
}

/** If the member did not report its partitions, it may still have all of them. */
function stillOwns(revoked: AssignedPartitions, { owned }: Reconciliation): boolean {
  if (owned === null) return true
  return owned.some(({ topicId, partitions }) => {
    const indexes = revoked.get(topicId)
    return indexes !== undefined && partitions.some((partition) => indexes.has(partition))
  })
}

/** Removes topics that the member no longer subscribes to, without waiting for a new target. */
function withoutUnsubscribed(member: ConsumerMember, how: Reconciliation): ConsumerMember {
  const assigned = new Map(member.assigned)
  const pending = new Map(member.pendingRevocation)
  for (const [topicId, partitions] of member.assigned) {
    if (how.isSubscribed(topicId)) continue
    assigned.delete(topicId)
    pending.set(topicId, new Map([...(pending.get(topicId) ?? []), ...partitions]))
  }
  if (assigned.size === member.assigned.size) return member
  const moved = { ...member, previousMemberEpoch: member.memberEpoch, assigned }
  if (!stillOwns(pending, how)) return moved
  return { ...moved, state: 'UnrevokedPartitions', pendingRevocation: pending }
}

interface Changes {
  readonly assigned: Map<string, Map<number, number>>
  readonly toRevoke: Map<string, Map<number, number>>
  readonly toAssign: Map<string, number[]>
  hasUnreleased: boolean
}

function nextAssignment(member: ConsumerMember, how: Reconciliation): ConsumerMember {
  const changes: Changes = {
    assigned: new Map(),
    toRevoke: new Map(),
    toAssign: new Map(),
    hasUnreleased: false,
  }
  for (const topicId of new Set([...how.target.keys(), ...member.assigned.keys()])) {
    addTopic(changes, topicId, member, how)
  }
  const previousMemberEpoch = member.memberEpoch
  if (changes.toRevoke.size > 0 && stillOwns(changes.toRevoke, how)) {
    // The member keeps its epoch until it has given them up.
    return {
      ...member,
      state: 'UnrevokedPartitions',
      previousMemberEpoch,
      assigned: changes.assigned,
      pendingRevocation: changes.toRevoke,
    }
  }
  for (const [topicId, partitions] of changes.toAssign) {
    const indexes = changes.assigned.get(topicId) ?? new Map<number, number>()
    for (const partition of partitions) indexes.set(partition, how.targetEpoch)
    changes.assigned.set(topicId, indexes)
  }
  const state: MemberState = changes.hasUnreleased ? 'UnreleasedPartitions' : 'Stable'
  return {
    ...member,
    state,
    memberEpoch: how.targetEpoch,
    previousMemberEpoch,
    assigned: changes.assigned,
    pendingRevocation: noPartitions,
  }
}

function addTopic(
  changes: Changes,
  topicId: string,
  member: ConsumerMember,
  how: Reconciliation,
): void {
  const target = how.isSubscribed(topicId) ? how.target.get(topicId) : undefined
  const current = member.assigned.get(topicId)
  const kept = new Map<number, number>()
  const revoked = new Map<number, number>()
  for (const [partition, epoch] of current ?? []) {
    if (target?.has(partition) === true) kept.set(partition, epoch)
    else revoked.set(partition, epoch)
  }
  const added: number[] = []
  for (const partition of target ?? []) {
    if (kept.has(partition)) continue
    // Partitions that the member itself is giving up are available to it.
    const isOwn = member.pendingRevocation.get(topicId)?.has(partition) === true
    if (how.ownerCount(topicId, partition) > (isOwn ? 1 : 0)) changes.hasUnreleased = true
    else added.push(partition)
  }
  if (kept.size > 0) changes.assigned.set(topicId, kept)
  if (revoked.size > 0) changes.toRevoke.set(topicId, revoked)
  if (added.length > 0) changes.toAssign.set(topicId, added)
}

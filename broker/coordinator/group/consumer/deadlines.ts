// Session and rebalance timeouts of members of a consumer group. Deadlines are not stored: after a
// change of the coordinator every member gets its full time.

import { noDeadline } from '../classic/classic-member.ts'
import type { Step } from '../step.ts'
import { arm } from '../timer.ts'
import type { ConsumerGroup, MemberDeadlines } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'

export function deadlinesOf(group: ConsumerGroup, memberId: string): MemberDeadlines {
  const known = group.deadlines.get(memberId)
  if (known !== undefined) return known
  const none: MemberDeadlines = {
    sessionMs: noDeadline,
    rebalanceMs: noDeadline,
    joinMs: noDeadline,
    syncMs: noDeadline,
  }
  group.deadlines.set(memberId, none)
  return none
}

/** Call this when the member has sent a request. */
export function extendSession(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const { sessionTimeoutMs } = step.config.consumer.settings(group.groupId)
  const timeoutMs = member.classic?.sessionTimeoutMs ?? sessionTimeoutMs
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.sessionMs = step.now.monotonicMs + timeoutMs
  arm(step, group, deadlines.sessionMs)
}

/**
 * The connection of a static member closed. Its process may have ended, so another one may take its
 * place.
 */
export function onDisconnected(
  group: ConsumerGroup,
  { memberId, connection }: { readonly memberId: string; readonly connection: object },
): void {
  const deadlines = group.deadlines.get(memberId)
  if (deadlines?.connection === connection) deadlines.connection = null
}

/**
 * Sets the rebalance timeout for a member that must give up partitions, and clears it for others.
 */
export function limitRevocation(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (member.classic !== null || member.state !== 'UnrevokedPartitions') {
    deadlines.rebalanceMs = noDeadline
    return
  }
  deadlines.rebalanceMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.rebalanceMs)
}

/** A member of the classic protocol must rejoin within its rebalance timeout. */
export function limitJoin(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (deadlines.joinMs !== noDeadline) return
  deadlines.joinMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.joinMs)
}

/** A member of the classic protocol has joined, and must now send SyncGroup. */
export function limitSync(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.joinMs = noDeadline
  deadlines.syncMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.syncMs)
}

/** Called when the shard has been loaded, or the group was restored after a failed write. */
export function onConsumerGroupLoaded(step: Step, group: ConsumerGroup): void {
  group.timerAtMs = noDeadline
  for (const member of group.members.values()) {
    extendSession(step, group, member)
    limitRevocation(step, group, member)
  }
}

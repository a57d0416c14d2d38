// The deadlines of a consumer group's members besides their sessions.

import { noDeadline } from '../classic/classic-member.ts'
import { restartSessions, startRebalanceDeadline } from '../deadlines.ts'
import { deadlinesOf } from '../member-deadlines.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'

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

/** A member of the classic protocol must rejoin within its rebalance timeout. */
export function startJoinDeadline(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (deadlines.joinMs !== noDeadline) return
  deadlines.joinMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  armTimer(step, group, deadlines.joinMs)
}

/** A member of the classic protocol has joined, and must now send SyncGroup. */
export function startSyncDeadline(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.joinMs = noDeadline
  deadlines.syncMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  armTimer(step, group, deadlines.syncMs)
}

export function startRevocationDeadline(
  step: Step,
  group: ConsumerGroup,
  member: ConsumerMember,
): void {
  const mustRevoke = member.state === 'UnrevokedPartitions' && member.classic === null
  startRebalanceDeadline(step, group, member, mustRevoke)
}

export function restartDeadlines(step: Step, group: ConsumerGroup): void {
  restartSessions(step, group)
  for (const member of group.members.values()) startRevocationDeadline(step, group, member)
}

// Session and rebalance timeouts of members of the groups that have their own heartbeat request.
// Deadlines are not stored: after a change of the coordinator every member gets its full time.

import { noDeadline } from './classic/classic-member.ts'
import type { Group } from './group.ts'
import { deadlinesOf } from './member-deadlines.ts'
import type { Step } from './step.ts'
import { armTimer } from './timer.ts'

type HeartbeatGroup = Extract<Group, { readonly deadlines: unknown }>

interface SessionMember {
  readonly memberId: string
  /** A member of the classic protocol has its own session timeout. */
  readonly classic?: { readonly sessionTimeoutMs: number } | null
}

/** Call this when the member has sent a request. */
export function extendSession(step: Step, group: HeartbeatGroup, member: SessionMember): void {
  const { sessionTimeoutMs } = step.config[group.type].settings(group.groupId)
  const timeoutMs = member.classic?.sessionTimeoutMs ?? sessionTimeoutMs
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.sessionMs = step.now.monotonicMs + timeoutMs
  armTimer(step, group, deadlines.sessionMs)
}

/**
 * Sets the rebalance timeout for a member that must give up partitions or tasks, and clears it for
 * others.
 */
export function startRebalanceDeadline(
  step: Step,
  group: HeartbeatGroup,
  member: { readonly memberId: string; readonly rebalanceTimeoutMs: number },
  mustRevoke: boolean,
): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (!mustRevoke) {
    deadlines.rebalanceMs = noDeadline
    return
  }
  deadlines.rebalanceMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  armTimer(step, group, deadlines.rebalanceMs)
}

/** Called when the shard has been loaded, or the group was restored after a failed write. */
export function restartSessions(step: Step, group: HeartbeatGroup): void {
  group.timerAtMs = noDeadline
  for (const member of group.members.values()) extendSession(step, group, member)
}

// Handles the deadlines of a classic group: unused member ids, sessions, and the waits for
// JoinGroup and SyncGroup. Each group has one timer; when it fires, everything that is due is
// handled, and it is set again.

import { abandonedJoinGraceMs } from '../limits.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { ClassicGroup } from './classic-group.ts'
import { noDeadline } from './classic-member.ts'
import { isExpired, removeMember } from './membership.ts'
import { completeJoinIfReady, onJoinDeadline, prepareRebalance, rebalance } from './rebalance.ts'

export function onTimeout(step: Step, group: ClassicGroup): void {
  const nowMs = step.now.monotonicMs
  group.timerAtMs = noDeadline
  if (dropPendingMembers(group, nowMs)) completeJoinIfReady(step, group)
  if (expireSessions(step, group, nowMs) && group.state !== 'Empty') rebalance(step, group)
  if (group.syncDeadlineMs <= nowMs) onSyncDeadline(step, group)
  if (group.joinPhase !== null && group.joinPhase.deadlineMs <= nowMs) onJoinDeadline(step, group)
  armForNext(step, group)
}

function dropPendingMembers(group: ClassicGroup, nowMs: number): boolean {
  let dropped = false
  for (const [memberId, deadlineMs] of group.pendingMembers) {
    if (deadlineMs > nowMs) continue
    group.pendingMembers.delete(memberId)
    dropped = true
  }
  return dropped
}

function expireSessions(step: Step, group: ClassicGroup, nowMs: number): boolean {
  let removed = false
  for (const member of group.members.values()) {
    if (isExpired(member, nowMs)) {
      removeMember(step, group, member)
      removed = true
    } else if (member.deadlineMs <= nowMs) {
      // The member waits for a response, which will restart its session.
      member.deadlineMs = noDeadline
    }
  }
  return removed
}

/** Removes members that joined but did not send SyncGroup. */
function onSyncDeadline(step: Step, group: ClassicGroup): void {
  group.syncDeadlineMs = noDeadline
  if (group.pendingSync.size === 0) return
  for (const memberId of group.pendingSync) {
    const member = group.members.get(memberId)
    if (member !== undefined) removeMember(step, group, member)
  }
  prepareRebalance(step, group)
}

function armForNext(step: Step, group: ClassicGroup): void {
  let nextMs = Math.min(group.syncDeadlineMs, group.joinPhase?.deadlineMs ?? noDeadline)
  for (const deadlineMs of group.pendingMembers.values()) nextMs = Math.min(nextMs, deadlineMs)
  for (const member of group.members.values()) nextMs = Math.min(nextMs, member.deadlineMs)
  if (nextMs !== noDeadline) armTimer(step, group, nextMs)
}

/**
 * The connection of a waiting JoinGroup closed. Kafka does not notice this, and assigns partitions
 * to the dead member until its session ends. Here, a new member that cannot know its id is removed
 * at once; one that can has a short time to reconnect. A static member keeps its place, as for a
 * restart, and so does one of an earlier generation: it may still work on partitions (KIP-429), and
 * would lose them with their uncommitted state.
 */
export function onAbandoned(step: Step, group: ClassicGroup, token: number): void {
  for (const member of group.members.values()) {
    if (member.awaitingJoin !== token) continue
    if (member.groupInstanceId !== null || !member.isNew) return
    if (!member.knowsItsId) {
      removeMember(step, group, member)
      if (group.state !== 'Empty') rebalance(step, group)
      return
    }
    group.setAwaitingJoin(member, null)
    member.deadlineMs = step.now.monotonicMs + abandonedJoinGraceMs
    armTimer(step, group, member.deadlineMs)
    return
  }
}

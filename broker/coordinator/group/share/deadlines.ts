// Session timeouts of members of a share group. Deadlines are not stored: after a change of the
// coordinator every member gets its full time.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { arm, armForMembers, overdueMembers } from '../timer.ts'
import { removeShareMembers } from './leave.ts'
import type { ShareGroup } from './share-group.ts'

/** Call this when the member has sent a request. */
export function extendSession(step: Step, group: ShareGroup, memberId: string): void {
  const { sessionTimeoutMs } = step.config.share.settings(group.groupId)
  const deadlineMs = step.now.monotonicMs + sessionTimeoutMs
  group.sessions.set(memberId, deadlineMs)
  arm(step, group, deadlineMs)
}

/** Called when the shard has been loaded, or the group was restored after a failed write. */
export function onShareGroupLoaded(step: Step, group: ShareGroup): void {
  group.timerAtMs = noDeadline
  for (const memberId of group.members.keys()) extendSession(step, group, memberId)
}

export function onShareTimeout(step: Step, group: ShareGroup): void {
  group.timerAtMs = noDeadline
  const times = { members: group.members, deadlines: group.sessions, earliest: (ms: number) => ms }
  const overdue = overdueMembers(step, group, times)
  const changes = new Changes(step.state, group.groupId)
  removeShareMembers(step, changes, { group, memberIds: overdue })
  commitChanges(step, changes, null)
  armForMembers(step, group, times)
}

// Handles the deadlines of a streams group: removes members that sent no heartbeat or did not give
// up tasks in time, and creates the assignment that waited for the initial rebalance delay. Each
// group has one timer; when it fires, everything that is due is handled.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import { removeStreamsMembers } from './leave.ts'
import type { StreamsGroup } from './streams-group.ts'
import { refreshTarget } from './target.ts'

export function onStreamsTimeout(step: Step, group: StreamsGroup): void {
  group.timerAtMs = noDeadline
  const overdue = overdueMembers(step, group)
  const changes = new Changes(step.state, group.groupId)
  if (group.initialDelayUntilMs <= step.now.monotonicMs) {
    group.initialDelayUntilMs = noDeadline
    if (group.members.size > 0) refreshTarget(step, changes, group)
  }
  removeStreamsMembers(changes, group, overdue)
  commitChanges(step, changes, null)
  armForMembers(step, group, group.initialDelayUntilMs)
}

// Handles the deadlines of a streams group: removes members that sent no heartbeat or did not give
// up tasks in time, and creates the first assignment of a new group after its initial delay. Each
// group has one timer; when it fires, everything that is due is handled.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { arm } from '../timer.ts'
import { removeStreamsMembers } from './leave.ts'
import type { StreamsGroup } from './streams-group.ts'
import { refreshTarget } from './target.ts'

export function onStreamsTimeout(step: Step, group: StreamsGroup): void {
  group.timerAtMs = noDeadline
  const nowMs = step.now.monotonicMs
  const overdue = [...group.members.keys()].filter((memberId) => {
    const deadlines = group.deadlines.get(memberId)
    return deadlines !== undefined && Math.min(deadlines.sessionMs, deadlines.rebalanceMs) <= nowMs
  })
  const changes = new Changes(step.state, group.groupId)
  if (group.initialDelayUntilMs <= nowMs) {
    group.initialDelayUntilMs = noDeadline
    if (group.members.size > 0) refreshTarget(step, changes, group)
  }
  removeStreamsMembers(changes, group, overdue)
  commitChanges(step, changes, null)
  armForNext(step, group)
}

function armForNext(step: Step, group: StreamsGroup): void {
  let nextMs = group.initialDelayUntilMs
  for (const [memberId, { sessionMs, rebalanceMs }] of group.deadlines) {
    // The member was removed by a failed write.
    if (!group.members.has(memberId)) group.deadlines.delete(memberId)
    else nextMs = Math.min(nextMs, sessionMs, rebalanceMs)
  }
  if (nextMs !== noDeadline) arm(step, group, nextMs)
}

// Removes members of a consumer group that sent no heartbeat or did not give up partitions in time.
// Each group has one timer; when it fires, everything that is due is handled.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { arm } from '../timer.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { removeMembers } from './leave.ts'

export function onConsumerTimeout(step: Step, group: ConsumerGroup): void {
  group.timerAtMs = noDeadline
  const nowMs = step.now.monotonicMs
  const overdue = [...group.members.values()].filter(({ memberId }) => {
    const deadlines = group.deadlines.get(memberId)
    return deadlines !== undefined && earliest(deadlines) <= nowMs
  })
  const changes = new Changes(step.state, group.groupId)
  removeMembers(step, changes, { group, members: overdue })
  commitChanges(step, changes, null)
  armForNext(step, group)
}

type Deadlines = ReturnType<ConsumerGroup['deadlines']['get']> & object

function earliest({ sessionMs, rebalanceMs, joinMs, syncMs }: Deadlines): number {
  return Math.min(sessionMs, rebalanceMs, joinMs, syncMs)
}

function armForNext(step: Step, group: ConsumerGroup): void {
  // The group was converted meanwhile; the new one has its own timer.
  if (step.state.groups.get(group.groupId) !== group) return
  let nextMs = noDeadline
  for (const [memberId, deadlines] of group.deadlines) {
    // The member was replaced by another with its instance id, or removed by a failed write.
    if (!group.members.has(memberId)) group.deadlines.delete(memberId)
    else nextMs = Math.min(nextMs, earliest(deadlines))
  }
  if (nextMs !== noDeadline) arm(step, group, nextMs)
}

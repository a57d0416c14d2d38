// Removes members of a share group that did not send a heartbeat in time.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import { removeShareMembers } from './leave.ts'
import type { ShareGroup } from './share-group.ts'

export function onShareTimeout(step: Step, group: ShareGroup): void {
  group.timerAtMs = noDeadline
  const overdue = overdueMembers(step, group)
  const changes = new Changes(step.state, group.groupId)
  removeShareMembers(step, changes, { group, memberIds: overdue })
  commitChanges(step, changes, null)
  armForMembers(step, group)
}

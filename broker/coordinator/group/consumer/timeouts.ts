// Removes members of a consumer group that did not send a heartbeat, give up partitions, or (in the
// classic protocol) send JoinGroup or SyncGroup in time. Each group has one timer; when it fires,
// everything that is due is handled.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { removeMembers } from './leave.ts'

export function onConsumerTimeout(step: Step, group: ConsumerGroup): void {
  group.timerAtMs = noDeadline
  const members = overdueMembers(step, group).flatMap((id) => group.members.get(id) ?? [])
  const changes = new Changes(step.state, group.groupId)
  removeMembers(step, changes, { group, members })
  commitChanges(step, changes, null)
  // If the group was converted meanwhile, the new one has its own timer.
  if (step.state.groups.get(group.groupId) === group) armForMembers(step, group)
}

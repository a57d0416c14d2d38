// Session and rebalance timeouts of members of a streams group. Deadlines are not stored: after a
// change of the coordinator every member gets its full time.

import { noDeadline } from '../classic/classic-member.ts'
import type { Step } from '../step.ts'
import { arm } from '../timer.ts'
import type { StreamsDeadlines, StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'

function deadlinesOf(group: StreamsGroup, memberId: string): StreamsDeadlines {
  const known = group.deadlines.get(memberId)
  if (known !== undefined) return known
  const none = { sessionMs: noDeadline, rebalanceMs: noDeadline }
  group.deadlines.set(memberId, none)
  return none
}

/** Call this when the member has sent a request. */
export function extendSession(step: Step, group: StreamsGroup, memberId: string): void {
  const { sessionTimeoutMs } = step.config.streams.settings(group.groupId)
  const deadlines = deadlinesOf(group, memberId)
  deadlines.sessionMs = step.now.monotonicMs + sessionTimeoutMs
  arm(step, group, deadlines.sessionMs)
}

/** Sets the rebalance timeout for a member that must give up tasks, and clears it for others. */
export function limitRevocation(step: Step, group: StreamsGroup, member: StreamsMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (member.state !== 'UnrevokedTasks') {
    deadlines.rebalanceMs = noDeadline
    return
  }
  deadlines.rebalanceMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.rebalanceMs)
}

/** Called when the shard has been loaded, or the group was restored after a failed write. */
export function onStreamsGroupLoaded(step: Step, group: StreamsGroup): void {
  group.timerAtMs = noDeadline
  for (const member of group.members.values()) {
    extendSession(step, group, member.memberId)
    limitRevocation(step, group, member)
  }
  if (group.initialDelayUntilMs !== noDeadline) arm(step, group, group.initialDelayUntilMs)
}

// Each group has one timer, set to the earliest of its deadlines.

import type { Step } from './step.ts'

export interface Timed {
  readonly groupId: string
  timerAtMs: number
}

/** Sets the group's timer to this deadline, unless it fires earlier anyway. */
export function arm(step: Step, group: Timed, deadlineMs: number): void {
  if (deadlineMs >= group.timerAtMs) return
  group.timerAtMs = deadlineMs
  step.schedule(group.groupId, deadlineMs)
}

/** The deadlines of a group's members, in any of the newer protocols. */
export interface MemberTimes<Deadlines> {
  readonly members: ReadonlyMap<string, unknown>
  readonly deadlines: Map<string, Deadlines>
  readonly earliest: (deadlines: Deadlines) => number
}

/** The ids of the members that have missed a deadline. */
export function overdueMembers<D>(step: Step, times: MemberTimes<D>): string[] {
  return [...times.members.keys()].filter((memberId) => {
    const deadlines = times.deadlines.get(memberId)
    return deadlines !== undefined && times.earliest(deadlines) <= step.now.monotonicMs
  })
}

/** Sets the group's timer to the next deadline of a member, or to `ownMs` if that is earlier. */
export function armForMembers<D>(
  step: Step,
  group: Timed,
  times: MemberTimes<D>,
  ownMs = Number.POSITIVE_INFINITY,
): void {
  let nextMs = ownMs
  for (const [memberId, deadlines] of times.deadlines) {
    // The member was replaced by another with its instance id, or removed by a failed write.
    if (!times.members.has(memberId)) times.deadlines.delete(memberId)
    else nextMs = Math.min(nextMs, times.earliest(deadlines))
  }
  arm(step, group, nextMs)
}

// Each group has one timer, set to the earliest of its deadlines.

import { appendBytesMax } from '../limits.ts'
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

const tombstonesPerMember = 3
/** Approximate size of a tombstone besides the group id and member id in its key. */
const tombstoneOverheadBytes = 32

/**
 * The ids of the members that have missed a deadline, as many as one write can remove: a larger one
 * would be refused each time. The timer fires again at once for the others.
 */
export function overdueMembers<D>(step: Step, { groupId }: Timed, times: MemberTimes<D>): string[] {
  const overdue: string[] = []
  let bytes = 0
  for (const memberId of times.members.keys()) {
    const deadlines = times.deadlines.get(memberId)
    if (deadlines === undefined || times.earliest(deadlines) > step.now.monotonicMs) continue
    const idBytes = Buffer.byteLength(groupId) + Buffer.byteLength(memberId)
    bytes += tombstonesPerMember * (idBytes + tombstoneOverheadBytes)
    if (overdue.length > 0 && bytes > appendBytesMax) break
    overdue.push(memberId)
  }
  return overdue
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

// Each group has one timer, set to the earliest of its deadlines.

import { appendBytesMax } from '../limits.ts'
import { earliest, type MemberDeadlines } from './member-deadlines.ts'
import type { Step } from './step.ts'

export interface Timed {
  readonly groupId: string
  timerAtMs: number
}

/** Sets the group's timer to this deadline, unless it fires earlier anyway. */
export function armTimer(step: Step, group: Timed, deadlineMs: number): void {
  if (deadlineMs >= group.timerAtMs) return
  group.timerAtMs = deadlineMs
  step.schedule(group.groupId, deadlineMs)
}

/** A group of any of the newer protocols. */
interface TimedMembers extends Timed {
  readonly members: ReadonlyMap<string, unknown>
  readonly deadlines: Map<string, MemberDeadlines>
}

const tombstonesPerMember = 3
/** Approximate size of a tombstone besides the group id and member id in its key. */
const tombstoneOverheadBytes = 32

/**
 * The ids of the members that have missed a deadline, as many as one write can remove: a larger one
 * would be refused each time. The timer fires again at once for the others.
 */
export function overdueMembers(step: Step, group: TimedMembers): string[] {
  const overdue: string[] = []
  let bytes = 0
  for (const memberId of group.members.keys()) {
    const deadlines = group.deadlines.get(memberId)
    if (deadlines === undefined || earliest(deadlines) > step.now.monotonicMs) continue
    const idBytes = Buffer.byteLength(group.groupId) + Buffer.byteLength(memberId)
    bytes += tombstonesPerMember * (idBytes + tombstoneOverheadBytes)
    if (overdue.length > 0 && bytes > appendBytesMax) break
    overdue.push(memberId)
  }
  return overdue
}

/** Sets the group's timer to the next deadline of a member, or to `ownMs` if that is earlier. */
export function armForMembers(
  step: Step,
  group: TimedMembers,
  ownMs = Number.POSITIVE_INFINITY,
): void {
  let nextMs = ownMs
  for (const [memberId, deadlines] of group.deadlines) {
    // The member was replaced by another with its instance id, or removed by a failed write.
    if (!group.members.has(memberId)) group.deadlines.delete(memberId)
    else nextMs = Math.min(nextMs, earliest(deadlines))
  }
  armTimer(step, group, nextMs)
}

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

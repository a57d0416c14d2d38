// The deadlines of a streams group and its members besides their sessions.

import { restartSessions, startRebalanceDeadline } from '../deadlines.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'

export function startRevocationDeadline(
  step: Step,
  group: StreamsGroup,
  member: StreamsMember,
): void {
  startRebalanceDeadline(step, group, member, member.state === 'UnrevokedTasks')
}

export function restartDeadlines(step: Step, group: StreamsGroup): void {
  restartSessions(step, group)
  for (const member of group.members.values()) startRevocationDeadline(step, group, member)
  armTimer(step, group, group.initialDelayUntilMs)
}

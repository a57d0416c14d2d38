// The deadlines of a streams group and its members besides their sessions.

import { limitRebalance, restartSessions } from '../deadlines.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'

export function limitRevocation(step: Step, group: StreamsGroup, member: StreamsMember): void {
  limitRebalance(step, group, member, member.state === 'UnrevokedTasks')
}

export function restartDeadlines(step: Step, group: StreamsGroup): void {
  restartSessions(step, group)
  for (const member of group.members.values()) limitRevocation(step, group, member)
  armTimer(step, group, group.initialDelayUntilMs)
}

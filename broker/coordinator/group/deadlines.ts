// Session and rebalance timeouts of members of consumer, share and streams groups. Deadlines are
// not stored: after a change of the coordinator every member gets its full time.

import { noDeadline } from './classic/classic-member.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { ConsumerMember } from './consumer/consumer-member.ts'
import { deadlinesOf } from './member-deadlines.ts'
import type { ShareGroup } from './share/share-group.ts'
import type { Step } from './step.ts'
import type { StreamsGroup } from './streams/streams-group.ts'
import type { StreamsMember } from './streams/streams-member.ts'
import { arm } from './timer.ts'

type HeartbeatGroup = ConsumerGroup | ShareGroup | StreamsGroup

interface SessionMember {
  readonly memberId: string
  /** A member of the classic protocol has its own session timeout. */
  readonly classic?: ConsumerMember['classic']
}

/** Call this when the member has sent a request. */
export function extendSession(step: Step, group: HeartbeatGroup, member: SessionMember): void {
  const { sessionTimeoutMs } = step.config[group.type].settings(group.groupId)
  const timeoutMs = member.classic?.sessionTimeoutMs ?? sessionTimeoutMs
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.sessionMs = step.now.monotonicMs + timeoutMs
  arm(step, group, deadlines.sessionMs)
}

/**
 * The connection of a static member closed. Its process may have ended, so another one may take its
 * place.
 */
export function onDisconnected(
  group: ConsumerGroup,
  { memberId, connection }: { readonly memberId: string; readonly connection: object },
): void {
  const deadlines = group.deadlines.get(memberId)
  if (deadlines?.connection === connection) deadlines.connection = null
}

/**
 * Sets the rebalance timeout for a member that must give up partitions or tasks, and clears it for
 * others.
 */
export function limitRevocation(
  step: Step,
  group: HeartbeatGroup,
  member: ConsumerMember | StreamsMember,
): void {
  const deadlines = deadlinesOf(group, member.memberId)
  const mustRevoke =
    member.state === 'UnrevokedTasks' ||
    (member.state === 'UnrevokedPartitions' && member.classic === null)
  if (!mustRevoke) {
    deadlines.rebalanceMs = noDeadline
    return
  }
  deadlines.rebalanceMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.rebalanceMs)
}

/** A member of the classic protocol must rejoin within its rebalance timeout. */
export function limitJoin(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  if (deadlines.joinMs !== noDeadline) return
  deadlines.joinMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.joinMs)
}

/** A member of the classic protocol has joined, and must now send SyncGroup. */
export function limitSync(step: Step, group: ConsumerGroup, member: ConsumerMember): void {
  const deadlines = deadlinesOf(group, member.memberId)
  deadlines.joinMs = noDeadline
  deadlines.syncMs = step.now.monotonicMs + Math.max(member.rebalanceTimeoutMs, 0)
  arm(step, group, deadlines.syncMs)
}

/** Called when the shard has been loaded, or the group was restored after a failed write. */
export function restartDeadlines(step: Step, group: HeartbeatGroup): void {
  group.timerAtMs = noDeadline
  for (const member of group.members.values()) {
    extendSession(step, group, member)
    // Members of a share group never have to give anything up.
    if ('rebalanceTimeoutMs' in member) limitRevocation(step, group, member)
  }
  if (group.type === 'streams') arm(step, group, group.initialDelayUntilMs)
}

// The deadlines of one member of a consumer, share or streams group. deadlines.ts sets them.

import { noDeadline } from './classic/classic-member.ts'

/** Monotonic times at which a member is removed unless it responds before. */
export interface MemberDeadlines {
  /**
   * The connection of its last heartbeat; null if that is closed, undefined if unknown. Only in
   * consumer groups.
   */
  connection?: object | null
  sessionMs: number
  /** Deadline for giving up partitions or tasks. */
  rebalanceMs: number
  /** Deadline for JoinGroup or SyncGroup; only for members of the classic protocol. */
  joinMs: number
  syncMs: number
}

export function deadlinesOf(
  group: { readonly deadlines: Map<string, MemberDeadlines> },
  memberId: string,
): MemberDeadlines {
  const known = group.deadlines.get(memberId)
  if (known !== undefined) return known
  const none: MemberDeadlines = {
    sessionMs: noDeadline,
    rebalanceMs: noDeadline,
    joinMs: noDeadline,
    syncMs: noDeadline,
  }
  group.deadlines.set(memberId, none)
  return none
}

export function earliest({ sessionMs, rebalanceMs, joinMs, syncMs }: MemberDeadlines): number {
  return Math.min(sessionMs, rebalanceMs, joinMs, syncMs)
}

// Errors of requests to a voter.

import type { VoterId } from '../core/types.ts'

/**
 * Nothing was changed and nothing will be: this voter does not lead, or another leader has replaced
 * the proposed entries.
 */
export class NotLeaderError extends Error {
  override readonly name = 'NotLeaderError'
  /** The voter to ask instead; null if unknown. */
  readonly leader: VoterId | null

  constructor(message: string, leader: VoterId | null) {
    super(message)
    this.leader = leader
  }
}

/**
 * The voter refused the request in its current state, for example during a leadership transfer;
 * nothing was changed.
 */
export class RefusedError extends Error {
  override readonly name = 'RefusedError'
  readonly reason: string

  constructor(reason: string) {
    super(`refused: ${reason}`)
    this.reason = reason
  }
}

/**
 * The voter lost its leadership or stopped while the request was under way; the change may still
 * take effect.
 */
export class LostLeadershipError extends Error {
  override readonly name = 'LostLeadershipError'
}

/**
 * True for a write that failed for lack of space: nothing, or only a part that can be truncated,
 * was written, so it can be retried. Does not apply to a failed sync: whatever the reason, the
 * disk's contents are unknown then.
 */
export function isDiskFull(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  const { code, syscall = '' } = error as NodeJS.ErrnoException
  return (code === 'ENOSPC' || code === 'EDQUOT') && !syscall.endsWith('sync')
}

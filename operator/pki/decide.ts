// Decides when to create, trust, use and renew certificates. Pure: the current state and time in,
// the next action out. A new authority is first distributed as trusted, and signs only later, so
// that every client already trusts the certificates that it sees.

import { type CertificateFacts, isFor, isSignedBy } from './read.ts'

const dayMs = 86_400_000
/**
 * Mounted Secrets are updated on all nodes after a minute or two (sync interval and cache of the
 * kubelet).
 */
export const trustDelayMs = 5 * 60_000
/** When only this fraction of the renewal time is left, the maintenance window is ignored. */
const urgentFraction = 1 / 3

export interface AuthorityFacts {
  /** The authority that signs now; null if it is missing or unreadable. It may have expired. */
  readonly active: CertificateFacts | null
  /** The next authority, which is already distributed as trusted. */
  readonly next: CertificateFacts | null
  /** Since when `next` has been distributed; null if it is not yet. */
  readonly nextTrustedMs: number | null
}

export interface RenewalPolicy {
  readonly renewalDays: number
  readonly isWindowOpen: boolean
  /** A new authority was requested explicitly. */
  readonly isForced: boolean
}

export type AuthorityAction =
  | { readonly type: 'keep' }
  /** There is no valid authority, so it cannot be distributed in advance. */
  | { readonly type: 'make' }
  | { readonly type: 'make-next' }
  | { readonly type: 'promote' }
  | { readonly type: 'wait'; readonly what: string }

export function decideAuthority(
  { active, next, nextTrustedMs }: AuthorityFacts,
  { renewalDays, isWindowOpen, isForced }: RenewalPolicy,
  nowMs: number,
): AuthorityAction {
  if (active === null || active.untilMs <= nowMs) {
    return next !== null && next.untilMs > nowMs ? { type: 'promote' } : { type: 'make' }
  }
  if (next !== null) {
    const isKnown = nextTrustedMs !== null && nowMs - nextTrustedMs >= trustDelayMs
    if (isKnown) return { type: 'promote' }
    return { type: 'wait', what: 'the next authority is being made known' }
  }
  const leftMs = active.untilMs - nowMs
  if (!isForced && leftMs > renewalDays * dayMs) return { type: 'keep' }
  const isUrgent = leftMs < renewalDays * dayMs * urgentFraction
  if (isWindowOpen || isUrgent || isForced) return { type: 'make-next' }
  return { type: 'wait', what: 'a renewal is due and waits for a window' }
}

export interface LeafPolicy extends Omit<RenewalPolicy, 'isForced'> {
  /** The authority that would sign a new certificate. */
  readonly authority: CertificateFacts
  /** Authorities whose certificates stay, because `authority` is not trusted everywhere yet. */
  readonly former?: readonly CertificateFacts[]
  readonly hosts: readonly string[]
  readonly isPair: boolean
}

/** Why a new certificate is needed; null if it is not. */
export function leafDue(
  leaf: CertificateFacts | null,
  { authority, former = [], hosts, isPair, renewalDays, isWindowOpen }: LeafPolicy,
  nowMs: number,
): string | null {
  if (leaf === null) return 'there is none'
  if (!isPair) return 'its key is of another'
  if (hosts.some((host) => !isFor(leaf, host))) return 'its names have changed'
  if (!isSignedBy(leaf, authority)) {
    const canWait =
      leaf.untilMs > nowMs + trustDelayMs && former.some((one) => isSignedBy(leaf, one))
    return canWait ? null : 'the authority is a new one'
  }
  // A new one would also expire with the authority: wait for the next authority.
  if (leaf.untilMs >= authority.untilMs) return null
  // A certificate with a lifetime below `renewalDays` must not be due at once.
  const renewalMs = Math.min(renewalDays * dayMs, (leaf.untilMs - leaf.fromMs) / 2)
  const leftMs = leaf.untilMs - nowMs
  if (leftMs > renewalMs) return null
  const isUrgent = leftMs < renewalMs * urgentFraction
  return isWindowOpen || isUrgent ? 'it runs out' : null
}

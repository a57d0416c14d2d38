// An immutable copy of a voter's state, for DescribeQuorum, metrics and tests.

import type { Ballot } from './ballot.ts'
import type { Durability } from './durability.ts'
import type { Leadership } from './leadership.ts'
import type { RaftLog } from './log.ts'
import type {
  Configuration,
  LogIndex,
  LogPosition,
  SnapshotDescriptor,
  Term,
  VoterId,
} from './types.ts'

export interface FollowerStatus {
  readonly match: LogIndex
  readonly state: 'probe' | 'replicate' | 'snapshot'
  readonly hasResponded: boolean
  /** Until its first response: when this leader began to replicate to it. */
  readonly lastContactMs: number
  /** When it last had the leader's whole log; null if never. */
  readonly caughtUpMs: number | null
}

export interface VoterStatus {
  readonly role: 'follower' | 'preCandidate' | 'candidate' | 'leader'
  readonly term: Term
  readonly votedFor: VoterId | null
  readonly damagedInTerm: Term | null
  readonly leader: VoterId | null
  /**
   * The last leader that this voter followed and when it was last heard. Kept while this voter
   * leads; null if there was none, or none since this voter stepped down.
   */
  readonly followed: { readonly leader: VoterId; readonly heardMs: number } | null
  readonly firstIndex: LogIndex
  readonly last: LogPosition
  readonly durableIndex: LogIndex
  readonly commit: LogIndex
  readonly applied: LogIndex
  readonly configuration: Configuration
  readonly configurationIndex: LogIndex
  readonly snapshot: SnapshotDescriptor | null
  /** The voter that leadership is being transferred to. */
  readonly transferTarget: VoterId | null
  /** How long a leader, or its quorum, may be silent at least. */
  readonly allowedSilenceMs: number
  /** The leader's view of its followers; empty on other voters. */
  readonly followers: ReadonlyMap<VoterId, FollowerStatus>
}

export function voterStatus(of: {
  readonly ballot: Ballot
  readonly role: VoterStatus['role']
  readonly leader: VoterId | null
  readonly followed: VoterStatus['followed']
  readonly log: RaftLog
  readonly durability: Durability
  readonly leadership: Leadership | null
  readonly allowedSilenceMs: number
}): VoterStatus {
  const { ballot, role, leader, followed, log, durability, leadership } = of
  const followers = new Map<VoterId, FollowerStatus>()
  for (const [id, progress] of leadership?.progress ?? []) {
    const { match, state, hasResponded, lastContactMs, caughtUpMs } = progress
    followers.set(id, { match, state, hasResponded, lastContactMs, caughtUpMs })
  }
  return {
    role,
    leader,
    followed,
    followers,
    allowedSilenceMs: of.allowedSilenceMs,
    term: ballot.term,
    votedFor: ballot.votedFor,
    damagedInTerm: ballot.damagedInTerm,
    firstIndex: log.firstIndex,
    last: log.last,
    durableIndex: durability.durableIndex,
    commit: log.commit,
    applied: log.applied,
    configuration: log.configuration,
    configurationIndex: log.configurationIndex,
    snapshot: log.snapshot,
    transferTarget: leadership?.transferTarget ?? null,
  }
}

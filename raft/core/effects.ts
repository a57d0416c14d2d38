// The effects that a voter returns for the driver to carry out, in order. One exception: a send
// with `after` is held until that persist, and so every earlier one, is durable.

import type { Message } from './messages.ts'
import type {
  Configuration,
  Entry,
  HardState,
  LogIndex,
  SnapshotDescriptor,
  Term,
  VoterId,
} from './types.ts'

/** Ascending; persists become durable in this order. */
export type PersistToken = number

export interface Persist {
  readonly type: 'persist'
  readonly token: PersistToken
  readonly hardState?: HardState
  /** A received snapshot that replaces the whole log. */
  readonly snapshot?: SnapshotDescriptor
  /** Entries from this index on are removed before `entries` are appended. */
  readonly truncateFrom?: LogIndex
  readonly entries: readonly Entry[]
  /** The commit index known when this persist was made. */
  readonly commit: LogIndex
}

export interface Send {
  readonly type: 'send'
  readonly to: VoterId
  readonly message: Message
  readonly after?: PersistToken
}

export type ProposalRefusal = 'notLeader' | 'transferring' | 'tooManyUncommitted' | 'tooLarge'

export type MembershipRefusal =
  | 'notLeader'
  | 'transferring'
  /** The leader has not yet committed an entry of its term, or another change is under way. */
  | 'changeInProgress'
  | 'noVoters'
  /** A new voter is too far behind; it must be added as a learner first. */
  | 'notCaughtUp'
  | 'noChange'

export interface FalseSuspicion {
  readonly peer: VoterId
  readonly silentMs: number
  readonly allowedSilenceMs: number
}

export type Effect =
  | Persist
  | Send
  /** Entries that are committed and durable here, in order; each index once per start. */
  | { readonly type: 'apply'; readonly entries: readonly Entry[] }
  /** Replace the state by this snapshot's. */
  | { readonly type: 'restoreSnapshot'; readonly snapshot: SnapshotDescriptor }
  /** Comes after the `apply` of the configuration's entry. */
  | {
      readonly type: 'configurationApplied'
      readonly index: LogIndex
      readonly configuration: Configuration
    }
  | { readonly type: 'becameLeader'; readonly term: Term }
  /**
   * This leader has applied all entries committed before its term, and may make decisions from now
   * on.
   */
  | { readonly type: 'leaderReady'; readonly term: Term; readonly index: LogIndex }
  | { readonly type: 'steppedDown'; readonly term: Term; readonly reason: string }
  /** A peer that was given up for its silence was alive, so more silence is allowed. */
  | ({ readonly type: 'misjudged' } & FalseSuspicion)
  | {
      readonly type: 'leaderChanged'
      readonly term: Term
      readonly leader: VoterId | null
    }
  | {
      readonly type: 'proposed'
      readonly requestId: number
      readonly term: Term
      readonly firstIndex: LogIndex
      readonly lastIndex: LogIndex
    }
  | {
      readonly type: 'proposalRefused'
      readonly requestId: number
      readonly reason: ProposalRefusal
      readonly leader: VoterId | null
    }
  | { readonly type: 'readReady'; readonly requestId: number; readonly index: LogIndex }
  | {
      readonly type: 'readRefused'
      readonly requestId: number
      readonly reason: 'notLeader' | 'tooManyReads'
      readonly leader: VoterId | null
    }
  | {
      readonly type: 'membershipAccepted'
      readonly requestId: number
      readonly index: LogIndex
    }
  | {
      readonly type: 'membershipRefused'
      readonly requestId: number
      readonly reason: MembershipRefusal
      readonly leader: VoterId | null
    }
  | { readonly type: 'transferEnded'; readonly to: VoterId | null; readonly reason: string }
  /** Read this part of the snapshot and send it as a SnapshotChunk of this term. */
  | {
      readonly type: 'sendSnapshotChunk'
      readonly to: VoterId
      readonly term: Term
      readonly snapshot: SnapshotDescriptor
      readonly position: number
      readonly maxBytes: number
    }
  /**
   * A chunk at position 0 starts the file again. After the last chunk, sync the file and compare
   * its checksum.
   */
  | {
      readonly type: 'writeSnapshotChunk'
      readonly snapshot: SnapshotDescriptor
      readonly position: number
      readonly bytes: Buffer
      readonly last: boolean
    }
  /** The partly received snapshot is no longer needed. */
  | { readonly type: 'discardSnapshot'; readonly snapshot: SnapshotDescriptor }
  /** The storage may delete entries up to this index; keeping them is harmless. */
  | { readonly type: 'compactLog'; readonly throughIndex: LogIndex }

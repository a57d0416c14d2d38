// The inputs of a voter: messages, timers, finished disk work and requests.

import type { PersistToken } from './effects.ts'
import type { Message } from './messages.ts'
import type { LogIndex, SnapshotDescriptor, Term, VoterId } from './types.ts'

export type Input =
  /**
   * Time has passed. Due at `nextDeadlineMs` at the latest, and better after the messages that are
   * waiting in the inbox.
   */
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly from: VoterId; readonly message: Message }
  /** This persist and all earlier ones are durable. */
  | { readonly type: 'durable'; readonly token: PersistToken }
  /** Appends all of `data` or nothing. With `term`: only if this voter leads in that term. */
  | {
      readonly type: 'propose'
      readonly requestId: number
      readonly term?: Term
      readonly data: readonly Buffer[]
    }
  /** Asks for a read index: state that has applied it is linearizable to read. */
  | { readonly type: 'read'; readonly requestId: number }
  /** Changes the quorum to these members. */
  | {
      readonly type: 'changeMembership'
      readonly requestId: number
      readonly voters: readonly VoterId[]
      readonly learners: readonly VoterId[]
    }
  /** Hands leadership to `to`, or to the most up-to-date voter. */
  | { readonly type: 'transferLeadership'; readonly to?: VoterId }
  /**
   * The process of that voter is not running, so its followers need not wait for the election
   * timeout. A false alarm costs one election at most.
   */
  | { readonly type: 'peerDown'; readonly peer: VoterId }
  /** Start an election now, with a pre-vote first. Ignored unless this voter is a follower. */
  | { readonly type: 'campaign' }
  /** The application has a durable snapshot of the state at that index. */
  | { readonly type: 'snapshotTaken'; readonly snapshot: SnapshotDescriptor }
  /**
   * A `writeSnapshotChunk` is done. After the last chunk `intact` says whether the checksum
   * matches.
   */
  | {
      readonly type: 'snapshotChunkWritten'
      readonly snapshot: SnapshotDescriptor
      readonly receivedBytes: number
      readonly intact: boolean
    }
  /** The snapshot of a `sendSnapshotChunk` can no longer be read. */
  | { readonly type: 'snapshotUnreadable'; readonly to: VoterId; readonly index: LogIndex }

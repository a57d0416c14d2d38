// The messages between voters. Each carries its sender's term, except pre-vote requests and grants.
// An append, heartbeat or snapshot chunk of an earlier term is answered with LaterTerm.

import type { Entry, LogIndex, SnapshotDescriptor, Term } from './types.ts'

/**
 * Asks for a vote. A pre-vote asks whether one would be granted in `term`, which the sender has not
 * entered yet.
 */
export interface RequestVote {
  readonly type: 'requestVote'
  readonly term: Term
  readonly lastIndex: LogIndex
  readonly lastTerm: Term
  readonly preVote: boolean
  /** The leader asked for this election by a transfer, so its lease does not forbid votes. */
  readonly transfer: boolean
}

export interface Vote {
  readonly type: 'vote'
  /** For a granted pre-vote: the term that was asked about. */
  readonly term: Term
  readonly preVote: boolean
  readonly granted: boolean
}

export interface Append {
  readonly type: 'append'
  readonly term: Term
  readonly previousIndex: LogIndex
  readonly previousTerm: Term
  readonly entries: readonly Entry[]
  readonly commit: LogIndex
}

/** The sender's log equals the leader's up to `matchIndex`, and is durable that far. */
export interface Appended {
  readonly type: 'appended'
  readonly term: Term
  readonly matchIndex: LogIndex
}

/** The sender's log does not match at `rejectedIndex`; it may match up to the hint. */
export interface AppendRejected {
  readonly type: 'appendRejected'
  readonly term: Term
  readonly rejectedIndex: LogIndex
  readonly hintIndex: LogIndex
  readonly hintTerm: Term
}

export interface Heartbeat {
  readonly type: 'heartbeat'
  readonly term: Term
  /** Never past the index that the receiver has acknowledged. */
  readonly commit: LogIndex
  /** Ascending; a response proves that the sender still led when this round began. */
  readonly round: number
  /** The silence that the leader allows, if it has grown (allowed-silence.ts). */
  readonly allowedSilenceMs?: number
}

export interface HeartbeatAck {
  readonly type: 'heartbeatAck'
  readonly term: Term
  readonly round: number
}

export interface SnapshotChunk {
  readonly type: 'snapshotChunk'
  readonly term: Term
  readonly snapshot: SnapshotDescriptor
  readonly position: number
  readonly bytes: Buffer
  /** Of the bytes in this chunk. */
  readonly checksum: number
}

/** The sender has the snapshot's first `receivedBytes` and expects the next chunk. */
export interface SnapshotProgress {
  readonly type: 'snapshotProgress'
  readonly term: Term
  readonly index: LogIndex
  readonly receivedBytes: number
}

/** Leadership transfer: the receiver must start an election at once. */
export interface TimeoutNow {
  readonly type: 'timeoutNow'
  readonly term: Term
}

/** Tells the receiver that its term has ended. */
export interface LaterTerm {
  readonly type: 'laterTerm'
  readonly term: Term
}

export type Message =
  | RequestVote
  | Vote
  | Append
  | Appended
  | AppendRejected
  | Heartbeat
  | HeartbeatAck
  | SnapshotChunk
  | SnapshotProgress
  | TimeoutNow
  | LaterTerm

// Basic types of the consensus: voters, terms, entries, and the state kept on disk.

import { assertNever } from './assert.ts'

/**
 * A voter: a node id together with the id of its log directory. A wiped disk gets a new directory
 * id, so the node returns as another voter and cannot vote twice in a term (KIP-853).
 */
export type VoterId = string & { readonly brand: 'VoterId' }

export function voterId(nodeId: number, directoryId: string): VoterId {
  return `${nodeId}@${directoryId}` as VoterId
}

export function nodeIdOf(voter: VoterId): number {
  return Number(voter.slice(0, voter.indexOf('@')))
}

/**
 * A term has one leader at most; Kafka calls it the leader epoch. 0 is before the first election.
 */
export type Term = number

/** Position of an entry in the log, from 1; 0 is before the first entry. */
export type LogIndex = number

export interface LogPosition {
  readonly index: LogIndex
  readonly term: Term
}

/**
 * The members of the quorum. While `outgoing` is not empty the change is joint: every decision
 * needs a majority of `voters` and one of `outgoing` (Raft, section 6).
 */
export interface Configuration {
  readonly voters: readonly VoterId[]
  readonly outgoing: readonly VoterId[]
  /** Receive the log but do not vote, except those that are also in `outgoing`. */
  readonly learners: readonly VoterId[]
}

export type Entry =
  | { readonly type: 'data'; readonly index: LogIndex; readonly term: Term; readonly data: Buffer }
  | { readonly type: 'noop'; readonly index: LogIndex; readonly term: Term }
  | {
      readonly type: 'configuration'
      readonly index: LogIndex
      readonly term: Term
      readonly configuration: Configuration
    }

/** Size of an entry for limits: its payload plus about the size of its frame. */
export function entryBytes(entry: Entry): number {
  switch (entry.type) {
    case 'data':
      return 32 + entry.data.length
    case 'noop':
      return 32
    case 'configuration': {
      const { voters, outgoing, learners } = entry.configuration
      return 32 + 64 * (voters.length + outgoing.length + learners.length)
    }
    default:
      return assertNever(entry)
  }
}

/** State that a voter must keep besides its log. */
export interface HardState {
  readonly term: Term
  readonly votedFor: VoterId | null
  /**
   * The term in which this voter lost acknowledged entries to damage; null once it has caught up
   * with a later term. Until then it grants no votes, as it cannot know what it lost.
   */
  readonly damagedInTerm: Term | null
}

/**
 * Describes a snapshot; `sameSnapshot` compares two. The storage decides on the format of its
 * bytes.
 */
export interface SnapshotDescriptor extends LogPosition {
  /** The configuration that applies at `index`. */
  readonly configuration: Configuration
  readonly sizeBytes: number
  /** Of all bytes of the snapshot. */
  readonly checksum: number
}

export function sameSnapshot(a: SnapshotDescriptor, b: SnapshotDescriptor): boolean {
  return (
    a.index === b.index &&
    a.term === b.term &&
    a.sizeBytes === b.sizeBytes &&
    a.checksum === b.checksum
  )
}

/** The state that the storage recovered at start. */
export interface RestoredState {
  readonly hardState: HardState | null
  readonly snapshot: SnapshotDescriptor | null
  /** In order and without gaps; may start before the snapshot's end, never after it. */
  readonly entries: readonly Entry[]
  /** The position before the first of `entries`. */
  readonly base: LogPosition
  /** An index known to be committed when it was written; the real one may be higher. */
  readonly commit: LogIndex
  /**
   * The quorum of a new log; without voters for a voter that will be added to an existing quorum.
   */
  readonly bootstrap: Configuration
  /** Entries that may have been acknowledged were damaged; `entries` ends before them. */
  readonly damaged: boolean
}

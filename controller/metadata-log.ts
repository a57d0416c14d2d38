// The replicated log that the controller needs: appends, notifications of commits, and snapshots.
// Implemented by the Raft quorum (controller/quorum), and by a scripted log in tests.

import type { AddVoter, VoterReference } from './requests.ts'

export interface CommittedBatch {
  readonly baseOffset: number
  readonly epoch: number
  /**
   * Encoded metadata records, in order; the last one has offset baseOffset + records.length - 1.
   */
  readonly records: readonly Buffer[]
}

export interface MetadataSnapshot {
  /** Offset of the last record included in the snapshot. */
  readonly offset: number
  readonly epoch: number
  /** Generated on demand when writing, so that a large snapshot is not in memory as a whole. */
  readonly records: Iterable<Buffer>
}

/** The leader of the quorum: -1 while unknown. */
export interface QuorumLeader {
  readonly leaderId: number
  readonly epoch: number
  /** The leader that this node followed before it became leader itself, if there was one. */
  readonly predecessor?: Predecessor
}

export interface Predecessor {
  readonly nodeId: number
  /** Time since that leader was last heard when this node took over. */
  readonly silentMs: number
}

/** Called in log order, never concurrently. */
export interface MetadataLogListener {
  /** Replaces everything applied so far. */
  onSnapshot(snapshot: MetadataSnapshot): void
  onCommit(batch: CommittedBatch): void
  /**
   * The leader or its epoch changed, or this node as leader accepts appends again after refusing
   * one (quorum/append-gate.ts). If this node is the leader it may make decisions from now on:
   * everything committed before its epoch has been delivered. Otherwise its uncommitted appends of
   * earlier epochs are lost or will be delivered as commits.
   */
  onLeaderChange(leader: QuorumLeader): void
  /** The log stopped because its disk or a listener failed; nothing more is delivered. */
  onFault(error: Error): void
}

export interface QuorumReplica {
  readonly replicaId: number
  readonly directoryId: string
  readonly logEndOffset: number
  /**
   * Wall-clock time of the last contact with the leader, and of having its whole log; -1 when
   * unknown.
   */
  readonly lastFetchTimestampMs: number
  readonly lastCaughtUpTimestampMs: number
}

/** The state of the quorum according to its leader (DescribeQuorum). */
export interface QuorumStatus extends QuorumLeader {
  readonly highWatermark: number
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
}

export interface MetadataLog {
  /**
   * Delivers the snapshot and later committed batches, then the leader, then new commits as they
   * happen.
   */
  start(listener: MetadataLogListener): Promise<void>
  /**
   * Appends all of `records` or none, if this node still leads in `epoch`. Resolves with the last
   * record's offset once the batch is committed and onCommit was called for it. Rejects with
   * NotLeaderError when the batch is not in the log and never will be, and with LostLeadershipError
   * when that is unknown.
   */
  append(epoch: number, records: readonly Buffer[]): Promise<number>
  /** Stores the snapshot durably; log entries up to `snapshot.offset` may then be deleted. */
  writeSnapshot(snapshot: MetadataSnapshot): Promise<void>
  status(): QuorumStatus
  /**
   * Adds a voter, removes one, or transfers leadership (null: to any suitable voter). Each resolves
   * when the change is complete, and rejects with a ControllerError that has the reason
   * (DUPLICATE_VOTER, VOTER_NOT_FOUND, NOT_CONTROLLER, ...).
   */
  addVoter(voter: AddVoter): Promise<void>
  removeVoter(voter: VoterReference): Promise<void>
  transferLeadership(nodeId: number | null): Promise<void>
  close(): Promise<void>
}

export class NotLeaderError extends Error {
  override readonly name: string = 'NotLeaderError'
}

/** This node is transferring its leadership; retry the request with the next leader. */
export class LeavingError extends NotLeaderError {
  override readonly name = 'LeavingError'
}

/** Leadership or the log's disk was lost during the append; the batch may still be committed. */
export class LostLeadershipError extends Error {
  override readonly name = 'LostLeadershipError'
}

// Timeouts and limits of a voter. Times are milliseconds of the voter's own clock; every queue and
// message is bounded here.

import { assert } from './assert.ts'

export interface RaftOptions {
  readonly heartbeatMs: number
  /**
   * A voter that hears no leader for a random time between these two starts an election. The lower
   * one is also the lease: for that long after hearing from a leader a voter grants no vote, except
   * in a leadership transfer. Timeouts and lease grow up to twofold after late heartbeats
   * (election-timer.ts). A leader that hears no quorum for `electionTimeoutMinMs` steps
   * down. After a live peer was given up, that time and the lease grow up to
   * `allowedSilenceMaxMs`.
   */
  readonly electionTimeoutMinMs: number
  readonly electionTimeoutMaxMs: number
  /**
   * A follower told that its leader is down starts an election within this time, at random, and
   * retries at about this interval until there is a leader: other voters may be told a little
   * later.
   */
  readonly peerDownDelayMaxMs: number
  /** Maximum payload of one append; a single larger entry is sent alone. */
  readonly appendBytesMax: number
  /** Appends sent to one follower and not yet answered. */
  readonly inflightAppendsMax: number
  readonly inflightBytesMax: number
  /** Larger entries are refused. */
  readonly entryBytesMax: number
  /**
   * Bytes proposed but not committed; further proposals are refused, unless nothing else is
   * uncommitted.
   */
  readonly uncommittedBytesMax: number
  /** Reads waiting for a quorum's confirmation. */
  readonly pendingReadsMax: number
  /** How far behind the commit index a learner may be to become a voter. */
  readonly promotionLagEntriesMax: number
  /**
   * Entries kept from before a snapshot, so that a follower slightly behind needs no snapshot. They
   * stay in memory, so no more than `inflightBytesMax` of them are kept.
   */
  readonly trailingEntries: number
  readonly snapshotChunkBytes: number
  /** An unanswered chunk is sent again after this time. */
  readonly snapshotRetryMs: number
}

/**
 * A new leader is elected within 900 ms at p99 when the leader's machine fails, sooner where its
 * process is seen to have ended. With shorter timeouts a leader that waited for a core lost its
 * leadership (2 cores, 8 busy processes). Sizes follow from the memory target of a node.
 */
export const defaultRaftOptions: RaftOptions = {
  heartbeatMs: 80,
  electionTimeoutMinMs: 400,
  electionTimeoutMaxMs: 800,
  peerDownDelayMaxMs: 80,
  appendBytesMax: 512 * 1024,
  inflightAppendsMax: 128,
  inflightBytesMax: 4 * 1024 * 1024,
  entryBytesMax: 8 * 1024 * 1024,
  uncommittedBytesMax: 32 * 1024 * 1024,
  pendingReadsMax: 10_000,
  promotionLagEntriesMax: 1_000,
  trailingEntries: 1_000,
  snapshotChunkBytes: 256 * 1024,
  snapshotRetryMs: 300,
}

/** Limit of the silence that voters learn to allow: a leader that hangs is replaced after it. */
export const allowedSilenceMaxMs = 5_000

export function checkOptions(options: RaftOptions): void {
  const { heartbeatMs, electionTimeoutMinMs, electionTimeoutMaxMs } = options
  assert(heartbeatMs > 0, 'heartbeatMs is positive')
  assert(electionTimeoutMinMs > 2 * heartbeatMs, 'one lost heartbeat does not end a lease')
  assert(electionTimeoutMaxMs > electionTimeoutMinMs, 'election timeouts differ between voters')
  assert(options.peerDownDelayMaxMs > 0, 'peerDownDelayMaxMs is positive')
  assert(options.inflightAppendsMax >= 1, 'at least one append may be under way')
  assert(options.snapshotChunkBytes >= 1, 'chunks have bytes')
}

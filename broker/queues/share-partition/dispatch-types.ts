// What a dispatcher (../push/) and the share partition of its queue know of each other. Types only.

import type { DecompressBatch } from '../../log/partition-log.ts'
import type { AcquiredRange } from './acquire.ts'
import type { GivenUp, Original } from './dead-letters/dead-letter.ts'
import type { EarlierTtl } from './select/expiry.ts'
import type { OffsetRange, Settlement } from './types.ts'

/** They replace the group's configs, also for its members. Limits are infinite if there is none. */
export interface QueueRules {
  /** Deliveries of a record, with the first. */
  readonly deliveryLimit: number
  readonly ttlMs: number
  readonly earlierTtl?: EarlierTtl | undefined
  /** New records that have expired are given up at the next trim, also behind a backlog. */
  readonly dropsUndelivered?: boolean
  /** 0: no priorities. */
  readonly priorityMax: number
  /** Instead of `priorityMax`: these go first, but do not starve the others. */
  readonly highPriorityFrom?: number | undefined
  readonly hasDeadLetters: boolean
}

/** By the ids of a letter's targets. `doubtful`: the write has failed, but may be stored. */
export type LetterCopies = Map<string, 'writing' | 'stored' | 'doubtful'>

export interface LetterProgress {
  /** Kept from one attempt to the next, for the user, which alone reads and changes it. */
  readonly copies: LetterCopies
  /** An earlier leader may have written the letter. */
  readonly isRepeat: boolean
}

export type DeadRecord = GivenUp & Original & LetterProgress

export interface LetterRefusal {
  readonly offset: number
  /** Letters with the same obstacle wait behind each other. */
  readonly obstacle: string
  readonly why: string
  /** Set if another attempt is useless until this returns true. */
  readonly hasChanged?: () => boolean
}

export interface QueueUser {
  /** Must return the same object while nothing changes. */
  settings(): QueueRules
  /** How many records its consumers have room for now. */
  credit(): number
  /**
   * Resolves with the letters that some target lacks, in their order. It refuses those that would
   * pass an obstacle in `blocked`, behind which earlier ones wait. It is called again for what it
   * refuses or rejects, and by the next leader for what was not stored as done.
   */
  writeDeadLetters(
    records: readonly DeadRecord[],
    blocked: ReadonlySet<string>,
  ): Promise<readonly LetterRefusal[]>
  /** The queue is loaded, has ended, or may have records to take or trim. Never re-entrant. */
  onChange(): void
}

export interface QueueRecords {
  /** Whole batches, which must not be changed. */
  readonly batches: Buffer
  /** A delivery count above 1 means that a consumer may have had the records. */
  readonly ranges: readonly AcquiredRange[]
  readonly records: number
}

export interface OpenQueue {
  readonly isLoaded: boolean
  readonly hasEnded: boolean
  /** Whether `take` may find records. */
  readonly isReady: boolean
  readonly isFifo: boolean
  readonly hasRetryDelays: boolean
  /** Decompresses a large batch in another thread. */
  readonly decompressBatch: DecompressBatch
  /** Locks records that consumers have from an earlier leader. Returns those that were free. */
  claim(ranges: readonly OffsetRange[]): OffsetRange[]
  /** Until then nothing is delivered, expired or dropped. */
  resume(): void
  /** Locks records until they are settled. Finds none only if none can be delivered. */
  take(recordsMax: number, maxBytes: number): Promise<QueueRecords>
  /** Takes effect at once. Skips what the dispatcher has not locked. */
  settle(ranges: readonly OffsetRange[], how: Settlement): void
  /** Resolves once all changes so far are stored; with false if the queue ends first. */
  stored(): Promise<boolean>
  /**
   * Expires the head, and drops what exceeds the length. Call whenever no consumer has credit left:
   * one that has comes first, even with a time to live of 0.
   */
  trim(): Promise<void>
  /** Records that the dispatcher keeps locked for no consumer count as ready. */
  countDeferredBy(deferred: () => number): void
  /** Makes `counts` and the number of `purge` exact; undefined if they are. */
  prepareCounts(): Promise<void> | undefined
  /** See count/backlog.ts. `refused`: records that stay because of their dead letters. */
  counts(): Readonly<Record<'ready' | 'locked' | 'paused' | 'refused' | 'endOffset', number>>
  /** Finishes all that is not locked, without dead letters, and returns the number. */
  purge(): number
  /** Releases no locks: consumers can claim them again. */
  close(): void
}

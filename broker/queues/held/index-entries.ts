// What goes into the index of undelivered records (hold-index.ts), and what comes out of it.

import type { DueRecord } from './due-search.ts'
import type { Location } from './locations.ts'

export interface HeldRecord {
  readonly offset: number
  /** 0: at once. */
  readonly dueMs: number
}

export interface ListedRecord extends HeldRecord {
  /** It is being delivered, and can no longer be cancelled. */
  readonly isOnItsWay: boolean
  /** A half message: `dueMs` and `isOnItsWay` refer to the question to its producer. */
  readonly isUndecided: boolean
  /** Where it is stored, if it was carried forward (carrier.ts). */
  readonly carriedTo?: number
}

export interface HeldEntry extends DueRecord {
  readonly location: Location | null
  /**
   * The digests of x-delay-id, or of the id of a half message, and of the key (names.ts). One of
   * each kind may be equal, so a look-up by name must also say which it means.
   */
  readonly name: Buffer | null
  /** It replaces, cancels or decides the records of its name whatever their keys. */
  readonly matchesAnyKey?: boolean
  /** A cancel, commit or rollback applies to records with the same name, and is never delivered. */
  readonly kind: 'record' | 'cancel' | 'half' | 'commit' | 'rollback'
}

/** Notified of records that are added to the index, or removed by a later record. */
export interface HoldWatcher {
  /** The following changes come from a batch with this timestamp. */
  onBatch(appendedMs: number): void
  onAdded(entry: HeldEntry): void
  onRemoved(offset: number, by: HeldEntry): void
}

/** The records that have been, or will be, sent to one target partition as one batch. */
export interface SentPart {
  readonly topicId: string
  readonly partition: number
  /** The part asks for decisions on half messages, which stay in the index. */
  readonly isQuestion: boolean
  readonly producerId: number
  readonly afterOffset: number
  readonly offsets: readonly number[]
}

/** How far the log has been read: the next offset, and the leader epoch of the one before. */
export interface HoldPosition {
  readonly offset: number
  readonly leaderEpoch: number
}

/** When the producers of half messages are asked for their decisions. */
export interface QuestionTimes {
  /** Delay between the half message and the first question. */
  readonly firstMs: number
  readonly intervalMs: number
  /** Maximum number of questions. */
  readonly max: number
}

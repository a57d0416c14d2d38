// The state of a log in memory: its segments, offsets, epochs and producers. The offsets change
// only through the methods here, which keep them in order: log start <= high watermark <= log end
// <= next offset.

import { assert } from '../runtime/assert.ts'
import type { LeaderEpochs } from './checkpoint/leader-epochs.ts'
import type { LoadedLog } from './lifecycle/log-loader.ts'
import type { LogConfig } from './log-config.ts'
import type { LogUndo, TieredLog, TopicId } from './partition-log.ts'
import type { ProducerState } from './producer/producer-state.ts'
import type { SnapshotFiles } from './producer/snapshot-files.ts'
import type { SegmentList } from './segment/segment-list.ts'

export interface LogIdentity {
  readonly topic: string
  readonly topicId: TopicId
  readonly partition: number
  readonly directory: string
  /** See `PartitionLog`. Default: -1. */
  readonly assignedEpoch?: number
}

export class LogState {
  #identity: LogIdentity
  config: LogConfig
  readonly segments: SegmentList
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly snapshots: SnapshotFiles
  /** Why appends are refused (the log is being truncated, or is closed); else null. */
  blocked: string | null = null
  /** The reasons in force, oldest first: they may overlap, and end in any order. */
  readonly #blocks: string[] = []
  /**
   * In a topic whose records may wait for delivery (delivery.target, queue.enable), retention keeps
   * everything from this offset on. 0 until the undelivered records are known, so that nothing is
   * deleted.
   */
  keepFrom = 0
  /** With table.enable, compaction waits here. 0 until it is known what the table has. */
  tableEnd = 0
  undo: LogUndo | null = null
  /** Number of truncations. A read during one may have seen bytes that are gone. */
  truncations = 0
  /** All batches from here on were appended since the log was opened, and are plain. */
  plainFrom: number
  /**
   * The checkpoint may have a higher log start, from before a truncation. After a crash it would
   * hide the records appended below it.
   */
  isStartLowered: boolean
  onStartMoved: (() => void) | null = null
  /** Null unless the topic is tiered, and until the log has a partition. */
  tiered: TieredLog | null = null
  #logStartOffset: number
  #highWatermark: number
  #logEndOffset: number
  #nextOffset: number
  #recoveryPoint: number
  #cleanedTo: number

  constructor(identity: LogIdentity, config: LogConfig, loaded: LoadedLog) {
    this.#identity = identity
    this.config = config
    this.segments = loaded.segments
    this.epochs = loaded.epochs
    this.producers = loaded.producers
    this.snapshots = loaded.snapshots
    this.#logStartOffset = loaded.logStartOffset
    this.isStartLowered = loaded.isStartLowered
    this.#highWatermark = loaded.logStartOffset
    this.#logEndOffset = loaded.endOffset
    this.#nextOffset = loaded.endOffset
    this.plainFrom = loaded.endOffset
    this.#recoveryPoint = loaded.recoveryPoint
    this.#cleanedTo = loaded.cleanedTo
  }

  get identity(): LogIdentity {
    return this.#identity
  }

  markAssigned(assignedEpoch: number): void {
    this.#identity = { ...this.#identity, assignedEpoch }
  }

  /** Call after the log's files have moved to another folder. */
  relocated(directory: string): void {
    this.#identity = { ...this.#identity, directory }
    this.snapshots.relocate(directory)
    this.epochs.markFileStale()
  }

  /** Refuses appends until `unblock` is called with the same reason. */
  block(reason: string): void {
    this.#blocks.push(reason)
    this.blocked = reason
  }

  unblock(reason: string): void {
    this.#blocks.splice(this.#blocks.indexOf(reason), 1)
    this.blocked = this.#blocks.at(-1) ?? null
  }

  get logStartOffset(): number {
    return this.#logStartOffset
  }

  /** The start that clients are told. */
  get wholeStartOffset(): number {
    return this.tiered?.logStartOffset ?? this.#logStartOffset
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  /** One past the last readable offset. */
  get logEndOffset(): number {
    return this.#logEndOffset
  }

  /** Offset of the next batch; ahead of the log end while writes are in progress. */
  get nextOffset(): number {
    return this.#nextOffset
  }

  /** Everything below it is on the device. */
  get recoveryPoint(): number {
    return this.#recoveryPoint
  }

  /** The log is compacted up to here: the cleaner's checkpoint. */
  get cleanedTo(): number {
    return this.#cleanedTo
  }

  get lastStableOffset(): number {
    const unstable = this.producers.firstUnstableOffset
    if (unstable === null) return this.#highWatermark
    // DeleteRecords may have deleted the first records of an open transaction.
    return Math.min(Math.max(unstable, this.#logStartOffset), this.#highWatermark)
  }

  /** Call when a batch was given the offsets up to `end`, exclusive. */
  assigned(end: number): void {
    assert(end > this.#nextOffset, () => `offset ${end} is assigned after ${this.#nextOffset}`)
    this.#nextOffset = end
  }

  published(end: number): void {
    assert(end > this.#logEndOffset && end <= this.#nextOffset, () => `${end} is published`)
    this.#logEndOffset = end
  }

  setHighWatermark(offset: number): void {
    this.#highWatermark = Math.min(Math.max(offset, this.#logStartOffset), this.#logEndOffset)
    this.producers.onHighWatermark(this.#highWatermark)
  }

  flushed(end: number): void {
    this.#recoveryPoint = Math.max(this.#recoveryPoint, end)
  }

  /** False if the log start is at or beyond `offset` already. */
  advanceStart(offset: number): boolean {
    if (offset <= this.#logStartOffset) return false
    assert(offset <= this.#logEndOffset, `log start ${offset} behind the end`)
    this.#logStartOffset = offset
    this.setHighWatermark(this.#highWatermark)
    this.epochs.truncateFromStart(offset)
    this.onStartMoved?.()
    return true
  }

  cleaned(end: number): void {
    this.#cleanedTo = end
  }

  lowerRecoveryPoint(offset: number): void {
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset)
  }

  /** Call after a truncation to `end`. If nothing is left, the log start is `end`, too. */
  cut(end: number, logStartOffset = Math.min(this.#logStartOffset, end)): void {
    if (end !== this.#logEndOffset) this.truncations++
    this.#nextOffset = end
    this.#logEndOffset = end
    this.plainFrom = Math.min(this.plainFrom, end)
    this.#logStartOffset = logStartOffset
    this.lowerRecoveryPoint(end)
    this.#cleanedTo = Math.min(this.#cleanedTo, end)
    this.setHighWatermark(this.#highWatermark)
    this.epochs.truncateFromEnd(end)
  }
}

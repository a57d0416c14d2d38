// The log of one partition, as the replica layer uses it. Only the interface; disk-partition-log.ts
// implements it. A log does not decide who leads or what is committed: the high watermark is set
// from outside.

import type { Timestamp } from '@samsa/proto/record/timestamp'
import type { Disk } from '../disk/disk.ts'
import type { FileRange } from '../runtime/file-range.ts'
import type { PendingWrite } from './append/pending-write.ts'
import type { HoldContext, LogConfig } from './log-config.ts'
import type { ProducedBatch } from './producer/producer-entry.ts'
import type { CheckOptions } from './producer/producer-state.ts'
import type { GuardedBatch, TransactionGuard } from './producer/transaction-guards.ts'

/** A topic's UUID as 22 characters of URL-safe base64. */
export type TopicId = string

/**
 * Who wrote a batch. `client`: checked against the rules for size, timestamps and sequence numbers;
 * control batches are refused. `coordinator`: written by the broker itself, such as a coordinator's
 * records and transaction markers; limited only by segment.bytes, and may be a control batch.
 */
export type AppendOrigin = 'client' | 'coordinator'

export interface AppendOptions extends CheckOptions {
  readonly leaderEpoch: number
  readonly origin: AppendOrigin
  /**
   * `small`: throws a LargeBatchError if the check would take long. `done`: the batch was returned
   * by `checkBatch`. Without it, the batch is checked here, however long that takes.
   */
  readonly check?: 'small' | 'done'
  /**
   * A batch of the cluster's own producers. No client waits for it, so it may be written in a way
   * that is slower but disturbs less; the memory limit for producers does not apply.
   */
  readonly isBackground?: boolean
  /** For a client's batch in a topic with delivery.target or queue.enable. */
  readonly hold?: HoldContext | undefined
  readonly admit?: Admit | undefined
  /** The only user whom the records may name as their author (proto/record/author.ts). */
  readonly author?: string | undefined
}

/** Throws a BrokerError to refuse a valid batch, no duplicate, that would get this offset. */
export type Admit = (batch: Buffer, offset: number) => void

/** An append with its offsets assigned. */
export interface Append {
  /**
   * Completes when the batch is in the page cache, or on the disk if flush.messages requires it.
   * Appends that are written together share it: compare by identity before waiting for many. Fails
   * with a BrokerError KAFKA_STORAGE_ERROR when the disk is full (the log stays usable) or broken
   * (its directory is offline).
   */
  readonly write: PendingWrite
  /** `write` as a promise. */
  readonly written: Promise<void>
  readonly baseOffset: number
  readonly lastOffset: number
  /** -1 if the batch keeps the producer's timestamps, and on a follower. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  /**
   * The batch is in the log already, at these offsets; `written` waits for the original. For a
   * repeated transaction marker, they are the last offset in the log.
   */
  readonly duplicate: boolean
}

export interface ReadOptions {
  readonly offset: number
  readonly maxBytes: number
  /** Return the first batch completely even if it exceeds maxBytes (KIP-74). */
  readonly minOneBatch: boolean
  /**
   * Exclusive: return only batches below it (high watermark, last stable offset, or log end for a
   * follower).
   */
  readonly upTo: number
  /** Also return the aborted transactions of the range, for read_committed. */
  readonly abortedTransactions: boolean
  /**
   * Hide delayed records (held-records.ts), skip batches without visible records, and search
   * further for others. Without it, batches are returned as stored.
   */
  readonly forConsumer?: boolean
  /** Also find out `isOutOfOrder`, which may take a second, small read. Not for consumers. */
  readonly checkOrder?: boolean
  /** Reject with a DownloadingError instead of waiting for the bucket. */
  readonly isNonBlocking?: boolean | undefined
  /**
   * Returns the buffer to read into, with at least `size` bytes. By default a new one is allocated.
   */
  readonly allocate?: (size: number) => Buffer
}

/** A range of bytes within a batch, counted from the end of its header. */
export interface Excerpt {
  /** Last offset of the batch. */
  readonly lastOffset: number
  readonly start: number
  readonly end: number
}

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

export interface LogRead {
  /**
   * Complete batches; the first contains the requested offset, or is the next one after it. A view
   * of the allocated buffer. Empty at `upTo`.
   */
  readonly records: Buffer
  /** The offset after the last returned batch, to continue with. */
  readonly nextOffset: number
  /** Sorted by first offset; null if not requested. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  /** With `checkOrder`: a batch reaches into the offsets of the one that is stored after it. */
  readonly isOutOfOrder?: boolean
}

/** The appends to a log, and the reads of consumers that found records. */
export interface LogActivity {
  writes: number
  writtenBytes: number
  reads: number
  readBytes: number
}

export type TailOptions = Required<
  Pick<ReadOptions, 'offset' | 'maxBytes' | 'upTo' | 'abortedTransactions' | 'allocate'>
>

export interface RangeOptions
  extends Pick<ReadOptions, 'offset' | 'maxBytes' | 'upTo' | 'abortedTransactions'> {
  /**
   * For a share group, which acquires every offset of the range: it ends with the batch that has
   * this offset, and has no transaction markers.
   */
  readonly through?: number | undefined
}

/** Like a LogRead for a consumer, without aborted transactions, but still in its file. */
export interface LogRange {
  readonly records: FileRange
  readonly nextOffset: number
  readonly recordCount: number
}

/** Returns the same batch without compression. Runs in another thread. */
export type DecompressBatch = (batch: Buffer) => Promise<Buffer>

export interface TimestampedOffset {
  readonly offset: number
  readonly timestamp: Timestamp
  /** -1 if no epoch is known for the offset. */
  readonly leaderEpoch: number
}

export interface EpochEndOffset {
  /**
   * The largest epoch in the log up to the requested one, or the requested one if all are larger;
   * -1 if it is negative or above all epochs in the log.
   */
  readonly epoch: number
  /** Where that epoch ends; -1 if there is none. */
  readonly endOffset: number
}

/** A producer as reported by DescribeProducers. */
export interface ActiveProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** -1 if unknown. */
  readonly lastSequence: number
  readonly lastTimestamp: Timestamp
  readonly coordinatorEpoch: number
  /** -1 if no transaction is open. */
  readonly currentTxnStartOffset: number
}

/** Batches that were just written, in order. */
export interface WrittenBatches {
  readonly baseOffset: number
  readonly endOffset: number
  /** Valid only during the call. */
  readonly buffers: readonly Buffer[]
  readonly bytes: number
}

/** Result of checking one piece of a log. */
export interface CheckedPiece {
  /** Bytes read from the file. */
  readonly bytes: number
  /** The check has reached the end of the log, or damage. */
  readonly isLast: boolean
  /** Set after a second read confirmed it; the rest of the log is not checked. */
  readonly damage: Error | null
}

export interface LogCheck {
  /**
   * Checks the next piece. Rejects on disk errors, except unreadable sectors, which count as
   * damage.
   */
  next(maxBytes: number): Promise<CheckedPiece>
}

/** The segments that retention would delete if no record in them waited for its delivery. */
export interface Overdue {
  /** The offset after them. */
  readonly offset: number
  readonly bytes: number
}

/** A log as clients see it. For a tiered topic that includes what only the bucket has. */
export type WholeLog = Pick<
  PartitionLog,
  | 'logStartOffset'
  | 'read'
  | 'bytesWithin'
  | 'offsetForTimestamp'
  | 'offsetOfMaxTimestamp'
  | 'endOffsetForEpoch'
  | 'epochForOffset'
  | 'deleteRecords'
>

/** Where a replica with an empty log begins. */
export interface ReplicaStart {
  readonly offset: number
  /** A snapshot of the producers before that offset. */
  readonly producers: Buffer
}

export interface TieredLog extends WholeLog {
  /** The bucket has all records from the start to here; -1 before the first upload. */
  readonly uploadedEnd: number
  /** Works while the store is down, too. */
  replicaStart(): Promise<ReplicaStart>
}

/** What this broker's disk has; see `wholeLog`. */
export interface PartitionLog {
  readonly topic: string
  readonly topicId: TopicId
  readonly partition: number
  /** Full path of the partition's folder. */
  readonly directory: string
  /** The log directory's id (meta.properties): 22 characters of base64. */
  readonly directoryId: string
  /** For files in the folder that can be rebuilt from the log. A move leaves them behind. */
  readonly disk: Disk
  /** Appends are refused for lack of space. */
  readonly isDiskFull: boolean
  readonly config: LogConfig

  readonly logStartOffset: number
  /** One past the last readable offset: written, and flushed if the topic requires it. */
  readonly logEndOffset: number
  readonly highWatermark: number
  /**
   * The first offset of the oldest transaction that is open or has an uncommitted marker, or the
   * high watermark if that is lower.
   */
  readonly lastStableOffset: number
  /** From here on each offset has a record that all consumers get. Earlier ones may have, too. */
  readonly plainFrom: number
  /** Rises when offsets lose their records by a truncation or a compaction. */
  readonly rewrites: number
  readonly sizeBytes: number
  readonly segmentCount: number
  /** The latest leader epoch, which may have no batch yet; -1 for an empty log without history. */
  readonly latestEpoch: number
  /**
   * A leader epoch in which this broker had the replica, since it last got it. -1 if that is not
   * known, as for logs up to format 2.
   */
  readonly assignedEpoch?: number
  /** Bytes of appends held in memory until they are written. Receive less while it is high. */
  readonly pendingBytes: number
  /**
   * False once its directory has failed: reads, appends and changes of its files then fail with
   * KAFKA_STORAGE_ERROR.
   */
  readonly online: boolean
  /**
   * Called for each write as it becomes readable, before the callbacks of its appends: replication
   * sends these bytes on without reading them again. Usually also before that, when the sync for
   * flush.messages begins; if that fails, the log goes offline. Null if unused.
   */
  onWritten?: ((batches: WrittenBatches) => void) | null
  /** Called when retention or `deleteRecords` has raised the log start offset. Null if unused. */
  onStartMoved?: (() => void) | null
  /** With delivery.target or queue.enable: retention keeps the records from this offset on. */
  keepFrom?: number
  /** With table.enable: compaction waits at this offset. */
  tableEnd?: number
  /** Compaction has reached this offset. */
  readonly cleanedTo?: number
  /** Null without a bucket. */
  undo?: LogUndo | null
  /** Called by each check of retention that `keepFrom` holds up. Null if unused. */
  onOverdue?: ((overdue: Overdue) => void) | null
  /** Null unless the topic is tiered. */
  readonly tiered?: TieredLog | null

  /**
   * Appends one batch as leader. Writes the offset, leader epoch and append time into `batch`,
   * which must not be changed until `written` settles. Offsets follow the order of the calls.
   * Checks the length and CRC. Throws a BrokerError for an invalid batch (CORRUPT_MESSAGE,
   * MESSAGE_TOO_LARGE, INVALID_TIMESTAMP, OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH,
   * KAFKA_STORAGE_ERROR…).
   */
  append(batch: Buffer, options: AppendOptions): Append
  /**
   * Appends complete batches received from the leader, with their offsets and epochs. They must not
   * start below the log's end; compaction may have left gaps.
   */
  appendAsFollower(records: Buffer): Append

  /**
   * Throws OFFSET_OUT_OF_RANGE outside [logStartOffset, logEndOffset]. Usually a single file read.
   */
  read(options: ReadOptions): Promise<LogRead>

  /**
   * What `read` returns for a consumer, if that is a few batches at the log's end which the page
   * cache has; else null.
   */
  readTail?(options: TailOptions): LogRead | null

  /**
   * Finds batches that a consumer can be sent without reading them. Null where `read` is cheaper or
   * needed: near the end of a segment, outside the page cache, and for invisible records.
   */
  findRange(options: RangeOptions): Promise<LogRange | null> | null

  /**
   * The batch's header, with its length adjusted, and the range; unchecked. Null if the index does
   * not lead to such a batch at once: `read` tells whether it exists.
   */
  readExcerpt(excerpt: Excerpt): Promise<Buffer | null>

  /**
   * The size of the batches in a range, or a little more, according to the indexes. `upTo` is
   * exclusive.
   */
  bytesWithin(offset: number, upTo: number, enough: number): Promise<number>

  /**
   * Sets the high watermark, limited to [logStartOffset, logEndOffset]. It may decrease only after
   * a truncation.
   */
  updateHighWatermark(offset: number): void

  /**
   * The first record with at least this timestamp; null if there is none. `unpack` decompresses
   * large batches in another thread; without it, that is done here.
   */
  offsetForTimestamp(
    timestamp: Timestamp,
    decompressBatch?: DecompressBatch,
  ): Promise<TimestampedOffset | null>
  /** The record with the largest timestamp (KIP-734); null if no record has a timestamp. */
  offsetOfMaxTimestamp(decompressBatch?: DecompressBatch): Promise<TimestampedOffset | null>

  endOffsetForEpoch(epoch: number): EpochEndOffset
  /** The epoch of the batch that contains `offset`; -1 if unknown. */
  epochForOffset(offset: number): number
  /** Records the start of a leader epoch at the log's end, before its first batch. */
  assignEpochStart(epoch: number): void

  /**
   * DeleteRecords: deletes everything below the offset. Resolves with the new log start offset once
   * it is durable.
   */
  deleteRecords(beforeOffset: number): Promise<number>
  /** Deletes everything from `offset` on, on a follower whose log diverged. */
  truncateTo(offset: number): Promise<void>
  /** `producers` is a snapshot of those before the offset; without it none is known. */
  truncateFullyAndStartAt(offset: number, producers?: Buffer): Promise<void>

  /** Starts a check for damage at the first batch. The caller requests each piece. */
  check(): LogCheck
  /** What has happened since the last call; null if nothing. */
  takeActivity?(): LogActivity | null

  activeProducers(): ActiveProducer[]
  /** The last batch of a producer, written or about to be; null if none is known. */
  lastBatchOf(producerId: number): ProducedBatch | null
  /**
   * Returns a guard that must still be valid when the transactional batch is appended. Create it
   * before the coordinator is asked about the transaction. Null if the transaction is open here
   * already, or the batch is a duplicate. Throws a BrokerError if there is no memory for a new
   * producer.
   */
  guardFor(batch: GuardedBatch): TransactionGuard | null
  /** Resolves once everything appended so far is on the disk. */
  flush(): Promise<void>
}

/**
 * Retention keeps the records from here on. `finished` is how far queue.groups and features are.
 * Only a leader that has just asked knows that, so all other checks delete nothing beyond the log's
 * start. Nor does any check of a mirror: its source may keep records for reasons unknown here.
 */
export function unfinishedFrom(
  log: Pick<PartitionLog, 'config' | 'logStartOffset' | 'tiered'>,
  finished = 0,
): number {
  const { backlog, isKept, isMirror } = log.config
  if (backlog === null && !isKept && !isMirror) return Number.POSITIVE_INFINITY
  return Math.max(isMirror ? 0 : finished, (log.tiered ?? log).logStartOffset)
}

export function wholeLog(log: PartitionLog): WholeLog {
  return log.tiered ?? log
}

/** Keeps removed records restorable (features/tiering/undo.ts). */
export interface LogUndo {
  /** Whether retention must wait for an upload. */
  holds(): boolean
  beforeTrim(trim: { offset: number; waitMs: number }): Promise<void>
  purged(): void
}

// The input and result of a cleaning: plain data, because it runs in another thread than the log.

import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import type { AbortedTxn } from '../index/transaction-index.ts'

/** A segment that may be cleaned: closed, and below the last stable offset. */
export interface SegmentToClean {
  readonly baseOffset: number
  /** Base offset of the next segment. */
  readonly endOffset: number
  readonly path: string
  readonly sizeBytes: number
  /** Number of entries in its indexes. */
  readonly offsetEntries: number
  readonly timeEntries: number
}

/** The batches by which a log recognises an active producer; they must be kept. */
export interface RememberedProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** Empty if only a marker of it is known. */
  readonly lastOffsets: readonly number[]
}

export interface CleanJob {
  /** The partition's folder. */
  readonly directory: string
  /** In order, from the log's first segment on. */
  readonly segments: readonly SegmentToClean[]
  /** The log was cleaned up to here before. */
  readonly firstDirtyOffset: number
  /** Transactions that begin in the segments; their markers may be behind them. */
  readonly aborted: readonly AbortedTxn[]
  readonly producers: readonly RememberedProducer[]
  readonly nowMs: number
  readonly deleteRetentionMs: number
  readonly compression: CompressionType | 'producer'
  readonly compressionLevel: number | null
  /** The most bytes that a batch is decompressed to. */
  readonly decompressedBytesLimit: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly indexIntervalBytes: number
  readonly limits: CleanLimits
}

export interface CleanLimits {
  /** log.cleaner.dedupe.buffer.size, per thread. */
  readonly mapBytes: number
  /** log.cleaner.io.buffer.load.factor */
  readonly mapLoadFactor: number
  /** log.cleaner.io.buffer.size, per thread. */
  readonly ioBytes: number
  /** log.cleaner.io.max.bytes.per.second */
  readonly bytesPerSecond: number
}

/** A group of segments merged into one, as .cleaned files that are on the device. */
export interface CleanedGroup {
  readonly baseOffset: number
  /** Base offsets of the segments that it replaces. */
  readonly replaced: readonly number[]
  readonly sizeBytes: number
}

export interface CleanResult {
  /** The log is cleaned up to here now. */
  readonly endOffset: number
  /** The earliest time at which a remaining tombstone or marker may be removed. */
  readonly nextHorizonMs: number | null
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly recordsRead: number
  readonly recordsKept: number
  /** From 0 to 1, of the key map. */
  readonly mapUtilization: number
}

/** Callbacks of a cleaning. */
export interface CleanHost {
  /** Replaces the group's segments by the cleaned one; false if the cleaning must end. */
  swap(group: CleanedGroup): Promise<boolean>
  /** Whether the cleaning must end; read repeatedly. */
  readonly aborted: boolean
  /** Pauses for the throttle. */
  pause(ms: number): Promise<void>
  monotonicMs(): number
  random(): number
}

/** Runs cleanings, one at a time. */
export interface CleanWorker {
  /** Cleans a log; null if it was aborted. */
  run(job: CleanJob, host: CleanHost): Promise<CleanResult | null>
  close(): Promise<void>
}

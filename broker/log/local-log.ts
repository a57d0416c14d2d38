// What tiering needs of the log on the disk, beyond PartitionLog.

import { baseOffset } from '@samsa/proto/record/batch'
import type { AbortedTxn } from './index/transaction-index.ts'
import type { LogRead, PartitionLog, ReadOptions, TieredLog } from './partition-log.ts'
import type { ProducerState } from './producer/producer-state.ts'
import type { StoredRead } from './read/consumer-reader.ts'

export type TierLog = (log: LocalLog) => TieredLog

export interface LocalLog extends PartitionLog {
  /** `tier` is called when the topic is or becomes tiered. */
  tierBy(tier: TierLog): void
  /** From one segment. */
  readStored(options: ReadOptions): Promise<StoredRead & Pick<LogRead, 'isOutOfOrder'>>
  abortedWithin(from: number, to: number): Promise<readonly AbortedTxn[]>
  /** Cheap at the start of a segment; elsewhere that segment is read. */
  producersAt(offset: number): Promise<ProducerState>
  /** The first offset of the oldest transaction without a marker. */
  readonly firstOpenTransaction: number | null
  segmentAt(offset: number): { readonly index: number; readonly baseOffset: number }
  /** Never more than the size of the batches from the offset on. */
  bytesFrom(offset: number): Promise<number>
  /** Where retention.* would let this log start if it were not tiered; -1 if nothing is due. */
  expiredEnd(finished?: number): Promise<number>
  /** Rises when compaction replaces segments. */
  readonly cleanings: number
  /** Everything below it is on the device. */
  readonly recoveryPoint: number
}

/** The first offset that a replica must have on its disk to deliver the held records. */
export function heldFrom(log: PartitionLog): number {
  if (!log.config.holdsRecords) return Number.POSITIVE_INFINITY
  return Math.max(log.keepFrom ?? 0, log.logStartOffset)
}

/** Null if the offset lies in a gap. */
export async function batchAt(log: PartitionLog, offset: number): Promise<Buffer | null> {
  const one = { maxBytes: 1, minOneBatch: true, abortedTransactions: false }
  const { records } = await log.read({ ...one, offset, upTo: log.logEndOffset })
  return records.length > 0 && baseOffset(records, 0) <= offset ? records : null
}

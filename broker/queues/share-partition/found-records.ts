// Interprets a read of the log for a share group: which offsets have deliverable records, and which
// bytes the response needs. Pure; reads only batch headers and transaction markers.

import {
  baseOffset,
  batchSize,
  isControl,
  isTransactional,
  lastOffset,
  producerId,
  recordCount,
} from '@samsa/proto/record/batch'
import { decodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import type { AbortedTransaction, LogRead } from '../../log/partition-log.ts'
import type { AcquiredRange } from './acquire.ts'
import type { FoundBatch, FoundRecords } from './types.ts'

/**
 * Leaves out markers, aborted records and batches that compaction has emptied: the group finishes
 * their offsets without an acknowledgement.
 */
export function foundRecords(
  from: number,
  { records, nextOffset, abortedTransactions }: LogRead,
): FoundRecords<FoundBatch> {
  const aborted = new AbortedProducers(abortedTransactions ?? [])
  const batches: FoundBatch[] = []
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    const isForNobody = aborted.has(records, at) || isControl(records, at)
    if (isForNobody || recordCount(records, at) === 0) continue
    batches.push({ first: baseOffset(records, at), last: lastOffset(records, at), at })
  }
  return { from, end: nextOffset, batches }
}

/** Whether the batch lacks records: held ones, or those that compaction has removed. */
export function hasGaps({ first, last, at }: FoundBatch, records: Buffer): boolean {
  return recordCount(records, at) !== last - first + 1
}

/** Returns whole batches, from the first with an acquired record to the last. */
export function sliceOf(records: Buffer, ranges: readonly AcquiredRange[]): Buffer {
  const first = ranges[0]?.firstOffset ?? 0
  const last = ranges.at(-1)?.lastOffset ?? -1
  let [from, to] = [0, 0]
  for (let at = 0; at < records.length;) {
    const end = at + batchSize(records, at)
    if (lastOffset(records, at) < first) from = end
    else if (baseOffset(records, at) <= last) to = end
    at = end
  }
  return records.subarray(from, Math.max(from, to))
}

/** Returns only the batches with acquired records, moved together in place within `records`. */
export function packed(records: Buffer, ranges: readonly AcquiredRange[]): Buffer {
  let [size, next] = [0, 0]
  for (let at = 0; at < records.length;) {
    const end = at + batchSize(records, at)
    while ((ranges[next]?.lastOffset ?? Number.POSITIVE_INFINITY) < baseOffset(records, at)) next++
    if ((ranges[next]?.firstOffset ?? Number.POSITIVE_INFINITY) <= lastOffset(records, at)) {
      if (size < at) records.copyWithin(size, at, end)
      size += end - at
    }
    at = end
  }
  return records.subarray(0, size)
}

/** Tracks the producers that are in an aborted transaction. Pass the batches in offset order. */
class AbortedProducers {
  readonly #transactions: readonly AbortedTransaction[]
  readonly #producers = new Set<number>()
  #begun = 0

  constructor(transactions: readonly AbortedTransaction[]) {
    this.#transactions = transactions
  }

  has(records: Buffer, at: number): boolean {
    if (this.#transactions.length === 0 || !isTransactional(records, at)) return false
    for (;;) {
      const transaction = this.#transactions[this.#begun]
      if (transaction === undefined || transaction.firstOffset > lastOffset(records, at)) break
      this.#producers.add(transaction.producerId)
      this.#begun++
    }
    const producer = producerId(records, at)
    if (!isControl(records, at)) return this.#producers.has(producer)
    if (decodeEndTransactionMarker(records, at)?.type === 'abort') this.#producers.delete(producer)
    return true
  }
}

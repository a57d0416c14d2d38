// Estimates what a number of records take in a log, without reading any.

import type { PartitionLog } from '../../log/partition-log.ts'

/** By the average of the records on this disk, with their headers. */
export function storedBytesOf(log: PartitionLog, count: number): number {
  const stored = log.logEndOffset - log.logStartOffset
  return stored === 0 ? 0 : Math.round((log.sizeBytes * count) / stored)
}

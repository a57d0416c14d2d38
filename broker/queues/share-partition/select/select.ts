// Selects the records that a group gets from a read of a queue topic.

import type { DecompressBatch, LogRead } from '../../../log/partition-log.ts'
import type { Filter } from '../../filter/compile.ts'
import { foundRecords, hasGaps } from '../found-records.ts'
import type { FoundBatch, FoundRecords } from '../types.ts'
import { readBatches } from './read-batches.ts'
import { noRules, RecordSelector, type SelectionRules } from './record-selector.ts'

export interface Selected extends FoundRecords {
  /** When the first of the deliverable records expires. */
  readonly nextExpiryMs: number
}

/** The offsets of a read that have a record for consumers, expired or not. */
export async function presentRecords(
  offset: number,
  read: LogRead,
  decompressBatch: DecompressBatch,
  filter: Filter | null = null,
): Promise<FoundRecords> {
  const found = foundRecords(offset, read)
  if (filter === null && !found.batches.some((batch) => hasGaps(batch, read.records))) return found
  const { batches } = await select(found, read.records, { ...noRules, filter }, decompressBatch)
  return { ...found, batches: batches.filter(({ skipReason }) => skipReason === undefined) }
}

export async function select(
  found: FoundRecords<FoundBatch>,
  records: Buffer,
  rules: SelectionRules,
  decompressBatch: DecompressBatch,
): Promise<Selected> {
  const selector = new RecordSelector(records, rules)
  await readBatches(found.batches, records, selector, decompressBatch)
  return { ...found, batches: selector.ranges, nextExpiryMs: selector.nextExpiryMs }
}

// Selects the records that a group gets from a read of a queue topic.

import type { DecompressBatch } from '../../../log/partition-log.ts'
import type { FoundBatch, FoundRecords } from '../types.ts'
import { readBatches } from './read-batches.ts'
import { RecordSelector, type SelectionRules } from './record-selector.ts'

export interface Selected extends FoundRecords {
  /** When the first of the deliverable records expires. */
  readonly nextExpiryMs: number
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

// Extracts the acquired records from a ShareFetch response, which holds whole batches and the
// offset ranges of them that this member has acquired.

import { ClientError } from '../client-error.ts'
import { acquiredRecordsMax } from '../limits.ts'
import type { TopicPartition } from '../records/offsets.ts'
import { readRecords } from '../records/read-records.ts'
import type { ReadRecord } from '../records/records.ts'

/** A record that this member holds until it acknowledges it or the lock expires. */
export interface SharedRecord extends ReadRecord {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
  /** The broker that delivered the record, and must receive its acknowledgement. */
  readonly brokerId: number
  readonly topicId: string
}

export interface AcquiredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

export interface AcquiredRecords {
  readonly records: readonly SharedRecord[]
  /** Acquired offsets without a record: transaction markers, and records removed by compaction. */
  readonly gaps: readonly number[]
}

type Source = TopicPartition & Pick<SharedRecord, 'brokerId' | 'topicId'>

/** Throws a ClientError for damaged batches, and for more than `acquiredRecordsMax` offsets. */
export function acquiredRecords(
  source: Source,
  batches: Buffer,
  ranges: readonly AcquiredRange[],
): AcquiredRecords {
  const { topic, topicId, partition, brokerId } = source
  const chunk = { topic, partition, offset: 0, records: batches, nextOffset: 0 }
  const found = readRecords({ ...chunk, abortedTransactions: [] }, 'read_uncommitted')
  const records: SharedRecord[] = []
  const gaps: number[] = []
  const count = ranges.reduce((sum, one) => sum + one.lastOffset - one.firstOffset + 1, 0)
  if (count > acquiredRecordsMax) {
    throw new ClientError(
      `broker ${brokerId} gives ${count} records of ${topic}-${partition} at once`,
    )
  }
  let next = found.next()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      while (next.done !== true && next.value.offset < offset) next = found.next()
      if (next.done === true || next.value.offset !== offset) gaps.push(offset)
      else records.push({ ...next.value, deliveryCount, brokerId, topicId })
    }
  }
  return { records, gaps }
}

// Reads from a record's headers whether it is a dead letter of a share group (KIP-1191) or a
// delayed record. Pure.

import type { ReadRecord } from '@samsa/kafka-client/records/records'
import {
  deadLetterHeaders,
  headerText,
  type OffsetRange,
  rangesIn,
  redrivenHeaders,
} from '@samsa/proto/record/dead-letter'
import { dueMs, knownDelay } from '@samsa/proto/record/delay'
import type { RecordNote } from '../model.ts'

export function recordNoteOf(
  record: Pick<ReadRecord, 'headers' | 'timestampMs'>,
): RecordNote | null {
  const { headers, timestampMs } = record
  const read = (name: keyof typeof deadLetterHeaders) => {
    return headerText(headers, deadLetterHeaders[name])
  }
  const [group, topic] = [read('group'), read('topic')]
  if (group !== null && topic !== null) {
    const [partition, offset] = [read('partition'), read('offset')].map(wholeNumber)
    const isPosition = typeof partition === 'number' && typeof offset === 'number'
    const place = isPosition ? { partition, offset } : null
    return { kind: 'given up', group, topic, place, reason: read('reason'), error: read('message') }
  }
  const atMs = dueOf(headers, Number(timestampMs))
  return atMs === 0 ? null : { kind: 'due', atMs }
}

/** The offsets of the dead letters that the record notes as redriven; null for other records. */
export function redrivenIn({ headers }: Pick<ReadRecord, 'headers'>): OffsetRange[] | null {
  const ranges = headerText(headers, redrivenHeaders.offsets)
  return ranges === null ? null : rangesIn(ranges)
}

function wholeNumber(text: string | null): number | null {
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : null
}

/** The due time; 0 without a delay, and for headers that a topic with delays would refuse. */
function dueOf(headers: ReadRecord['headers'], appendedMs: number): number {
  const delay = knownDelay(headers)
  return delay === null ? 0 : dueMs(delay, appendedMs)
}

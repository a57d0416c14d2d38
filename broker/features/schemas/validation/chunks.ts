// Reads which schemas the keys or values of a batch name, some records at a time. Pure.

import { delayOf, isMessage } from '@samsa/proto/record/delay'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import {
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'

/** What goes to the thread at a time, so that a large batch keeps within its limit on time. */
const chunkRecordsMax = 2_000
const chunkBytesMax = 256 * 1024

/** The records with one id. */
export interface Group {
  readonly indexes: number[]
  readonly payloads: Buffer[]
}

export interface Reading {
  readonly part: 'key' | 'value'
  readonly needsPayloads: boolean
  /** Then the topic takes cancels and decisions, which no consumer gets. */
  readonly holdsRecords: boolean
}

/** Groups the next records by their ids; undefined stands for none. Leaves out nulls. */
export function nextChunk(cursor: RecordCursor, { part, needsPayloads, holdsRecords }: Reading) {
  const groups = new Map<SchemaId | undefined, Group>()
  const [countMax, end] = [cursor.count + chunkRecordsMax, cursor.recordEnd + chunkBytesMax]
  while (cursor.count < countMax && cursor.recordEnd < end && cursor.next()) {
    const bytes = cursor[part]()
    if (bytes === null) continue
    const headers = cursor.headerCount === 0 ? null : cursor.headers()
    if (holdsRecords && headers !== null && !isMessage(delayOf(headers))) continue
    const header = headers?.findLast(({ key }) => key === schemaIdHeaders[part])?.value
    const id = schemaIdOf(bytes, header)
    const group = groups.get(id) ?? { indexes: [], payloads: [] }
    if (group.indexes.push(cursor.count - 1) === 1) groups.set(id, group)
    if (needsPayloads) group.payloads.push(withoutFrame(bytes, header))
  }
  return groups
}

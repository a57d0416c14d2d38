// Routes for the records that a browser has in its list, named by partition and offset: their
// download, and how their transactions have ended.

import { listOf, objectOf, wholeNumber } from '@samsa/base/json-shape'
import { counted } from '@samsa/kafka-client/counted'
import { writeJsonRecord } from '@samsa/kafka-client/records/json-record'
import { type Kept, merged, readPage } from '@samsa/kafka-client/records/record-pages'
import type { ReadRecord } from '@samsa/kafka-client/records/records'
import type { Uncommitted } from '@samsa/kafka-client/records/transaction-outcomes'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, Download, query, type Route } from '../http/routes.ts'
import {
  fileBytesMax,
  fileTimeMs,
  filteredBytesMax,
  listedRecordsMax,
  mergedPartitionsMax,
  pageBytesMax,
  pageTimeMs,
} from '../limits.ts'
import type { RecordOutcome } from '../model.ts'
import { jsonBySchema, type SchemaReader } from '../records/preview.ts'
import { queueRead } from './records.ts'

export const listedRecordRoutes: readonly Route[] = [
  query('/api/topics/:topic/lines', lines),
  query('/api/topics/:topic/outcomes', outcomes),
]

const instead = 'use samsa consume instead'

/** All of the records or none, oldest first, for `samsa produce --format json`. */
async function lines(call: Call): Promise<Download> {
  const reader: SchemaReader | null = call.schemas && { schemas: call.schemas, missing: new Set() }
  const read = () => {
    let bytes = 0
    return readListed(call, (record) => {
      const decoded = (part: 'key' | 'value') =>
        jsonBySchema(record, part, reader, filteredBytesMax)
      const line = writeJsonRecord(record, { key: decoded('key'), value: decoded('value') })
      bytes += Buffer.byteLength(line)
      if (bytes <= fileBytesMax) return line
      throw new HttpError(413, `these messages are too large for one download: ${instead}`)
    })
  }
  let { records, missing } = await read()
  if (reader !== null && reader.missing.size > 0) {
    await reader.schemas.load(reader.missing)
    ;({ records, missing } = await read())
  }
  if (missing > 0) {
    const gone = counted(missing, 'message')
    throw new HttpError(409, `the topic no longer has ${gone} of this list: reload the list`)
  }
  const text = records.map(({ record }) => record).join('')
  return new Download(`${call.names.topic ?? ''}.jsonl`, Buffer.from(text))
}

async function outcomes(call: Call): Promise<RecordOutcome[]> {
  const { records } = await readListed(call, (_, transaction) => transaction)
  return records.map(({ partition, offset, record }) => ({
    partition,
    offset,
    transaction: record,
  }))
}

/** Reads the records of the field `places`; returns them oldest first, each partition in order. */
async function readListed<T>(
  call: Call,
  keep: (record: ReadRecord, uncommitted: Uncommitted | null) => T,
): Promise<{ records: Kept<T>[]; missing: number }> {
  const requested = offsetsIn(call)
  const reads = new Map(
    [...requested.keys()].map((one) => [one, { kept: [] as Kept<T>[], next: 0 }]),
  )
  let partitions = [...requested].map(([partition, offsets]) => {
    const start = Math.min(...offsets)
    return { partition, start, end: Math.max(...offsets) + 1, at: start }
  })
  const untilMs = performance.now() + fileTimeMs
  while (partitions.length > 0) {
    if (performance.now() > untilMs) {
      throw new HttpError(413, `these messages are too far apart for one download: ${instead}`)
    }
    const { next } = await readPage(call.cluster, {
      topic: call.names.topic ?? '',
      partitions,
      isBack: false,
      limit: 1,
      isolation: 'read_uncommitted',
      reportsUncommitted: true,
      // Collected here: a page would drop what exceeds its limit, and read it again.
      keep: (record, uncommitted) => {
        const { partition, offset, timestampMs } = record
        if (requested.get(partition)?.delete(offset) !== true) return undefined
        const position = { partition, offset, timestampMs: Number(timestampMs) }
        reads.get(partition)?.kept.push({ ...position, record: keep(record, uncommitted) })
        return undefined
      },
      bytesMax: pageBytesMax,
      timeMs: pageTimeMs,
      queueRead: async (one) => await queueRead(call, one),
    })
    partitions = partitions
      .map((range) => ({ ...range, at: next.get(range.partition) ?? range.end }))
      .filter(({ at, end }) => at < end)
  }
  const { records } = merged(reads, { isBack: false, limit: listedRecordsMax })
  return { records, missing: [...requested.values()].reduce((sum, { size }) => sum + size, 0) }
}

/** Offsets by partition. */
function offsetsIn({ fields }: Call): Map<number, Set<number>> {
  const positions = new Map<number, Set<number>>()
  const position = objectOf({ partition: wholeNumber, offset: wholeNumber })
  const { places } = fieldsOf(fields, { places: listOf(position, 0, listedRecordsMax) })
  for (const { partition, offset } of places)
    positions.getOrInsert(partition, new Set()).add(offset)
  if (positions.size <= mergedPartitionsMax) return positions
  throw new HttpError(400, `a list has at most ${mergedPartitionsMax} partitions`)
}

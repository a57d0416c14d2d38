// What a consumer sees of a log, and what the bucket has beyond its manifest or lacks.

import { decodeManifest, decodePage, parseKey } from '@samsa/broker/features/tiering/log/formats'
import { type LogRead, type PartitionLog, wholeLog } from '@samsa/broker/log/partition-log'
import { readForConsumer, visibleEnd } from '@samsa/broker/partition/io/read'
import type { RemoteLog } from '@samsa/controller/bucket/fields'
import * as batch from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { decodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { batchRecords } from '@samsa/proto/record/records'
import type { ModelCluster } from './model-cluster.ts'
import type { MemoryBucket } from './world.ts'

export type Row = ReturnType<typeof rowsOf>[number]

/** All records, also markers. */
export function rowsOf(records: Buffer) {
  return [...batchPositions(records)].flatMap((at) => {
    const bytes = records.subarray(at, at + batch.batchSize(records, at))
    const marker = batch.isControl(bytes, 0)
      ? decodeEndTransactionMarker(bytes, 0)?.type
      : undefined
    return Array.from(batchRecords(bytes), ({ offset, key, value, timestampMs, headers }) => ({
      offset,
      key: String(key),
      value: marker ?? value?.toString() ?? null,
      timestamp: Number(timestampMs),
      epoch: batch.leaderEpoch(bytes, 0),
      producerId: batch.producerId(bytes, 0),
      marker,
      /** The simulation gives a header to the records of transactions that it will abort. */
      isDoomed: headers.length > 0,
      bytes,
    }))
  })
}

/** Hides markers and aborted records, as Kafka's consumer does. */
export function seenIn({ records, abortedTransactions }: LogRead, offset: number): Row[] {
  const coming = new Set(abortedTransactions)
  const hidden = new Set<number>()
  return rowsOf(records).filter((row) => {
    for (const txn of coming) {
      if (txn.firstOffset <= row.offset && coming.delete(txn)) hidden.add(txn.producerId)
    }
    if (row.marker === 'abort') hidden.delete(row.producerId)
    return row.offset >= offset && !row.marker && !hidden.has(row.producerId)
  })
}

export function fetchFrom(
  log: PartitionLog,
  offset: number,
  { committed = true, maxBytes = 2000, isNonBlocking = false } = {},
): Promise<LogRead> {
  const read = { offset, committed, maxBytes, isNonBlocking, minOneBatch: true }
  return readForConsumer(log, { ...read, allocate: (size) => Buffer.allocUnsafe(size) })
}

export async function consume(log: PartitionLog, committed = true, from = 0): Promise<Row[]> {
  const rows: Row[] = []
  for (
    let offset = Math.max(from, wholeLog(log).logStartOffset);
    offset < visibleEnd(log, committed);
  ) {
    const read = await fetchFrom(log, offset, { committed })
    if (read.nextOffset <= offset) throw new Error(`a consumer is stuck at ${offset}`)
    rows.push(...seenIn(read, offset))
    offset = read.nextOffset
  }
  return rows
}

/** The last value of each key. */
export function tableOf(rows: readonly Row[]): string[] {
  const table = new Map(rows.map(({ key, value }) => [key, value]))
  return [...table].flatMap(([key, value]) => (value === null ? [] : `${key}=${value}`)).sort()
}

export function inventory({ bucket, metadata }: ModelCluster) {
  const { remoteLogs, restorableTopics } = metadata.image
  const kept = [...remoteLogs.values()].filter(({ topicId }) => restorableTopics.has(topicId))
  const unexpired = kept.filter(({ topicId }) => !restorableTopics.get(topicId)?.expiredAtMs)
  const { orphans, missing } = inventoryOf(bucket, metadata.state, unexpired)
  // Their folders are not swept, but emptied.
  const isKept = (key: string) => kept.some(({ folder }) => key.includes(`/${folder}/`))
  return { orphans: orphans.filter((key) => !isKept(key)), missing }
}

export function inventoryOf(
  bucket: MemoryBucket,
  state: RemoteLog | undefined,
  others: readonly RemoteLog[] = [],
) {
  const named = (key: string): string[] => {
    const content = bucket.objects.get(key)
    if (content === undefined || key.includes('/data-')) return [key]
    const { pages, objects } = (key.includes('/page-') ? decodePage : decodeManifest)(content)
    return [key, ...[...pages, ...objects].flatMap((entry) => named(entry.key))]
  }
  const needed = new Set(
    [state, ...others].flatMap((log) => (log?.manifest ? named(log.manifest) : [])),
  )
  const orphans = bucket.keys().filter((key) => {
    const sequence = parseKey(key)?.sequence
    if (sequence === undefined || needed.has(key)) return false
    return !state?.forgotten.some(({ from, to }) => from <= sequence && sequence <= to)
  })
  return { orphans, missing: [...needed].filter((key) => !bucket.objects.has(key)) }
}

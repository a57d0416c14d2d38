// Reads a topic's records page by page, forward or back in time, for browsing. Each page begins
// where the last one ended; the broker keeps no state. A page is limited in bytes and time, even if
// a filter matches few of many records.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { RecordError } from '@samsa/proto/record/record-error'
import { downloadingError, isEmptyBelowEnd, remotePositions } from '../bucket/tiers.ts'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import type { Chunk } from './chunk.ts'
import { earliestTimestamp, type IsolationLevel, isolationCode, listOffsets } from './offsets.ts'
import { endOfBatches, readRecords } from './read-records.ts'
import type { ReadRecord } from './records.ts'
import { type Uncommitted, uncommittedIn } from './transaction-outcomes.ts'

export interface PartitionRange {
  readonly partition: number
  /** The log's start offset. */
  readonly start: number
  /** The log's end offset, now or when reading began. */
  readonly end: number
  /** Forward: the next offset to read. Back: records below this one are next. */
  readonly at: number
}

export interface PageRequest<T> {
  readonly topic: string
  readonly partitions: readonly PartitionRange[]
  readonly isBack: boolean
  readonly limit: number
  readonly isolation: IsolationLevel
  /** With read_uncommitted: whether `keep` is told of aborted and open transactions. */
  readonly reportsUncommitted?: boolean
  /** Maps a record to the value to keep; undefined skips the record. */
  readonly keep: (record: ReadRecord, uncommitted: Uncommitted | null) => T | undefined
  readonly bytesMax: number
  readonly timeMs: number
  /** Limits concurrent reads, as each holds a batch in memory. */
  readonly queueRead: <R>(read: () => Promise<R>) => Promise<R>
}

export interface Kept<T> {
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly record: T
}

export interface Page<T> {
  /** In reading order: oldest first, or newest first when reading backwards. */
  readonly records: readonly Kept<T>[]
  /** Each partition's `at` for the next page. */
  readonly next: ReadonlyMap<number, number>
  readonly scanned: number
  /** Whether no records are left in this direction. */
  readonly isDone: boolean
  /** Batches that could not be read, each with the reason. */
  readonly damaged: readonly string[]
}

interface Read<T> {
  readonly kept: readonly Kept<T>[]
  readonly next: number
}

/** The records, bytes and deadline of a page so far, and its damaged batches. */
interface PageUsage {
  scanned: number
  bytes: number
  untilMs: number
  readonly damaged: string[]
}

export async function readPage<T>(cluster: Cluster, request: PageRequest<T>): Promise<Page<T>> {
  const spent: PageUsage = {
    scanned: 0,
    bytes: 0,
    untilMs: Number.POSITIVE_INFINITY,
    damaged: [],
  }
  await cluster.topic(request.topic)
  const reads = new Map<number, Read<T>>()
  const responses = request.partitions.map(async (range) => {
    const read = await request.queueRead(async () => {
      // The time limit starts with the first read: time in the queue could otherwise use it all up.
      spent.untilMs = Math.min(spent.untilMs, performance.now() + request.timeMs)
      return request.isBack
        ? await readBack(cluster, request, range, spent)
        : await readOn(cluster, request, range, spent)
    })
    reads.set(range.partition, read)
  })
  await Promise.all(responses)
  const { records, next } = merged(reads, request)
  const isDone = request.partitions.every(({ partition, start, end }) => {
    const at = next.get(partition) ?? start
    return request.isBack ? at <= start : at >= end
  })
  return { records, next, scanned: spent.scanned, isDone, damaged: spent.damaged }
}

/**
 * Merges the partitions' records by timestamp, up to `limit`, keeping each partition's order. The
 * rest is read again for the next page.
 */
export function merged<T>(
  reads: ReadonlyMap<number, Read<T>>,
  { isBack, limit }: { readonly isBack: boolean; readonly limit: number },
): { records: Kept<T>[]; next: Map<number, number> } {
  const sign = isBack ? -1 : 1
  const taken = new Map([...reads.keys()].map((partition) => [partition, 0]))
  const records: Kept<T>[] = []
  while (records.length < limit) {
    let first: Kept<T> | undefined
    for (const [partition, { kept }] of reads) {
      const head = kept[taken.get(partition) ?? 0]
      if (head === undefined) continue
      if (first === undefined || sign * (head.timestampMs - first.timestampMs) < 0) first = head
    }
    if (first === undefined) break
    records.push(first)
    taken.set(first.partition, (taken.get(first.partition) ?? 0) + 1)
  }
  const next = new Map<number, number>()
  for (const [partition, read] of reads) {
    const left = read.kept[taken.get(partition) ?? 0]
    const at = left === undefined ? read.next : isBack ? left.offset + 1 : left.offset
    next.set(partition, at)
  }
  return { records, next }
}

function isSpent(spent: PageUsage, { bytesMax }: { readonly bytesMax: number }): boolean {
  return spent.bytes >= bytesMax || performance.now() >= spent.untilMs
}

async function readOn<T>(
  cluster: Cluster,
  request: PageRequest<T>,
  { partition, at, end }: PartitionRange,
  spent: PageUsage,
): Promise<Read<T>> {
  const kept: Kept<T>[] = []
  let next = at
  while (next < end && kept.length < request.limit && !isSpent(spent, request)) {
    const chunk = await fetchAt(cluster, request, { partition, offset: next, spent })
    if (chunk === undefined) return { kept, next: end }
    next = chunk.nextOffset
    const keepOne = await keeperOf(cluster, request, chunk, spent)
    for (const record of recordsOf(chunk, request.isolation, spent)) {
      keepOne(record, kept)
      if (kept.length < request.limit) continue
      next = record.offset + 1
      break
    }
  }
  return { kept, next }
}

/** Reads backwards in windows of offsets that grow, as compaction may have emptied them. */
async function readBack<T>(
  cluster: Cluster,
  request: PageRequest<T>,
  { partition, at, start }: PartitionRange,
  spent: PageUsage,
): Promise<Read<T>> {
  let found: Kept<T>[] = []
  let to = at
  let size = request.limit
  while (to > start && found.length < request.limit && !isSpent(spent, request)) {
    const from = Math.max(start, to - size)
    const bytesBefore = spent.bytes
    // The first window is small and always read to its end, so that every page makes progress.
    const mayStop = to < at
    const window = await readWindow(cluster, request, { partition, from, to, mayStop, spent })
    if (window === undefined) break
    found = [...window, ...found]
    to = from
    size = spent.bytes - bytesBefore < windowBytesNeeded ? size * 4 : size
  }
  const last = found.slice(-request.limit).toReversed()
  const oldest = last.at(-1)
  return { kept: last, next: found.length > last.length && oldest ? oldest.offset : to }
}

const windowBytesNeeded = 4 * 1024 * 1024

interface Window {
  readonly partition: number
  readonly from: number
  readonly to: number
  readonly mayStop: boolean
  readonly spent: PageUsage
}

/**
 * The last records of a window. Undefined if the page's budget runs out first: records here may be
 * far larger than those that set the window's size, and the next page uses small windows again.
 */
async function readWindow<T>(
  cluster: Cluster,
  request: PageRequest<T>,
  { partition, from, to, mayStop, spent }: Window,
): Promise<Kept<T>[] | undefined> {
  const window: Kept<T>[] = []
  for (let offset = from; offset < to;) {
    if (mayStop && isSpent(spent, request)) return undefined
    const chunk = await fetchAt(cluster, request, { partition, offset, spent })
    if (chunk === undefined) break
    offset = chunk.nextOffset
    const keepOne = await keeperOf(cluster, request, chunk, spent)
    for (const record of recordsOf(chunk, request.isolation, spent)) {
      if (record.offset >= to) break
      keepOne(record, window)
      // Only the last ones can be in the page.
      if (window.length > 2 * request.limit) window.splice(0, request.limit)
    }
  }
  return window
}

/** Returns a function that adds a record of this chunk to `kept`, if the request keeps it. */
async function keeperOf<T>(
  cluster: Cluster,
  request: PageRequest<T>,
  chunk: Chunk,
  spent: PageUsage,
): Promise<(record: ReadRecord, kept: Kept<T>[]) => void> {
  const isReported = request.reportsUncommitted === true && request.isolation === 'read_uncommitted'
  const committed = { topic: request.topic, isolation: 'read_committed' } as const
  const again = () => fetchAt(cluster, committed, { ...chunk, spent })
  const uncommitted = isReported ? await uncommittedIn(chunk, again).catch(ofDamaged) : null
  return (record, kept) => {
    const { partition, offset, timestampMs } = record
    const found = request.keep(record, uncommitted?.(offset) ?? null)
    if (found === undefined) return
    kept.push({ partition, offset, timestampMs: Number(timestampMs), record: found })
  }
}

/** A damaged marker is reported with the chunk's records. */
function ofDamaged(error: unknown): null {
  if (error instanceof RecordError) return null
  throw error
}

/** Reports a damaged batch in `spent`; the page continues after this chunk. */
function* recordsOf(
  chunk: Chunk,
  isolation: IsolationLevel,
  spent: PageUsage,
): Generator<ReadRecord> {
  try {
    for (const record of readRecords(chunk, isolation, decompressedBytesLimit)) {
      spent.scanned++
      yield record
    }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    spent.damaged.push(error.message)
  }
}

const fetchBytes = 1024 * 1024
/** Batches that decompress to more are reported, not read: one would take all readers' memory. */
const decompressedBytesLimit = 48 * 1024 * 1024

interface PartitionOffset {
  readonly partition: number
  readonly offset: number
  readonly spent: PageUsage
}

/**
 * Undefined at the end of the partition. If the offset was deleted meanwhile, the chunk is empty
 * and leads to the first record that is left.
 */
async function fetchAt(
  cluster: Cluster,
  { topic, isolation }: { readonly topic: string; readonly isolation: IsolationLevel },
  { partition, offset, spent }: PartitionOffset,
): Promise<Chunk | undefined> {
  const fetched = await cluster.retrying(
    async () => {
      const leader = await cluster.leaderOf(topic, partition)
      const known = cluster.knownTopic(topic)
      const { response } = await cluster.toBroker(leader, 'fetch', {
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: fetchBytes,
        isolationLevel: isolationCode(isolation),
        topics: [
          {
            topic,
            ...(known === undefined ? {} : { topicId: known.id }),
            partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: fetchBytes }],
          },
        ],
      })
      throwIfError(response.errorCode, `fetch from broker ${leader}`)
      const answered = response.responses[0]?.partitions[0]
      // Apache Kafka omits all partitions when a quota is exceeded (KIP-219); that does not mean
      // the end of the log.
      if (answered === undefined && response.throttleTimeMs > 0) {
        throw new KafkaError(errorCodes.THROTTLING_QUOTA_EXCEEDED, `fetch from broker ${leader}`)
      }
      if (answered?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) return 'out of range'
      throwIfError(answered?.errorCode ?? 0, `partition ${topic}-${partition}`)
      if (answered !== undefined && isEmptyBelowEnd(answered, offset, isolation)) {
        // Retried, and not awaited by the fetch, which would hold up the shared connection.
        const remote = await remotePositions(cluster, leader, [{ topic, partition, offset }])
        if (remote.length > 0) throw downloadingError(leader)
      }
      return answered
    },
    { topics: [topic] },
  )
  if (fetched === 'out of range') {
    const [start] = await listOffsets(cluster, [{ topic, partition, timestamp: earliestTimestamp }])
    if (start === undefined || start.offset <= offset) return undefined
    const records = Buffer.alloc(0)
    return { topic, partition, offset, records, nextOffset: start.offset, abortedTransactions: [] }
  }
  const records = fetched?.records ?? null
  const nextOffset = records === null ? undefined : endOfBatches(records)
  if (fetched === undefined || records === null || nextOffset === undefined) return undefined
  spent.bytes += records.length
  const abortedTransactions = fetched.abortedTransactions ?? []
  return { topic, partition, offset, records, nextOffset, abortedTransactions }
}

/** One record, whole; undefined when there is none at this offset. */
export async function readRecord(
  cluster: Cluster,
  topic: string,
  { partition, offset }: { readonly partition: number; readonly offset: number },
): Promise<ReadRecord | undefined> {
  await cluster.topic(topic)
  const spent: PageUsage = { scanned: 0, bytes: 0, untilMs: Number.POSITIVE_INFINITY, damaged: [] }
  const request = { topic, isolation: 'read_uncommitted' } as const
  const chunk = await fetchAt(cluster, request, { partition, offset, spent })
  if (chunk === undefined) return undefined
  for (const record of readRecords(chunk, 'read_uncommitted', decompressedBytesLimit)) {
    if (record.offset >= offset) return record.offset === offset ? record : undefined
  }
  return undefined
}

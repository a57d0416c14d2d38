// Sends a share group's dead letters (the records in its dead-letter topic, KIP-1191) back to their
// source topics. After each batch, a note with the sent offsets is written to the dead-letter
// topic, so that a later run resumes an interrupted one. The notes are retained as long as the
// letters that they refer to.

import { deadLetterHeaders, headerText, redrivenHeaders } from '@samsa/proto/record/dead-letter'
import { ClientError } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { isUnknownTopic } from './errors.ts'
import { redriveBatchMax, redriveLettersMax } from './limits.ts'
import { earliestTimestamp, latestTimestamp, listOffsets } from './offsets.ts'
import { Producer } from './producer.ts'
import {
  type Page,
  type PageRequest,
  type PartitionRange,
  readPage,
  readRecord,
} from './record-pages.ts'
import type { NewRecord, ReadRecord } from './records.ts'
import { pauseQuietly } from './retry.ts'

export interface RedriveFilter {
  readonly group: string
  /** Source topics of the letters; empty: all. */
  readonly topics: readonly string[]
  /** Empty: any. */
  readonly reasons: readonly string[]
  readonly fromMs: number
  readonly toMs: number
}

/** The letters with the same source topic and reason. */
export interface RedrivePart {
  readonly topic: string
  readonly reason: string
  letters: number
  oldestMs: number
  newestMs: number
}

export interface RedrivePlan {
  readonly deadLetterTopic: string
  readonly group: string
  readonly parts: readonly RedrivePart[]
  /** Source topics that no longer exist; their letters are not sent. */
  readonly missingTopics: readonly string[]
  /** Offsets of the letters to send, ascending, by partition of the dead-letter topic. */
  readonly offsets: ReadonlyMap<number, readonly number[]>
  readonly ranges: readonly PartitionRange[]
  /** Whether the plan reached its size limit; another run finds the remaining letters. */
  readonly isCut: boolean
}

export interface Redriven {
  readonly sent: number
  /** Letters without a copy of their record, whose source topic no longer has it either. */
  readonly gone: number
}

/** Limits of bytes and time for reading one page. */
const page = { bytesMax: 64 * 1024 * 1024, timeMs: 10_000 }

type OffsetRange = readonly [first: number, last: number]

interface Letter {
  readonly offset: number
  readonly timestampMs: number
  readonly part: RedrivePart
}

export async function planRedrive(
  cluster: Cluster,
  deadLetterTopic: string,
  filter: RedriveFilter,
): Promise<RedrivePlan> {
  const ranges = await rangesOf(cluster, deadLetterTopic)
  const parts = new Map<string, RedrivePart>()
  const offsets = new Map<number, readonly number[]>()
  let left = redriveLettersMax
  for (const range of ranges) {
    const scan = { deadLetterTopic, range, filter, parts, max: left }
    const first = await lettersIn(cluster, scan, [])
    // Notes follow their letters, so if the limit was reached, scan again without those sent.
    const isFull = first.letters.length === left && first.done.length > 0
    const { letters } = isFull ? await lettersIn(cluster, scan, first.done) : first
    const isDone = ascendingWithin(first.done)
    const open = letters.filter(({ offset }) => !isDone(offset))
    left -= open.length
    for (const { part, timestampMs } of open) {
      part.letters++
      part.oldestMs = Math.min(part.oldestMs, timestampMs)
      part.newestMs = Math.max(part.newestMs, timestampMs)
    }
    offsets.set(
      range.partition,
      open.map(({ offset }) => offset),
    )
  }
  const wanted = [...parts.values()].filter(({ letters }) => letters > 0)
  return {
    deadLetterTopic,
    group: filter.group,
    parts: wanted,
    missingTopics: await missing(cluster, [...new Set(wanted.map(({ topic }) => topic))]),
    offsets,
    ranges,
    isCut: left === 0,
  }
}

export interface RedriveOptions {
  readonly perSecondMax: number
  /** Stops the redrive after the current batch. */
  readonly signal: AbortSignal
  readonly onSent: (sent: number) => void
}

export async function redrive(
  cluster: Cluster,
  plan: RedrivePlan,
  { perSecondMax, signal, onSent }: RedriveOptions,
): Promise<Redriven> {
  const topics = plan.parts.map(({ topic }) => topic)
  const there = new Set(topics.filter((topic) => !plan.missingTopics.includes(topic)))
  const producers = new Map<string, Producer>()
  for (const topic of [plan.deadLetterTopic, ...there]) {
    if (!producers.has(topic)) producers.set(topic, await open(cluster, topic))
  }
  const notes = producers.get(plan.deadLetterTopic)
  const startMs = performance.now()
  let [sent, gone] = [0, 0]
  try {
    for await (const letters of batches(cluster, plan, Math.min(redriveBatchMax, perSecondMax))) {
      const ready: Ready[] = []
      for (const letter of letters) {
        const producer = producers.get(headerText(letter.headers, deadLetterHeaders.topic) ?? '')
        const record = producer === undefined ? undefined : await originalOf(cluster, letter)
        if (record === null) gone++
        else if (producer && record) ready.push({ producer, record, offset: letter.offset })
      }
      const [first] = letters
      if (signal.aborted || first === undefined) break
      // No abort from here on, so that every sent batch also gets its note.
      await send(ready)
      if (ready.length > 0) {
        const done = ready.map(({ offset }) => offset)
        notes?.add(noteOf(plan.group, first.partition, done))
        await notes?.flush()
      }
      sent += ready.length
      onSent(sent)
      const aheadMs = (sent / perSecondMax) * 1000 - (performance.now() - startMs)
      if (aheadMs > 0) await pauseQuietly(aheadMs, signal)
    }
  } finally {
    for (const producer of producers.values()) producer.close()
  }
  return { sent, gone }
}

/** A record to send back, and the offset of its dead letter. */
interface Ready {
  readonly producer: Producer
  readonly record: NewRecord
  readonly offset: number
}

async function send(ready: readonly Ready[]): Promise<void> {
  for (const { producer, record } of ready) {
    // The topic may have been created again with fewer partitions.
    const isThere = (record.partition ?? 0) < producer.partitionCount
    await producer.room()
    producer.add(isThere ? record : { ...record, partition: undefined })
  }
  for (const producer of new Set(ready.map((one) => one.producer))) await producer.flush()
}

function open(cluster: Cluster, topic: string): Promise<Producer> {
  return Producer.open(cluster, {
    topic,
    acks: 'all',
    compression: 'none',
    deliveryTimeoutMs: 120_000,
  })
}

interface Scan {
  readonly deadLetterTopic: string
  readonly range: PartitionRange
  readonly filter: RedriveFilter
  readonly parts: Map<string, RedrivePart>
  readonly max: number
}

/** A partition's first `max` letters outside `known`, and the offset ranges noted as sent. */
async function lettersIn(
  cluster: Cluster,
  { deadLetterTopic, range, filter, parts, max }: Scan,
  known: readonly OffsetRange[],
): Promise<{ letters: Letter[]; done: OffsetRange[] }> {
  const letters: Letter[] = []
  const done: OffsetRange[] = []
  const isKnown = ascendingWithin(known)
  const look = ({ headers, offset, timestampMs }: ReadRecord) => {
    if (headerText(headers, redrivenHeaders.group) === filter.group) {
      done.push(...rangesIn(headerText(headers, redrivenHeaders.offsets) ?? ''))
      return
    }
    const part = partOf({ headers, timestampMs }, filter, parts)
    if (part === null || letters.length >= max || isKnown(offset)) return
    letters.push({ offset, timestampMs: Number(timestampMs), part })
  }
  for (let at = range.at; at < range.end; ) {
    const { next } = await readIntactPage(cluster, {
      ...pageOf(deadLetterTopic, { ...range, at }),
      limit: 1,
      keep: (record) => {
        look(record)
        return undefined
      },
    })
    at = next.get(range.partition) ?? range.end
  }
  return { letters, done }
}

/** A damaged batch may hold letters, or the note that keeps others from being sent twice. */
async function readIntactPage<T>(cluster: Cluster, request: PageRequest<T>): Promise<Page<T>> {
  const read = await readPage(cluster, request)
  const [damage] = read.damaged
  if (damage === undefined) return read
  throw new ClientError(
    `dead letters, or the notes of those that were sent, cannot be read: ${damage}`,
  )
}

async function rangesOf(cluster: Cluster, topic: string): Promise<PartitionRange[]> {
  const { partitions } = await cluster.topic(topic)
  const at = (timestamp: number) => {
    return listOffsets(
      cluster,
      partitions.map(({ index }) => ({ topic, partition: index, timestamp })),
    )
  }
  const [starts, ends] = [await at(earliestTimestamp), await at(latestTimestamp)]
  return partitions.map(({ index: partition }, place) => {
    const [start, end] = [starts[place]?.offset ?? 0, ends[place]?.offset ?? 0]
    return { partition, start, end, at: start }
  })
}

function pageOf(topic: string, range: PartitionRange) {
  const queueRead = <R>(read: () => Promise<R>) => read()
  const isolation = 'read_committed' as const
  return { ...page, topic, partitions: [range], isBack: false, isolation, queueRead }
}

/** The letters of a plan in offset order; each batch is from one partition. */
async function* batches(
  cluster: Cluster,
  { deadLetterTopic, offsets, ranges }: RedrivePlan,
  limit: number,
): AsyncGenerator<readonly ReadRecord[], void, void> {
  for (const range of ranges) {
    const wanted = new Set(offsets.get(range.partition))
    let [at = range.end] = offsets.get(range.partition) ?? []
    const end = (offsets.get(range.partition)?.at(-1) ?? -1) + 1
    while (at < end) {
      const { records, next } = await readIntactPage(cluster, {
        ...pageOf(deadLetterTopic, { ...range, at, end }),
        limit,
        keep: (record) => (wanted.has(record.offset) ? record : undefined),
      })
      if (records.length > 0) yield records.map(({ record }) => record)
      at = next.get(range.partition) ?? end
    }
  }
}

/** The letter's part of the plan; null if the record is no dead letter or the filter rejects it. */
function partOf(
  { headers, timestampMs }: Pick<ReadRecord, 'headers' | 'timestampMs'>,
  { group, topics, reasons, fromMs, toMs }: RedriveFilter,
  parts: Map<string, RedrivePart>,
): RedrivePart | null {
  if (headerText(headers, deadLetterHeaders.group) !== group) return null
  const topic = headerText(headers, deadLetterHeaders.topic) ?? ''
  const reason = headerText(headers, deadLetterHeaders.reason) ?? 'unknown'
  const isAsked =
    (topics.length === 0 || topics.includes(topic)) &&
    (reasons.length === 0 || reasons.includes(reason)) &&
    timestampMs >= fromMs &&
    timestampMs < toMs
  if (!isAsked) return null
  const key = JSON.stringify([topic, reason])
  const known = parts.get(key)
  if (known !== undefined) return known
  const part = { topic, reason, letters: 0, oldestMs: Infinity, newestMs: -Infinity }
  parts.set(key, part)
  return part
}

/** Returns a test for whether an offset is in one of the ranges; call it with ascending offsets. */
function ascendingWithin(ranges: readonly OffsetRange[]): (offset: number) => boolean {
  const sorted = ranges.toSorted(([a], [b]) => a - b)
  let [index, to] = [0, -1]
  return (offset) => {
    for (; (sorted[index]?.[0] ?? Infinity) <= offset; index++) {
      to = Math.max(to, sorted[index]?.[1] ?? -1)
    }
    return offset <= to
  }
}

/** Parses offset ranges such as '3-5,8'; invalid parts are skipped. */
export function rangesIn(text: string): OffsetRange[] {
  return text.split(',').flatMap((part): OffsetRange[] => {
    const match = /^(\d{1,16})(?:-(\d{1,16}))?$/.exec(part)
    return match === null ? [] : [[Number(match[1]), Number(match[2] ?? match[1])]]
  })
}

export function rangesText(offsets: readonly number[]): string {
  const ranges: [number, number][] = []
  for (const offset of offsets) {
    const last = ranges.at(-1)
    if (last?.[1] === offset - 1) last[1] = offset
    else ranges.push([offset, offset])
  }
  return ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(',')
}

function noteOf(group: string, partition: number, offsets: readonly number[]): NewRecord {
  const texts = { [redrivenHeaders.group]: group, [redrivenHeaders.offsets]: rangesText(offsets) }
  const headers = Object.entries(texts).map(([key, value]) => ({ key, value: Buffer.from(value) }))
  return { key: null, value: null, headers, timestampMs: undefined, partition }
}

const ofLetters: ReadonlySet<string> = new Set(Object.values(deadLetterHeaders))

/** The original record; null if the letter has no copy and the source topic has deleted it. */
async function originalOf(cluster: Cluster, letter: ReadRecord): Promise<NewRecord | null> {
  const headers = letter.headers.filter(({ key }) => !ofLetters.has(key))
  const partition = Number(headerText(letter.headers, deadLetterHeaders.partition))
  const sent = { timestampMs: undefined, partition }
  const isCopied = letter.key !== null || letter.value !== null || headers.length > 0
  if (isCopied) return { ...sent, key: letter.key, value: letter.value, headers }
  const topic = headerText(letter.headers, deadLetterHeaders.topic) ?? ''
  const offset = Number(headerText(letter.headers, deadLetterHeaders.offset))
  const found = await readRecord(cluster, topic, { partition, offset })
  // A record newer than its dead letter belongs to a topic that was created again.
  if (found === undefined || found.timestampMs > letter.timestampMs) return null
  return { ...sent, key: found.key, value: found.value, headers: found.headers }
}

async function missing(cluster: Cluster, topics: readonly string[]): Promise<string[]> {
  const gone: string[] = []
  for (const topic of topics) {
    try {
      await cluster.topic(topic)
    } catch (error) {
      if (!isUnknownTopic(error)) throw error
      gone.push(topic)
    }
  }
  return gone
}

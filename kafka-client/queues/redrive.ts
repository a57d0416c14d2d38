// Sends a share group's dead letters (the records in its dead-letter topic, KIP-1191) back to their
// source topics: finds those that are still to be sent, and passes them to redrive-sender.ts at the
// rate that was asked for.

import {
  deadLetterHeaders,
  headerText,
  type OffsetRange,
  rangesIn,
  redrivenHeaders,
} from '@samsa/proto/record/dead-letter'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { isUnknownTopic } from '../errors.ts'
import { redriveBatchMax, redriveLettersMax } from '../limits.ts'
import { earliestTimestamp, latestTimestamp, listOffsets } from '../records/offsets.ts'
import {
  type Page,
  type PageRequest,
  type PartitionRange,
  readPage,
} from '../records/record-pages.ts'
import type { ReadRecord } from '../records/records.ts'
import { pauseQuietly } from '../retry.ts'
import { RedriveNotes } from './redrive-notes.ts'
import { readableConfigs, sourceOf } from './redrive-originals.ts'
import { type Redriven, RedriveSender } from './redrive-sender.ts'

export interface RedriveFilter {
  readonly group: string
  /** Source topics of the letters; empty: all. */
  readonly topics: readonly string[]
  /** Empty: any. */
  readonly reasons: readonly string[]
  readonly fromMs: number
  readonly toMs: number
  /** Only the letters at these places of the dead-letter topic. */
  readonly only?: readonly { readonly partition: number; readonly offset: number }[]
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

/** Limits of bytes and time for reading one page. */
const page = { bytesMax: 64 * 1024 * 1024, timeMs: 10_000 }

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
  const ranges = narrowed(await rangesOf(cluster, deadLetterTopic), filter)
  await refuseForwarding(cluster, deadLetterTopic)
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
  const requested = [...parts.values()].filter(({ letters }) => letters > 0)
  return {
    deadLetterTopic,
    group: filter.group,
    parts: requested,
    missingTopics: await missing(cluster, [...new Set(requested.map(({ topic }) => topic))]),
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
  const notes = new RedriveNotes(cluster, plan)
  const sender = new RedriveSender(cluster, notes)
  const topics = new Set(plan.parts.map(({ topic }) => topic))
  for (const topic of plan.missingTopics) topics.delete(topic)
  const startMs = performance.now()
  try {
    for await (const letters of batches(cluster, plan, Math.min(redriveBatchMax, perSecondMax))) {
      if (signal.aborted) break
      // No abort within a batch, so that all that is sent also gets its note.
      await sender.send(letters.filter(({ headers }) => topics.has(sourceOf(headers))))
      const { sent } = sender.result
      onSent(sent)
      const aheadMs = (sent / perSecondMax) * 1000 - (performance.now() - startMs)
      if (aheadMs > 0) await pauseQuietly(aheadMs, signal)
    }
  } finally {
    sender.close()
    notes.close()
  }
  return sender.result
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
  const only = filter.only && new Set(chosenIn(range.partition, filter.only))
  const look = ({ headers, offset, timestampMs }: ReadRecord) => {
    if (headerText(headers, redrivenHeaders.group) === filter.group) {
      done.push(...rangesIn(headerText(headers, redrivenHeaders.offsets) ?? ''))
      return
    }
    if (only?.has(offset) === false) return
    const part = partOf({ headers, timestampMs }, filter, parts)
    if (part === null || letters.length >= max || isKnown(offset)) return
    letters.push({ offset, timestampMs: Number(timestampMs), part })
  }
  for (let at = range.at; at < range.end;) {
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
  return partitions.map(({ index: partition }, slot) => {
    const [start, end] = [starts[slot]?.offset ?? 0, ends[slot]?.offset ?? 0]
    return { partition, start, end, at: start }
  })
}

/** Notes follow their letters, so nothing before the first chosen letter needs to be read. */
function narrowed(ranges: PartitionRange[], { only }: RedriveFilter): PartitionRange[] {
  if (only === undefined) return ranges
  return ranges.map((range) => {
    const first = chosenIn(range.partition, only).reduce((a, b) => Math.min(a, b), range.end)
    return { ...range, at: Math.max(range.at, first) }
  })
}

function chosenIn(partition: number, only: NonNullable<RedriveFilter['only']>): number[] {
  return only.filter((index) => index.partition === partition).map(({ offset }) => offset)
}

/** Its letters would reach the target twice, and the notes would be forwarded as messages. */
async function refuseForwarding(cluster: Cluster, topic: string): Promise<void> {
  const configs = await readableConfigs(cluster, topic)
  const target = configs?.find(({ name }) => name === 'delivery.target')?.value ?? ''
  if (target === '') return
  throw new ClientError(
    `topic ${topic} forwards its dead letters to ${target} by delivery.target: read them there`,
  )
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
    const requested = new Set(offsets.get(range.partition))
    let [at = range.end] = offsets.get(range.partition) ?? []
    const end = (offsets.get(range.partition)?.at(-1) ?? -1) + 1
    while (at < end) {
      const { records, next } = await readIntactPage(cluster, {
        ...pageOf(deadLetterTopic, { ...range, at, end }),
        limit,
        keep: (record) => (requested.has(record.offset) ? record : undefined),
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
  const topic = sourceOf(headers)
  const reason = headerText(headers, deadLetterHeaders.reason) ?? 'unknown'
  const isRequested =
    (topics.length === 0 || topics.includes(topic)) &&
    (reasons.length === 0 || reasons.includes(reason)) &&
    timestampMs >= fromMs &&
    timestampMs < toMs
  if (!isRequested) return null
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

async function missing(cluster: Cluster, topics: readonly string[]): Promise<string[]> {
  const gone: string[] = []
  for (const topic of topics) {
    try {
      // Not from the cache: the topic may have been created again.
      await cluster.retrying(() => cluster.refresh([topic]))
    } catch (error) {
      if (!isUnknownTopic(error)) throw error
      gone.push(topic)
    }
  }
  return gone
}

// Finds the events of a record in the topic of traces (queue.trace.sample).

import type { Cluster } from '../cluster.ts'
import { latestTimestamp, listOffsets } from '../records/offsets.ts'
import { positionsAt } from '../records/positions-at.ts'
import { readPage } from '../records/record-pages.ts'

const traceTopic = '__message_trace'

/** How far a record's timestamp may be ahead of the time at which it was written. */
const clockDifferenceMs = 3_600_000

const pageBytes = 64 * 1024 * 1024
const pageMs = 10_000

export interface TracedEvent {
  readonly time: string
  readonly event: string
  readonly group?: string
  readonly member?: string
  readonly deliveries?: number
  /** When a held record is due. */
  readonly until?: string
  /**
   * The delivered copy of the record, the copy that asks its producer to commit or roll it back, or
   * the record that cancelled, replaced or rolled it back.
   */
  readonly record?: string
}

export interface Trace {
  readonly events: readonly TracedEvent[]
  /** False if the search has ended at `pagesMax`. */
  readonly isComplete: boolean
}

/** Drops duplicate events, which a lost response or a leader change can cause. */
export async function traceOf(
  cluster: Cluster,
  key: string,
  { writtenMs, pagesMax = Infinity }: { readonly writtenMs: number; readonly pagesMax?: number },
): Promise<Trace> {
  const fromMs = Math.max(0, writtenMs - clockDifferenceMs)
  await cluster.refresh(null)
  if (cluster.knownTopic(traceTopic) === undefined) return { events: [], isComplete: true }
  const topicPartition = { topic: traceTopic, partition: 0 }
  const [start] = await positionsAt(
    cluster,
    { kind: 'time', timeMs: fromMs },
    [topicPartition],
    isolation,
  )
  const [end] = await listOffsets(cluster, [{ ...topicPartition, timestamp: latestTimestamp }])
  let at = start?.offset ?? 0
  const range = { partition: 0, start: at, end: end?.offset ?? at }
  const events = new Set<string>()
  let isComplete = false
  for (let pages = 0; !isComplete && pages < pagesMax; pages++) {
    const page = await readPage<string>(cluster, {
      topic: traceTopic,
      partitions: [{ ...range, at }],
      isBack: false,
      limit: 1000,
      isolation,
      keep: (record) =>
        record.key?.toString() === key ? (record.value?.toString() ?? undefined) : undefined,
      bytesMax: pageBytes,
      timeMs: pageMs,
      queueRead: (read) => read(),
    })
    for (const { record } of page.records) events.add(record)
    isComplete = page.isDone
    at = page.next.get(0) ?? range.end
  }
  const distinct = new Map<string, TracedEvent>()
  for (const text of events) {
    const event = JSON.parse(text) as TracedEvent
    // Only the events of share groups can happen more than once.
    const name = event.group === undefined ? `${event.event} ${event.record}` : text
    if (!distinct.has(name)) distinct.set(name, event)
  }
  return { events: [...distinct.values()], isComplete }
}

const isolation = 'read_uncommitted'

// `samsa message trace`: shows a record's history: when it was written, held for later delivery
// (docs/DELAYS.md), cancelled or delivered, and how share groups processed it, as far as its topic
// is traced (queue.trace.sample).

import type { Cluster } from '@samsa/kafka-client/cluster'
import { latestTimestamp, listOffsets } from '@samsa/kafka-client/offsets'
import { positionsAt } from '@samsa/kafka-client/places'
import { readPage, readRecord } from '@samsa/kafka-client/record-pages'
import { defineClientCommand } from '../command/client-command.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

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

export const messageTrace = defineClientCommand({
  positionals: '<topic:partition:offset>',
  positionalsMin: 1,
  options: {},
  notes: `Delays and share groups are traced on topics with queue.enable or delivery.target, for the
share of records that queue.trace.sample says: 1 for all. A delayed record is delivered as a new
one, which has a trace of its own.

Example:
  samsa message trace orders:0:1234`,
  async run({ positionals, cluster, io, json }) {
    const [given = '', ...others] = positionals
    if (others.length > 0) throw new UsageError('give one record')
    const { topic, partition, offset } = parsePlace(given)
    const record = await readRecord(cluster, topic, { partition, offset })
    const writtenMs = record === undefined ? 0 : Number(record.timestampMs)
    const events = await eventsOf(cluster, given, Math.max(0, writtenMs - clockDifferenceMs))
    if (record === undefined && events.length === 0) {
      throw new CommandError(`there is no record at ${given}, and nothing is known of one`)
    }
    const written = { time: new Date(writtenMs).toISOString(), event: 'written' }
    const all = record === undefined ? events : [written, ...events]
    if (json) return await printJson(io, all)
    await printTable<TracedEvent>(
      io,
      [
        { title: 'TIME', value: ({ time }) => time },
        { title: 'EVENT', value: ({ event }) => event },
        { title: 'GROUP', value: ({ group }) => group ?? '-' },
        { title: 'MEMBER', value: ({ member }) => member ?? '-' },
        { title: 'DELIVERIES', value: ({ deliveries }) => deliveries ?? '-' },
        { title: 'DETAIL', value: detailOf },
      ],
      all,
    )
    if (events.length === 0)
      await note(io, 'it was neither held nor given to a share group, or it is not traced')
  },
})

function detailOf({ event, until, record }: TracedEvent): string {
  if (until !== undefined) return `until ${until}`
  if (record === undefined) return '-'
  return event === 'due' || event === 'asked' ? `as ${record}` : `by ${record}`
}

function parsePlace(given: string) {
  const [, topic = '', partition = '', offset = ''] =
    /^([^:]+):(\d{1,9}):(\d{1,15})$/.exec(given) ?? []
  if (topic !== '') return { topic, partition: Number(partition), offset: Number(offset) }
  throw new UsageError(`'${given}' is not of the form TOPIC:PARTITION:OFFSET`)
}

/** Drops duplicate events, which a lost response or a leader change can cause. */
async function eventsOf(cluster: Cluster, key: string, fromMs: number): Promise<TracedEvent[]> {
  await cluster.refresh(null)
  if (cluster.knownTopic(traceTopic) === undefined) return []
  const place = { topic: traceTopic, partition: 0 }
  const [start] = await positionsAt(cluster, { kind: 'time', timeMs: fromMs }, [place], isolation)
  const [end] = await listOffsets(cluster, [{ ...place, timestamp: latestTimestamp }])
  let at = start?.offset ?? 0
  const range = { partition: 0, start: at, end: end?.offset ?? at }
  const events = new Set<string>()
  for (let isDone = false; !isDone; ) {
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
    isDone = page.isDone
    at = page.next.get(0) ?? range.end
  }
  const distinct = new Map<string, TracedEvent>()
  for (const text of events) {
    const event = JSON.parse(text) as TracedEvent
    // Only the events of share groups can happen more than once.
    const name = event.group === undefined ? `${event.event} ${event.record}` : text
    if (!distinct.has(name)) distinct.set(name, event)
  }
  return [...distinct.values()]
}

const isolation = 'read_uncommitted'

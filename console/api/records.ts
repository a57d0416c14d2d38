// Routes for a topic's records: pages forward and back in time, one full record, its download, and
// sending a record.

import {
  listOf,
  objectOf,
  orNull,
  type Shape,
  text,
  type ValueOf,
  wholeNumber,
} from '@samsa/base/json-shape'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { type Trace, traceOf } from '@samsa/kafka-client/queues/traces'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { heldMessage } from '@samsa/kafka-client/records/message-search'
import {
  earliestTimestamp,
  type IsolationLevel,
  latestTimestamp,
} from '@samsa/kafka-client/records/offsets'
import { positionsAt } from '@samsa/kafka-client/records/positions-at'
import { Producer } from '@samsa/kafka-client/records/producer'
import { type Page, type PartitionRange, readPage } from '@samsa/kafka-client/records/record-pages'
import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { parseTarget } from '@samsa/kafka-client/records/target'
import type { Uncommitted } from '@samsa/kafka-client/records/transaction-outcomes'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, Download, get, type Route } from '../http/routes.ts'
import {
  listedBySchemaBytesMax,
  mergedPartitionsMax,
  pageBytesMax,
  pageRecordsMax,
  pageTimeMs,
} from '../limits.ts'
import type { RecordPage, RecordRow, UnreadPartition, WholeRecord } from '../model.ts'
import { amqpHeadersOf } from '../records/amqp-headers.ts'
import { type CursorOffsets, cursorOf, parseCursor } from '../records/cursor.ts'
import { columnsOf, filterOf } from '../records/filter.ts'
import { jsonBySchema, partOf, previewOf, type SchemaReader } from '../records/preview.ts'
import { RecordFields } from '../records/record-fields.ts'
import { recordNoteOf, redrivenIn } from '../records/record-note.ts'
import { foundPage } from './found-records.ts'
import { narrowerOf, type TimeRange, timeRangeIn } from './time-range.ts'

export const recordRoutes: readonly Route[] = [
  get('/api/topics/:topic/records', page),
  get('/api/topics/:topic/record', whole),
  get('/api/topics/:topic/trace', trace),
  get('/api/topics/:topic/download', download),
  change('/api/topics/:topic/records', { action: 'send-record', fields: ['partition'] }, send),
]

const notFiltered =
  'The field filter skipped messages that are not JSON, have no known schema, or exceed 1 MB.'

/**
 * `key`, `find` and `field` filter the records: see records/filter.ts. `columns`: fields. With
 * `lookup`, only the records with that key or id are read.
 */
async function page(call: Call): Promise<RecordPage> {
  const { schemas, query } = call
  const reader: SchemaReader | null = schemas && { schemas, missing: new Set() }
  const text = (name: string) => query.get(name) ?? ''
  const filter = filterOf({ key: text('key'), find: text('find'), field: text('field') }, reader)
  const columns = columnsOf(text('columns'))
  const times = timeRangeIn(query, Date.now())
  let hasUnreadable = false
  const keep = (record: ReadRecord, transaction: Uncommitted | null): RecordRow | undefined => {
    if (record.timestampMs < times.sinceMs || record.timestampMs > times.untilMs) return undefined
    const fields = new RecordFields(record, reader)
    const verdict = filter(record, fields)
    if (verdict === 'unreadable') hasUnreadable = true
    if (verdict !== 'match') return undefined
    const row = { ...rowOf(record, reader), transaction }
    return columns.length === 0 ? row : { ...row, fields: columns.map((one) => fields.textAt(one)) }
  }
  const read = text('lookup').trim() === '' ? await scan(call, times) : await lookUp(call, times)
  let found = await read(keep)
  if (reader !== null && reader.missing.size > 0) {
    // Load the schemas and read the page again, as keeping all its bytes would take too much
    // memory. Later pages find the schemas cached.
    await reader.schemas.load(reader.missing)
    hasUnreadable = false
    found = await read(keep)
  }
  const damaged = hasUnreadable ? [...found.damaged, notFiltered] : found.damaged
  return { ...found, damaged, columns: columns.map(({ title }) => title) }
}

type Keep = (record: ReadRecord, transaction: Uncommitted | null) => RecordRow | undefined
type Rows = Omit<RecordPage, 'columns'>

function limitIn(query: URLSearchParams): number {
  const limit = Math.floor(Number(query.get('limit') ?? 50)) || 50
  return Math.min(pageRecordsMax, Math.max(1, limit))
}

async function lookUp(call: Call, times: TimeRange): Promise<(keep: Keep) => Promise<Rows>> {
  const found = await queueRead(call, () => foundPage(call, times, limitIn(call.query)))
  const { records, cursor, isDone, problem } = found
  const rest = { newest: '', behind: 0, scanned: records.length, unread: [], passedOver: 0 }
  return async (keep) => ({
    records: records.flatMap((record) => {
      const row = keep(record, null)
      return row === undefined ? [] : { ...row, ...(record.isWaiting && { isWaiting: true }) }
    }),
    cursor,
    isDone,
    damaged: problem === null ? [] : [`${problem.replace(/^t/, 'T')}.`],
    ...rest,
  })
}

async function scan(call: Call, times: TimeRange): Promise<(keep: Keep) => Promise<Rows>> {
  const question = await questionIn(call, times)
  return async (keep) => rowsOf(question, await readOne(call, question, limitIn(call.query), keep))
}

function rowsOf(question: Question, found: Page<RecordRow>): Rows {
  const ends = question.partitions.map(({ partition, end }): [number, number] => [partition, end])
  const behind = ends.reduce((sum, [index, end]) => sum + end - (found.next.get(index) ?? end), 0)
  return {
    records: found.records.map(({ record }) => record),
    cursor: cursorOf(new Map([...question.kept, ...found.next])),
    newest: cursorOf(new Map([...question.kept, ...ends])),
    isDone: found.isDone,
    behind,
    scanned: passedBetween(question, found),
    damaged: found.damaged,
    unread: question.unread,
    passedOver: question.passedOver,
  }
}

/** Records that are read again for the next page count only there. */
function passedBetween({ partitions }: Question, { next, scanned }: Page<unknown>): number {
  const moved = partitions.map(({ partition, at }) => Math.abs((next.get(partition) ?? at) - at))
  return Math.min(
    scanned,
    moved.reduce((sum, one) => sum + one, 0),
  )
}

interface Question {
  readonly partitions: readonly PartitionRange[]
  readonly isBack: boolean
  readonly isolation: IsolationLevel
  readonly unread: readonly UnreadPartition[]
  readonly passedOver: number
  /** The cursor's entries for the partitions that are not read. */
  readonly kept: CursorOffsets
}

/**
 * Parses the query. `from`: newest, oldest, an offset or a time. `cursor`: from an earlier page,
 * with `back=1` if that page was read backwards.
 */
async function questionIn(call: Call, times: TimeRange): Promise<Question> {
  const { cluster, names, query } = call
  const isolation =
    query.get('isolation') === 'read_committed' ? 'read_committed' : 'read_uncommitted'
  const { ranges, unread, passedOver } = await rangesOf(call, isolation, times)
  const from = query.get('from') ?? 'newest'
  const cursor = query.get('cursor')
  const isBack = cursor === null ? from === 'newest' : query.get('back') === '1'
  const positions: CursorOffsets =
    cursor === null
      ? await startOffsetsOf(cluster, names.topic ?? '', from, ranges)
      : parseCursor(cursor)
  const partitions: PartitionRange[] = []
  for (const range of ranges) {
    // All records of a partition that was added since are newer than the list.
    const at = positions.has(range.partition) ? positions.get(range.partition) : range.start
    if (typeof at !== 'number') unread.push({ partition: range.partition, reason: 'back' })
    else partitions.push({ ...range, at: Math.min(range.end, Math.max(range.start, at)) })
  }
  const kept = new Map(unread.map(({ partition }) => [partition, positions.get(partition) ?? null]))
  return { partitions, isBack, isolation, unread, passedOver, kept }
}

async function readOne<T>(
  call: Call,
  { partitions, isBack, isolation }: Question,
  limit: number,
  keep: (record: ReadRecord, uncommitted: Uncommitted | null) => T | undefined,
): Promise<Page<T>> {
  const { cluster, names } = call
  return await readPage<T>(cluster, {
    topic: names.topic ?? '',
    partitions,
    isBack,
    limit,
    isolation,
    reportsUncommitted: true,
    keep,
    bytesMax: pageBytesMax,
    timeMs: pageTimeMs,
    queueRead: async (one) => await queueRead(call, one),
  })
}

/** The offsets of the partitions that can be read, and the partitions that cannot. */
async function rangesOf(
  call: Call,
  isolation: IsolationLevel,
  times: TimeRange,
): Promise<{ ranges: PartitionRange[]; unread: UnreadPartition[]; passedOver: number }> {
  const { cluster, names, query } = call
  const [topic, name] = [names.topic ?? '', query.get('partition')]
  const [found] = await cluster.retrying(() => cluster.refresh([topic]), {
    unknownTopicTimeoutMs: 0,
  })
  const all = found?.partitions ?? []
  const chosen = name === null ? all : all.filter(({ index }) => index === Number(name))
  if (chosen.length === 0) throw new HttpError(404, `${topic} has no partition ${name ?? ''}`)
  if (chosen.length > mergedPartitionsMax) {
    throw new HttpError(400, `choose a partition: ${topic} has ${chosen.length}`)
  }
  const led = chosen.map(({ index, leader }) => ({ topic, partition: index, leader }))
  const starts = await logEnds(cluster, led, earliestTimestamp)
  const ends = await logEnds(cluster, led, latestTimestamp, isolation)
  const narrow = await narrowerOf(call, led, times)
  const ranges: PartitionRange[] = []
  const unread: UnreadPartition[] = []
  let passedOver = 0
  for (const { partition, leader } of led) {
    const key = `${topic}-${partition}`
    const [start, end] = [starts.offsets.get(key), ends.offsets.get(key)]
    const range = start === undefined || end === undefined ? undefined : narrow(key, { start, end })
    passedOver += range?.passedOver ?? 0
    if (range !== undefined) ranges.push({ partition, ...range, at: range.start })
    else unread.push({ partition, reason: leader < 0 ? 'no leader' : 'no answer' })
  }
  return { ranges, unread, passedOver }
}

async function startOffsetsOf(
  cluster: Cluster,
  topic: string,
  from: string,
  ranges: readonly PartitionRange[],
): Promise<Map<number, number>> {
  if (from === 'newest') return new Map(ranges.map(({ partition, end }) => [partition, end]))
  const target = parseTarget('from', from === 'oldest' ? 'earliest' : from)
  const partitions = ranges.map(({ partition }) => ({ topic, partition }))
  const found = await positionsAt(cluster, target, partitions, 'read_uncommitted')
  return new Map(found.map(({ partition, offset }) => [partition, offset]))
}

function rowOf(record: ReadRecord, reader: SchemaReader | null): Omit<RecordRow, 'transaction'> {
  const { partition, offset, timestampMs, key, value, headers } = record
  const redriven = redrivenIn(record)
  return {
    partition,
    offset,
    timestampMs: Number(timestampMs),
    key: previewOf(key, jsonBySchema(record, 'key', reader, listedBySchemaBytesMax)),
    value: previewOf(value, jsonBySchema(record, 'value', reader, listedBySchemaBytesMax)),
    headers: headers.length,
    ...(redriven !== null && { redriven }),
  }
}

/** Queues a read. Skips it if its browser has disconnected, so that it delays no other read. */
export async function queueRead<R>({ request, reading }: Call, read: () => Promise<R>): Promise<R> {
  return await reading.run(async () => {
    if (request.socket.destroyed) throw new HttpError(499, 'the browser has gone')
    return await read()
  })
}

async function trace(call: Call): Promise<Trace> {
  const { partition, offset, timestampMs } = await oneRecord(call)
  const key = `${call.names.topic}:${partition}:${offset}`
  const options = { writtenMs: Number(timestampMs), pagesMax: 1 }
  return await queueRead(call, () => traceOf(call.cluster, key, options))
}

type OneRecord = ReadRecord & Pick<WholeRecord, 'transaction'>

async function oneRecord(call: Call): Promise<OneRecord> {
  const { cluster, names, query } = call
  const [partition, offset] = [Number(query.get('partition')), Number(query.get('offset'))]
  if (!Number.isSafeInteger(partition) || !Number.isSafeInteger(offset) || offset < 0) {
    throw new HttpError(400, 'partition and offset are whole numbers')
  }
  const { records, damaged } = await readPage<OneRecord>(cluster, {
    topic: names.topic ?? '',
    partitions: [{ partition, start: offset, end: offset + 1, at: offset }],
    isBack: false,
    limit: 1,
    isolation: 'read_uncommitted',
    reportsUncommitted: true,
    keep: (record, transaction) => ({ ...record, transaction }),
    bytesMax: pageBytesMax,
    timeMs: pageTimeMs,
    queueRead: async (one) => await queueRead(call, one),
  })
  if (records[0]?.offset === offset) return records[0].record
  if (damaged[0] !== undefined) throw new HttpError(409, damaged[0])
  const held = await heldMessage(cluster, { topic: names.topic ?? '', partition, offset })
  if (held !== undefined) return { ...held, transaction: null }
  throw new HttpError(404, `there is no message at offset ${offset} any more`)
}

async function whole(call: Call): Promise<WholeRecord> {
  const { schemas } = call
  const record = await oneRecord(call)
  const { partition, offset, timestampMs, key, value, headers } = record
  const unknown = [schemas?.read(record, 'key'), schemas?.read(record, 'value')].flatMap((one) => {
    return one?.kind === 'unknown' ? [one.key] : []
  })
  await schemas?.load(unknown)
  const story = recordNoteOf(record)
  const decoded = amqpHeadersOf(record)
  const isReported = story?.kind !== 'due' || (await delaysRecords(call.cluster, record.topic))
  return {
    partition,
    offset,
    timestampMs: Number(timestampMs),
    key: partOf(key, schemas?.read(record, 'key')),
    value: partOf(value, schemas?.read(record, 'value')),
    headers: headers.map((one) => ({
      key: one.key,
      value: partOf(one.value),
      json: decoded.get(one.key),
    })),
    story: isReported ? story : null,
    isLetter: story?.kind === 'given up' && (await takesLetters(call.cluster, record.topic)),
    transaction: record.transaction,
  }
}

/** Whether the topic delays records; in other topics the delay headers have no effect. */
async function delaysRecords(cluster: Cluster, topic: string): Promise<boolean> {
  return (await isAnySet(cluster, topic, ['delivery.target', 'queue.enable'])) ?? false
}

/** In doubt it does: sending a letter again as a record would put it among the letters. */
async function takesLetters(cluster: Cluster, topic: string): Promise<boolean> {
  return (await isAnySet(cluster, topic, ['errors.deadletterqueue.group.enable'])) ?? true
}

/** Null if the user may not see the topic's configs. */
async function isAnySet(cluster: Cluster, name: string, keys: string[]): Promise<boolean | null> {
  try {
    const configs = await describeConfigs(cluster, { type: 'topic', name }, keys)
    return configs.some(({ value }) => value !== null && value !== '' && value !== 'false')
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  }
}

async function download(call: Call): Promise<Download> {
  const record = await oneRecord(call)
  const part = call.query.get('part') === 'key' ? 'key' : 'value'
  const name = `${record.topic}-${record.partition}-${record.offset}.${part}`
  return new Download(name, record[part] ?? Buffer.alloc(0))
}

const bytes: Shape<string | { readonly base64: string } | null> = {
  anyOf: [orNull(text), objectOf({ base64: text })],
  title: 'a string, an object with base64, or null',
}
const header = objectOf({ key: text }, { value: bytes })

/** `valueSchema`: a registry subject or schema id with which the JSON value is encoded. */
async function send({ cluster, schemas, names, fields }: Call): Promise<void> {
  const topic = names.topic ?? ''
  const record = fieldsOf(
    fields,
    { headers: listOf(header, 0, 100), partition: orNull(wholeNumber) },
    { key: bytes, value: bytes, valueSchema: orNull(text) },
  )
  const schema = record.valueSchema ?? null
  if (schema !== null && schemas === null)
    throw new HttpError(409, 'the console runs with --schema-registry none')
  const encode = schema === null ? undefined : await schemas?.writer(schema, `${topic}-value`)
  const value = bytesOf(record.value)
  // Check that the topic exists, or a broker might auto-create one with a mistyped name.
  await cluster.topic(topic)
  const producer = await Producer.open(cluster, {
    topic,
    acks: 'all',
    compression: 'none',
    deliveryTimeoutMs: cluster.requestTimeoutMs,
  })
  try {
    producer.add({
      key: bytesOf(record.key),
      value: value === null || encode === undefined ? value : encode(value),
      headers: record.headers.map(({ key, value }) => ({ key, value: bytesOf(value) })),
      timestampMs: undefined,
      partition: record.partition ?? undefined,
    })
    await producer.flush()
  } finally {
    producer.close()
  }
}

function bytesOf(field: ValueOf<typeof bytes> = null): Buffer | null {
  if (typeof field === 'string') return Buffer.from(field)
  return field && Buffer.from(field.base64, 'base64')
}

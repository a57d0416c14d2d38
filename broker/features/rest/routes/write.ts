// Writes one record, whose value is the body, or a batch of them: to a topic or to a queue.

import { listOf, objectOf, text } from '@samsa/base/json-shape'
import type { TopicImage } from '@samsa/controller/image'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { jobIdHeader, jobsPerCallMax } from '@samsa/proto/record/jobs'
import { priorityHeader, ttlHeader } from '@samsa/proto/record/queue-headers'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { nameStrategies } from '../../../config/schema-validation.ts'
import { counted } from '../../../runtime/busy-time.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { RestError, refuse } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Parameter } from '../http/parameters.ts'
import { type Route } from '../http/route.ts'
import { anyJson, checkedJson, fieldsIn, withoutBom } from '../json/fields.ts'
import { headersPerRecordMax, idempotencyKeyCharsMax, recordsPerWriteMax } from '../limits.ts'
import type { SchemaName } from '../schemas.ts'
import type { NewRecord, Stored } from '../write/writer.ts'
import { isForV2, produceV2, v2Requests, v2Responses } from './confluent-v2.ts'
import {
  admitWrite,
  bodyToWrite,
  encodePart,
  listReply,
  type Part,
  partIn,
  parts,
  topicOrNew,
} from './produce.ts'
import { int32Max, json, named, newRecordFields, request } from './shapes.ts'

const optionHeaders = { delayMs: delayHeaders.delayMs, ttlMs: ttlHeader, priority: priorityHeader }
type Option = keyof typeof optionHeaders
const options = Object.keys(optionHeaders) as Option[]
const newline = 0x0a
const blanks = Buffer.from(' \t\r\n')
const traceHeaders = ['traceparent', 'tracestate']

interface Draft extends NewRecord {
  /** The parts that were given as JSON, which a topic that demands schemas has encoded. */
  readonly jsonParts: readonly Part[]
  readonly headers: RecordHeader[]
  readonly options: Option[]
}

const inQuery = (name: string, description: string, schema: Parameter['schema']): Parameter => {
  return { name, in: 'query', description, schema }
}
const schemaName = { type: 'string', pattern: '.', maxLength: 1_000 } as const

export const idempotencyKey: Parameter = {
  name: 'Idempotency-Key',
  in: 'header',
  description: 'A request that is repeated with the same key stores nothing twice.',
  schema: { type: 'string', pattern: '.', maxLength: idempotencyKeyCharsMax },
}
const forAll: readonly Parameter[] = [
  inQuery('schema', 'Encodes values: the id of a schema, or a subject for its latest.', schemaName),
  inQuery('keySchema', 'The same for keys.', schemaName),
  idempotencyKey,
]
const forOne: readonly Parameter[] = [
  inQuery('key', 'The key, which chooses the partition.', text),
  inQuery('partition', 'The partition.', newRecordFields.partition),
  inQuery('header', 'A header of the record, as NAME:VALUE.', {
    type: 'array',
    items: { type: 'string', pattern: '^[^:]+:' },
    maxItems: headersPerRecordMax,
  }),
  inQuery('delayMs', 'Delivers the record this much later.', newRecordFields.delayMs),
  inQuery('ttlMs', 'Workers get the record only for this long.', newRecordFields.ttlMs),
  inQuery('priority', 'Workers get higher priorities first.', newRecordFields.priority),
  ...forAll,
]

const anyValue = {
  ...json(anyJson),
  'text/plain': text,
  'application/octet-stream': { type: 'string', format: 'binary' },
} as const
const lineTypes = ['application/jsonl', 'application/x-ndjson']
const batchBody = request({ records: listOf(named('NewRecord'), 1, recordsPerWriteMax) })
const batch = {
  method: 'POST',
  parameters: forAll,
  takes: {
    ...json(batchBody),
    ...Object.fromEntries(lineTypes.map((type) => [type, text])),
  },
  returns: json(objectOf({ results: listOf(named('Stored')) })),
  handle: writeBatch,
} as const

export const writeRoutes: readonly Route[] = [
  {
    name: 'write',
    method: 'POST',
    path: '/topics/{topic}',
    summary: "Writes the body as a record; with a media type of Confluent's v2, its records.",
    parameters: forOne,
    takes: { ...anyValue, ...v2Requests },
    returns: { ...json(named('Stored')), ...v2Responses },
    handle: (call) => (isForV2(call.mediaType) ? produceV2(call) : writeOne(call)),
  },
  { ...batch, name: 'writeBatch', path: '/topics/{topic}/batch', summary: 'Writes records.' },
  {
    name: 'send',
    method: 'POST',
    path: '/queues/{queue}',
    summary: 'Adds the body to a queue as a message.',
    parameters: [
      ...forOne,
      inQuery('id', 'A second job with this id is dropped.', {
        ...newRecordFields.id,
        pattern: '.',
      }),
    ],
    takes: anyValue,
    returns: json(named('Stored')),
    handle: writeOne,
  },
  {
    ...batch,
    name: 'sendBatch',
    path: '/queues/{queue}/batch',
    summary: 'Adds messages to a queue.',
  },
]

async function writeOne(call: Call) {
  const { parameters } = call
  const name = await admitWrite(call)
  const body = await bodyToWrite(call)
  const isJson = /^application\/(.+\+)?json$/.test(call.mediaType)
  if (isJson) counted(() => checkedJson(body))
  // Most consumers could not parse the value with it.
  const value = isJson ? withoutBom(body) : body
  const headers = parameters.all('header').map((one) => {
    const colon = one.indexOf(':')
    return { key: one.slice(0, colon), value: Buffer.from(one.slice(colon + 1)) }
  })
  const draft: Draft & { value: Buffer } = {
    key: utf8Of(parameters.text('key')),
    value,
    partition: parameters.number('partition'),
    jsonParts: isJson ? ['value'] : [],
    headers,
    id: parameters.text('id'),
    options: [],
  }
  withOptions(draft, traceOf(call), (option) => parameters.number(option))
  return storeOne(call, name, draft)
}

export async function storeOne(
  call: Call,
  name: string,
  record: NewRecord & Partial<Omit<Draft, 'headers'>> & { value: Buffer },
) {
  const [result] = await store(
    call,
    name,
    [{ jsonParts: [], options: [], ...record, headers: [...record.headers] }],
    record.value,
  )
  if (result instanceof RestError) throw result
  return { json: showStored(result as Stored) }
}

async function writeBatch(call: Call) {
  const name = await admitWrite(call)
  const body = await bodyToWrite(call)
  const drafts = await inTimeSlices(
    (lineTypes.includes(call.mediaType) ? linesIn : draftsIn)(call, body),
  )
  return listReply(await store(call, name, drafts, body), showStored)
}

/** JSON lines, as shippers of logs send them: each is the value of a record. */
function* linesIn(call: Call, body: Buffer): Generator<void, Draft[]> {
  const [drafts, headers] = [[] as Draft[], traceOf(call)]
  const traceBytes = headers.reduce((sum, { value }) => sum + value.length, 0)
  for (let [start, number] = [0, 1]; start < body.length; number++) {
    const end = body.indexOf(newline, start) + 1 || body.length
    const line = withoutBom(body.subarray(start, end))
    start = end
    yield
    if (line.every((byte) => blanks.includes(byte))) continue
    if (drafts.length === recordsPerWriteMax)
      refuse('tooLarge', `a batch has at most ${recordsPerWriteMax} lines`)
    call.holdRecord(traceBytes)
    const value = checkedJson(line, `line ${number}`).bytes
    drafts.push({ key: null, value, headers, jsonParts: ['value'], options: [] })
  }
  return drafts.length > 0 ? drafts : refuse('malformed', 'the body has no line')
}

function* draftsIn(call: Call, body: Buffer): Generator<void, Draft[]> {
  const list = fieldsIn(batchBody, body).get('records')
  yield
  const trace = traceOf(call)
  const traceBytes = trace.reduce((sum, { value }) => sum + value.length, 0)
  const drafts: Draft[] = []
  for (const fields of list) {
    call.holdRecord(traceBytes)
    fields.exclusive('key', 'keyJson', 'keyBase64')
    fields.exclusive('value', 'valueText', 'valueBase64')
    const headers: RecordHeader[] = []
    for (const [key, value] of fields.get('headers') ?? []) {
      headers.push({ key, value: utf8Of(value) })
    }
    for (const [key, value] of fields.get('headersBase64') ?? []) headers.push({ key, value })
    const draft: Draft = {
      key: fields.get('keyJson') ?? fields.get('keyBase64') ?? utf8Of(fields.get('key')),
      value: fields.get('value') ?? fields.get('valueBase64') ?? utf8Of(fields.get('valueText')),
      partition: fields.get('partition'),
      jsonParts: parts.filter((part) => fields.has(part === 'key' ? 'keyJson' : 'value')),
      headers,
      id: fields.get('id'),
      options: [],
    }
    drafts.push(withOptions(draft, trace, (option) => fields.get(option)))
    yield
  }
  return drafts
}

function utf8Of(input: string | null = null): Buffer | null {
  return input === null ? null : Buffer.from(input)
}

/** Adds the headers for the options that are given, and those of the request's trace. */
function withOptions(
  draft: Draft,
  trace: readonly RecordHeader[],
  valueOf: (option: Option) => number | undefined,
): Draft {
  const { headers, id } = draft
  const hasTrace = headers.some(({ key }) => key === 'traceparent')
  for (const option of options) {
    const value = valueOf(option)
    if (value === undefined) continue
    draft.options.push(option)
    headers.push(textHeader(optionHeaders[option], value))
  }
  if (!hasTrace) for (const header of trace) headers.push(header)
  if (id === undefined) return draft
  // The index of the queue finds a delayed job by the second.
  const names = [jobIdHeader, ...(draft.options.includes('delayMs') ? [delayHeaders.id] : [])]
  headers.push(...names.map((key) => ({ key, value: Buffer.from(id) })))
  return draft
}

function traceOf({ exchange }: Call) {
  return traceHeaders.flatMap((key) => {
    const value = exchange.request.headers[key]
    // W3C Trace Context lets longer ones be dropped, and a batch would repeat them for each record.
    const isKept = typeof value === 'string' && value.length <= 512
    return isKept ? [{ key, value: Buffer.from(value) }] : []
  })
}

/** Stores nothing unless all records pass the checks of this node. */
async function store(call: Call, name: string, drafts: readonly Draft[], body: Buffer) {
  const { rest, parameters, caller } = call
  const hasIds = drafts.some(({ id }) => id !== undefined)
  if (hasIds) checkIds(call, drafts)
  const topic = await topicOrNew(call, name, { hasIds })
  for (const draft of drafts) rest.writer.check(call.caller, topic, draft)
  checkOptions(call, topic, drafts.find((draft) => draft.options.length > 0)?.options[0])
  for (const part of parts) await encodeAll(call, topic, part, drafts)
  const key = parameters.text('Idempotency-Key')
  if (key === undefined) return rest.writer.write(topic, drafts)
  // Not the records themselves, whose trace and latest schema may differ for a repeated request.
  const form = JSON.stringify([drafts.length, ...forOne.map((one) => parameters.all(one.name))])
  const once = { name: JSON.stringify([caller.identity.principal, key]), content: [form, body] }
  return rest.writer.write(topic, drafts, { once })
}

function checkIds(call: Call, drafts: readonly Draft[]): void {
  const isOwn = ({ key }: RecordHeader) => key === jobIdHeader
  if (call.name('queue') === undefined) refuse('invalid', 'id is for queues: write under /queues')
  if (call.parameters.text('Idempotency-Key') !== undefined) {
    refuse('invalid', 'a request with ids is safe to repeat: leave out the Idempotency-Key')
  }
  if (drafts.length > jobsPerCallMax)
    refuse('tooLarge', `a batch with ids has at most ${jobsPerCallMax} records`)
  for (const { id, partition, headers } of drafts) {
    if (id === undefined) refuse('invalid', 'give an id to all records of a batch, or to none')
    if (partition !== undefined) refuse('invalid', 'an id chooses the partition: leave that out')
    if (headers.filter(isOwn).length > 1) refuse('invalid', `id sets the header ${jobIdHeader}`)
  }
}

/** Any other topic would ignore their headers. */
function checkOptions({ rest }: Call, { name }: TopicImage, option: Option | undefined): void {
  const { queue, deliveryTarget } = rest.services.topicConfig(name)
  if (option === undefined || queue.isEnabled || deliveryTarget !== '') return
  refuse('conflict', `${option} needs a queue: samsa config set queue.enable=true --topic ${name}`)
}

async function encodeAll(call: Call, topic: TopicImage, part: Part, drafts: readonly Draft[]) {
  const { rest, parameters, caller } = call
  const given = parameters.text(part === 'key' ? 'keySchema' : 'schema')
  const rule = rest.services
    .topicConfig(topic.name)
    .schemaValidation?.find((one) => one.part === part)
  if (given === undefined && rule?.strategy !== nameStrategies.topic) return
  const chosen = given === undefined ? drafts.filter((one) => one.jsonParts.includes(part)) : drafts
  if (chosen.length === 0) return
  const schema = await rest.schemas.find(
    caller.identity,
    schemaNameOf(given ?? `${topic.name}-${part}`),
  )
  const nameOf = drafts.length > 1 ? partIn(drafts, part) : undefined
  await encodePart(call, chosen, { schema, part, dialect: 'readable', nameOf })
}

function schemaNameOf(text: string): SchemaName {
  const isId = /^\d+$/.test(text) && Number(text) <= int32Max
  return isId ? { id: Number(text) } : { subject: text, version: -1 }
}

function showStored({ partition, offset, isRepeated }: Stored) {
  return isRepeated ? { partition, offset, repeated: true } : { partition, offset }
}

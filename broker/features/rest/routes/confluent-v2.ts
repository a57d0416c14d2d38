// The produce routes of Confluent's REST Proxy v2. They also take the same bodies as v1, and what
// Strimzi's bridge adds: text, headers and timestamps.

import {
  integers,
  listOf,
  objectOf,
  orNull,
  type Shape,
  text,
  type ValueOf,
} from '@samsa/base/json-shape'
import type { TopicImage } from '@samsa/controller/image'
import type { SchemaType } from '@samsa/proto/schema/schema'
import { counted } from '../../../runtime/busy-time.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { codes, RestError, refuse } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Reply, type Route } from '../http/route.ts'
import { anyJson, base64, type Fields, fieldsIn } from '../json/fields.ts'
import {
  headersPerRecordMax,
  recordHeldBytes,
  recordsPerWriteMax,
  v2BodyBytesMax,
  v2RecordsMax,
} from '../limits.ts'
import type { FoundSchema } from '../schemas.ts'
import type { NewRecord, Stored } from '../write/writer.ts'
import {
  admitWrite,
  bodyToWrite,
  encodePart,
  type Part,
  partIn,
  parts,
  proxyPart,
  topicOrNew,
} from './produce.ts'
import { durationMs, int32Max, integer, partition, request } from './shapes.ts'

const schemaFields = {
  key_schema: text,
  key_schema_id: integers(1, int32Max),
  value_schema: text,
  value_schema_id: integers(1, int32Max),
}

function requestOf(data: Shape<Buffer | string>) {
  const headers = listOf(request({ key: text }, { value: base64 }), 0, headersPerRecordMax)
  const record = request({}, { key: data, value: data, partition, headers, timestamp: durationMs })
  return request({ records: listOf(record, 1, v2RecordsMax) }, schemaFields)
}

/** By the embedded format of the media type. */
const formats = {
  binary: { shape: requestOf(base64), schemaType: null },
  text: { shape: requestOf(text), schemaType: null },
  json: { shape: requestOf(anyJson), schemaType: null },
  avro: { shape: requestOf(anyJson), schemaType: 'AVRO' },
  protobuf: { shape: requestOf(anyJson), schemaType: 'PROTOBUF' },
  jsonschema: { shape: requestOf(anyJson), schemaType: 'JSON' },
} as const
type Format = (typeof formats)[keyof typeof formats]
type Declared = ValueOf<Format['shape']>
type Body = Fields<Declared>

const responseType = 'application/vnd.kafka.v2+json'
/** Of a record that has failed: for good, and for now. */
const [kafkaError, retriableError] = [50002, 50003]

export const v2Requests = Object.fromEntries(
  Object.entries(formats).map(([name, { shape }]) => [
    `application/vnd.kafka.${name}.v2+json`,
    shape,
  ]),
)

const number = orNull(integer)
const result = objectOf({
  partition: number,
  offset: number,
  error_code: number,
  error: orNull(text),
})
export const v2Responses = {
  [responseType]: objectOf({
    offsets: listOf(result),
    key_schema_id: number,
    value_schema_id: number,
  }),
}

export const v2Routes: readonly Route[] = [
  {
    name: 'produceV2',
    method: 'POST',
    path: '/topics/{topic}/partitions/{partition}',
    summary: "Confluent's v2: writes records to a partition.",
    takes: v2Requests,
    returns: v2Responses,
    handle: produceV2,
  },
]

export function isForV2(mediaType: string): boolean {
  return mediaType.startsWith('application/vnd.kafka')
}

export function refuseParameters({ exchange }: Call): void {
  const { url = '', headers } = exchange.request
  if (!/\?./.test(url) && headers['idempotency-key'] === undefined) return
  refuse('invalid', "Confluent's routes take neither parameters nor an Idempotency-Key")
}

interface Request {
  readonly call: Call
  readonly format: Format
  readonly body: Body
  /** That of the path. */
  readonly partition: number | undefined
}

interface Target {
  readonly topic: TopicImage
  readonly schemas: Readonly<Record<Part, FoundSchema | null>>
}

/**
 * Only one portion of the records is in memory at a time. So a body with more is read twice: first
 * to refuse it before anything is stored, and then to store it.
 */
export async function produceV2(call: Call): Promise<Reply> {
  const [format, partition] = [formatOf(call.mediaType), partitionOf(call)]
  refuseParameters(call)
  const name = await admitWrite(call)
  const bytes = await bodyToWrite(call, v2BodyBytesMax)
  const body: Body = counted(() => fieldsIn(format.shape, bytes))
  const request = { call, format, body, partition }
  let found: Promise<Target> | undefined
  const target = () => (found ??= targetOf(request, name))
  let only: NewRecord[][] | null | undefined
  for await (const records of portionsOf(request, target, call.hold)) {
    only = only === undefined ? [records] : null
  }
  const { topic, schemas } = await target()
  const { offsets, passing } = await store(
    call,
    topic,
    only ?? portionsOf(request, target, () => undefined),
  )
  const ids = parts.map((part) => `"${part}_schema_id":${schemas[part]?.id ?? null}`)
  const members = `"offsets":[${offsets}],${ids.join()}}`
  if (passing === undefined) return { type: responseType, json: `{${members}` }
  // Senders that read only the status must try again, even if that repeats the other records.
  return { status: passing.status, json: `${JSON.stringify(passing.json).slice(0, -1)},${members}` }
}

async function targetOf({ call, body, format }: Request, name: string): Promise<Target> {
  const topic = await topicOrNew(call, name)
  const find = (part: Part) => schemaOf(call, { body, topic: name, part }, format.schemaType)
  return { topic, schemas: { key: await find('key'), value: await find('value') } }
}

/** The records, checked and encoded. A malformed first portion creates no topic. */
async function* portionsOf(request: Request, target: () => Promise<Target>, hold: Call['hold']) {
  const { call, body, format } = request
  const items = body.get('records')
  for (let first = 0; ; first += recordsPerWriteMax) {
    const records = await inTimeSlices(read(request, items, hold, first))
    if (records.length === 0) return
    const { topic, schemas } = await target()
    for (const record of records) call.rest.writer.check(call.caller, topic, record)
    for (const part of parts) {
      const [schema, nameOf] = [schemas[part], partIn(records, part, first)]
      if (schema !== null)
        await encodePart(call, records, { schema, part, dialect: 'proxy', nameOf })
      else if (format.schemaType !== null && records.some((record) => record[part] !== null)) {
        const code = part === 'key' ? 'noKeySchema' : 'noValueSchema'
        refuse(code, `the records have ${part}s: give ${part}_schema or ${part}_schema_id`)
      }
    }
    yield records
  }
}

/**
 * Returns the results as items of JSON, and the first failure that may pass. Records without a key
 * stay together, and in order.
 */
async function store(
  { rest, exchange }: Call,
  topic: TopicImage,
  portions: Iterable<NewRecord[]> | AsyncIterable<NewRecord[]>,
) {
  const shared = rest.writer.nextPartition(topic)
  const shown: string[] = []
  let storedCount = 0
  let failure: RestError | undefined
  let passing: RestError | undefined
  for await (const records of portions) {
    const results = await rest.writer.write(topic, records, { shared })
    const failures = results.filter((one) => one instanceof RestError)
    storedCount += results.length - failures.length
    failure ??= failures[0]
    passing ??= failures.find(isRetriable)
    // Each further portion would wait for the leaders as long as this one has.
    if (failures.length === results.length && failures.every(isRetriable)) throw failures[0]
    shown.push(JSON.stringify(results.map(showResult)).slice(1, -1))
    exchange.hold(shown.at(-1)?.length ?? 0)
  }
  // Confluent's proxy answers 200 even then, and senders that read only the status lose records.
  if (storedCount === 0) throw failure
  return { offsets: shown.join(), passing }
}

function formatOf(mediaType: string): Format {
  const [found, name = 'binary'] =
    /^application\/vnd\.kafka(?:\.(\w+))?\.v[12]\+json$/.exec(mediaType) ?? []
  if (found !== undefined && Object.hasOwn(formats, name))
    return formats[name as keyof typeof formats]
  const names = Object.keys(formats).join(', ')
  return refuse('mediaType', `send application/vnd.kafka.FORMAT.v2+json, with one of ${names}`)
}

function partitionOf(call: Call): number | undefined {
  const text = call.name('partition')
  if (text === undefined) return undefined
  return /^\d+$/.test(text) ? Number(text) : refuse('noPartition', 'a partition is a number')
}

function* read(
  { format, partition }: Request,
  items: Iterator<Fields<Declared['records'][number]>, void>,
  hold: Call['hold'],
  first: number,
) {
  const records: NewRecord[] = []
  while (records.length < recordsPerWriteMax) {
    const { done, value: fields } = items.next()
    if (done === true) break
    // Later portions take the memory of the first.
    if (first === 0) hold(recordHeldBytes)
    const headers = Array.from(fields.get('headers') ?? [], (one) => {
      return { key: one.get('key'), value: one.get('value') ?? null }
    })
    records.push({
      key: yield* proxyPart(fields.get('key'), format === formats.json, hold),
      value: yield* proxyPart(fields.get('value'), format === formats.json, hold),
      headers,
      partition: fields.get('partition') ?? partition,
      timestampMs: fields.get('timestamp'),
    })
    yield
  }
  return records
}

async function schemaOf(
  { rest, caller }: Call,
  { body, topic, part }: { body: Body; topic: string; part: Part },
  type: SchemaType | null,
) {
  const [id, text] = [body.get(`${part}_schema_id`), body.get(`${part}_schema`)]
  if (id === undefined && text === undefined) return null
  if (type === null) {
    return refuse(
      'invalid',
      `a ${part} schema needs the media type of avro, protobuf or jsonschema`,
    )
  }
  const name = id === undefined ? { subject: `${topic}-${part}`, type, text: text ?? '' } : { id }
  const schema = await rest.schemas.find(caller.identity, name)
  if (schema.source.type === type) return schema
  return refuse('invalidSchema', `schema ${schema.id} is ${schema.source.type}, and not ${type}`)
}

function isRetriable({ code }: RestError): boolean {
  return code === codes.unavailable || code === codes.queueFull
}

function showResult(result: Stored | RestError) {
  if (!(result instanceof RestError)) {
    return { partition: result.partition, offset: result.offset, error_code: null, error: null }
  }
  const code = isRetriable(result) ? retriableError : kafkaError
  return { partition: null, offset: null, error_code: code, error: result.message }
}

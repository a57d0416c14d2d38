// The produce routes of Confluent's REST Proxy v3. A body is one request or a stream of them, and
// each gets its report in the same order, with an error code of its own.

import { integers, listOf, objectOf, type Shape, text, type ValueOf } from '@samsa/base/json-shape'
import type { TopicImage } from '@samsa/controller/image'
import type { SchemaType } from '@samsa/proto/schema/schema'
import { counted } from '../../../runtime/busy-time.ts'
import { inTimeSlices, TimeSlices } from '../../../runtime/time-slices.ts'
import { codes, RestError, refusalOf, refuse } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Route } from '../http/route.ts'
import { anyJson, base64, type Fields, fieldsIn, withoutBom } from '../json/fields.ts'
import { ObjectStream } from '../json/scan.ts'
import { bodyBytesMax, headersPerRecordMax, recordsPerPageMax } from '../limits.ts'
import type { FoundSchema, SchemaName } from '../schemas.ts'
import type { NewRecord } from '../write/writer.ts'
import { refuseParameters } from './confluent-v2.ts'
import {
  admitWrite,
  bodyToWrite,
  encodePart,
  type Part,
  parts,
  proxyPart,
  topicOrNew,
} from './produce.ts'
import { int32Max, integer, json, partition, request } from './shapes.ts'

const plainTypes = { BINARY: base64, STRING: text, JSON: anyJson }
const schemaTypes = { AVRO: 'AVRO', PROTOBUF: 'PROTOBUF', JSONSCHEMA: 'JSON' } as const
type Type = keyof typeof plainTypes | keyof typeof schemaTypes
const types = Object.keys({ ...plainTypes, ...schemaTypes }) as Type[]
const strategies = ['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'] as const

const wordOf = <Word>(words: readonly Word[]): Shape<Word> => ({ type: 'string', enum: words })
const schemaFields = {
  subject: text,
  subject_name_strategy: wordOf(strategies),
  schema_id: integers(1, int32Max),
  schema_version: integers(1, int32Max),
  schema: text,
}
const dataFields = { type: wordOf(types), data: anyJson, ...schemaFields }
const recordFields = {
  partition_id: partition,
  headers: listOf(request({ name: text }, { value: base64 }), 0, headersPerRecordMax),
  key: request({}, dataFields),
  value: request({}, dataFields),
  timestamp: { ...text, format: 'date-time' },
}
const recordBody = request({}, recordFields)
const batchBody = request({
  entries: listOf(request({ id: text }, recordFields), 1, recordsPerPageMax),
})
const schemaNames = Object.keys(schemaFields) as (keyof typeof schemaFields)[]
type Data = Fields<ValueOf<typeof recordFields.key>>
/** An entry of a batch is one, too. */
type Request = Pick<Fields<ValueOf<typeof recordBody>>, 'get' | 'getAs' | 'refuse'>

const size = objectOf(
  { size: integer },
  { type: text, subject: text, schema_id: integer, schema_version: integer },
)
const stored = {
  cluster_id: text,
  topic_name: text,
  partition_id: integer,
  offset: integer,
  timestamp: text,
  key: size,
  value: size,
}

/** Confluent's platform and cloud have /kafka before the same paths. */
export const v3Routes: readonly Route[] = ['', '/kafka'].flatMap((prefix): Route[] => {
  const [path, suffix] = [`${prefix}/v3/clusters`, prefix && 'Kafka']
  return [
    {
      name: `clustersV3${suffix}`,
      method: 'GET',
      path,
      summary: "Confluent's v3: tells the id of the cluster.",
      returns: json(
        objectOf({ kind: text, data: listOf(objectOf({ kind: text, cluster_id: text })) }),
      ),
      handle: ({ rest }) => {
        const cluster = { kind: 'KafkaCluster', cluster_id: rest.services.metadata().clusterId }
        return { json: { kind: 'KafkaClusterList', data: [cluster] } }
      },
    },
    {
      name: `produceV3${suffix}`,
      method: 'POST',
      path: `${path}/{cluster}/topics/{topic}/records`,
      summary: "Confluent's v3: writes a record, or a stream of them. Each gets a report.",
      takes: json(recordBody),
      returns: json(objectOf({ error_code: integer }, { message: text, ...stored })),
      handle: produceStream,
    },
    {
      name: `produceBatchV3${suffix}`,
      method: 'POST',
      path: `${path}/{cluster}/topics/{topic}/records:batch`,
      summary: "Confluent's v3: writes records that have ids.",
      takes: json(batchBody),
      status: 207,
      returns: json(
        objectOf({
          successes: listOf(objectOf({ id: text }, stored)),
          failures: listOf(objectOf({ id: text, error_code: integer, message: text })),
        }),
      ),
      handle: produceBatch,
    },
  ]
})

async function admit(call: Call): Promise<string> {
  if (!/^(application\/json)?$/.test(call.mediaType)) refuse('mediaType', 'send application/json')
  refuseParameters(call)
  return admitWrite(call)
}

async function produceStream(call: Call) {
  const { exchange, signal } = call
  const { request, response } = exchange
  const name = await admit(call)
  const objects = new ObjectStream()
  // A body without a length is a stream.
  const isWhole = request.headers['content-length'] !== undefined
  const chunks = isWhole && exchange.isCompressed ? [await call.body()] : null
  let leftBytes = chunks?.[0]?.length ?? Number(request.headers['content-length'] ?? Infinity)
  let isFirst = true
  const send = async (reports: readonly (object | RestError)[]) => {
    const isLast = reports.length === 1 && leftBytes === 0 && objects.pendingBytes === 0
    // Confluent's proxy answers 200 even then, and senders that read only the status lose records.
    if (!response.headersSent && isLast && reports[0] instanceof RestError) throw reports[0]
    if (!response.headersSent) call.stream('application/json')
    const all = reports.map((one) =>
      one instanceof RestError ? one.json : { error_code: 200, ...one },
    )
    await call.write(all.map((one) => `${JSON.stringify(one)}\r\n`).join(''))
  }
  try {
    for await (const chunk of chunks ?? exchange.chunks()) {
      if (signal.aborted) refuse('unavailable', 'the stream has been ended: connect again')
      exchange.checkRoom()
      exchange.hold(chunk.length)
      leftBytes -= chunk.length
      call.quota.charge('produceBytes', chunk.length)
      const complete = counted(() => objects.push(isFirst ? withoutBom(chunk) : chunk))
      isFirst = false
      if (complete.length > 0) {
        const read = (one: Buffer) => fieldsIn(recordBody, one)
        const topic = await topicOrNew(call, call.topicName('WRITE'))
        await send(
          await produceAll(
            call,
            topic,
            complete.map((one) => () => read(one)),
          ),
        )
        await call.throttle('produceBytes')
      }
      exchange.release(exchange.heldBytes - objects.pendingBytes)
      if (objects.pendingBytes > bodyBytesMax)
        refuse('tooLarge', `a request has more than ${bodyBytesMax} bytes`)
      if (objects.isBroken) break
    }
    if (objects.isBroken || objects.pendingBytes > 0 || !response.headersSent) {
      refuse('malformed', `the body must be JSON objects in UTF-8, each a record for ${name}`)
    }
  } catch (error) {
    if (!response.headersSent) throw error
    await send([refusalOf(error)])
  }
  return null
}

async function produceBatch(call: Call) {
  const name = await admit(call)
  const body = fieldsIn(batchBody, await bodyToWrite(call))
  const entries = new Map<string, Request>()
  for (const entry of body.get('entries')) {
    const id = entry.get('id')
    if (entries.has(id)) entry.refuse('id', 'is that of another entry')
    entries.set(id, entry)
  }
  const requests = Array.from(entries.values(), (entry) => () => entry)
  const reports = await produceAll(call, await topicOrNew(call, name), requests)
  const [successes, failures]: [object[], object[]] = [[], []]
  for (const [at, id] of [...entries.keys()].entries()) {
    const report = reports[at]
    if (report instanceof RestError) failures.push({ id, ...report.json })
    else successes.push({ id, ...report })
  }
  return { status: 207, json: { successes, failures } }
}

/** A request that is refused does not keep the others from being stored. */
async function produceAll(call: Call, topic: TopicImage, requests: readonly (() => Request)[]) {
  const { services, writer } = call.rest
  const slices = new TimeSlices()
  const prepared: (Awaited<ReturnType<typeof prepare>> | RestError)[] = []
  for (const read of requests) {
    prepared.push(await slices.run(() => prepare(call, topic, read)).catch(refusalOf))
    if (slices.isOver) await slices.next()
  }
  const records = prepared.flatMap((one) => (one instanceof RestError ? [] : [one.record]))
  const results = (await writer.write(topic, records)).values()
  const keepsTimes = services.topicConfig(topic.name).messageTimestampType === 'CreateTime'
  return prepared.map((one): object | RestError => {
    if (one instanceof RestError) return one
    const result = results.next().value ?? new RestError(codes.failed, 'it has no result')
    if (result instanceof RestError) return result
    return {
      cluster_id: services.metadata().clusterId,
      topic_name: topic.name,
      partition_id: result.partition,
      offset: result.offset,
      ...(keepsTimes && { timestamp: new Date(result.timestampMs).toISOString() }),
      ...one.shown,
    }
  })
}

async function prepare(call: Call, topic: TopicImage, read: () => Request) {
  call.holdRecord()
  const fields = read()
  const headers = Array.from(fields.get('headers') ?? [], (one) => {
    return { key: one.get('name'), value: one.get('value') ?? null }
  })
  const [partition, timestampMs] = [fields.get('partition_id'), timestampOf(fields)]
  const record: NewRecord = { key: null, value: null, headers, partition, timestampMs }
  call.rest.writer.check(call.caller, topic, record)
  const shown: Partial<Record<Part, object>> = {}
  for (const part of parts) {
    const data = fields.get(part)
    if (data === undefined) continue
    const form = await fill(call, data, { record, part, topic: topic.name })
    shown[part] = { ...form, size: record[part]?.length ?? 0 }
  }
  return { record, shown }
}

function timestampOf(fields: Request): number | undefined {
  // A text that is no time is invalid, and not malformed.
  const time = fields.getAs('timestamp', text)
  if (time === undefined) return undefined
  const timestampMs = /^\d{4}-\d\d-\d\dT.+(Z|[+-]\d\d:\d\d)$/i.test(time) ? Date.parse(time) : -1
  if (timestampMs >= 0) return timestampMs
  return fields.refuse('timestamp', 'must be a time from 1970 on, such as 2030-01-31T18:00:00Z')
}

interface Place {
  readonly record: NewRecord
  readonly part: Part
  readonly topic: string
}

/** Sets that part of the record, and returns how its report describes it. */
async function fill(call: Call, data: Data, place: Place): Promise<object> {
  const { record, part } = place
  const type = data.get('type')
  const [named] = schemaNames.filter((name) => data.has(name))
  if (type === 'BINARY' || type === 'STRING' || type === 'JSON') {
    if (named !== undefined) data.refuse(named, `cannot be used with the type ${type}`)
    const plain = data.getAs<Buffer | string>('data', plainTypes[type])
    record[part] = await inTimeSlices(proxyPart(plain, type === 'JSON', call.hold))
    return { type }
  }
  record[part] = data.get('data') ?? null
  if (record[part] === null && named === undefined) return { type }
  const schema = await schemaOf(call, data, place, type && schemaTypes[type])
  await encodePart(call, [record], { schema, part, dialect: 'proxy' })
  const { id, subject, version, source } = schema
  const shownType = source.type === 'JSON' ? 'JSONSCHEMA' : source.type
  return { type: shownType, subject, schema_id: id, schema_version: version }
}

async function schemaOf(
  call: Call,
  data: Data,
  place: Place,
  type?: SchemaType,
): Promise<FoundSchema> {
  const { rest, caller } = call
  data.exclusive('schema_id', 'schema_version', 'schema')
  data.exclusive('subject', 'subject_name_strategy')
  const [id, text] = [data.get('schema_id'), data.get('schema')]
  const strategy = data.get('subject_name_strategy') ?? 'TOPIC_NAME'
  let subject = data.get('subject') ?? `${place.topic}-${place.part}`
  let name: SchemaName
  if (id !== undefined) name = { id, subject }
  else if (text === undefined) {
    if (strategy !== 'TOPIC_NAME') data.refuse('subject_name_strategy', 'needs schema or schema_id')
    name = { subject, version: data.get('schema_version') ?? -1 }
  } else {
    if (type === undefined) return data.refuse('schema', 'needs a type')
    if (strategy !== 'TOPIC_NAME') {
      const recordName = await rest.schemas.recordNameOf(caller.identity, {
        type,
        text,
        references: [],
      })
      subject = strategy === 'RECORD_NAME' ? recordName : `${place.topic}-${recordName}`
    }
    name = { subject, type, text }
  }
  const schema = await rest.schemas.find(caller.identity, name)
  if (type === undefined || schema.source.type === type) return schema
  return refuse('invalidSchema', `schema ${schema.id} is ${schema.source.type}, and not ${type}`)
}

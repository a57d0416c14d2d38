// The steps that all routes for writing share: the right and the quota, creating the topic, and
// encoding with a schema.

import type { TopicImage } from '@samsa/controller/image'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import { javaUtf8 } from '@samsa/proto/schema/java'
import type { Dialect } from '@samsa/proto/schema/schema'
import { ensureQueue } from '../../../protocols/shared/rules/queues.ts'
import { refuseInternal, topicForUse } from '../../../protocols/shared/rules/topics.ts'
import { RestError, refuse } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { asJackson } from '../json/jackson.ts'
import type { FoundSchema } from '../schemas.ts'
import type { NewRecord } from '../write/writer.ts'

export type Part = 'key' | 'value'
export const parts = ['key', 'value'] as const

/** Returns the topic's name. Call it before the body is read. */
export async function admitWrite(call: Call): Promise<string> {
  const name = call.topicName('WRITE')
  refuseInternal(call.rest.services, name)
  await call.throttle('produceBytes')
  return name
}

export async function bodyToWrite(call: Call, bytesMax?: number): Promise<Buffer> {
  const body = await call.body(bytesMax)
  call.quota.charge('produceBytes', body.length)
  return body
}

/** Creates a missing topic if auto.create.topics.enable and the caller's ACLs allow that. */
export async function topicOrNew(
  call: Call,
  name: string,
  { hasIds = false } = {},
): Promise<TopicImage> {
  const { services } = call.rest
  // Ids are those of this group.
  if (hasIds) return queueOrNew(call, name, jobGroupOf(name), { needsHeaders: true })
  // A writer names no group, so any queue of the topic will do.
  if (call.name('queue') !== undefined && services.topicConfig(name).backlog === null) {
    return queueOrNew(call, name, jobGroupOf(name))
  }
  const found = services.metadata().topicsByName.get(name)
  return found ?? (await topicForUse(services, call, { name }))?.topic ?? refuseMissing(name)
}

export function queueOrNew(
  call: Call,
  name: string,
  groupId: string,
  { needsHeaders = false } = {},
): Promise<TopicImage> {
  const { services } = call.rest
  const isMissing = !services.metadata().topicsByName.has(name)
  if (isMissing && !services.config().autoCreateTopicsEnable) refuseMissing(name)
  return ensureQueue(services, call, { name, groupId, needsHeaders })
}

function refuseMissing(name: string): never {
  return refuse('noTopic', `the topic ${name} does not exist: create it with samsa topic create`)
}

export interface Encoding {
  readonly schema: FoundSchema
  readonly part: Part
  readonly dialect: Dialect
  /** For errors. */
  readonly nameOf?: ((record: NewRecord) => string) | undefined
}

const jsonNull = Buffer.from('null')

/** Replaces that part of each record, which is JSON or null, by its encoding. */
export async function encodePart(
  { rest, caller }: Call,
  records: readonly NewRecord[],
  { schema, part, dialect, nameOf = () => `the ${part}` }: Encoding,
): Promise<void> {
  // Confluent's proxy stores null as JSON if a JSON Schema admits it. Any other stays a tombstone.
  const triesNull = dialect === 'proxy' && schema.source.type === 'JSON'
  const chosen = triesNull ? records : records.filter((record) => record[part] !== null)
  if (chosen.length === 0) return
  const texts = chosen.map((record) => record[part] ?? jsonNull)
  for (const [at, bytes] of (
    await rest.schemas.encode(caller.identity, schema, texts, dialect)
  ).entries()) {
    const record = chosen[at] as NewRecord
    if (typeof bytes !== 'string') record[part] = bytes
    else if (record[part] !== null) {
      refuse('unfit', `${nameOf(record)} does not fit schema ${schema.id}: ${bytes}`)
    }
  }
}

/** Names a record of a batch in errors. `first` is the index of the first of `records`. */
export function partIn(records: readonly NewRecord[], part: Part, first = 0) {
  return (record: NewRecord) => `the ${part} of records[${first + records.indexOf(record)}]`
}

/** A key or value as Confluent's proxy stores it. */
export function* proxyPart(
  data: Buffer | string | undefined,
  isPlainJson: boolean,
  hold: (bytes: number) => void,
): Generator<void, Buffer | null> {
  if (data === undefined) return null
  if (typeof data === 'string') return javaUtf8(data)
  return isPlainJson ? yield* asJackson(data, hold) : data
}

/** A list of results has the status and the error of the first that has failed. */
export function listReply<Result extends object | null>(
  results: readonly (Result | RestError)[],
  show: (result: Result) => object,
) {
  const shown = results.map((one) => (one instanceof RestError ? one.json : show(one)))
  const failure = results.find((one) => one instanceof RestError)
  return { status: failure?.status ?? 200, json: { ...failure?.json, results: shown } }
}

// Encodes and decodes JSON with the schemas of the cluster's registry, in Confluent's wire format
// and with the caller's rights. Owns what it remembers of the registry's answers, and its threads.

import { hash } from 'node:crypto'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import {
  framed,
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'
import type { Dialect, Schema, SchemaType } from '@samsa/proto/schema/schema'
import { LRUCache } from 'lru-cache'
import type { ApiCaller, HttpApi } from '../../network/http-api.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { RegistryError } from '../schemas/errors.ts'
import { SchemaThreads } from '../schemas/thread/schema-threads.ts'
import type { CallRegistry } from '../schemas/types.ts'
import { codes, fromRegistry, type RestError, refusalOf, refuse } from './errors.ts'
import type { Decoded } from './json/show-record.ts'
import { knownSchemaCharsMax, knownSchemasMax, schemaKnownMs, subjectKnownMs } from './limits.ts'

export interface Registry {
  readonly call: CallRegistry
  readonly restApi: HttpApi
}

/** By an id, by a text that is registered if it is new, or by a version; -1 is the latest. */
export type SchemaName =
  | { readonly id: number; readonly subject?: string }
  | { readonly subject: string; readonly type: SchemaType; readonly text: string }
  | { readonly subject: string; readonly version: number }

export interface FoundSchema {
  readonly id: number
  readonly subject?: string | undefined
  readonly version?: number | undefined
  readonly source: Schema
}

interface Known {
  readonly answer: Promise<unknown>
  readonly untilMs: number
}

export class Schemas {
  readonly #registry: Registry
  readonly #services: Pick<BrokerServices, 'clock'>
  readonly #threads: SchemaThreads
  readonly #known = new LRUCache<string, Known>({
    max: knownSchemasMax,
    maxSize: knownSchemaCharsMax,
  })

  constructor(registry: Registry, services: Pick<BrokerServices, 'clock' | 'timers'>) {
    this.#registry = registry
    this.#services = services
    this.#threads = new SchemaThreads(services.timers)
  }

  find(caller: ApiCaller, name: SchemaName): Promise<FoundSchema> {
    return this.#remembered(caller, name, subjectKnownMs, async () => {
      const { id, subject, version } = await this.#versionOf(caller, name)
      const found = await this.#registry.call(null, 'resolve', { id, subject })
      if (found === null) return refuse('noSchema', `schema ${id} has been deleted`)
      return { id, subject, version, source: found.source }
    })
  }

  async #versionOf(caller: ApiCaller, name: SchemaName): Promise<Omit<FoundSchema, 'source'>> {
    const { call, restApi } = this.#registry
    if ('id' in name) return { ...(await call(caller, 'getById', name)), id: name.id }
    if ('version' in name) return call(caller, 'getVersion', name)
    // The registry's own route checks the text, and records a new version in the audit log.
    const { status, body } = await restApi(caller, {
      method: 'POST',
      url: `/subjects/${encodeURIComponent(name.subject.toWellFormed())}/versions`,
      body: Buffer.from(JSON.stringify({ schemaType: name.type, schema: name.text })),
    })
    const json = JSON.parse(body.toString())
    if (status !== 200) throw fromRegistry(json.error_code, json.message)
    return { id: json.id, version: json.version, subject: name.subject }
  }

  /** For each JSON text the bytes to store, or why it does not fit. */
  async encode(
    { principal }: ApiCaller,
    schema: FoundSchema,
    texts: readonly Buffer[],
    dialect: Dialect,
  ) {
    const payloads = await this.#threads.convert(principal, schema.source, texts, dialect)
    return payloads.map((one) => (typeof one === 'string' ? one : framed(schema.id, bufferOf(one))))
  }

  /** The full name of the schema's type, for subjects that are named after records. */
  async recordNameOf({ principal }: ApiCaller, schema: Schema): Promise<string> {
    // For Protobuf, this payload chooses the first message.
    const { names } = await this.#threads.check(principal, schema, [Buffer.of(0)], false)
    return [...names.keys()][0] || refuse('invalidSchema', 'the schema has no record name')
  }

  /**
   * By the index of each record that names a schema. Rejects while the registry cannot answer: the
   * form of a record must not depend on that.
   */
  async decode(caller: ApiCaller, topic: string, records: readonly DecodedRecord[]) {
    const decoded: Decoded[] = []
    for (const part of ['key', 'value'] as const) {
      for (const [id, group] of bySchema(records, part)) {
        const payloads = group.map(({ payload }) => payload)
        const texts = await this.#decodeAll(caller, id, `${topic}-${part}`, payloads)
        for (const [index, { at }] of group.entries()) {
          const text = texts[index]
          if (text !== undefined) (decoded[at] ??= {})[part] = text
        }
      }
    }
    return decoded
  }

  /** Nothing if the bytes only resemble the id of a schema. */
  async #decodeAll(caller: ApiCaller, id: SchemaId, subject: string, payloads: Buffer[]) {
    try {
      const lookUp = () => this.#sourceOf(caller, id, subject)
      const source = await this.#remembered(caller, [id, subject], schemaKnownMs, lookUp)
      if (source === null) return []
      const texts = await this.#threads.convert(caller.principal, source, payloads, 'payload')
      return texts.map((one) => (typeof one === 'string' ? unfit(id, one) : bufferOf(one)))
    } catch (error) {
      const refusal: RestError = refusalOf(error)
      if (refusal.code === codes.unavailable) throw refusal
      return payloads.map(() => refusal.message)
    }
  }

  async #sourceOf(caller: ApiCaller, id: SchemaId, subject: string): Promise<Schema | null> {
    const { call } = this.#registry
    try {
      const found = await call(
        null,
        'resolve',
        typeof id === 'number' ? { id, subject } : { guid: id },
      )
      if (found === null) return null
      // Only these ask for the caller's rights.
      if (typeof id === 'number') await call(caller, 'getById', { id, subject })
      else await call(caller, 'getByGuid', { guid: id })
      return found.source
    } catch (error) {
      // The ids are those of another registry.
      if (error instanceof RegistryError && error.refusal === 'off') return null
      throw error
    }
  }

  /** Callers that ask the same share an answer. A failure is forgotten at once, and null soon. */
  #remembered<T>(caller: ApiCaller, question: object, keptMs: number, ask: () => Promise<T>) {
    const { clock } = this.#services
    const key = hash('sha256', JSON.stringify([caller.principal, caller.host, question]))
    const known = this.#known.get(key)
    if (known && clock.monotonicMs() < known.untilMs) return known.answer as Promise<T>
    const answer = ask()
    this.#known.set(key, { answer, untilMs: Infinity }, { size: 1 })
    const keep = (value: T) => {
      if (this.#known.peek(key)?.answer !== answer) return
      const untilMs = clock.monotonicMs() + (value === null ? subjectKnownMs : keptMs)
      this.#known.set(key, { answer, untilMs }, { size: JSON.stringify(value).length })
    }
    answer.then(keep, () => this.#known.delete(key))
    return answer
  }

  close(): Promise<void> {
    return this.#threads.close()
  }
}

function bySchema(records: readonly DecodedRecord[], part: keyof Decoded) {
  const groups = new Map<SchemaId, { at: number; payload: Buffer }[]>()
  const isIdHeader = ({ key }: RecordHeader) => key === schemaIdHeaders[part]
  records.forEach((record, at) => {
    const bytes = part === 'key' ? record.key : record.value
    if (bytes === null) return
    const header = record.headers.findLast(isIdHeader)?.value
    const id = schemaIdOf(bytes, header)
    if (id === undefined) return
    groups.getOrInsertComputed(id, () => []).push({ at, payload: withoutFrame(bytes, header) })
  })
  return groups
}

const bufferOf = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
const unfit = (id: SchemaId, reason: string) => `it does not fit schema ${id}: ${reason}`

// Decodes and encodes records with the schemas of a registry. Owns the cache of schemas for
// decoding. Failures are cached for a while, too, so that a registry that is down does not delay
// every read.

import {
  framed,
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'
import { parseSchema } from '@samsa/proto/schema/parse'
import type { Codec, SchemaType } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { ClientError } from '../client-error.ts'
import { IncompatibleError, isRetriable } from '../errors.ts'
import type { ReadRecord } from '../records/records.ts'
import { failureKeptMs, schemasMax } from './limits.ts'
import { RegistryError, type SchemaRegistry } from './registry.ts'
import { type Referrer, resolved } from './version.ts'

export type RecordParts = Pick<ReadRecord, 'topic' | 'key' | 'value' | 'headers'>
export type PartName = 'key' | 'value'
export type Use = 'show' | 'search'

interface Entry {
  readonly type: SchemaType
  readonly codec: Codec
}

interface Failure {
  /** Null if the bytes only resemble a schema id. */
  readonly reason: string | null
  readonly untilMs: number
}

export type Decoded =
  | {
      readonly kind: 'record'
      readonly json: string
      readonly id: SchemaId
      readonly type: SchemaType
    }
  /** The record names a schema, but cannot be decoded with it. */
  | { readonly kind: 'unreadable'; readonly id: SchemaId; readonly reason: string }
  /** The record's schema is not loaded yet: pass `key` to `load`. */
  | { readonly kind: 'unknown'; readonly key: string }

export class Schemas {
  readonly registry: SchemaRegistry
  readonly #known = new Map<string, Entry | Failure>()
  readonly #loading = new Map<string, Promise<void>>()
  /** A failure that any other id would meet, too. */
  #outage: Failure | undefined

  constructor(registry: SchemaRegistry) {
    this.registry = registry
  }

  /** Decodes with cached schemas only; undefined for a part that names no schema. */
  read(record: RecordParts, part: PartName, use: Use = 'show'): Decoded | undefined {
    const bytes = record[part]
    const header = record.headers.findLast((one) => one.key === schemaIdHeaders[part])?.value
    const id = schemaIdOf(bytes, header)
    if (id === undefined || bytes === null) return undefined
    // Other registries may not find an id by a subject that does not have it.
    const key = this.registry.isOfCluster ? `${id} ${record.topic}-${part}` : String(id)
    const known = this.#known.get(key) ?? this.#outage
    if (known === undefined) return { kind: 'unknown', key }
    if ('reason' in known) {
      if (performance.now() >= known.untilMs) return { kind: 'unknown', key }
      return known.reason === null ? undefined : { kind: 'unreadable', id, reason: known.reason }
    }
    try {
      const { codec } = known
      const payload = withoutFrame(bytes, header)
      const json =
        (use === 'search' ? codec.decodeToSearch?.(payload) : null) ?? codec.decode(payload)
      return { kind: 'record', id, type: known.type, json }
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      return { kind: 'unreadable', id, reason: `schema ${id} does not fit: ${error.message}` }
    }
  }

  /** Loads these schemas into the cache, or the errors that prevent it. */
  async load(keys: Iterable<string>): Promise<void> {
    const responses = [...keys].map((key) => {
      const running =
        this.#loading.get(key) ?? this.#load(key).finally(() => this.#loading.delete(key))
      this.#loading.set(key, running)
      return running
    })
    await Promise.all(responses)
  }

  /** Returns a function that encodes JSON with the schema of this id or subject. */
  async writer(name: string, hint = ''): Promise<(json: Buffer) => Buffer> {
    const found = /^\d+$/.test(name)
      ? {
          ...(await this.registry.byId(Number(name), this.registry.isOfCluster ? hint : '')),
          id: Number(name),
        }
      : await this.registry.version(name, 'latest')
    const { codec } = await this.#entryOf(found)
    return (json) => framed(found.id, codec.encode(json.toString()))
  }

  async #entryOf(definition: Referrer): Promise<Entry> {
    const schema = await resolved(definition, ({ subject, version }) =>
      this.registry.version(subject, version, { deleted: true }),
    )
    return { type: schema.type, codec: await parseSchema(schema) }
  }

  async #load(key: string): Promise<void> {
    const [id = '', hint] = key.split(' ')
    let found: Entry | Failure
    try {
      found = await this.#entryOf(await this.registry.byId(Number(id) || id, hint))
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      // Without a configured registry, nobody has said that these records have schemas.
      const isAbsent =
        error instanceof IncompatibleError ||
        (error instanceof RegistryError && error.status === 404)
      const reason = isAbsent && this.registry.isOfCluster ? null : error.message
      found = { reason, untilMs: performance.now() + failureKeptMs }
      if (error instanceof IncompatibleError || isRetriable(error)) {
        this.#known.delete(key)
        this.#outage = found
        return
      }
    }
    this.#known.delete(key)
    this.#known.set(key, found)
    const [oldest] = this.#known.keys()
    if (this.#known.size > schemasMax && oldest !== undefined) this.#known.delete(oldest)
  }
}

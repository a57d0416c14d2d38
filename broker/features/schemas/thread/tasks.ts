// The work of a schema thread, with its requests and answers. Owns the cache of parsed schemas.

import { jsonRecordBytesMax } from '@samsa/proto/schema/limits'
import { parseSchema } from '@samsa/proto/schema/parse'
import type { Dialect, MessageIndexes, ParsedSchema, Schema } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { LRUCache } from 'lru-cache'
import { assertNever } from '../../../runtime/assert.ts'

/** What the records of one task may become by encoding or decoding. */
const convertedBytesMax = 16 * 1024 * 1024
/** Texts of the parsed schemas that a thread keeps. */
const cachedCharsMax = 1024 * 1024
const cachedSchemasMax = 500

export type Task = { readonly schema: Schema } & (
  | { readonly kind: 'forms'; readonly folds: boolean }
  | { readonly kind: 'spell' }
  | { readonly kind: 'serialize' }
  | { readonly kind: 'compare'; readonly writer: Schema; readonly isLenient: boolean }
  | ({ readonly kind: 'check'; readonly decodes: boolean } & Payloads)
  | ({ readonly kind: 'convert'; readonly from: Source } & Payloads)
)

interface Payloads {
  /** The payloads, one after the other. */
  readonly bytes: Uint8Array<ArrayBuffer>
  readonly lengths: readonly number[]
}

/** Payloads become JSON, and JSON of a dialect becomes payloads. */
export type Source = 'payload' | Dialect

export interface Identity {
  /** Equal for all texts of one schema. */
  readonly meaning: string
  readonly indexes?: MessageIndexes | undefined
}

export interface Results {
  readonly forms: { readonly printed: string; readonly normalized: string } & Identity
  readonly spell: string
  readonly serialize: string
  readonly compare: string[]
  /** For each payload its other form, or why it does not fit. */
  readonly convert: (Uint8Array | string)[]
  readonly check: {
    /** The names of the records' types, each with the index of its first payload. */
    readonly names: ReadonlyMap<string | undefined, number>
    /** The first payload that does not fit. */
    readonly bad: { readonly index: number; readonly reason: string } | null
  }
}

export type Response = { readonly result: Results[Task['kind']] } | { readonly problem: string }

export class Tasks {
  readonly #cache = new LRUCache<string, ParsedSchema>({
    max: cachedSchemasMax,
    maxSize: cachedCharsMax,
  })

  async respond(task: Task): Promise<Response> {
    try {
      return { result: await this.#run(task) }
    } catch (error) {
      return { problem: reasonOf(error) }
    }
  }

  async #run(task: Task): Promise<Results[Task['kind']]> {
    const schema = await this.#parsed(task.schema)
    switch (task.kind) {
      case 'forms': {
        const text = task.folds ? schema.folded?.() : undefined
        return formsOf(text ? await this.#parsed({ ...task.schema, text }) : schema)
      }
      case 'spell':
        return schema.spelled?.() ?? task.schema.text
      case 'serialize':
        return schema.serialize?.() ?? task.schema.text
      case 'compare':
        return task.writer.type === task.schema.type
          ? schema.incompatibilities(await this.#parsed(task.writer), task.isLenient)
          : [`schemaType: the reader has ${task.schema.type}, the writer ${task.writer.type}`]
      case 'check':
        return checkAll(schema, task)
      case 'convert':
        return convertAll(schema, task)
      default:
        return assertNever(task)
    }
  }

  async #parsed(schema: Schema): Promise<ParsedSchema> {
    const key = JSON.stringify(schema)
    const parsed = this.#cache.get(key) ?? (await parseSchema(schema))
    this.#cache.set(key, parsed, { size: Math.min(key.length, cachedCharsMax) })
    return parsed
  }
}

function formsOf(schema: ParsedSchema): Results['forms'] {
  const normalized = schema.normalize()
  const meaning = schema.meaning?.() ?? normalized
  return { printed: schema.print(), normalized, meaning, indexes: schema.indexes?.() }
}

function checkAll(schema: ParsedSchema, task: Task & { kind: 'check' }): Results['check'] {
  const { bytes, lengths, decodes } = task
  const names = new Map<string | undefined, number>()
  let at = 0
  for (const [index, length] of lengths.entries()) {
    const payload = Buffer.from(bytes.buffer, at, length)
    at += length
    try {
      if (decodes && task.schema.type === 'JSON' && length > jsonRecordBytesMax) {
        const fix = 'send less, or set samsa.schema.validation.mode=id'
        throw new SchemaError(`JSON is checked only up to ${jsonRecordBytesMax} bytes: ${fix}`)
      }
      if (decodes) schema.check(payload)
      const name = schema.recordName(payload)
      if (!names.has(name)) names.set(name, index)
    } catch (error) {
      return { names, bad: { index, reason: reasonOf(error) } }
    }
  }
  return { names, bad: null }
}

function convertAll(schema: ParsedSchema, { bytes, lengths, from }: Task & { kind: 'convert' }) {
  let [at, room] = [0, convertedBytesMax]
  return lengths.map((length) => {
    const payload = Buffer.from(bytes.buffer, at, length)
    at += length
    try {
      if (length > jsonRecordBytesMax) {
        throw new SchemaError(`a record is converted only up to ${jsonRecordBytesMax} bytes`)
      }
      const other =
        from === 'payload'
          ? Buffer.from(schema.decode(payload))
          : schema.encode(payload.toString(), from)
      if (other.length > room) throw new SchemaError('it grows too large: take fewer records')
      room -= other.length
      // A copy, or the whole pool of a small buffer would go to the other thread.
      return new Uint8Array(other)
    } catch (error) {
      return reasonOf(error)
    }
  })
}

/** Any error, such as a full stack, fails only its own task. */
function reasonOf(error: unknown): string {
  return error instanceof SchemaError ? error.message : `it cannot be processed: ${String(error)}`
}

// Reads the fields of one record, for filters and columns: of its key or value as JSON, decoded by
// its schema if it has one, or its headers. Each part is parsed at most once. Pure.

import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { parseExactly } from '@samsa/proto/schema/exact-json'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { filteredBytesMax, previewBytes } from '../limits.ts'
import type { FieldPath } from './expression.ts'
import { jsonBySchema, type SchemaReader } from './preview.ts'

export type Searched = Pick<ReadRecord, 'topic' | 'key' | 'value' | 'headers'>

interface Parsed {
  readonly json: string
  root: unknown
  isExact: boolean
}

export class RecordFields {
  readonly #record: Searched
  readonly #reader: SchemaReader | null
  /** Null for a part that cannot be parsed. */
  readonly #parsed: { key?: Parsed | null; value?: Parsed | null } = {}

  constructor(record: Searched, reader: SchemaReader | null) {
    this.#record = record
    this.#reader = reader
  }

  /**
   * The field's values: several in an array or a repeated header. Undefined if the part is not
   * JSON, or too large.
   */
  valuesAt(field: FieldPath): unknown[] | undefined {
    const found = this.#valuesIn(field)
    const [name, ...rest] = field.path
    const isPart =
      field.part === 'value' && rest.length === 0 && (name === 'key' || name === 'value')
    if (!isPart || (found !== undefined && found.length > 0)) return found
    // Unless the value has a field of that name, `key = o-5` means the whole key.
    const bytes = this.#record[name]
    if (bytes === null) return []
    const decoded = jsonBySchema(this.#record, name, this.#reader, filteredBytesMax)
    if (decoded !== undefined) return this.#valuesIn({ part: name, path: [] })
    return bytes.length > filteredBytesMax ? undefined : [bytes.toString()]
  }

  #valuesIn({ part, path }: FieldPath): unknown[] | undefined {
    if (part === 'headers') {
      const name = path.join('.')
      const named = this.#record.headers.filter(({ key }) => key === name)
      return named.map(({ value }) => value?.toString() ?? null)
    }
    const bytes = this.#record[part]
    if (bytes === null) return []
    if (bytes.length > filteredBytesMax || this.#parsed[part] === null) return undefined
    try {
      this.#parsed[part] ??= parsedOf(
        jsonBySchema(this.#record, part, this.#reader, filteredBytesMax, 'search') ??
          bytes.toString(),
      )
      return exactValues(this.#parsed[part], path)
    } catch (error) {
      if (!(error instanceof SyntaxError || error instanceof SchemaError)) throw error
      this.#parsed[part] = null
      return undefined
    }
  }

  /** The beginning of the field's values, for a column; null if it has none. */
  textAt(field: FieldPath): string | null {
    const values = this.valuesAt(field)?.slice(0, previewBytes) ?? []
    if (values.length === 0) return null
    const texts = values.map((one) => (isObject(one) ? outline(one) : String(one)))
    return texts.join(', ').slice(0, previewBytes)
  }
}

function parsedOf(json: string): Parsed {
  return { json, root: JSON.parse(json), isExact: false }
}

/** The exact parser is several times slower, and only ids beyond 2^53 need it. */
function exactValues(parsed: Parsed, path: readonly string[]): unknown[] {
  const found = follow(parsed.root, path)
  if (parsed.isExact || !found.some(isRounded)) return found
  parsed.root = parseExactly(parsed.json)
  parsed.isExact = true
  return follow(parsed.root, path)
}

function isRounded(value: unknown): boolean {
  return Number.isInteger(value) && !Number.isSafeInteger(value)
}

/** An array stands for each of its items. */
function follow(root: unknown, path: readonly string[]): unknown[] {
  let found = [root]
  for (const name of path) {
    found = (/^\d+$/.test(name) ? found : found.flat())
      .filter(isObject)
      .filter((one) => Object.hasOwn(one, name))
      .map((one) => one[name])
  }
  return found.flat()
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
}

/** Only the first level, as JSON may nest deeper than the stack. Never shows a rounded number. */
function outline(object: Readonly<Record<string, unknown>>): string {
  const entries = Object.entries(object).slice(0, previewBytes)
  const texts = entries.map(([name, value]) => {
    const text = isObject(value) || isRounded(value) ? '…' : String(value)
    return Array.isArray(object) ? text : `${name}: ${text}`
  })
  return Array.isArray(object) ? `[${texts.join(', ')}]` : `{${texts.join(', ')}}`
}

// Selects the records that a search asks for: by key, by text, and by a field of their JSON or a
// header. Text is compared without regard to case, and is never run as code or as a pattern. Pure.

import type { ReadRecord } from '@samsa/kafka-client/records'
import { parseExactly } from '@samsa/proto/schema/exact-json'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { HttpError } from '../http/errors.ts'
import { filteredBytesMax, searchTextMax } from '../limits.ts'
import { jsonBySchema, type SchemaReader } from './preview.ts'

/** An empty text asks for nothing. */
export interface Search {
  /** The whole key, byte for byte. */
  readonly key: string
  /** Text in the key, the value or a header. */
  readonly find: string
  /** 'customer.country = DE'. */
  readonly field: string
}

/** `unreadable`: the part that would have the field is not JSON, or too large. */
export type Verdict = 'match' | 'no match' | 'unreadable'

type Searched = Pick<ReadRecord, 'topic' | 'key' | 'value' | 'headers'>

export function filterOf(
  { key, find, field }: Search,
  reader: SchemaReader | null,
): (record: Searched) => Verdict {
  if (Math.max(find.length, field.length) > searchTextMax) {
    throw new HttpError(400, `a search has at most ${searchTextMax} characters`)
  }
  const requestedKey = key === '' ? null : Buffer.from(key)
  const text = folded(find)
  const condition = field.trim() === '' ? null : parseCondition(field)
  return (record) => {
    if (requestedKey !== null && record.key?.equals(requestedKey) !== true) return 'no match'
    if (text !== '' && !hasText(record, text, reader)) return 'no match'
    if (condition === null) return 'match'
    const values = valuesAt(record, condition, reader)
    if (values === undefined) return 'unreadable'
    return holds(condition, values) ? 'match' : 'no match'
  }
}

/** Not lower case, where a Greek sigma depends on its place in the word. */
function folded(text: string): string {
  return text.toUpperCase()
}

function hasText(record: Searched, text: string, reader: SchemaReader | null): boolean {
  const has = (part: Buffer | string | null | undefined) =>
    folded(part?.toString() ?? '').includes(text)
  return (
    (['value', 'key'] as const).some(
      (part) => has(record[part]) || has(jsonBySchema(record, part, reader, filteredBytesMax)),
    ) || record.headers.some((header) => has(header.key) || has(header.value))
  )
}

/** Longer ones first, so that '>=' is not read as '>'. */
const operators = ['!=', '>=', '<=', '==', '=', '>', '<', '~'] as const
const parts = ['value', 'key', 'headers'] as const

interface Condition {
  readonly part: (typeof parts)[number]
  readonly path: readonly string[]
  readonly operator: (typeof operators)[number]
  readonly needle: string
}

function parseCondition(text: string): Condition {
  const at = text.search(/[!=<>~]/)
  const operator = at < 0 ? undefined : operators.find((one) => text.startsWith(one, at))
  const names = text.slice(0, at).trim().split('.')
  const expected = text.slice(at + (operator?.length ?? 0)).trim()
  if (operator === undefined || names.includes('') || /^(?:$|[=<>~])/.test(expected)) {
    throw new HttpError(
      400,
      'a field filter is a field, one of = != < <= > >= ~ (contains), and a value: ' +
        'customer.country = DE, total > 100, headers.source = shop',
    )
  }
  const part = names.length > 1 ? parts.find((one) => one === names[0]) : undefined
  return {
    part: part ?? 'value',
    path: part === undefined ? names : names.slice(1),
    operator,
    needle: folded(expected.replace(/^(["'])(.*)\1$/, '$2')),
  }
}

/** The field's values as text: several in an array or a repeated header. */
function valuesAt(
  record: Searched,
  { part, path }: Condition,
  reader: SchemaReader | null,
): string[] | undefined {
  if (part === 'headers') {
    const name = path.join('.')
    const named = record.headers.filter(({ key }) => key === name)
    return named.map(({ value }) => value?.toString() ?? 'null')
  }
  const bytes = record[part]
  if (bytes === null) return []
  if (bytes.length > filteredBytesMax) return undefined
  const json = jsonBySchema(record, part, reader, filteredBytesMax) ?? bytes.toString()
  try {
    const found = follow(JSON.parse(json), path)
    // The exact parser is several times slower, and only ids beyond 2^53 need it.
    const isRounded = found.some((one) => Number.isInteger(one) && !Number.isSafeInteger(one))
    return (isRounded ? follow(parseExactly(json), path) : found).map(String)
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof SchemaError) return undefined
    throw error
  }
}

/** The strings, numbers, booleans and nulls at a path. An array stands for each of its items. */
function follow(root: unknown, path: readonly string[]): unknown[] {
  let found = [root]
  for (const name of path) {
    found = (/^\d+$/.test(name) ? found : found.flat())
      .filter(isObject)
      .filter((one) => Object.hasOwn(one, name))
      .map((one) => one[name])
  }
  return found.flat().filter((one) => !isObject(one))
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
}

/** A record without the field matches no condition, not even '!='. */
function holds({ operator, needle }: Condition, values: readonly string[]): boolean {
  const texts = values.map(folded)
  if (operator === '~') return texts.some((one) => one.includes(needle))
  const signs = texts.map((one) => compare(one, needle))
  if (operator === '!=') return signs.length > 0 && !signs.includes('=')
  return signs.some((sign) => sign !== null && operator.includes(sign))
}

/** Numbers by value, and text by characters, which orders ISO dates; null for one of each. */
function compare(one: string, other: string): '<' | '=' | '>' | null {
  const [a, b] = [numberOf(one) ?? one, numberOf(other) ?? other]
  if ((typeof a === 'string') !== (typeof b === 'string')) return null
  return a < b ? '<' : a > b ? '>' : '='
}

function numberOf(text: string): number | bigint | undefined {
  if (/^-?\d{1,40}$/.test(text)) return BigInt(text)
  return /^-?\d{1,40}(?:\.\d+)?(?:E[+-]?\d+)?$/.test(text) ? Number(text) : undefined
}

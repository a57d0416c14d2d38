// Reads the fields of a JSON object. As in RabbitMQ, numbers and booleans may be written as text.
// Errors name the field but never its value, which may be a password.

import type { FieldTable } from '@samsa/proto/amqp/field-table'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { ApiError } from './errors.ts'

export class Fields {
  readonly json: Readonly<Record<string, unknown>>

  constructor(value: unknown, what: string) {
    // Erlang and PHP write an empty object as [].
    const isList = Array.isArray(value) && value.length > 0
    if (typeof value !== 'object' || value === null || isList) throw wrong(what, 'an object')
    this.json = { ...value }
  }

  has(key: string): boolean {
    return (this.json[key] ?? null) !== null
  }

  text(key: string, byDefault?: string): string {
    const value = this.json[key] ?? byDefault
    if (typeof value !== 'string') throw wrong(key, 'a string')
    return value
  }

  name(key: string, byDefault?: string): string {
    return checkedName(this.text(key, byDefault), key)
  }

  /** A list of strings, or one with commas. */
  words(key: string): string[] {
    const value = this.json[key] ?? []
    const all: unknown = typeof value === 'string' ? value.split(/[, ]+/) : value
    if (!Array.isArray(all) || all.some((word) => typeof word !== 'string')) {
      throw wrong(key, 'a list of strings')
    }
    return (all as string[]).filter((word) => word !== '')
  }

  base64(key: string): Buffer {
    const text = this.text(key)
    if (/[^\w\s+/=-]/.test(text)) throw wrong(key, 'base64')
    return Buffer.from(text, 'base64')
  }

  word<const W extends string>(key: string, words: readonly W[], byDefault?: W): W {
    const value = this.json[key] ?? byDefault
    const word = words.find((one) => one === value)
    if (word === undefined) throw wrong(key, `one of ${words.join(', ')}`)
    return word
  }

  flag(key: string, byDefault: boolean): boolean {
    const value = this.json[key] ?? byDefault
    return typeof value === 'boolean' ? value : this.word(key, ['true', 'false']) === 'true'
  }

  integer(key: string, range: { min?: number; max?: number; byDefault?: number } = {}): number {
    const { min = 0, max = Number.MAX_SAFE_INTEGER, byDefault } = range
    const provided = this.json[key] ?? byDefault
    const value = typeof provided === 'string' && provided !== '' ? Number(provided) : provided
    if (typeof value !== 'number' || !Number.isInteger(value) || value < min || value > max) {
      throw wrong(key, `a whole number from ${min} to ${max}`)
    }
    return value
  }

  object(key: string): Fields {
    return new Fields(this.json[key] ?? {}, key)
  }

  table(key: string): FieldTable {
    return tableFromJson(this.object(key).json)
  }

  objects(key: string): Fields[] {
    const value = this.json[key] ?? []
    if (!Array.isArray(value)) throw wrong(key, 'a list')
    return value.map((item, index) => new Fields(item, `${key}[${index}]`))
  }
}

/** What AMQP's frames can carry. */
export function checkedName(name: string, what = 'a name'): string {
  if (name.isWellFormed() && Buffer.byteLength(name) <= shortStringBytesMax) return name
  throw wrong(what, `at most ${shortStringBytesMax} bytes of UTF-8`)
}

function wrong(what: string, expected: string): ApiError {
  return new ApiError(400, `${what} must be ${expected}`)
}

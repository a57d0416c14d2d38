// Makes, reads and compares the values of field tables, and converts them to and from JSON. Pure.

import { DecodeError } from '../wire/errors.ts'
import type { FieldTable, FieldValue } from './field-table.ts'
import { shortStringBytesMax, tableDepthMax } from './limits.ts'

export type Json = null | boolean | number | string | Json[] | { [name: string]: Json }

export function textField(text: string): FieldValue {
  return { type: 'S', value: Buffer.from(text) }
}

export function longField(integer: number): FieldValue {
  return { type: 'l', value: BigInt(integer) }
}

/** Null unless it is a string. */
export function textOf(field: FieldValue | undefined): string | null {
  return field?.type === 'S' ? field.value.toString() : null
}

/** Null unless it has one of the integer types. Rounded above 2^53. */
export function integerOf(field: FieldValue | undefined): number | null {
  return field !== undefined && 'bBsuIil'.includes(field.type) ? Number(field.value) : null
}

/** Compares numbers by value, because clients choose different types for the same one. */
export function sameValue(a: FieldValue | undefined, b: FieldValue | undefined): boolean {
  if (a === undefined || b === undefined) return a === b
  if (a.type === 'F') return b.type === 'F' && sameTable(a.value, b.value)
  if (a.type === 'A') {
    if (b.type !== 'A' || a.value.length !== b.value.length) return false
    return a.value.every((item, index) => sameValue(item, b.value[index]))
  }
  if (Buffer.isBuffer(a.value)) return Buffer.isBuffer(b.value) && a.value.equals(b.value)
  if (typeof a.value === 'bigint' && typeof b.value === 'bigint') return a.value === b.value
  return Object.is(valueToJson(a), valueToJson(b))
}

/** The order of the fields does not count. */
export function sameTable(a: FieldTable, b: FieldTable): boolean {
  return a.size === b.size && [...a].every(([name, field]) => sameValue(field, b.get(name)))
}

/** For display: loses the types, bytes that are not UTF-8, and digits above 2^53. */
export function tableToJson(table: FieldTable): Record<string, Json> {
  return Object.fromEntries([...table].map(([name, field]) => [name, valueToJson(field)]))
}

export function valueToJson(field: FieldValue): Json {
  if (field.type === 'F') return tableToJson(field.value)
  if (field.type === 'A') return field.value.map(valueToJson)
  if (field.type === 'D') return field.value / 10 ** field.scale
  const { value } = field
  if (Buffer.isBuffer(value)) return value.toString()
  return typeof value === 'bigint' ? Number(value) : value
}

/** With the types of RabbitMQ's management API. Throws DecodeError for what no table can hold. */
export function tableFromJson(object: object, depth = 0): FieldTable {
  const table = new Map<string, FieldValue>()
  for (const [name, value] of Object.entries(object)) {
    if (Buffer.byteLength(name) > shortStringBytesMax) {
      throw new DecodeError(`a field's name has more than ${shortStringBytesMax} bytes`, 0)
    }
    table.set(name.toWellFormed(), valueFromJson(value, depth + 1))
  }
  return table
}

export function valueFromJson(value: unknown, depth = 1): FieldValue {
  if (typeof value === 'string') return textField(value)
  if (typeof value === 'boolean') return { type: 't', value }
  if (typeof value === 'number') {
    return Number.isSafeInteger(value) ? longField(value) : { type: 'd', value }
  }
  if (typeof value !== 'object' || value === null) return { type: 'V', value: null }
  if (depth >= tableDepthMax) {
    throw new DecodeError(`tables are nested more than ${tableDepthMax} deep`, 0)
  }
  if (!Array.isArray(value)) return { type: 'F', value: tableFromJson(value, depth) }
  return { type: 'A', value: value.map((item) => valueFromJson(item, depth + 1)) }
}

// Reads typed fields from a request's JSON. A field of the wrong type is refused with an error that
// names it.

import { HttpError } from './errors.ts'

export type Fields = Readonly<Record<string, unknown>>

export function fieldsOf(value: unknown): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields
  throw new HttpError(400, 'an object is missing')
}

export function textField(fields: Fields, name: string): string {
  const value = fields[name]
  if (typeof value === 'string') return value
  throw new HttpError(400, `${name} is missing`)
}

export function textOrNull(fields: Fields, name: string): string | null {
  return fields[name] === null || fields[name] === undefined ? null : textField(fields, name)
}

export function numberField(fields: Fields, name: string): number {
  const value = fields[name]
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value
  throw new HttpError(400, `${name} must be a whole number`)
}

export function numbersField(fields: Fields, name: string, itemsMax = 1_000): readonly number[] {
  const value = fields[name]
  const isInt32 = (one: unknown) => typeof one === 'number' && (one | 0) === one
  if (Array.isArray(value) && value.length <= itemsMax && value.every(isInt32)) return value
  throw new HttpError(400, `${name} must be a list of up to ${itemsMax} whole numbers`)
}

export function listField(fields: Fields, name: string, itemsMax = 1_000): readonly Fields[] {
  const value = fields[name]
  if (!Array.isArray(value)) throw new HttpError(400, `${name} is missing`)
  if (value.length > itemsMax) throw new HttpError(400, `${name} has more than ${itemsMax} items`)
  return value.map(fieldsOf)
}

/** A field whose value must be one of `words`. */
export function wordField<const W extends readonly string[]>(
  fields: Fields,
  name: string,
  words: W,
): W[number] {
  const value = fields[name]
  const found = words.find((word) => word === value)
  if (found !== undefined) return found
  throw new HttpError(400, `${name} must be one of ${words.join(', ')}`)
}

// Checks the shapes of request bodies. Null counts as absent, as clients send both. Pure.

import { HttpError } from '../../../network/http-api.ts'
import { refuse } from '../errors.ts'
import type { Config, NewSchema } from '../types.ts'
import { depthMax } from './limits.ts'

type Reader<T> = (value: unknown, path: string) => T

function wrong(path: string, expected: string): never {
  throw new HttpError(400, `${path} must be ${expected}`)
}

const text: Reader<string> = (value, path) =>
  typeof value === 'string' ? value : wrong(path, 'a string')

export const flag: Reader<boolean> = (value, path) => {
  if (typeof value === 'boolean') return value
  const word = typeof value === 'string' && value.toLowerCase()
  return word === 'true' || (word !== 'false' && wrong(path, 'true or false'))
}

export function int32Of(value: unknown): number | undefined {
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  return typeof number === 'number' && number === (number | 0) ? number : undefined
}

export const integer: Reader<number> = (value, path) =>
  int32Of(value) ?? wrong(path, 'an integer of 32 bits')

/** Clients write 0 or -1 for no id, and 0 for no version. */
const positive: Reader<number | undefined> = (value, path) =>
  Math.max(integer(value, path), 0) || undefined

function entriesOf(value: unknown, path: string): [string, unknown][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) wrong(path, 'an object')
  return Object.entries(value).filter(([, one]) => one !== null)
}

function listOf<T>(read: Reader<T>): Reader<T[]> {
  return (value, path) =>
    Array.isArray(value) ? value.map((one) => read(one, `${path}[]`)) : wrong(path, 'a list')
}

function mapOf<T>(read: Reader<T>): Reader<Record<string, T>> {
  return (value, path) =>
    Object.fromEntries(entriesOf(value, path).map(([key, one]) => [key, read(one, `${path}.*`)]))
}

/** `others` gets the fields that it does not know, which are left out. */
function objectOf<T>(
  fields: { [Name in keyof T]: Reader<T[Name]> },
  others?: Reader<void>,
): Reader<Partial<T>> {
  return (value, path) => {
    const read: Partial<T> = {}
    for (const [key, one] of entriesOf(value, path)) {
      const name = key as keyof T
      if (Object.hasOwn(fields, key)) read[name] = fields[name](one, `${path}.${key}`)
      else others?.(one, `${path}.${key}`)
    }
    return read
  }
}

const unsupported: Reader<undefined> = (value, path) => {
  if (value === false || value === '' || (Array.isArray(value) && value.length === 0)) return
  refuse('notPermitted', `${path} is not supported: leave it out`)
}

function anyJson(value: unknown, path: string, depth = 0): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (depth === depthMax) wrong(path, `nested at most ${depthMax} deep`)
  for (const one of Object.values(value)) anyJson(one, path, depth + 1)
  return value
}

const property: Reader<string> = (value, path) =>
  typeof value === 'boolean' || Number.isSafeInteger(value) ? String(value) : text(value, path)

const metadata = objectOf(
  { tags: mapOf(listOf(text)), properties: mapOf(property), sensitive: listOf(text) },
  unsupported,
)

const ruleSet = mapOf((value, path) =>
  Array.isArray(value) ? listOf(mapOf(anyJson))(value, path) : anyJson(value, path),
)

const referenceFields = objectOf({ name: text, subject: text, version: integer })

function reference(value: unknown, path: string) {
  const { name, subject, version } = referenceFields(value, path)
  if (name && subject && version !== undefined) return { name, subject, version }
  return refuse('invalidSchema', 'each reference needs a name, a subject and a version')
}

/** Other fields are allowed: tools send back what they have read, with `subject` and more. */
export const schemaBody: Reader<NewSchema> = objectOf({
  schema: text,
  schemaType: (value, path) => text(value, path) || undefined,
  references: listOf(reference),
  metadata,
  ruleSet,
  id: positive,
  version: (value, path) => (integer(value, path) === -1 ? -1 : positive(value, path)),
  guid: (value, path) => text(value, path) || undefined,
  schemaTagsToAdd: unsupported,
  schemaTagsToRemove: unsupported,
}) as Reader<NewSchema>

const configFields = objectOf(
  {
    compatibility: text,
    compatibilityLevel: text,
    compatibilityPolicy: text,
    compatibilityGroup: text,
    normalize: flag,
    alias: text,
    defaultMetadata: metadata,
    overrideMetadata: metadata,
    defaultRuleSet: ruleSet,
    overrideRuleSet: ruleSet,
  },
  unsupported,
)

export const configBody: Reader<Config> = (value, path) => {
  const { compatibility, ...config } = configFields(value, path)
  return compatibility === undefined ? config : { ...config, compatibilityLevel: compatibility }
}

export const modeBody = objectOf({ mode: text }, unsupported)

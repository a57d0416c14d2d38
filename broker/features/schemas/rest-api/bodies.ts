// The bodies of requests: their shapes, and what the registry takes from them. Pure.

import {
  checked,
  flag,
  integers,
  listOf,
  loosened,
  mapOf,
  objectOf,
  refined,
  type Shape,
  text,
  type ValueOf,
  wholeNumber,
} from '@samsa/base/json-shape'
import { HttpError } from '../../../network/http-api.ts'
import { refuse } from '../errors.ts'
import type { Config, Metadata, NewSchema } from '../types.ts'
import { depthMax } from './limits.ts'

export function read<Value>(shape: Shape<Value>, json: unknown, what = 'the body'): Value {
  return checked(shape, loosened(shape, json), what, (problem) => new HttpError(400, problem))
}

export const int32 = integers(-(2 ** 31), 2 ** 31 - 1)

const property: Shape<string | boolean | number> = { anyOf: [text, flag, wholeNumber] }
const metadata = objectOf(
  {},
  { tags: mapOf(listOf(text)), properties: mapOf(property), sensitive: listOf(text) },
)

const isWithin = (depth: number, value: unknown): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (depth > 0 && Object.values(value).every((member) => isWithin(depth - 1, member)))

/** A member may be anything. If it is a list, its items are rules. */
const ruleSet = refined(
  mapOf({ items: mapOf({}) }),
  (value) => isWithin(depthMax, value),
  `must be nested at most ${depthMax} deep`,
)

const schemaFields = objectOf(
  {},
  {
    schema: text,
    schemaType: text,
    references: listOf(objectOf({}, { name: text, subject: text, version: int32 })),
    metadata,
    ruleSet,
    id: int32,
    version: int32,
    guid: text,
    schemaTagsToAdd: {},
    schemaTagsToRemove: {},
  },
)

/** Other fields are allowed: tools send back what they have read, with `subject` and more. */
export function schemaBody(json: unknown): NewSchema {
  const body = read(schemaFields, json)
  const { schemaTagsToAdd, schemaTagsToRemove, id = 0, version = 0 } = body
  refuseIfSet({ schemaTagsToAdd, schemaTagsToRemove })
  const references = body.references?.map(({ name, subject, version }) =>
    name && subject && version !== undefined
      ? { name, subject, version }
      : refuse('invalidSchema', 'each reference needs a name, a subject and a version'),
  )
  return {
    ...(body.schema !== undefined && { schema: body.schema }),
    ...(body.schemaType && { schemaType: body.schemaType }),
    ...(references && { references }),
    ...(body.metadata && { metadata: metadataOf(body.metadata) }),
    ...(body.ruleSet && { ruleSet: body.ruleSet }),
    // Clients write 0 or -1 for no id, and 0 for no version.
    ...(id > 0 && { id }),
    ...((version > 0 || version === -1) && { version }),
    ...(body.guid && { guid: body.guid }),
  }
}

const configFields = objectOf(
  {},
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
)

export function configBody(json: unknown): Config {
  const body = declaredOf(configFields, read(configFields, json))
  const { compatibility, defaultMetadata, overrideMetadata, ...config } = body
  return {
    ...config,
    ...(compatibility !== undefined && { compatibilityLevel: compatibility }),
    ...(defaultMetadata && { defaultMetadata: metadataOf(defaultMetadata) }),
    ...(overrideMetadata && { overrideMetadata: metadataOf(overrideMetadata) }),
  }
}

const modeFields = objectOf({}, { mode: text })

export function modeBody(json: unknown): string {
  return declaredOf(modeFields, read(modeFields, json)).mode ?? ''
}

function metadataOf(body: ValueOf<typeof metadata>): Metadata {
  const { properties, ...rest } = declaredOf(metadata, body)
  if (properties === undefined) return rest
  const texts = Object.entries(properties).map(([name, value]) => [name, String(value)])
  return { ...rest, properties: Object.fromEntries(texts) }
}

function declaredOf<Value extends object>({ properties = {} }: Shape<Value>, body: Value): Value {
  const isDeclared = ([name]: [string, unknown]) => Object.hasOwn(properties, name)
  const fields = Object.entries(body)
  refuseIfSet(Object.fromEntries(fields.filter((field) => !isDeclared(field))))
  return Object.fromEntries(fields.filter(isDeclared)) as Value
}

/** Clients send the fields of features that Samsa lacks even when they are off or empty. */
function refuseIfSet(fields: Readonly<Record<string, unknown>>): void {
  for (const [name, value = false] of Object.entries(fields)) {
    if (value === false || value === '' || (Array.isArray(value) && value.length === 0)) continue
    refuse('notPermitted', `${name} is not supported: leave it out`)
  }
}

// Converts a declared schema to the OpenAPI v3 schema of a CustomResourceDefinition. Pure. Lists,
// maps and the strings of a spec have limits: from them the API server estimates the cost of CEL
// rules, and refuses definitions that are too expensive. The strings of a status have none, because
// they quote names and values from the cluster, which can have any length.

import {
  type ConfigsSchema,
  type Fields,
  isRequired,
  type ObjectSchema,
  type Rule,
  type Schema,
  schemaOf,
} from './schema.ts'

export type OpenApi = Readonly<Record<string, unknown>>

/** Enough for any Kubernetes name; longer strings declare their own limit. */
const textLengthMax = 253

export type Part = 'spec' | 'status'

export function openApi(schema: Schema, part: Part = 'spec'): OpenApi {
  return { ...bodyOf(schema, part), ...described(schema), ...validations(schema.rules) }
}

function bodyOf(schema: Schema, part: Part): OpenApi {
  switch (schema.type) {
    case 'string':
      if (schema.format === 'quantity') return quantity
      return {
        type: 'string',
        ...(schema.values === undefined
          ? part === 'spec' && { maxLength: schema.maxLength ?? textLengthMax }
          : { enum: schema.values }),
        ...(schema.format !== undefined && { format: schema.format }),
        ...(schema.minLength !== undefined && { minLength: schema.minLength }),
        ...(schema.pattern !== undefined && { pattern: schema.pattern }),
        ...(schema.default !== undefined && { default: schema.default }),
      }
    case 'integer':
      return {
        type: 'integer',
        format: schema.bits === 64 ? 'int64' : 'int32',
        ...(schema.minimum !== undefined && { minimum: schema.minimum }),
        ...(schema.maximum !== undefined && { maximum: schema.maximum }),
        ...(schema.default !== undefined && { default: schema.default }),
      }
    case 'boolean':
      return {
        type: 'boolean',
        ...(schema.default !== undefined && { default: schema.default }),
      }
    case 'configs':
      return configsBody(schema)
    case 'opaque':
      return { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
    case 'list':
      return {
        type: 'array',
        items: openApi(schema.items, part),
        maxItems: schema.maxItems,
        ...(schema.minItems !== undefined && { minItems: schema.minItems }),
        ...listKind(schema.identity),
      }
    case 'map':
      return {
        type: 'object',
        additionalProperties: openApi(schema.values, part),
        maxProperties: schema.maxEntries,
      }
    case 'object':
      return objectBody(schema, part)
    default:
      throw new Error(`no such schema: ${JSON.stringify(schema satisfies never)}`)
  }
}

/**
 * A string of limited length, because CEL rules compare quantities and their cost depends on it.
 */
const quantity: OpenApi = {
  type: 'string',
  maxLength: 20,
  pattern: '^[0-9]+(\\.[0-9]+)?([KMGTPE]i?)?$',
}

function configsBody({ counts, maxEntries }: ConfigsSchema): OpenApi {
  const count = {
    anyOf: [{ type: 'integer' }, { type: 'string' }],
    'x-kubernetes-int-or-string': true,
  }
  return {
    type: 'object',
    'x-kubernetes-preserve-unknown-fields': true,
    maxProperties: maxEntries,
    ...(counts.length > 0 && { properties: Object.fromEntries(counts.map((key) => [key, count])) }),
  }
}

function objectBody({ fields }: ObjectSchema, part: Part): OpenApi {
  const names = requiredNames(fields)
  const properties = Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [name, openApi(schemaOf(field), part)]),
  )
  return { type: 'object', properties, ...(names.length > 0 && { required: names }) }
}

function requiredNames(fields: Fields): string[] {
  return Object.entries(fields).flatMap(([name, field]) => (isRequired(field) ? [name] : []))
}

function listKind(identity: 'set' | { readonly key: string } | undefined): OpenApi {
  if (identity === undefined) return { 'x-kubernetes-list-type': 'atomic' }
  if (identity === 'set') return { 'x-kubernetes-list-type': 'set' }
  return { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': [identity.key] }
}

function described({ description }: Schema): OpenApi {
  return description === undefined ? {} : { description }
}

export function validations(rules: readonly Rule[] | undefined): OpenApi {
  if (rules === undefined || rules.length === 0) return {}
  const written = rules.map(({ cel, ...rest }) => ({ rule: cel, ...rest }))
  return { 'x-kubernetes-validations': written }
}

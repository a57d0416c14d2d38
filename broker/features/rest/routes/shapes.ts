// The JSON Schemas of bodies, for the OpenAPI document. The routes read bodies without them, and
// test/conformance/rest/open-api.test.ts checks that both agree.

import { integers } from '../http/parameters.ts'
import { type JsonSchema } from '../http/route.ts'
import { int32Max } from '../json/fields.ts'
import { headersPerRecordMax, jobIdCharsMax } from '../limits.ts'

type Properties = Readonly<Record<string, JsonSchema>>

export const durationMsMax = 1e15 - 1

export const text = { type: 'string' }
export const integer = { type: 'integer' }
export const anyJson = {}
export const base64 = {
  type: 'string',
  pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}(==)?|[A-Za-z0-9+/]{3}=?)?$',
}
export const partition = integers(0, int32Max)

export const named = (name: string) => ({ $ref: `#/components/schemas/${name}` })
export const json = (schema: JsonSchema) => ({ 'application/json': schema })

export function orNull(schema: JsonSchema): JsonSchema {
  return Object.keys(schema).length === 0 ? schema : { anyOf: [schema, { type: 'null' }] }
}

export function listOf(items: JsonSchema, minItems?: number, maxItems?: number): JsonSchema {
  return { type: 'array', items, minItems, maxItems }
}

/** Later releases may add fields. */
export function response(required: Properties, optional: Properties = {}): JsonSchema {
  return {
    type: 'object',
    properties: { ...required, ...optional },
    required: Object.keys(required),
  }
}

export function request(required: Properties, optional: Properties = {}): JsonSchema {
  const nullable = Object.entries(optional).map(([name, schema]) => [name, orNull(schema)])
  return { ...response(required, Object.fromEntries(nullable)), additionalProperties: false }
}

const mapOf = (values: JsonSchema, maxProperties?: number) => {
  return { type: 'object', additionalProperties: orNull(values), maxProperties }
}

export const newRecordFields = {
  key: text,
  keyJson: anyJson,
  keyBase64: base64,
  value: anyJson,
  valueText: text,
  valueBase64: base64,
  headers: mapOf(text, headersPerRecordMax),
  headersBase64: mapOf(base64, headersPerRecordMax),
  partition,
  id: { type: 'string', pattern: '.', maxLength: jobIdCharsMax } as const,
  delayMs: integers(0, durationMsMax),
  ttlMs: integers(0, durationMsMax),
  priority: integers(0, 9),
}

const position = { partition: integer, offset: integer }
const record = { ...position, timestamp: integer, headers: mapOf(text) }
const parts = {
  key: orNull(text),
  keyJson: anyJson,
  keyBase64: base64,
  keyError: text,
  value: anyJson,
  valueText: text,
  valueBase64: base64,
  valueError: text,
  headersBase64: mapOf(base64),
}
const error = { error_code: integer, message: text }

export const components = {
  Error: response(error, { results: listOf({ type: 'object' }) }),
  NewRecord: {
    ...request({}, newRecordFields),
    description: 'It has at most one form of its key, and one of its value.',
  },
  Stored: response(position, { repeated: { type: 'boolean' } }),
  Record: response(record, parts),
  Message: response({ receipt: text, deliveryCount: integer, ...record }, parts),
}

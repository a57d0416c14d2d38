// The shapes that several routes share. The routes read their bodies by these, and the OpenAPI
// document is made from them.

import {
  anyObject,
  closed,
  flag,
  integers,
  listOf,
  mapOf,
  objectOf,
  orNull,
  type Shape,
  type Shapes,
  text,
  type ValuesOf,
} from '@samsa/base/json-shape'
import { anyJson, base64 } from '../json/fields.ts'
import { headersPerRecordMax, jobIdCharsMax } from '../limits.ts'

export const int32Max = 0x7fff_ffff
export const integer: Shape<number> = { type: 'integer' }
export const partition = integers(0, int32Max)
export const durationMs = integers(0, 1e15 - 1)
export const json = (shape: Shape) => ({ 'application/json': shape })

/** Unlike a response, to which later releases may add fields, a request has no others. */
export function request<Required extends Shapes, Optional = unknown>(
  required: Required,
  optional?: Optional & Shapes,
) {
  const nullable = Object.entries(optional ?? {}).map(([name, shape]) => [name, orNull(shape)])
  const shape: Shape = closed(objectOf(required, Object.fromEntries(nullable)))
  return shape as Shape<ValuesOf<Required> & Partial<ValuesOf<Optional>>>
}

const id: Shape<string> = { type: 'string', minLength: 1, maxLength: jobIdCharsMax }
export const newRecordFields = {
  key: text,
  keyJson: anyJson,
  keyBase64: base64,
  value: anyJson,
  valueText: text,
  valueBase64: base64,
  headers: mapOf(orNull(text), headersPerRecordMax),
  headersBase64: mapOf(orNull(base64), headersPerRecordMax),
  partition,
  id,
  delayMs: durationMs,
  ttlMs: durationMs,
  priority: integers(0, 9),
}

const position = { partition: integer, offset: integer }
const record = { ...position, timestamp: integer, headers: mapOf(orNull(text)) }
const parts = {
  key: orNull(text),
  keyJson: anyJson,
  keyBase64: base64,
  keyError: text,
  value: anyJson,
  valueText: text,
  valueBase64: base64,
  valueError: text,
  headersBase64: mapOf(orNull(base64)),
}

export const components = {
  Error: objectOf({ error_code: integer, message: text }, { results: listOf(anyObject) }),
  NewRecord: {
    ...request({}, newRecordFields),
    description: 'It has at most one form of its key, and one of its value.',
  },
  Stored: objectOf(position, { repeated: flag }),
  Record: objectOf(record, parts),
  Message: objectOf({ receipt: text, deliveryCount: integer, ...record }, parts),
}

/** The shape of a component, for which the OpenAPI document has a reference. */
export function named<Name extends keyof typeof components>(name: Name): (typeof components)[Name] {
  return { ...components[name], toJSON: () => ({ $ref: `#/components/schemas/${name}` }) }
}

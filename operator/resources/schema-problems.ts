// Checks a value against a schema without an API server: all but the rules in CEL. Pure; no problem
// shows a value.

import {
  closed,
  integers,
  listOf,
  mapOf,
  problemsOf,
  refined,
  type Shape,
} from '@samsa/base/json-shape'
import { openApi, type Part } from './openapi.ts'
import { isRequired, type ListSchema, type Schema, type StringSchema, schemaOf } from './schema.ts'

/** Kept, because a shape is compiled at its first use. */
const shapes = new WeakMap<Schema, Shape>()

export function schemaProblems(schema: Schema, value: unknown, path: string): string[] {
  const part = path === 'status' ? 'status' : 'spec'
  const shape = shapes.getOrInsertComputed(schema, () => shapeOf(schema, part))
  return [...problemsOf(shape, value, path, path)]
}

/** The schema of the CRD, with what the API server adds: unknown fields, ranges and list keys. */
function shapeOf(schema: Schema, part: Part): Shape {
  if (schema.type === 'string') return textShape(schema, part)
  if (schema.type === 'list') return listShape(schema, part)
  if (schema.type === 'map') return mapOf(shapeOf(schema.values, part), schema.maxEntries)
  if (schema.type === 'integer') {
    const largest = schema.bits === 64 ? Number.MAX_SAFE_INTEGER : 2 ** 31 - 1
    return integers(schema.minimum ?? -largest, schema.maximum ?? largest)
  }
  if (schema.type !== 'object') return openApi(schema, part)
  const fields = Object.entries(schema.fields)
  const properties = fields.map(([name, field]) => [name, shapeOf(schemaOf(field), part)])
  const required = fields.flatMap(([name, field]) => (isRequired(field) ? [name] : []))
  return closed({ type: 'object', properties: Object.fromEntries(properties), required })
}

function textShape(schema: StringSchema, part: Part): Shape {
  const written: Shape = openApi(schema, part)
  const { pattern = '' } = written
  const isUnfilled = (value: unknown) =>
    typeof value === 'string' && /\$\{\w+\}/.test(value) && !new RegExp(pattern).test(value)
  return refined(
    { ...written, ...(schema.shape !== undefined && { title: schema.shape }) },
    (value) => !isUnfilled(value),
    'has a placeholder: put its value in its place',
  )
}

function listShape({ items, identity, minItems, maxItems }: ListSchema, part: Part): Shape {
  const list = listOf(shapeOf(items, part), minItems, maxItems)
  if (identity === undefined) return list
  const isUnique = (value: unknown) =>
    !Array.isArray(value) ||
    new Set(identity === 'set' ? value : value.map((item) => item?.[identity.key])).size ===
      value.length
  return refined(list, isUnique, 'has an item twice')
}

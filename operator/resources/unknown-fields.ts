// Finds what a resource has and this release does not declare. The API server stores such fields
// only under the definitions of a newer release. Pure.

import { type Schema, schemaOf } from './schema.ts'

/** Paths such as `spec.listeners[].peers`, and `PATH=VALUE` for an unknown choice. */
export function unknownFields(schema: Schema, value: unknown, path: string): string[] {
  if (schema.type === 'string' && typeof value === 'string') {
    return schema.values?.includes(value) === false ? [`${path}=${value}`] : []
  }
  if (typeof value !== 'object' || value === null) return []
  if (schema.type === 'list' || schema.type === 'map') {
    const inner = schema.type === 'list' ? schema.items : schema.values
    return [
      ...new Set(Object.values(value).flatMap((one) => unknownFields(inner, one, `${path}[]`))),
    ]
  }
  if (schema.type !== 'object') return []
  return Object.entries(value).flatMap(([name, one]) => {
    const field = Object.hasOwn(schema.fields, name) ? schema.fields[name] : undefined
    const location = `${path}.${name}`
    return field === undefined ? [location] : unknownFields(schemaOf(field), one, location)
  })
}

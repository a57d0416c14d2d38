// A parsed Avro schema. A named type is one object wherever it is used, so types may form cycles.

import type { Json, JsonObject } from '../ordered-json.ts'
import type { Logical } from './logical.ts'

export const primitives = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

export interface Annotated {
  /** Attributes that Avro does not reserve, such as `logicalType`. */
  readonly properties: JsonObject
  readonly logical?: Logical | undefined
}

export interface Named extends Annotated {
  /** A type's name and aliases include their namespaces. */
  readonly name: string
  readonly aliases: readonly string[]
  readonly doc: string | undefined
}

export interface Field extends Named {
  readonly type: Type
  readonly default: Json | undefined
  readonly order: string
}

export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  readonly fields: readonly Field[]
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly default: string | undefined
}

export interface UnionType extends Annotated {
  readonly kind: 'union'
  readonly branches: readonly Type[]
  /** Kept by `isPlain`. The parser cannot set it, as a branch may be defined later. */
  byForm?: Map<string, Type[]>
}

export type NamedType =
  RecordType | EnumType | (Named & { readonly kind: 'fixed'; readonly size: number })

export type Type =
  | NamedType
  | UnionType
  | (Annotated & { readonly kind: (typeof primitives)[number] })
  | (Annotated & { readonly kind: 'array' | 'map'; readonly items: Type })

export function nameOf(type: Type): string {
  return 'name' in type ? type.name : type.kind
}

export function shortName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}

export function namespaceOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf('.')))
}

/** Whether a branch's JSON form is unique in its union; if not, values are wrapped: {"long": 5}. */
export function isPlain(union: UnionType, branch: Type): boolean {
  union.byForm ??= Map.groupBy(union.branches, jsonFormOf)
  return union.byForm.get(jsonFormOf(branch))?.length === 1
}

function jsonFormOf({ kind, logical }: Type): string {
  return logical === undefined ? (forms[kind] ?? kind) : 'string'
}

const forms: Readonly<Record<string, string>> = {
  int: 'number',
  long: 'number',
  float: 'number',
  double: 'number',
  bytes: 'string',
  fixed: 'string',
  enum: 'string',
  map: 'object',
  record: 'object',
}

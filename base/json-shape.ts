// Declares the shape of JSON once, for its type, its check and the OpenAPI document. A shape is a
// JSON Schema, which TypeBox checks. A message names the field and what it must be, and never shows
// the value, which may be secret. TypeBox's own builders would load it for a mere declaration.

import { createRequire } from 'node:module'
import type * as TypeBox from 'typebox/schema'
import { visible } from './text.ts'

export interface Shape<Value = unknown> {
  /** Only for the compiler. */
  readonly '~value'?: Value
  readonly type?: 'string' | 'integer' | 'number' | 'boolean' | 'null' | 'array' | 'object'
  /** What a value must be, where the other keywords would not make a clear message. */
  readonly title?: string
  readonly description?: string
  readonly enum?: readonly unknown[]
  readonly minimum?: number
  readonly exclusiveMinimum?: number
  readonly maximum?: number
  readonly minLength?: number
  readonly maxLength?: number
  readonly pattern?: string
  readonly format?: string
  readonly items?: Shape
  readonly minItems?: number | undefined
  readonly maxItems?: number | undefined
  readonly properties?: Shapes
  readonly required?: readonly string[]
  readonly additionalProperties?: Shape | false
  readonly maxProperties?: number | undefined
  /** Without a title, messages describe the first. */
  readonly anyOf?: readonly [Shape, ...Shape[]]
  /** TypeBox's keyword for rules that JSON Schema cannot state. */
  readonly '~refine'?: readonly { check(value: unknown): boolean; error(): string }[]
}

export type Shapes = Readonly<Record<string, Shape>>
export type ValueOf<Declared> = Declared extends Shape<infer Value> ? Value : never
export type ValuesOf<Declared> = { readonly [Name in keyof Declared]: ValueOf<Declared[Name]> }

export const text: Shape<string> = { type: 'string' }
export const flag: Shape<boolean> = { type: 'boolean' }
export const wholeNumber: Shape<number> = {
  ...integers(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  title: 'a whole number',
}

export function integers(minimum: number, maximum: number): Shape<number> {
  return { type: 'integer', minimum, maximum }
}

export function oneOf<const Value>(values: readonly Value[]): Shape<Value> {
  return { enum: values }
}

export function orNull<Value>(shape: Shape<Value>): Shape<Value | null> {
  return Object.keys(shape).length === 0 ? shape : { anyOf: [shape, { type: 'null' }] }
}

export function listOf<Item>(items: Shape<Item>, min?: number, max?: number): Shape<Item[]> {
  return { type: 'array', items, minItems: min, maxItems: max }
}

export function mapOf<Value>(values: Shape<Value>, max?: number): Shape<Record<string, Value>> {
  return { type: 'object', additionalProperties: values, maxProperties: max }
}

/** Admits other fields, too. */
export function objectOf<Required extends Shapes, Optional = unknown>(
  required: Required,
  optional?: Optional & Shapes,
): Shape<ValuesOf<Required> & Partial<ValuesOf<Optional>>> {
  const properties = { ...required, ...optional }
  return { type: 'object', properties, required: Object.keys(required) }
}

/** Refuses the fields that the object does not declare. */
export function closed<Value>(object: Shape<Value>): Shape<Value> {
  return { ...object, additionalProperties: false }
}

/** Adds a rule in code. `holds` may see a value of any type; `problem` follows the field's name. */
export function refined<Value>(
  shape: Shape<Value>,
  holds: (value: unknown) => boolean,
  problem: string,
): Shape<Value> {
  const rule = { check: holds, error: () => problem }
  return { ...shape, '~refine': [...(shape['~refine'] ?? []), rule] }
}

/** `what` names the whole value in a message. */
export function checked<Value>(
  shape: Shape<Value>,
  value: unknown,
  what: string,
  toError: (problem: string) => Error,
): Value {
  if (fits(shape, value)) return value
  const [problem = ''] = problemsOf(shape, value, what)
  throw toError(problem)
}

const require = createRequire(import.meta.url)
/** In a build, TypeBox is a separate bundle next to this one. */
const typeBox = import.meta.url.endsWith('.ts') ? 'typebox/schema' : './typebox.cjs'
const validators = new WeakMap<Shape, TypeBox.Validator>()
const compile = (shape: Shape) => (require(typeBox) as typeof TypeBox).Compile<object>(shape)

/** Its first call loads TypeBox. */
export function fits<Value>(shape: Shape<Value>, value: unknown): value is Value {
  return validators.getOrInsertComputed(shape, compile).Check(value)
}

/** Descends to the parts that are at fault. `path` is that of the value, if it is a field itself. */
export function* problemsOf(
  shape: Shape,
  value: unknown,
  what: string,
  path = '',
): Generator<string, void> {
  if (fits(shape, value)) return
  if (shape.anyOf !== undefined && shape.title === undefined) {
    return yield* problemsOf(shape.anyOf[0], value, what, path)
  }
  const inParts = problemsOfParts(shape, value, path || what, path)
  const ruleBroken = () => shape['~refine']?.find((rule) => !rule.check(value))?.error()
  yield inParts.next().value ?? `${path || what} ${ruleBroken() ?? requirementOf(shape)}`
  yield* inParts
}

function* problemsOfParts(shape: Shape, value: unknown, what: string, path: string) {
  if (shape.items !== undefined && Array.isArray(value)) {
    for (const [at, item] of value.entries()) {
      yield* problemsOf(shape.items, item, what, `${path}[${at}]`)
    }
  } else if (shape.type === 'object' && fits(anyObject, value)) {
    const pathOf = (name: string) => (path && `${path}.`) + shown(name)
    for (const name of Object.keys(value)) {
      const inner = memberOf(shape, name)
      if (inner === false) yield `${what} ${unknownField(shape, name)}`
      else if (inner !== undefined) yield* problemsOf(inner, value[name], what, pathOf(name))
    }
    for (const name of shape.required ?? []) {
      if (!Object.hasOwn(value, name)) yield `${pathOf(name)} is missing`
    }
  }
}

function memberOf({ properties = {}, additionalProperties }: Shape, name: string) {
  return Object.hasOwn(properties, name) ? properties[name] : additionalProperties
}

/**
 * For the APIs of other systems, whose clients write null for an absent field, and numbers and
 * booleans as text. Erlang and PHP write an empty object as [].
 */
export function loosened(shape: Shape, value: unknown): unknown {
  const { type, anyOf, items, properties, additionalProperties } = shape
  if (anyOf !== undefined) return fits(shape, value) ? value : loosened(anyOf[0], value)
  if (typeof value === 'string') {
    if (type === 'integer' && /^-?\d+$/.test(value)) return Number(value)
    if (type === 'boolean' && /^(true|false)$/i.test(value)) return value.toLowerCase() === 'true'
  } else if (Array.isArray(value)) {
    if (items !== undefined) return value.map((item) => loosened(items, item))
    if (type === 'object' && value.length === 0) return {}
  } else if ((properties ?? additionalProperties) && fits(anyObject, value)) {
    const present = Object.entries(value).filter(([, member]) => member !== null)
    return Object.fromEntries(
      present.map(([name, member]) => [name, loosened(memberOf(shape, name) || {}, member)]),
    )
  }
  return value
}

export const anyObject: Shape<Readonly<Record<string, unknown>>> = { type: 'object' }
const nameCharsMax = 100
const shown = (name: string) => visible(name.slice(0, nameCharsMax))

export function unknownField({ properties = {} }: Shape, name: string): string {
  return `has the unknown field '${shown(name)}': it takes ${Object.keys(properties).join(', ')}`
}

/** What a value must be, without regard to its parts. */
export function requirementOf(shape: Shape): string {
  const { type, title, minimum, maximum, minItems = 0, maxItems, minLength = 0, maxLength } = shape
  const within = (min: number, max: number | undefined, unit: string) =>
    max === undefined ? '' : ` of ${min === 0 ? 'at most' : `${min} to`} ${max} ${unit}`
  if (title !== undefined) return `must be ${title}`
  if (shape.enum !== undefined) return `must be one of ${shape.enum.join(', ')}`
  if (type === 'integer') return `must be a whole number from ${minimum} to ${maximum}`
  if (type === 'boolean') return 'must be true or false'
  if (type === 'array') return `must be an array${within(minItems, maxItems, 'items')}`
  if (type === 'object') return `must be an object${within(0, shape.maxProperties, 'members')}`
  const rule = shape.pattern === '.' ? 'is not empty' : `matches ${shape.pattern}`
  const matching = shape.pattern === undefined ? '' : ` that ${rule}`
  return `must be a ${type}${within(minLength, maxLength, 'characters')}${matching}`
}

// A parsed JSON Schema of any draft: the keywords that constrain values, as draft 2020-12 has them.
// The target of a $ref is a member of `allOf`, so rules may form cycles.

import type { Json } from '../ordered-json.ts'

export const typeNames = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object']

/** Keywords that limit a size, and the type that each applies to. */
export const sizeLimits = {
  minLength: 'string',
  maxLength: 'string',
  minItems: 'array',
  maxItems: 'array',
  minProperties: 'object',
  maxProperties: 'object',
} as const

export const numberLimits = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'] as const

export type SizeLimit = keyof typeof sizeLimits
export type NumberLimit = (typeof numberLimits)[number]

/** A symbol, so that neither comparisons nor the validator see the value. */
export const defaultValue = Symbol('default')
/** As `format`, but also where that is only an annotation. */
export const declaredFormat = Symbol('format')

/** What Kafka Connect's converter says of a value's type. */
export const connectType = Symbol('connect')

export interface ConnectAnnotation {
  readonly name: string
  /** Of a decimal. */
  readonly scale: string | undefined
  readonly precision: string | undefined
}

export interface Rules extends Partial<Record<SizeLimit | NumberLimit, number>> {
  type?: string[]
  enum?: unknown[]
  hasDefault?: true
  [defaultValue]?: Json
  multipleOf?: number
  pattern?: string
  format?: string
  [declaredFormat]?: string
  [connectType]?: ConnectAnnotation

  prefixItems?: Rules[]
  items?: Rules
  unevaluatedItems?: Rules
  uniqueItems?: boolean
  contains?: Rules
  minContains?: number
  maxContains?: number

  properties?: Map<string, Rules>
  patternProperties?: Map<string, Rules>
  additionalProperties?: Rules
  unevaluatedProperties?: Rules
  propertyNames?: Rules
  required?: string[]
  dependentSchemas?: Map<string, Rules>

  allOf?: Rules[]
  anyOf?: Rules[]
  oneOf?: Rules[]
  not?: Rules
  if?: Rules
  then?: Rules
  else?: Rules
}

/** What a $ref points to. Every cycle passes through one. */
export class Target implements Rules {
  allOf: Rules[] = []
}

/** The schemas `true` and `false`. */
export const anything: Rules = {}
export const nothing: Rules = { type: [] }

/** Whether two rules, or parts of them, are equal. Node's own check may take exponential time. */
export function same(one: unknown, other: unknown, seen = new Map<object, Set<object>>()): boolean {
  if (!(one instanceof Object && other instanceof Object)) return one === other
  const partners = seen.get(one) ?? new Set()
  if (partners.has(other)) return true
  seen.set(one, partners.add(other))
  const [left, right] = [entriesOf(one), entriesOf(other)]
  if (left.size !== right.size || Array.isArray(one) !== Array.isArray(other)) return false
  return [...left].every(([key, value]) => same(value, right.get(key), seen))
}

function entriesOf(value: object): Map<string, unknown> {
  return value instanceof Map ? value : new Map(Object.entries(value))
}

/** One of the conditions that a value meets: keywords, or the branches of a union. */
export type Part = Rules | Rules[]

export function isUnion(part: Part): part is Rules[] {
  return Array.isArray(part)
}

/** The given parts, and all that they include by allOf, anyOf and oneOf. */
export function partsOf(provided: readonly Part[]): Part[] {
  const parts = new Set(provided)
  for (const part of parts) {
    if (isUnion(part)) continue
    for (const one of [...(part.allOf ?? []), part.anyOf, part.oneOf]) if (one) parts.add(one)
  }
  return [...parts]
}

/** The types that all parts allow, whatever their unions. "number" stands for "integer", too. */
export function typesOf(parts: readonly Part[]): string[] {
  const types = typeNames.filter((type) => parts.every((one) => isUnion(one) || allows(one, type)))
  return types.filter((type) => type !== 'integer' || !types.includes('number'))
}

export function allows({ type: types = typeNames }: Rules, type: string): boolean {
  return types.includes(type) || (type === 'integer' && types.includes('number'))
}

const singleTypes = new Map(typeNames.map((type) => [type, { type: [type] }]))

/** Always the same object, by which a comparison knows where it has been. */
export function only(type: string): Rules {
  return singleTypes.get(type) ?? nothing
}

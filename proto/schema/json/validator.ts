// Checks values against rules, with ajv.

import { Ajv2020, type ErrorObject, type FuncKeywordDefinition } from 'ajv/dist/2020.js'
import { fullFormats } from 'ajv-formats/dist/formats.js'
import { freeRefs, refsPerByte } from '../limits.ts'
import { SchemaError } from '../schema-error.ts'
import { matcherOf, timeLimited } from './patterns.ts'
import { nothing, type Rules, Target } from './rules.ts'

/** The standard's formats that ajv can check. */
export const formatNames = (
  'date time date-time duration email hostname ipv4 ipv6 uri uri-reference uri-template uuid ' +
  'json-pointer relative-json-pointer regex'
).split(' ')

/** ajv's own take quadratic time, fail on a property named valueOf, or trip over rounding. */
const ownKeywords: readonly (FuncKeywordDefinition & { keyword: string })[] = [
  {
    keyword: 'multipleOf',
    type: 'number',
    error: { message: ({ schema }) => `must be a multiple of ${schema}` },
    validate: (step: number, value: number) => isMultiple(value, step),
  },
  {
    keyword: 'uniqueItems',
    type: 'array',
    error: { message: 'must not have equal items' },
    validate: (isOn: boolean, all: unknown[]) =>
      !isOn || new Set(all.map(keyOf)).size === all.length,
  },
  {
    keyword: 'enum',
    error: { message: 'must be one of the values that its schema lists' },
    compile: (values: unknown[]) => {
      const keys = new Set(values.map(keyOf))
      return (value) => keys.has(keyOf(value))
    },
  },
]

/** Says what is wrong with a value, if anything. `sizeBytes` is that of its text. */
export type Validator = (value: unknown, sizeBytes: number) => string | undefined

export function validatorOf(rules: Rules): Validator {
  let mayBacktrack = false
  const regExp = (pattern: string) => {
    const matcher = matcherOf(pattern)
    mayBacktrack ||= matcher instanceof RegExp
    return matcher
  }
  const ajv = new Ajv2020({
    meta: false,
    validateSchema: false,
    strict: false,
    ownProperties: true,
    inlineRefs: false,
    formats: fullFormats,
    // Optimizing would add about half to the time of compiling.
    code: { optimize: false, regExp: Object.assign(regExp, { code: 'matcherOf' }) },
  })
  for (const one of ownKeywords)
    ajv.removeKeyword(one.keyword).addKeyword({ ...one, errors: false })
  // Definitions that each use the next one twice would take exponential time.
  let refsLeft = 0
  ajv.addKeyword({
    keyword: 'counted',
    before: 'allOf',
    validate: () => {
      if (refsLeft-- > 0) return true
      throw new SchemaError('checking it takes too many steps: simplify its schema')
    },
  })
  const validate = ajv.compile(documentOf(rules))
  const isValid = mayBacktrack ? timeLimited<unknown>(validate) : validate
  return (value, sizeBytes) => {
    refsLeft = freeRefs + sizeBytes * refsPerByte
    return isValid(value) ? undefined : described(validate.errors ?? [])
  }
}

/** Allows for rounding: 19.99 / 0.01 is not a whole number in binary. */
export function isMultiple(value: number, step: number): boolean {
  if (Number.isInteger(step)) return value % step === 0
  const times = value / step
  return Math.abs(times - Math.round(times)) <= Math.abs(times) * 2 * Number.EPSILON
}

/** Equal for equal values. */
function keyOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`
  if (value instanceof Object) return `{${Object.entries(value).map(keyOf).sort().join()}}`
  return typeof value === 'string' ? JSON.stringify(value) : String(value)
}

/** The rules as a schema without cycles. */
function documentOf(rules: Rules): object {
  const targets = new Map<Target, number>()
  const replace = (_: string, value: unknown): unknown => {
    if (value instanceof Map) return Object.fromEntries(value)
    if (value === nothing) return false
    if (!(value instanceof Target)) return value instanceof Object ? regrouped(value) : value
    if (!targets.has(value)) targets.set(value, targets.size)
    return { $ref: `#/$defs/${targets.get(value)}` }
  }
  const plain = (all: Rules[]): unknown => JSON.parse(JSON.stringify(all, replace))
  const allOf = plain([rules])
  const $defs: Record<number, object> = {}
  for (const [target, at] of targets) $defs[at] = { counted: true, allOf: plain(target.allOf) }
  return { allOf, $defs }
}

/**
 * Moves properties into members of allOf, for three faults of ajv 8.21: a thousand or two in one
 * list overflow its stack, patterns beside a union can crash it, and it skips the name __proto__.
 */
function regrouped(rules: Rules): object {
  if (!(rules.properties instanceof Map || rules.patternProperties instanceof Map)) return rules
  const {
    properties = [],
    patternProperties = [],
    additionalProperties,
    allOf = [],
    ...rest
  } = rules
  const [named, patterns] = [[...properties], Object.fromEntries(patternProperties)]
  const proto = rules.properties?.get('__proto__')
  const others = {
    properties: Object.fromEntries(named.map(([name]) => [name, true])),
    patternProperties: { ...patterns, ...(proto && { '^(__proto__)$': proto }) },
    additionalProperties,
  }
  const groups: object[] = []
  while (named.length > 0) groups.push({ properties: Object.fromEntries(named.splice(0, 100)) })
  return { ...rest, allOf: [...allOf, ...groups, others] }
}

/** Of the errors of a union's branches, the deepest is most likely the one that was meant. */
function described(errors: readonly ErrorObject[]): string {
  const { instancePath, message, params } = errors.reduce((best, one) =>
    one.instancePath.length >= best.instancePath.length ? one : best,
  )
  const name =
    params['additionalProperty'] ?? params['unevaluatedProperty'] ?? params['propertyName']
  const path = instancePath.slice(1).replaceAll('/', '.') || 'the record'
  return name === undefined ? `${path} ${message}` : `${path} may not have the property ${name}`
}

// Turns a JSON Schema of drafts 4 to 2020-12 into rules. So schemas of different drafts can refer
// to each other and be compared, and ajv sees none of its own extensions, such as $async. Keywords
// of all drafts count in each; unknown keywords and formats are annotations. Pure.

import { isConnectName } from '../connect-types.ts'
import { type Json, JsonNumber, type JsonObject, printJson, textAt } from '../ordered-json.ts'
import type { Schema } from '../schema.ts'
import { SchemaError } from '../schema-error.ts'
import { Documents } from './documents.ts'
import { matcherOf } from './patterns.ts'
import {
  anything,
  connectType,
  declaredFormat,
  defaultValue,
  nothing,
  numberLimits,
  type Rules,
  sizeLimits,
  Target,
  typeNames,
} from './rules.ts'
import { formatNames } from './validator.ts'

/** Reads a keyword's value; `path` is for errors. */
type Read<T> = (json: Json, path: string) => T

export function parseRules(json: Json, references: Schema['references']): Rules {
  return new Parser(new Documents(json, references)).schema(json, '#')
}

/** As `parseRules`, but a $ref to the root gives the same object, and not a copy. */
export function parseAsTarget(json: Json, references: Schema['references']): Rules {
  return new Parser(new Documents(json, references)).newTarget(json, '#')
}

class Parser {
  readonly #documents: Documents
  readonly #targets = new Map<Json, Target>()
  readonly #keywords: ReadonlyMap<string, Read<unknown>>

  constructor(documents: Documents) {
    this.#documents = documents
    const table: [string[], Read<unknown>][] = [
      [['type'], (json, path) => filledList(typeName)(Array.isArray(json) ? json : [json], path)],
      [['enum'], list(data)],
      [[...numberLimits], number('a number', Number.isFinite)],
      [['multipleOf'], number('a number above 0', (one) => one > 0 && Number.isFinite(one))],
      [[...Object.keys(sizeLimits), 'minContains', 'maxContains'], count],
      [['pattern', 'format'], text],
      [['uniqueItems'], flag],
      [['required'], list(text)],
      [['items', 'unevaluatedItems', 'contains', 'not', 'if', 'then', 'else'], this.schema],
      [['additionalProperties', 'unevaluatedProperties', 'propertyNames'], this.schema],
      [['allOf', 'prefixItems'], list(this.schema)],
      [['anyOf', 'oneOf'], filledList(this.schema)],
      [['properties', 'patternProperties'], byName(this.schema)],
    ]
    this.#keywords = new Map(table.flatMap(([keys, read]) => keys.map((key) => [key, read])))
  }

  readonly schema: Read<Rules> = (json, path) => {
    if (typeof json === 'boolean') return json ? anything : nothing
    if (!(json instanceof Map)) return mustBe(path, 'a schema: an object, true or false')
    const rules: Rules = json.has('default') ? { hasDefault: true } : {}
    const isOld = this.#documents.draftOf(json) <= 7
    const allOf: Rules[] = []
    for (const [key, value] of modernized(json)) {
      // Up to draft 7, a $ref hides the keywords beside it; after it, formats are annotations.
      if (isOld && json.has('$ref') && key !== '$ref') continue
      if (key === 'default') rules[defaultValue] = value
      if (key === 'title' && typeof value === 'string' && isConnectName(value)) {
        const given = (name: string) => textAt(json.get('connect.parameters') ?? null, name)
        const precision = given('connect.decimal.precision')
        rules[connectType] = { name: value, scale: given('scale'), precision }
      }
      if (key === 'format' && typeof value === 'string') rules[declaredFormat] = value
      if (key === 'format' && !(isOld && formatNames.some((one) => one === value))) continue
      const read = this.#keywords.get(key)
      if (read === undefined) allOf.push(...this.#addedBy(json, key, `${path}/${key}`))
      else Object.assign(rules, { [key]: read(value, `${path}/${key}`) })
    }
    if (allOf.length > 0) rules.allOf = [...(rules.allOf ?? []), ...allOf]
    for (const one of [rules.pattern, ...(rules.patternProperties?.keys() ?? [])]) {
      // Throws for an invalid one.
      if (one !== undefined) matcherOf(one)
    }
    return simplified(rules)
  }

  /** Keywords that become members of `allOf`. */
  #addedBy(json: JsonObject, key: string, path: string): Rules[] {
    const value = json.get(key) ?? null
    switch (key) {
      case 'const':
        return [{ enum: [data(value)] }]
      case 'dependencies':
      case 'dependentRequired':
      case 'dependentSchemas': {
        const read: Read<Rules> = (one, at) =>
          Array.isArray(one) ? { required: list(text)(one, at) } : this.schema(one, at)
        return [{ dependentSchemas: byName(read)(value, path) }]
      }
      case '$ref':
      case '$dynamicRef':
      case '$recursiveRef': {
        const ref = text(value, path)
        const part = this.#documents[key === '$ref' ? 'resolve' : 'resolveDynamic'](json, ref)
        return [this.#targets.get(part) ?? this.newTarget(part, ref)]
      }
      default:
        return []
    }
  }

  newTarget(json: Json, path: string): Target {
    const target = new Target()
    this.#targets.set(json, target)
    target.allOf.push(this.schema(json, path))
    return target
  }
}

/** Replaces the older spellings of tuples and exclusive limits. */
function modernized(fields: JsonObject): JsonObject {
  const json = new Map(fields)
  const rename = (from: string, to: string) => {
    if (json.delete(from)) json.set(to, fields.get(from) ?? null)
  }
  if (Array.isArray(json.get('items'))) {
    rename('items', 'prefixItems')
    rename('additionalItems', 'items')
  }
  for (const limit of ['Minimum', 'Maximum']) {
    const isExclusive = json.get(`exclusive${limit}`)
    if (typeof isExclusive === 'boolean') json.delete(`exclusive${limit}`)
    if (isExclusive === true) rename(limit.toLowerCase(), `exclusive${limit}`)
  }
  return json
}

function simplified(rules: Rules): Rules {
  if (rules.allOf || rules.anyOf || rules.oneOf || rules.if || rules.contains) return rules
  // Without those, "unevaluated" means the same as keywords that can be compared.
  const { unevaluatedItems: items, unevaluatedProperties: additionalProperties, ...rest } = rules
  return { ...(items && { items }), ...(additionalProperties && { additionalProperties }), ...rest }
}

const data = (json: Json): unknown => JSON.parse(printJson(json))
const count = number('a whole number, 0 or more', (one) => Number.isInteger(one) && one >= 0)

function text(json: Json, path: string): string {
  return typeof json === 'string' ? json : mustBe(path, 'a string')
}

function flag(json: Json, path: string): boolean {
  return typeof json === 'boolean' ? json : mustBe(path, 'true or false')
}

function typeName(json: Json, path: string): string {
  const name = typeNames.find((one) => one === json)
  return name ?? mustBe(path.replace(/\/\d+$/, ''), `among ${typeNames.join(', ')}`)
}

function number(what: string, isValid: (value: number) => boolean): Read<number> {
  return (json, path) =>
    json instanceof JsonNumber && isValid(+json.text) ? +json.text : mustBe(path, what)
}

function list<T>(read: Read<T>): Read<T[]> {
  return (json, path) =>
    Array.isArray(json)
      ? json.map((one, at) => read(one, `${path}/${at}`))
      : mustBe(path, 'an array')
}

function filledList<T>(read: Read<T>): Read<T[]> {
  return (json, path) => {
    const items = list(read)(json, path)
    return items.length > 0 ? items : mustBe(path, 'an array that is not empty')
  }
}

function byName<T>(read: Read<T>): Read<Map<string, T>> {
  return (json, path) => {
    if (!(json instanceof Map)) return mustBe(path, 'an object')
    return new Map([...json].map(([name, one]) => [name, read(one, `${path}/${name}`)]))
  }
}

function mustBe(path: string, what: string): never {
  throw new SchemaError(`${path} must be ${what}`)
}

// Reads JSON records as rows of a table. It checks types, but no other keywords. A record is read
// again if it turns out to have undeclared properties, or numbers that JSON.parse rounds. Pure.

import { mayBeRounded, parsePlainly, parseWithRawNumbers, scaled } from '../exact-json.ts'
import { depthMax, jsonRecordBytesMax } from '../limits.ts'
import {
  ColumnPath,
  compiledOnce,
  notUtf8,
  placeholderField,
  unusedName,
  utf8Of,
  ValueBudget,
  valueStruct,
} from '../row-reading.ts'
import type { Primitive, Row, RowField, RowType, StructType } from '../rows.ts'
import type { RowOptions } from '../schema.ts'
import { SchemaError, withinStack } from '../schema-error.ts'
import { type Outline, Outlines, soleTypeOf } from './outlines.ts'
import { anything, nothing, type Rules } from './rules.ts'
import { daysOf, microsOf } from './times.ts'

/** One pass over a record, and what it has met. */
class Pass extends ValueBudget {
  hasOtherProperties = false
  /** Whether the row depends on digits that a double may lack. */
  needsDigits = false
}

interface Column<Of = RowType> {
  readonly type: Of
  /** The value is not null. */
  readonly read: (value: unknown, pass: Pass) => unknown
}

export class JsonRows {
  readonly #rootOf: (isWide: boolean) => Column<StructType>

  constructor(rules: () => Rules) {
    const outlines = new Outlines()
    this.#rootOf = compiledOnce((isWide) =>
      withinStack(() => new Compiler(outlines, isWide).root(rules())),
    )
  }

  /** Without the wider type, which differs only by its further columns. */
  types(): StructType[] {
    return [this.#rootOf(false).type]
  }

  read(payload: Buffer, options?: RowOptions): Row {
    if (payload.length > jsonRecordBytesMax) {
      throw new SchemaError(`JSON is read only up to ${jsonRecordBytesMax} bytes`)
    }
    const text = utf8Of(payload, 0, payload.length)
    if (text === undefined) throw new SchemaError('it is not UTF-8')
    return withinStack(() => this.#row(text, options?.valuesMax))
  }

  #row(text: string, valuesMax: number | undefined): Row {
    const json = parsePlainly(text)
    const pass = new Pass(valuesMax)
    let root = this.#rootOf(false)
    let values = root.read(json, pass)
    const isRounded = pass.needsDigits && mayBeRounded(text)
    if (isRounded || pass.hasOtherProperties) {
      root = this.#rootOf(pass.hasOtherProperties)
      values = root.read(isRounded ? parseWithRawNumbers(text) : json, new Pass(valuesMax))
    }
    return { type: root.type, values: values as unknown[] }
  }
}

class Compiler {
  readonly #outlines: Outlines
  /** Whether each struct has a last field for undeclared properties. */
  readonly #isWide: boolean

  constructor(outlines: Outlines, isWide: boolean) {
    this.#outlines = outlines
    this.#isWide = isWide
  }

  root(rules: Rules): Column<StructType> {
    const outline = this.#outlines.of(rules)
    if (!isStruct(outline)) {
      const column = this.#column(rules, ColumnPath.ofValue())
      return { type: valueStruct(column.type), read: (json, pass) => [nullOr(column, json, pass)] }
    }
    const { type, read } = this.#struct(outline, new ColumnPath())
    if (!outline.implied.includes('null')) return { type, read }
    return { type, read: (json, pass) => (json === null ? nullsFor(type) : read(json, pass)) }
  }

  #column(rules: Rules, path: ColumnPath): Column {
    const outline = this.#outlines.of(rules)
    const { others, items = anything, format = '' } = outline
    const [type = '', identity] = [soleTypeOf(outline), identityOf(outline)]
    const leaf = leaves.get(`${type} ${format}`) ?? leaves.get(type)
    if (leaf !== undefined) return leafOf(leaf, path)
    if (path.depth < depthMax && !path.isWithin(identity)) {
      if (isStruct(outline)) return this.#struct(outline, path)
      if (type === 'array') return listOf(this.#column(items, path.below(identity)), path)
      if (type === 'object' && others && soleTypeOf(this.#outlines.of(others))) {
        return mapOf(this.#column(others, path.below(identity)), path)
      }
    }
    return { type: path.column('string'), read: textOf }
  }

  #struct(outline: Outline, path: ColumnPath): Column<StructType> {
    const [identity, isWide] = [identityOf(outline), this.#isWide]
    const slots = new Map<string, Column & { readonly index: number }>()
    for (const [name, rules] of outline.properties) {
      slots.set(name, { ...this.#column(rules, path.below(identity, name)), index: slots.size })
    }
    const fields = Array.from(slots, ([name, { type }]): RowField => ({ name, type }))
    if (slots.size === 0) fields.push(placeholderField(path))
    if (isWide) {
      fields.push({ name: unusedName('other_properties', slots), type: path.column('string') })
    }
    const type = { type: 'struct', fields } as const
    const initial = nullsFor(type)
    if (slots.size === 0) initial[0] = true
    const read: Column['read'] = (value, pass) => {
      const object = objectOf(value, path)
      pass.spend(initial.length)
      const values = initial.slice()
      let others: [string, unknown][] | undefined
      for (const name of Object.keys(object)) {
        const slot = slots.get(name)
        if (slot !== undefined) values[slot.index] = nullOr(slot, object[name], pass)
        else if (others === undefined) others = [[name, object[name]]]
        else others.push([name, object[name]])
      }
      if (others === undefined) return values
      pass.hasOtherProperties = true
      pass.needsDigits = true
      if (isWide) values[values.length - 1] = JSON.stringify(Object.fromEntries(others))
      return values
    }
    return { type, read }
  }
}

function isStruct(outline: Outline): boolean {
  const { properties, others } = outline
  return soleTypeOf(outline) === 'object' && (properties.size > 0 || others === nothing)
}

function identityOf({ sources }: Outline): string {
  return [...sources].sort((one, other) => one - other).join()
}

function nullsFor({ fields }: StructType): unknown[] {
  return fields.map(() => null)
}

function nullOr({ read }: Column, value: unknown, pass: Pass): unknown {
  return value === null ? null : read(value, pass)
}

function textOf(value: unknown, pass: Pass): string {
  pass.needsDigits = true
  return JSON.stringify(value)
}

function objectOf(value: unknown, path: ColumnPath): Record<string, unknown> {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
  return isObject ? (value as Record<string, unknown>) : path.refuse('the value must be an object')
}

function listOf(element: Column, path: ColumnPath): Column {
  return {
    type: { type: 'list', element: element.type },
    read: (value, pass) => {
      const items: unknown[] = Array.isArray(value)
        ? value
        : path.refuse('the value must be an array')
      pass.spend(items.length)
      return items.map((item) => nullOr(element, item, pass))
    },
  }
}

function mapOf(member: Column, path: ColumnPath): Column {
  return {
    type: { type: 'map', key: path.column('string'), value: member.type },
    read: (value, pass) => {
      const object = objectOf(value, path)
      const keys = Object.keys(object)
      pass.spend(keys.length * 2)
      return keys.map((key) => [
        key.isWellFormed() ? key : path.refuse(notUtf8),
        nullOr(member, object[key], pass),
      ])
    },
  }
}

/** `read` returns undefined for a value that is not `expected`. */
type Leaf = readonly [type: Primitive, expected: string, read: Column['read']]

/** By the type, or by the type and the format. */
const leaves: ReadonlyMap<string, Leaf> = new Map<string, Leaf>([
  ['boolean', ['boolean', 'true or false', (one) => (typeof one === 'boolean' ? one : undefined)]],
  ['integer', ['long', 'an integer of 64 bits', longOf]],
  ['number', ['double', 'a number', doubleOf]],
  [
    'string',
    ['string', 'a string of Unicode', ifString((one) => (one.isWellFormed() ? one : undefined))],
  ],
  ['string date', ['date', 'a date, as 2026-01-31', ifString(daysOf)]],
  ['string date-time', ['timestamptz', 'a time, as 2026-01-31T14:05:09Z', ifString(microsOf)]],
])

function leafOf([type, expected, read]: Leaf, path: ColumnPath): Column {
  return {
    type: path.column(type),
    read: (value, pass) => read(value, pass) ?? path.refuse(`the value must be ${expected}`),
  }
}

function ifString(read: (text: string) => unknown): Column['read'] {
  return (value) => (typeof value === 'string' ? read(value) : undefined)
}

function doubleOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value
  return JSON.isRawJSON(value) ? Number(value.rawJSON) : undefined
}

function longOf(value: unknown, pass: Pass): bigint | undefined {
  if (typeof value === 'number') {
    if (!Number.isInteger(value)) return undefined
    // The next pass has its digits, and checks its range.
    if (!Number.isSafeInteger(value)) pass.needsDigits = true
    return BigInt(value)
  }
  const exact = JSON.isRawJSON(value) ? scaled(value.rawJSON, 0) : undefined
  return exact !== undefined && BigInt.asIntN(64, exact) === exact ? exact : undefined
}

// Reads JSON records as rows of a table. It checks types, but no other keywords. A record is read
// again if it turns out to have undeclared properties, or numbers that JSON.parse rounds. Pure.

import { decimalText } from '../avro/logical.ts'
import {
  type ConnectType,
  decimalName,
  decimalType,
  integerTypes,
  precisionMax,
  textTypes,
  variableDecimalName,
} from '../connect-types.ts'
import { mayBeRounded, parsePlainly, parseWithRawNumbers, scaled } from '../exact-json.ts'
import { depthMax, jsonRecordBytesMax } from '../limits.ts'
import {
  type ColumnPath,
  compiledOnce,
  notUtf8,
  placeholderField,
  unusedName,
  utf8Of,
  ValueBudget,
  Variants,
  valueStruct,
} from '../row-reading.ts'
import type { Primitive, Row, RowField, RowType, StructType } from '../rows.ts'
import type { RowOptions } from '../schema.ts'
import { SchemaError, withinStack } from '../schema-error.ts'
import { type Outline, Outlines, soleTypeOf } from './outlines.ts'
import { anything, nothing, type Rules } from './rules.ts'
import { daysOf, localMicrosOf, microsOf } from './times.ts'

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
  readonly #variantsOf: (isWide: boolean) => Variants<Column<StructType>>

  constructor(rules: () => Rules) {
    const outlines = new Outlines()
    this.#variantsOf = compiledOnce((isWide) => {
      const compiler = new Compiler(outlines, isWide)
      return new Variants((path) => withinStack(() => compiler.root(rules(), path)))
    })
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
    const read = (json: unknown, isWide: boolean) =>
      this.#variantsOf(isWide).read((root) => {
        const pass = new Pass(valuesMax)
        return { pass, row: { type: root.type, values: root.read(json, pass) as unknown[] } }
      })
    const json = parsePlainly(text)
    const { pass, row } = read(json, false)
    const isRounded = pass.needsDigits && mayBeRounded(text)
    if (!isRounded && !pass.hasOtherProperties) return row
    return read(isRounded ? parseWithRawNumbers(text) : json, pass.hasOtherProperties).row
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

  root(rules: Rules, path: ColumnPath): Column<StructType> {
    const outline = this.#outlines.of(rules)
    if (!isStruct(outline)) {
      const column = this.#column(rules, path.ofValue())
      return { type: valueStruct(column.type), read: (json, pass) => [nullOr(column, json, pass)] }
    }
    const { type, read } = this.#struct(outline, path)
    if (!outline.implied.includes('null')) return { type, read }
    return { type, read: (json, pass) => (json === null ? nullsFor(type) : read(json, pass)) }
  }

  #column(rules: Rules, path: ColumnPath): Column {
    const outline = this.#outlines.of(rules)
    const { others, items = anything, format = '' } = outline
    const [type = '', identity] = [soleTypeOf(outline), identityOf(outline)]
    const special = connectColumn(outline, type, path)
    if (special !== undefined) return special
    if (type === 'string' && format === 'date-time') return timeOf(path)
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

const longLeaf: Leaf = ['long', 'an integer of 64 bits', longOf]
const wellFormed = ifString((one) => (one.isWellFormed() ? one : undefined))
const stringLeaf: Leaf = ['string', 'a string of Unicode', wellFormed]

/** By the type, or by the type and the format. */
const leaves: ReadonlyMap<string, Leaf> = new Map<string, Leaf>([
  ['boolean', ['boolean', 'true or false', (one) => (typeof one === 'boolean' ? one : undefined)]],
  ['integer', longLeaf],
  ['number', ['double', 'a number', doubleOf]],
  ['string', stringLeaf],
  ['string date', ['date', 'a date, as 2026-01-31', ifString(daysOf)]],
])

function leafOf([type, expected, read]: Leaf, path: ColumnPath): Column {
  return {
    type: path.column(type),
    read: (value, pass) => read(value, pass) ?? path.refuse(`the value must be ${expected}`),
  }
}

function timeOf(path: ColumnPath): Column {
  const [zoned, local] = [ifString(microsOf), ifString(localMicrosOf)]
  if (path.isSecond)
    return leafOf(['timestamp', 'a time without a zone, as the others', local], path)
  const { type, read } = leafOf(['timestamptz', 'a time, as 2026-01-31T14:05:09Z', zoned], path)
  const other: Column['read'] = (value, pass) =>
    local(value, pass) === undefined ? read(value, pass) : path.misfit()
  return { type, read: (value, pass) => zoned(value, pass) ?? other(value, pass) }
}

function connectColumn({ connect }: Outline, type: string, path: ColumnPath): Column | undefined {
  const converted = <Plain>(as: ConnectType<Plain> | undefined, second: Leaf) => {
    if (as === undefined) return undefined
    const plain = leafOf(second, path)
    if (path.isSecond) return plain
    const read: Column['read'] = (value, pass) =>
      as.convert(plain.read(value, pass) as Plain) ?? path.misfit()
    return { type: as.type, read }
  }
  if (connect === undefined) return undefined
  if (connect.name === variableDecimalName) {
    return converted(decimalType(), ['string', 'a scale and a value', variableDigitsOf])
  }
  if (connect.name === decimalName) {
    const scale = Number(connect.scale)
    const precision = Math.min(Number(connect.precision ?? precisionMax), precisionMax)
    const isExact = [scale, precision].every(Number.isInteger) && scale >= 0
    const as = isExact && precision >= Math.max(scale, 1) ? decimalType(precision, scale) : null
    const read: Column['read'] = (value, pass) => digitsOf(value, scale, pass)
    return converted(as ?? decimalType(), ['string', 'a decimal', read])
  }
  if (type === 'integer') return converted(integerTypes.get(connect.name), longLeaf)
  return type === 'string' ? converted(textTypes.get(connect.name), stringLeaf) : undefined
}

/** Connect writes a decimal as a number, or by default as its bytes in base64. */
function digitsOf(value: unknown, scale: unknown, pass: Pass): string | undefined {
  if (typeof value === 'string') {
    const bytes = Buffer.from(value, 'base64')
    const isWhole = Number.isInteger(scale) && bytes.toString('base64') === value
    return isWhole ? decimalText(bytes, scale as number) : undefined
  }
  pass.needsDigits = true
  if (typeof value === 'number') return String(value)
  return JSON.isRawJSON(value) ? value.rawJSON : undefined
}

function variableDigitsOf(struct: unknown, pass: Pass): string | undefined {
  const { scale, value } = struct as { scale?: unknown; value?: unknown }
  return digitsOf(value, scale, pass)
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

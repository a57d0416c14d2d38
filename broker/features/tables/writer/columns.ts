// Fits a schema's rows into the columns of a table: finds each field's column, and adds, widens
// and renames columns. No column is ever removed, and no id is used twice. A field whose column
// cannot hold it gets another column, so no change of a schema stops a table. Pure.

import {
  columnsMax,
  type Primitive,
  type RowField,
  type RowType,
  type StructType,
  widerOf,
} from '@samsa/proto/schema/rows'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import type { ColumnType, Field } from '../iceberg/metadata.ts'
import { rowCellsMax } from '../limits.ts'
import { isOwnType, reservedNames } from './layout.ts'

/** What a column was made from. Without one, that is a field of the column's own name. */
export interface Origin {
  /** The last is the current one. */
  names: string[]
  numbers: string[]
  /** Of the schema that gave the current name. */
  order: number
}

export interface Columns {
  fields: Field[]
  lastId: number
  /** By the column's id. */
  origins: Record<number, Origin>
}

export interface Fitted {
  readonly columns: Columns
  /** Returns a value for each field of the table, and adds those within them to `cost`. */
  readonly project: (values: readonly unknown[], cost: Cost) => unknown[]
}

export interface Cost {
  cells: number
}

type Convert = (value: never, cost: Cost) => unknown

export function fit(before: Columns, type: StructType, order: number): Fitted {
  const columns = structuredClone(before)
  const project = new Fitting(columns, order).struct(type, columns.fields, isOwnType(type))
  const count = leafCount({ type: 'struct', fields: columns.fields })
  if (count > columnsMax) {
    throw new SchemaError(`its schema would give the table more than ${columnsMax} columns`)
  }
  return { columns, project }
}

function leafCount(type: ColumnType): number {
  if (typeof type === 'string') return 1
  if (type.type === 'list') return leafCount(type.element)
  if (type.type === 'map') return 1 + leafCount(type.value)
  return type.fields.reduce((sum, field) => sum + leafCount(field.type), 0)
}

/** Within structs, each field finds a column of its own. */
function holds(column: ColumnType, type: RowType): boolean {
  if (typeof column === 'string' || typeof type === 'string') {
    const arePrimitive = typeof column === 'string' && typeof type === 'string'
    return arePrimitive && widerOf(primitiveOf(column), type) !== undefined
  }
  if (column.type === 'list') return type.type === 'list' && holds(column.element, type.element)
  if (column.type === 'struct') return type.type === 'struct'
  return type.type === 'map' && column.key === type.key && holds(column.value, type.value)
}

/** Catalogs write `decimal(9, 2)`. */
const primitiveOf = (column: string) => column.replace(' ', '') as Primitive

function charge(cost: Cost, cells: number): void {
  cost.cells += cells
  if (cost.cells > rowCellsMax) throw new SchemaError(`it has more than ${rowCellsMax} values`)
}

const valueOf = (convert: Convert | null, value: unknown, cost: Cost) =>
  convert === null || value === null ? value : convert(value as never, cost)

class Fitting {
  readonly #columns: Columns
  readonly #order: number

  constructor(columns: Columns, order: number) {
    this.#columns = columns
    this.#order = order
  }

  struct({ fields }: StructType, columns: Field[], isOwn = false): Fitted['project'] {
    const isRoot = columns === this.#columns.fields
    const taken = isRoot && !isOwn ? reservedNames : []
    const free = new Set(columns.filter(({ name }) => !taken.includes(name)))
    const found = new Map<RowField, Field>()
    for (const matches of [this.#hasNumber, this.#hasName, this.#hadName]) {
      for (const field of fields.filter((one) => !found.has(one))) {
        const fits = (one: Field) =>
          matches(this.#originOf(one), field) && holds(one.type, field.type)
        const column = free.values().find(fits)
        if (column !== undefined && free.delete(column)) found.set(field, column)
      }
    }
    const slots = fields.map((field) => {
      const column = found.get(field) ?? this.#add(field, columns, taken)
      this.#follow(column, field, columns, taken)
      const [type, convert] = this.#convert(field.type, column.type)
      column.type = type
      return { at: columns.indexOf(column), convert }
    })
    const nulls = columns.map((): unknown => null)
    return (values, cost) => {
      charge(cost, nulls.length)
      const row = nulls.slice()
      let index = 0
      for (const { at, convert } of slots) row[at] = valueOf(convert, values[index++], cost)
      return row
    }
  }

  #originOf({ id, name }: Field): Origin {
    return this.#columns.origins[id] ?? { names: [name], numbers: [], order: 0 }
  }

  readonly #hasNumber = ({ numbers }: Origin, { number = '' }: RowField) => numbers.includes(number)

  readonly #hasName = ({ names }: Origin, { name }: RowField) => names.at(-1) === name

  /** A later schema that uses a former name means another field. */
  readonly #hadName = ({ names, order }: Origin, { name, aliases = [] }: RowField) =>
    aliases.some((alias) => names.includes(alias)) || (this.#order < order && names.includes(name))

  #add(field: RowField, columns: Field[], taken: readonly string[]): Field {
    const isChange = columns.some(
      (one) => !taken.includes(one.name) && this.#hasName(this.#originOf(one), field),
    )
    const kind = typeof field.type === 'string' ? field.type.replace(/\(.*/, '') : field.type.type
    const name = freeName(isChange ? `${field.name}_${kind}` : field.name, columns, taken)
    const id = ++this.#columns.lastId
    const column = { id, name, required: false, type: this.#newType(field.type) }
    const names = [...(field.aliases ?? []), field.name]
    if (name !== field.name || names.length > 1 || field.number !== undefined) {
      this.#columns.origins[id] = { names, numbers: [], order: this.#order }
    }
    columns.push(column)
    return column
  }

  /** A struct gets its fields from `struct`. */
  #newType(type: RowType): ColumnType {
    if (typeof type === 'string') return type
    if (type.type === 'struct') return { type: 'struct', fields: [] }
    const id = ++this.#columns.lastId
    if (type.type === 'list') {
      const element = this.#newType(type.element)
      return { type: 'list', 'element-id': id, element, 'element-required': false }
    }
    const ids = { 'key-id': id, 'value-id': ++this.#columns.lastId }
    const value = this.#newType(type.value)
    return { type: 'map', ...ids, key: type.key, value, 'value-required': false }
  }

  /** Only a later schema renames, so the order in which brokers meet schemas does not matter. */
  #follow(column: Field, field: RowField, columns: readonly Field[], taken: readonly string[]) {
    const origin = this.#originOf(column)
    const isNewNumber = field.number !== undefined && !origin.numbers.includes(field.number)
    if (isNewNumber) origin.numbers.push(field.number)
    // Several numbers are of several messages, which share the column by its name.
    const isRenamed =
      origin.names.at(-1) !== field.name && this.#order > origin.order && origin.numbers.length <= 1
    if (isRenamed) {
      origin.names.push(field.name)
      origin.order = this.#order
      const others = columns.filter((one) => one !== column)
      column.name = freeName(field.name, others, taken)
    }
    if (isNewNumber || isRenamed) this.#columns.origins[column.id] = origin
  }

  /** The column's type from now on, and what converts values; null if they stay as they are. */
  #convert(type: RowType, column: ColumnType): [ColumnType, Convert | null] {
    if (typeof type === 'string' && typeof column === 'string') {
      const wider = widerOf(primitiveOf(column), type) ?? type
      const convert = type === 'int' && wider === 'long' ? (value: number) => BigInt(value) : null
      return [wider === primitiveOf(column) ? column : wider, convert]
    }
    if (typeof type === 'string' || typeof column === 'string') throw new TypeError('no match')
    if (type.type === 'struct' && column.type === 'struct') {
      const project = this.struct(type, column.fields)
      const names = column.fields.map(({ name }) => name)
      return [column, (values: unknown[], cost) => objectOf(names, project(values, cost))]
    }
    if (type.type === 'list' && column.type === 'list') {
      const [element, convert] = this.#convert(type.element, column.element)
      const list: Convert = (items: unknown[], cost) => {
        charge(cost, items.length)
        return convert === null ? items : items.map((item) => valueOf(convert, item, cost))
      }
      return [{ ...column, element }, list]
    }
    if (type.type !== 'map' || column.type !== 'map') throw new TypeError('no match')
    const [value, convert] = this.#convert(type.value, column.value)
    const map: Convert = (pairs: unknown[][], cost) => {
      charge(cost, 3 * pairs.length)
      return pairs.map(([key, item]) => ({ key, value: valueOf(convert, item, cost) }))
    }
    return [{ ...column, value }, map]
  }
}

function objectOf(names: readonly string[], values: readonly unknown[]): object {
  const object: Record<string, unknown> = {}
  let at = 0
  for (const name of names) object[name] = values[at++]
  return object
}

/** Engines ignore case, and Iceberg takes a dot for the path to a nested column. */
function freeName(desired: string, columns: readonly Field[], reserved: readonly string[]): string {
  const others = [...columns.map(({ name }) => name), ...reserved, '__proto__']
  const taken = new Set(others.map((name) => name.toLowerCase()))
  const stem = desired.toWellFormed().replaceAll('.', '_') || '_'
  for (let count = 1; ; count++) {
    const name = count === 1 ? stem : `${stem}_${count}`
    if (!taken.has(name.toLowerCase())) return name
  }
}

// What the formats share to read records as rows. Each compiles a type once, into a tree of readers
// that has the shape of the row. Pure.

import { isUtf8 } from 'node:buffer'
import { rowValuesMax } from './limits.ts'
import { columnsMax, type Primitive, type RowField, type StructType } from './rows.ts'
import { SchemaError } from './schema-error.ts'

/** What the paths of one row's type share. */
interface Shape {
  columnCount: number
  /** The paths that have their second type. */
  readonly seconds: readonly string[]
  /** Those at which the record that is being read has a value that needs it. */
  readonly misfits: Set<string>
}

const newShape = (seconds: readonly string[]): Shape => ({
  columnCount: 0,
  seconds,
  misfits: new Set(),
})

/** The position of a type within the row that is being compiled. */
export class ColumnPath {
  /** For messages, as in `items[].price`. */
  readonly text: string
  readonly depth: number
  readonly #outerTypes: readonly unknown[]
  readonly #shape: Shape

  constructor(text = '', outerTypes: readonly unknown[] = [], shape = newShape([])) {
    this.text = text
    this.depth = outerTypes.length
    this.#outerTypes = outerTypes
    this.#shape = shape
  }

  /** One level down, within `outerType`. Without a name it is an element, or a map's entry. */
  below(outerType: unknown, name?: string): ColumnPath {
    const step = name === undefined ? '[]' : this.text && name ? `.${name}` : name
    return new ColumnPath(this.text + step, [...this.#outerTypes, outerType], this.#shape)
  }

  /** The only field of a row whose record has no fields of its own. */
  ofValue(): ColumnPath {
    return new ColumnPath(valueName, [], this.#shape)
  }

  /** Whether the column is to have its second type, which holds what the usual one cannot. */
  get isSecond(): boolean {
    return this.#shape.seconds.includes(this.text)
  }

  /** Stands for a value that needs the second type. The record is then read again. */
  misfit(): null {
    this.#shape.misfits.add(this.text)
    return null
  }

  isWithin(type: unknown): boolean {
    return this.#outerTypes.includes(type)
  }

  /** Counts a column. That also ends the compiling of types that multiply at each level. */
  column<Type extends Primitive>(type: Type): Type {
    if (++this.#shape.columnCount <= columnsMax) return type
    throw new SchemaError(`it has more than ${columnsMax} columns, which is too many for a table`)
  }

  refuse(problem: string): never {
    throw new SchemaError(this.text === '' ? problem : `${this.text}: ${problem}`)
  }

  int64(value: bigint): bigint {
    return BigInt.asIntN(64, value) === value ? value : this.refuse('the value is out of range')
  }
}

const variantsMax = 64

/**
 * The readers of one type. A value that its usual column would change, such as a time without a
 * zone, gives the row another type for that field, and so gets a column of its own.
 */
export class Variants<Reader extends object> {
  readonly #compile: (root: ColumnPath) => Reader
  readonly #usual = compiledOnce(() => this.#variant([]))
  readonly #others = new Map<string, { reader: Reader; shape: Shape }>()

  constructor(compile: (root: ColumnPath) => Reader) {
    this.#compile = compile
  }

  read<Result>(readWith: (reader: Reader) => Result): Result {
    const { reader, shape } = this.#usual(null)
    if (shape.misfits.size > 0) shape.misfits.clear()
    const result = readWith(reader)
    if (shape.misfits.size === 0) return result
    const seconds = [...shape.misfits].sort()
    const key = JSON.stringify(seconds)
    if (this.#others.size >= variantsMax && !this.#others.has(key)) this.#others.clear()
    const other = this.#others.get(key) ?? this.#variant(seconds)
    this.#others.set(key, other)
    return readWith(other.reader)
  }

  #variant(seconds: readonly string[]) {
    const shape = newShape(seconds)
    return { reader: this.#compile(new ColumnPath('', [], shape)), shape }
  }
}

const valueName = 'value'

export function valueStruct(type: RowField['type']): StructType {
  return { type: 'struct', fields: [{ name: valueName, type }] }
}

/** Parquet has no empty groups, so a type without fields gets this one, which is always true. */
export function placeholderField(path: ColumnPath): RowField {
  return { name: 'is_set', type: path.column('boolean') }
}

export function unusedName(name: string, taken: { has(name: string): boolean }): string {
  let unused = name
  while (taken.has(unused)) unused += '_'
  return unused
}

/** Counts the values of one record. */
export class ValueBudget {
  readonly #valuesMax: number
  #count = 0

  constructor(valuesMax = rowValuesMax) {
    this.#valuesMax = valuesMax
  }

  spend(count: number): void {
    this.#count += count
    if (this.#count > this.#valuesMax) {
      throw new SchemaError(`it has more than ${this.#valuesMax} values`)
    }
  }
}

export const notUtf8 = 'the string is not UTF-8'

/** Undefined unless the bytes are UTF-8. Decoding marks what is not, so few need the check. */
export function utf8Of(bytes: Buffer, start: number, end: number): string | undefined {
  const text = bytes.toString('utf8', start, end)
  return !text.includes('\ufffd') || isUtf8(bytes.subarray(start, end)) ? text : undefined
}

/** Also keeps a refusal, which would otherwise cost each record a compilation. */
export function compiledOnce<Key, Compiled extends object>(
  compile: (key: Key) => Compiled,
): (key: Key) => Compiled {
  const outcomes = new Map<Key, Compiled | SchemaError>()
  return (key) => {
    let outcome = outcomes.get(key)
    if (outcome === undefined) {
      try {
        outcome = compile(key)
      } catch (error) {
        if (!(error instanceof SchemaError)) throw error
        outcome = error
      }
      outcomes.set(key, outcome)
    }
    if (outcome instanceof SchemaError) throw outcome
    return outcome
  }
}

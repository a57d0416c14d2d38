// A record as a row of a table, whatever its format. The types have the names and the limits of
// Iceberg's format 2. Pure.

/**
 * The values of `int`, `float`, `double` and `date` (days) are numbers. Those of `long`, of times
 * (microseconds) and of decimals (unscaled) are bigints, and those of `binary` are Buffers.
 */
export type Primitive =
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | 'string'
  | 'binary'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'timestamptz'
  | `decimal(${number},${number})`

export interface RowField {
  readonly name: string
  readonly type: RowType
  /** Avro's earlier names of the field. */
  readonly aliases?: readonly string[]
  /** What identifies a field of Protobuf: its message and number, as in `shop.Order#3`. */
  readonly number?: string
}

/** It has at least one field. Its value is an array with a value for each field. */
export interface StructType {
  readonly type: 'struct'
  readonly fields: readonly RowField[]
}

/** The value of a list is an array, and that of a map an array of pairs. Only keys are never null. */
export type RowType =
  | Primitive
  | StructType
  | { readonly type: 'list'; readonly element: RowType }
  | { readonly type: 'map'; readonly key: Primitive; readonly value: RowType }

export interface Row {
  /** A schema returns the same object for rows of the same type. */
  readonly type: StructType
  readonly values: readonly unknown[]
}

/** Primitive columns of a table, also within structs, lists and maps. */
export const columnsMax = 1000

/** The precision and the scale; undefined for another type. */
export function digitsOf(type: string): [precision: number, scale: number] | undefined {
  const [, precision, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(type) ?? []
  return precision === undefined ? undefined : [Number(precision), Number(scale)]
}

/** The type that holds the values of both; undefined if a column cannot change like that. */
export function widerOf(one: Primitive, other: Primitive): Primitive | undefined {
  if (one === other) return one
  const pair = [one, other].sort().join()
  if (pair === 'int,long') return 'long'
  if (pair === 'double,float') return 'double'
  const [left, right] = [digitsOf(one), digitsOf(other)]
  if (left === undefined || left[1] !== right?.[1]) return undefined
  return left[0] >= right[0] ? one : other
}

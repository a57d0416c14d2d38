// Parquet files with the columns of an Iceberg schema, written and read by hyparquet. A row is an
// array with a value for each field. Within it, structs are objects by the names of their columns,
// and maps are arrays of pairs; primitives are those of proto/schema/rows.ts.

import { lazyModule } from '@samsa/proto/record/compression/lazy-module'
import { digitsOf } from '@samsa/proto/schema/rows'
import { parquetMetadata, parquetReadObjects, type SchemaElement } from 'hyparquet'
import { ByteWriter, ParquetWriter } from 'hyparquet-writer'
import { unconvertDecimal, unconvertMinMax } from 'hyparquet-writer/src/unconvert.js'
import type { ColumnStats } from './manifests.ts'
import type { ColumnType, Field } from './metadata.ts'

/** The first columns outside of lists and maps get counts and bounds in the manifest. */
const statsColumnsMax = 50
/** A longer bound could not be shortened, and is left out. */
const boundBytesMax = 32

const snappy = lazyModule('snappy')
const compressors = { SNAPPY: (bytes: Uint8Array) => snappy().compressSync(bytes) }

type Physical = Omit<SchemaElement, 'name'>

const micros = (type: 'TIME' | 'TIMESTAMP', isAdjustedToUTC: boolean): Physical => ({
  type: 'INT64',
  logical_type: { type, isAdjustedToUTC, unit: 'MICROS' },
})

const physicals: Readonly<Record<string, Physical>> = {
  boolean: { type: 'BOOLEAN' },
  int: { type: 'INT32' },
  long: { type: 'INT64' },
  float: { type: 'FLOAT' },
  double: { type: 'DOUBLE' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } },
  binary: { type: 'BYTE_ARRAY' },
  date: { type: 'INT32', converted_type: 'DATE', logical_type: { type: 'DATE' } },
  time: micros('TIME', false),
  timestamp: micros('TIMESTAMP', false),
  timestamptz: micros('TIMESTAMP', true),
}

function physicalOf(type: string): Physical | undefined {
  const [precision, scale = 0] = digitsOf(type) ?? []
  if (precision === undefined) return physicals[type]
  const logical_type = { type: 'DECIMAL', precision, scale } as const
  const decimal = { converted_type: 'DECIMAL', logical_type, precision, scale } as const
  if (precision <= 18) return { ...decimal, type: precision <= 9 ? 'INT32' : 'INT64' }
  const type_length = Math.ceil((precision * Math.log2(10) + 1) / 8)
  return { ...decimal, type: 'FIXED_LEN_BYTE_ARRAY', type_length }
}

interface Leaf {
  readonly element: SchemaElement
  readonly isRepeated: boolean
}

/** Appends a column and its parts, in the order of Parquet's schema. */
function addElements({ id, name, required, type }: Field, isRepeated: boolean, all: Leaf[]): void {
  const own = { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL' } as const
  const add = (element: SchemaElement) => all.push({ element, isRepeated })
  if (typeof type === 'string') return void add({ ...own, ...physicalOf(type) })
  if (type.type === 'struct') {
    const fields = type.fields.filter(isWritable)
    add({ ...own, num_children: fields.length })
    for (const field of fields) addElements(field, isRepeated, all)
    return
  }
  const [kind, group] =
    type.type === 'list' ? (['LIST', 'list'] as const) : (['MAP', 'key_value'] as const)
  const parts = partsOf(type)
  add({ ...own, num_children: 1, converted_type: kind, logical_type: { type: kind } })
  add({ name: group, repetition_type: 'REPEATED', num_children: parts.length })
  for (const part of parts) addElements(part, true, all)
}

function partsOf(type: Exclude<ColumnType, string>): readonly Field[] {
  if (type.type === 'struct') return type.fields
  if (type.type === 'list') {
    const { 'element-id': id, 'element-required': required, element } = type
    return [{ id, name: 'element', required, type: element }]
  }
  return [
    { id: type['key-id'], name: 'key', required: true, type: type.key },
    { id: type['value-id'], name: 'value', required: type['value-required'], type: type.value },
  ]
}

/** Another engine may have added a column of another type. Readers take it as null. */
function isWritable({ type }: Field): boolean {
  if (typeof type === 'string') return physicalOf(type) !== undefined
  return type.type === 'struct' ? type.fields.some(isWritable) : partsOf(type).every(isWritable)
}

function hasFloats({ type }: Field): boolean {
  return typeof type === 'string'
    ? ['float', 'double'].includes(type)
    : partsOf(type).some(hasFloats)
}

function hasMinusZero(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0)
  return !ArrayBuffer.isView(value) && Object.values(value).some(hasMinusZero)
}

export class ParquetFile {
  rowCount = 0
  readonly #fields: readonly Field[]
  readonly #leaves: Leaf[]
  readonly #bytes = new ByteWriter()
  readonly #writer: ParquetWriter
  /** The values that wait, by field. Rows would outlive the young generation of the heap. */
  #columns: unknown[][]

  constructor(fields: readonly Field[]) {
    const [all, writable]: [Leaf[], Field[]] = [[], fields.filter(isWritable)]
    for (const field of writable) addElements(field, false, all)
    const root = { name: 'table', num_children: writable.length }
    const schema = [root, ...all.map(({ element }) => element)]
    this.#fields = fields
    this.#columns = fields.map(() => [])
    this.#leaves = all.filter(({ element }) => element.type !== undefined)
    this.#writer = new ParquetWriter({ writer: this.#bytes, schema, compressors })
  }

  /** Without the rows that wait for `flush`. */
  get sizeBytes(): number {
    return this.#bytes.offset
  }

  add(row: readonly unknown[]): void {
    let at = 0
    for (const column of this.#columns) column.push(row[at++])
    this.rowCount++
  }

  /** Makes a row group of the rows that wait. */
  flush(): void {
    const columns = this.#columns
    const rowGroupSize = columns[0]?.length ?? 0
    if (rowGroupSize === 0) return
    this.#columns = columns.map(() => [])
    const columnData = this.#fields.flatMap((field, at) => {
      if (!isWritable(field)) return []
      const values = columns[at] ?? []
      // Spark's vectorized reader lacks the library's default encoding of booleans, and the
      // library's dictionaries take -0 for 0.
      const isPlain = field.type === 'boolean' || (hasFloats(field) && values.some(hasMinusZero))
      const encoding = isPlain ? { encoding: 'PLAIN' as const } : {}
      const data = field.type === 'string' ? withoutDistinctStrings(values) : values
      return { name: field.name, data, ...encoding }
    })
    // It returns a promise only for a writer that flushes to a file.
    void this.#writer.write({ columnData, rowGroupSize })
  }

  finish(): { bytes: Buffer; stats: ColumnStats } {
    this.flush()
    const stats = this.#stats()
    this.#removeBoundsBesideNaN()
    void this.#writer.finish()
    return { bytes: Buffer.from(this.#bytes.buffer, 0, this.#bytes.offset), stats }
  }

  /** Bounds leave NaN out, so Arrow would skip a row group in which a filter looks for it. */
  #removeBoundsBesideNaN(): void {
    for (const { meta_data } of this.#writer.row_groups.flatMap(({ columns }) => columns)) {
      const { min_value: _, max_value: __, ...counts } = (meta_data?.statistics ?? {}) as GroupStats
      if (meta_data && counts.nan_count) meta_data.statistics = counts
    }
  }

  #stats(): ColumnStats {
    const stats: ColumnStats = {
      value_counts: [],
      null_value_counts: [],
      nan_value_counts: [],
      lower_bounds: [],
      upper_bounds: [],
    }
    for (const [at, { element, isRepeated }] of this.#leaves.entries()) {
      if (isRepeated || stats.value_counts.length === statsColumnsMax) continue
      const key = element.field_id ?? 0
      const groups = this.#writer.row_groups.map(
        ({ columns }) => (columns[at]?.meta_data?.statistics ?? {}) as GroupStats,
      )
      const sum = (name: 'null_count' | 'nan_count') =>
        groups.reduce((total, group) => total + (group[name] ?? 0n), 0n)
      stats.value_counts.push({ key, value: BigInt(this.rowCount) })
      stats.null_value_counts.push({ key, value: sum('null_count') })
      if (element.type === 'FLOAT' || element.type === 'DOUBLE') {
        stats.nan_value_counts.push({ key, value: sum('nan_count') })
      }
      const [lower, upper] = [boundOf(groups, element, false), boundOf(groups, element, true)]
      if (lower === null || upper === null) continue
      stats.lower_bounds.push({ key, value: lower })
      stats.upper_bounds.push({ key, value: upper })
    }
    return stats
  }
}

/**
 * The library gives each string outside of a dictionary an ArrayBuffer of its own, while Buffers
 * share a pool. With a column of ids, that is a fifth of a row's processor time.
 */
function withoutDistinctStrings(values: unknown[]): unknown[] {
  const sample = values.slice(0, 200)
  if (new Set(sample).size < sample.length) return values
  return values.map((value) => (typeof value === 'string' ? Buffer.from(value) : value))
}

type Bound = number | bigint | boolean | string | Uint8Array

interface GroupStats {
  readonly min_value?: Bound
  readonly max_value?: Bound
  readonly null_count?: bigint
  readonly nan_count?: bigint
}

function compareBounds(a: Bound, b: Bound): number {
  if (a instanceof Uint8Array) return Buffer.compare(a, b as Uint8Array)
  const [left, right] = [a as number, b as number]
  return Number(left > right) - Number(left < right)
}

/** Iceberg encodes a bound as Parquet does, except that a decimal is always big-endian. */
function boundOf(groups: readonly GroupStats[], element: SchemaElement, isMax: boolean) {
  const bounds = groups
    .flatMap((group) => [(isMax ? group.max_value : group.min_value) ?? []].flat())
    .map((value) => (typeof value === 'string' ? Buffer.from(value) : value))
    .sort(compareBounds)
  const bound = bounds.at(isMax ? -1 : 0)
  if (bound === undefined) return null
  if (element.converted_type === 'DECIMAL') {
    const bytes = unconvertDecimal({ name: '', type: 'BYTE_ARRAY' }, bound as bigint)
    return bound === 0n ? Buffer.of(0) : Buffer.from(bytes as Uint8Array)
  }
  const bytes = unconvertMinMax(bound, element, isMax)
  return bytes === undefined || bytes.length > boundBytesMax ? null : Buffer.from(bytes)
}

export interface RowGroup {
  readonly rows: unknown[][]
  readonly sizeBytes: number
  readonly cells: number
}

/** Reads a file of `ParquetFile`, whose columns may have been renamed or widened since. */
export async function* readParquet(bytes: Buffer, fields: readonly Field[]) {
  const file = new Uint8Array(bytes).buffer
  const metadata = parquetMetadata(file)
  // With its annotations, the reader would round decimals and times, and make objects of maps.
  for (const element of metadata.schema) {
    delete element.converted_type
    delete element.logical_type
    element.name = element.field_id === undefined ? 'items' : `id${element.field_id}`
  }
  const paths = leafPaths(metadata.schema)
  let rowStart = 0
  for (const { columns } of metadata.row_groups) {
    for (const [at, { meta_data }] of columns.entries()) {
      if (meta_data) meta_data.path_in_schema = paths[at] ?? []
    }
  }
  for (const { num_rows, columns, total_byte_size } of metadata.row_groups) {
    const range = { rowStart, rowEnd: rowStart + Number(num_rows) }
    const stored = await parquetReadObjects({ file, metadata, ...range, utf8: false })
    const rows = stored.map((row) => fields.map(({ id, type }) => restored(type, row[`id${id}`])))
    const values = columns.reduce((sum, one) => sum + Number(one.meta_data?.num_values), 0)
    const cells = Math.max(values, rows.length * fields.length)
    yield { rows, sizeBytes: Number(total_byte_size), cells } satisfies RowGroup
    rowStart = range.rowEnd
  }
}

function leafPaths(schema: readonly SchemaElement[]): string[][] {
  let next = 1
  const below = (parent: SchemaElement | undefined): string[][] =>
    Array.from({ length: parent?.num_children ?? 0 }).flatMap(() => {
      const child = schema[next++]
      const paths = child?.num_children ? below(child) : [[]]
      return paths.map((path) => [child?.name ?? '', ...path])
    })
  return below(schema[0])
}

function restored(type: ColumnType, value: unknown): unknown {
  if (value === null || value === undefined) return null
  if (typeof type === 'string') {
    if (type !== 'long' && !type.startsWith('decimal')) return value
    if (!(value instanceof Uint8Array)) return BigInt(value as number | bigint)
    return BigInt.asIntN(8 * value.length, BigInt(`0x${Buffer.from(value).toString('hex')}`))
  }
  type Stored = Record<string, unknown>
  const parts = partsOf(type)
  const valuesOf = (one: Stored) => parts.map((part) => restored(part.type, one[`id${part.id}`]))
  if (type.type === 'struct') {
    const values = valuesOf(value as Stored)
    return Object.fromEntries(parts.map(({ name }, at) => [name, values[at]]))
  }
  const items = ((value as Stored)['items'] as Stored[]).map(valuesOf)
  return type.type === 'list' ? items.map(([element]) => element) : items
}

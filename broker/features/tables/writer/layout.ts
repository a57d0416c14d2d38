// The columns that every table has, and the properties in which it keeps its state. Readers and
// later releases rely on these names. Pure.

import type { DecodedRecord } from '@samsa/proto/record/records'
import type { RowField, StructType } from '@samsa/proto/schema/rows'
import type { Field, Metadata, NewTable, PartitionSpec } from '../iceberg/metadata.ts'
import type { Position } from '../types.ts'

const dayMs = 86_400_000
/** The years 1 to 9999, beyond which readers fail. */
const [earliestMs, latestMs] = [-62_135_596_800_000, 253_402_300_799_999]

const header: Field[] = [
  { id: 8, name: 'key', required: false, type: 'string' },
  { id: 9, name: 'value', required: false, type: 'binary' },
]

const recordFields: readonly Field[] = [
  { id: 1, name: 'record_partition', required: true, type: 'int' },
  { id: 2, name: 'record_offset', required: true, type: 'long' },
  { id: 3, name: 'record_time', required: true, type: 'timestamptz' },
  { id: 4, name: 'record_key', required: false, type: 'binary' },
  { id: 5, name: 'record_is_tombstone', required: true, type: 'boolean' },
  {
    id: 6,
    name: 'record_headers',
    required: false,
    type: {
      type: 'list',
      'element-id': 7,
      element: { type: 'struct', fields: header },
      'element-required': false,
    },
  },
]

const bytesField = { name: 'record_bytes', type: 'binary' } as const

/** For values that no schema decodes. Their columns are added when they are first needed. */
export const ownTypes = {
  tombstone: { type: 'struct', fields: [] },
  text: { type: 'struct', fields: [{ name: 'record_value', type: 'string' }] },
  bytes: { type: 'struct', fields: [bytesField] },
  error: { type: 'struct', fields: [{ name: 'record_error', type: 'string' }, bytesField] },
} as const satisfies Record<string, StructType>

const ownFields = new Set(Object.values<StructType>(ownTypes).flatMap(({ fields }) => fields))

export const isOwnType = ({ fields }: StructType) => fields.some((one) => ownFields.has(one))

/**
 * Fields that precede those of a value. Their dots become `_` in the columns' names, and keep them
 * apart from a schema's field that already has such a column.
 */
export const leadingFields = {
  type: { name: 'record.type', type: 'string' },
  keyText: { name: 'record.key.text', type: 'string' },
  keyFields: (type: StructType): RowField => ({ name: 'record.key.fields', type }),
} as const

/** A schema's field of such a name gets a suffix. Those with a leading `_` are Iceberg's own. */
export const reservedNames: readonly string[] = [
  ...recordFields.map(({ name }) => name),
  ...[...ownFields].map(({ name }) => name),
  'record_day',
  '_file',
  '_pos',
  '_deleted',
  '_spec_id',
  '_partition',
]

export const properties = {
  /** The id of the table's record in the cluster's metadata. */
  id: 'samsa.table.id',
  /** `Columns.origins`. */
  origins: 'samsa.column.origins',
  /** No commit may add a file that was named before this time, as the sweep may delete it. */
  sweptBefore: 'samsa.swept.before.ms',
  skippedOffsets: 'samsa.skipped.offsets',
  errorRows: 'samsa.error.rows',
  /** See errors.ts. */
  pendingErrors: 'samsa.errors.pending',
  lastErrors: 'samsa.errors.last',
} as const

export function propertyOf<Value>(metadata: Metadata, name: string, absent: Value): Value {
  const text = metadata.properties?.[name]
  return text === undefined ? absent : (JSON.parse(text) as Value)
}

export function newTable(id: string, location: string): NewTable {
  const day = { 'source-id': 3, 'field-id': 1000, name: 'record_day', transform: 'day' }
  return {
    location,
    schema: { type: 'struct', 'schema-id': 0, fields: recordFields },
    'partition-spec': { 'spec-id': 0, fields: [day] },
    properties: { [properties.id]: id },
  }
}

/** Another engine may have added others. Ours stays valid. */
export function daySpecOf(metadata: Metadata): PartitionSpec {
  const spec = metadata['partition-specs'].find((one) => one['spec-id'] === 0)
  if (spec?.fields.length === 1 && spec.fields[0]?.transform === 'day') return spec
  throw new Error('another program has removed the partitioning of the table by day')
}

/** Returns a function that puts a record's own values into a row, and returns its day. */
export function recordColumns(fields: readonly Field[]) {
  const [index = 0, offset = 0, time = 0, key = 0, tombstone = 0, headers = 0] = recordFields.map(
    ({ name }) => {
      const at = fields.findIndex((field) => field.name === name)
      if (at < 0) throw new Error(`another program has removed or renamed the column ${name}`)
      return at
    },
  )
  return (row: unknown[], partition: number, record: DecodedRecord): number => {
    const timeMs = Math.min(Math.max(Number(record.timestampMs), earliestMs), latestMs)
    row[index] = partition
    row[offset] = BigInt(record.offset)
    row[time] = BigInt(timeMs) * 1000n
    row[key] = record.key
    row[tombstone] = record.value === null
    row[headers] = record.headers
    return Math.floor(timeMs / dayMs)
  }
}

export const dayOf = (timeMs: number) => Math.floor(timeMs / dayMs)

/** Which log the positions are in: a topic, in the cluster after that many restores. */
export interface Source {
  readonly originId: string
  readonly generation: number
}

export const positionsKey = ({ originId, generation }: Source) =>
  `samsa.positions.${originId}.${generation}`

/**
 * By partition. A restored cluster begins with those of its origin, but leaves them as they are,
 * because the origin may still write to the same table of an outside catalog.
 */
export function positionsOf(metadata: Metadata, source: Source): (Position | null)[] {
  if (source.generation < 0) return []
  const own = propertyOf<(Position | null)[] | null>(metadata, positionsKey(source), null)
  return own ?? positionsOf(metadata, { ...source, generation: source.generation - 1 })
}

// An Iceberg table's metadata file, and the updates of it that a REST catalog takes
// (https://iceberg.apache.org/spec, format 2). Names are the specification's. Pure.

import { parseExactly } from '@samsa/proto/schema/exact-json'
import { assertNever } from '../../../runtime/assert.ts'

export interface Field {
  id: number
  name: string
  required: boolean
  type: ColumnType
}

export type ColumnType =
  | string
  | { type: 'struct'; fields: Field[] }
  | { type: 'list'; 'element-id': number; element: ColumnType; 'element-required': boolean }
  | {
      type: 'map'
      'key-id': number
      key: ColumnType
      'value-id': number
      value: ColumnType
      'value-required': boolean
    }

export interface TableSchema {
  readonly type: 'struct'
  readonly 'schema-id': number
  readonly fields: readonly Field[]
}

export interface PartitionSpec {
  readonly 'spec-id': number
  readonly fields: readonly {
    readonly 'source-id': number
    readonly 'field-id': number
    readonly name: string
    readonly transform: string
  }[]
}

/** Other writers' ids exceed 2^53. Safe ones are always numbers, so `===` compares them. */
export type SnapshotId = number | bigint

export interface Snapshot {
  readonly 'snapshot-id': SnapshotId
  readonly 'parent-snapshot-id'?: SnapshotId | undefined
  readonly 'sequence-number': number
  readonly 'timestamp-ms': number
  readonly 'manifest-list': string
  readonly 'schema-id': number
  readonly summary: Readonly<Record<string, string>>
}

/** A branch or a tag. */
export interface Ref {
  readonly 'snapshot-id': SnapshotId
  readonly type: string
  readonly 'min-snapshots-to-keep'?: number
  readonly 'max-snapshot-age-ms'?: number | bigint
}

export interface Metadata {
  readonly 'format-version': number
  readonly 'table-uuid': string
  readonly location: string
  readonly 'last-sequence-number': number
  readonly 'last-updated-ms': number
  readonly 'last-column-id': number
  readonly schemas: readonly TableSchema[]
  readonly 'current-schema-id': number
  readonly 'partition-specs': readonly PartitionSpec[]
  readonly properties?: Readonly<Record<string, string>>
  readonly 'current-snapshot-id'?: SnapshotId | null
  readonly snapshots?: readonly Snapshot[]
  readonly 'snapshot-log'?: readonly Pick<Snapshot, 'snapshot-id' | 'timestamp-ms'>[]
  readonly refs?: Readonly<Record<string, Ref>>
}

export type Update =
  | { action: 'add-schema'; schema: TableSchema; 'last-column-id': number }
  /** -1 is the schema that was just added. */
  | { action: 'set-current-schema'; 'schema-id': number }
  | { action: 'add-snapshot'; snapshot: Snapshot }
  | ({ action: 'set-snapshot-ref'; 'ref-name': 'main' } & Ref)
  | { action: 'remove-snapshots'; 'snapshot-ids': SnapshotId[] }
  | { action: 'set-properties'; updates: Readonly<Record<string, string>> }

export interface NewTable {
  readonly location: string
  readonly schema: TableSchema
  readonly 'partition-spec': PartitionSpec
  readonly properties: Readonly<Record<string, string>>
}

export function parseMetadata(text: string): Metadata {
  return parseExactly(text) as Metadata
}

const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown }

/** Bigints stay exact, and bytes become a character each, as in Avro's JSON. */
export function exactJson(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key, part: unknown) {
    const own = this[key]
    if (Buffer.isBuffer(own)) return own.toString('latin1')
    return typeof part === 'bigint' ? rawJSON(String(part)) : part
  })
}

export function schemaOf(metadata: Metadata): TableSchema {
  const schema = metadata.schemas.find((one) => one['schema-id'] === metadata['current-schema-id'])
  if (schema === undefined) throw new Error("the table's metadata lacks its current schema")
  return schema
}

export function snapshotOf(metadata: Metadata): Snapshot | undefined {
  return metadata.snapshots?.find((one) => one['snapshot-id'] === metadata['current-snapshot-id'])
}

export function firstMetadata(table: NewTable, uuid: string, nowMs: number): Metadata {
  const { location, schema, 'partition-spec': spec, properties } = table
  const metadata = {
    'format-version': 2,
    'table-uuid': uuid,
    location,
    'last-sequence-number': 0,
    'last-updated-ms': nowMs,
    'last-column-id': highestId(schema),
    schemas: [schema],
    'current-schema-id': schema['schema-id'],
    'partition-specs': [spec],
    'default-spec-id': spec['spec-id'],
    'last-partition-id': Math.max(...spec.fields.map((field) => field['field-id'])),
    'sort-orders': [{ 'order-id': 0, fields: [] }],
    'default-sort-order-id': 0,
    properties,
    snapshots: [],
  }
  return metadata
}

function highestId(type: ColumnType | TableSchema): number {
  if (typeof type === 'string') return 0
  if (type.type === 'list') return Math.max(type['element-id'], highestId(type.element))
  if (type.type === 'map') return Math.max(type['key-id'], type['value-id'], highestId(type.value))
  return Math.max(...type.fields.map((field) => Math.max(field.id, highestId(field.type))))
}

export function updated(metadata: Metadata, update: Update): Metadata {
  const { schemas, snapshots = [], 'snapshot-log': log = [] } = metadata
  switch (update.action) {
    case 'add-schema':
      return {
        ...metadata,
        schemas: [...schemas, update.schema],
        'last-column-id': update['last-column-id'],
      }
    case 'set-current-schema': {
      const id = update['schema-id']
      return {
        ...metadata,
        'current-schema-id': id < 0 ? (schemas.at(-1)?.['schema-id'] ?? 0) : id,
      }
    }
    case 'add-snapshot': {
      const { 'snapshot-id': id, 'timestamp-ms': atMs } = update.snapshot
      return {
        ...metadata,
        snapshots: [...snapshots, update.snapshot],
        'snapshot-log': [...log, { 'snapshot-id': id, 'timestamp-ms': atMs }],
        'last-sequence-number': update.snapshot['sequence-number'],
        'last-updated-ms': atMs,
      }
    }
    case 'set-snapshot-ref': {
      const { action: _, 'ref-name': name, ...ref } = update
      const refs = { ...metadata.refs, [name]: ref }
      return { ...metadata, 'current-snapshot-id': ref['snapshot-id'], refs }
    }
    case 'remove-snapshots': {
      const removed = new Set(update['snapshot-ids'])
      const isKept = (one: Pick<Snapshot, 'snapshot-id'>) => !removed.has(one['snapshot-id'])
      const kept = snapshots.filter(isKept)
      const used = new Set([metadata['current-schema-id'], ...kept.map((one) => one['schema-id'])])
      return {
        ...metadata,
        snapshots: kept,
        'snapshot-log': log.filter(isKept),
        // The last one stays, so that its id is not given again.
        schemas: schemas.filter((one) => used.has(one['schema-id']) || one === schemas.at(-1)),
      }
    }
    case 'set-properties':
      return { ...metadata, properties: { ...metadata.properties, ...update.updates } }
    default:
      return assertNever(update)
  }
}

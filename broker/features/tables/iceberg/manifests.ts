// Iceberg's manifests, which list data files, and the lists of a snapshot's manifests. Names are
// the specification's. Pure, but for the random marks of Avro's files.

import { readAvroFile, writeAvroFile } from './avro-file.ts'
import type { PartitionSpec, SnapshotId, TableSchema } from './metadata.ts'

export type ByColumn<Value> = { readonly key: number; readonly value: Value }[]

export interface ColumnStats {
  readonly value_counts: ByColumn<bigint>
  readonly null_value_counts: ByColumn<bigint>
  readonly nan_value_counts: ByColumn<bigint>
  readonly lower_bounds: ByColumn<Buffer>
  readonly upper_bounds: ByColumn<Buffer>
}

export interface DataFile extends ColumnStats {
  readonly content: 0
  readonly file_path: string
  readonly file_format: 'PARQUET'
  readonly partition: { readonly record_day: number }
  readonly record_count: bigint
  readonly file_size_in_bytes: bigint
}

export const statuses = { existing: 0, added: 1, deleted: 2 } as const

/** Null fields are inherited from the manifest's entry in its list. */
export interface Entry {
  readonly status: number
  readonly snapshot_id: bigint | null
  readonly sequence_number: bigint | null
  readonly file_sequence_number: bigint | null
  readonly data_file: DataFile
}

export interface Manifest {
  readonly manifest_path: string
  readonly manifest_length: bigint
  readonly partition_spec_id: number
  /** 0 for data files, and 1 for files of deleted rows. */
  readonly content: number
  readonly sequence_number: bigint
  readonly min_sequence_number: bigint
  readonly added_snapshot_id: bigint
  readonly added_files_count: number
  readonly existing_files_count: number
  readonly deleted_files_count: number
  readonly added_rows_count: bigint
  readonly existing_rows_count: bigint
  readonly deleted_rows_count: bigint
  readonly partitions: readonly object[] | null
}

const field = (id: number, name: string, type: unknown) => ({ name, type, 'field-id': id })
const optional = (id: number, name: string, type: unknown) => ({
  ...field(id, name, ['null', type]),
  default: null,
})
const record = (name: string, fields: object[]) => ({ type: 'record', name, fields })

function byColumn(id: number, name: string, keyId: number, type: string) {
  const pair = [field(keyId, 'key', 'int'), field(keyId + 1, 'value', type)]
  const items = record(`k${keyId}_v${keyId + 1}`, pair)
  return optional(id, name, { type: 'array', items, logicalType: 'map' })
}

function entrySchema(spec: PartitionSpec) {
  const date = { type: 'int', logicalType: 'date' }
  const partition = spec.fields.map((one) => optional(one['field-id'], 'record_day', date))
  const dataFile = record('r2', [
    field(134, 'content', 'int'),
    field(100, 'file_path', 'string'),
    field(101, 'file_format', 'string'),
    field(102, 'partition', record('r102', partition)),
    field(103, 'record_count', 'long'),
    field(104, 'file_size_in_bytes', 'long'),
    byColumn(109, 'value_counts', 119, 'long'),
    byColumn(110, 'null_value_counts', 121, 'long'),
    byColumn(137, 'nan_value_counts', 138, 'long'),
    byColumn(125, 'lower_bounds', 126, 'bytes'),
    byColumn(128, 'upper_bounds', 129, 'bytes'),
  ])
  return record('manifest_entry', [
    field(0, 'status', 'int'),
    optional(1, 'snapshot_id', 'long'),
    optional(3, 'sequence_number', 'long'),
    optional(4, 'file_sequence_number', 'long'),
    field(2, 'data_file', dataFile),
  ])
}

const summarySchema = record('r508', [
  field(509, 'contains_null', 'boolean'),
  optional(518, 'contains_nan', 'boolean'),
  optional(510, 'lower_bound', 'bytes'),
  optional(511, 'upper_bound', 'bytes'),
])

const listFields = [
  field(500, 'manifest_path', 'string'),
  field(501, 'manifest_length', 'long'),
  field(502, 'partition_spec_id', 'int'),
  field(517, 'content', 'int'),
  field(515, 'sequence_number', 'long'),
  field(516, 'min_sequence_number', 'long'),
  field(503, 'added_snapshot_id', 'long'),
  field(504, 'added_files_count', 'int'),
  field(505, 'existing_files_count', 'int'),
  field(506, 'deleted_files_count', 'int'),
  field(512, 'added_rows_count', 'long'),
  field(513, 'existing_rows_count', 'long'),
  field(514, 'deleted_rows_count', 'long'),
  optional(507, 'partitions', { type: 'array', items: summarySchema, 'element-id': 508 }),
  optional(519, 'key_metadata', 'bytes'),
]

export function addedEntry(data_file: DataFile): Entry {
  const inherited = { snapshot_id: null, sequence_number: null, file_sequence_number: null }
  return { status: statuses.added, ...inherited, data_file }
}

export function writeManifest(schema: TableSchema, spec: PartitionSpec, entries: readonly Entry[]) {
  const header = {
    schema: JSON.stringify(schema),
    'schema-id': String(schema['schema-id']),
    'partition-spec': JSON.stringify(spec.fields),
    'partition-spec-id': String(spec['spec-id']),
    'format-version': '2',
    content: 'data',
  }
  return writeAvroFile(entrySchema(spec), header, entries)
}

/** Of other writers' entries, only the status and the path can be relied on. */
export function readManifest(bytes: Buffer): Generator<Entry> {
  return readAvroFile(bytes) as Generator<Entry>
}

/** The files that a manifest has now, as another manifest would list them. */
export function* liveEntries(manifest: Manifest, bytes: Buffer): Generator<Entry> {
  for (const entry of readManifest(bytes)) {
    if (entry.status === statuses.deleted) continue
    yield {
      status: statuses.existing,
      snapshot_id: entry.snapshot_id ?? manifest.added_snapshot_id,
      sequence_number: entry.sequence_number ?? manifest.sequence_number,
      file_sequence_number: entry.file_sequence_number ?? manifest.sequence_number,
      data_file: entry.data_file,
    }
  }
}

/** A manifest that is written, and that no snapshot has yet. */
export interface NewManifest
  extends Omit<Manifest, 'sequence_number' | 'min_sequence_number' | 'added_snapshot_id'> {
  /** Null if all its files are new. */
  readonly min_sequence_number: bigint | null
}

export function describeManifest(
  file: { readonly url: string; readonly sizeBytes: number; readonly specId: number },
  entries: readonly Entry[],
): NewManifest {
  const having = (status: number) => entries.filter((entry) => entry.status === status)
  const rowsOf = (some: Entry[]) => some.reduce((sum, one) => sum + one.data_file.record_count, 0n)
  const [added, existing, deleted] = [having(1), having(0), having(2)]
  const days = entries.map(({ data_file }) => data_file.partition.record_day)
  const sequences = existing.map(({ sequence_number }) => Number(sequence_number))
  const bound = (day: number) => Buffer.from(Int32Array.of(day).buffer)
  const bounds = { lower_bound: bound(Math.min(...days)), upper_bound: bound(Math.max(...days)) }
  return {
    manifest_path: file.url,
    manifest_length: BigInt(file.sizeBytes),
    partition_spec_id: file.specId,
    content: 0,
    min_sequence_number: sequences.length === 0 ? null : BigInt(Math.min(...sequences)),
    added_files_count: added.length,
    existing_files_count: existing.length,
    deleted_files_count: deleted.length,
    added_rows_count: rowsOf(added),
    existing_rows_count: rowsOf(existing),
    deleted_rows_count: rowsOf(deleted),
    partitions: [{ contains_null: false, contains_nan: false, ...bounds }],
  }
}

export function inSnapshot(manifest: NewManifest, id: SnapshotId, sequence: number): Manifest {
  return {
    ...manifest,
    added_snapshot_id: BigInt(id),
    sequence_number: BigInt(sequence),
    min_sequence_number: manifest.min_sequence_number ?? BigInt(sequence),
  }
}

export function writeManifestList(
  id: SnapshotId,
  sequence: number,
  manifests: readonly Manifest[],
) {
  const header = {
    'snapshot-id': String(id),
    'sequence-number': String(sequence),
    'format-version': '2',
  }
  return writeAvroFile(record('manifest_file', listFields), header, manifests)
}

export function readManifestList(bytes: Buffer): Manifest[] {
  return Array.from(readAvroFile(bytes), (stored) => {
    const values = stored as Record<string, unknown>
    // Iceberg's Java library wrote `added_data_files_count` up to its release 1.4.
    const valueOf = (name: string) => values[name] ?? values[name.replace('_files', '_data_files')]
    const own = listFields.map(({ name }) => [name, valueOf(name) ?? null])
    return Object.fromEntries(own) as Manifest
  })
}

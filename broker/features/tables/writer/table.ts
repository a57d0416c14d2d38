// One Iceberg table, and the only way to change it: decide on the current metadata, and commit
// if that is still current. Every commit has a snapshot, because an outside catalog can only be
// asked to check that. Never deletes a file: after a failure the commit may have happened.

import { backoffMs } from '@samsa/base/backoff'
import {
  describeManifest,
  type Entry,
  inSnapshot,
  type Manifest,
  type NewManifest,
  readManifestList,
  writeManifest,
  writeManifestList,
} from '../iceberg/manifests.ts'
import {
  type Field,
  type Metadata,
  type Snapshot,
  schemaOf,
  snapshotOf,
  type Update,
} from '../iceberg/metadata.ts'
import { commitAttemptsMax } from '../limits.ts'
import type { TablePart } from '../types.ts'
import { type Context, newName, stampOf } from './context.ts'
import { expiredSnapshots } from './expiry.ts'
import { daySpecOf, newTable, properties, propertyOf } from './layout.ts'

const conflictPausesMs = [20, 2000] as const

export interface Change {
  /** By default an append. */
  readonly operation?: 'replace'
  readonly added?: readonly NewManifest[]
  /** The URLs of manifests. */
  readonly removed?: readonly string[]
  /** The data files that `added` has new, and those that go. */
  readonly addedFiles?: readonly FileFacts[]
  readonly removedFiles?: readonly FileFacts[]
  readonly columns?: { readonly fields: readonly Field[]; readonly lastId: number }
  readonly properties?: Readonly<Record<string, unknown>>
}

type FileFacts = Pick<Entry['data_file'], 'file_path' | 'record_count' | 'file_size_in_bytes'>

export class IcebergTable {
  metadata: Metadata
  readonly part: TablePart
  readonly #context: Context
  /** Null leaves the expiry of snapshots to the catalog. */
  readonly #retentionMs: number | null

  constructor(context: Context, part: TablePart, metadata: Metadata, retentionMs: number | null) {
    this.#context = context
    this.part = part
    this.metadata = metadata
    this.#retentionMs = retentionMs
  }

  /** Creates the table if it does not exist, with these further properties. */
  static async open(
    context: Context,
    part: TablePart,
    retentionMs: number | null,
    first: Record<string, string> = {},
  ) {
    const { catalog, record, folder } = context
    const create = () => {
      if (part === 'rows' && record.table.progress.sequence > 0) throw missing(context)
      const table = newTable(record.table.id, `${folder.url}/${part}`)
      return catalog.create(part, { ...table, properties: { ...table.properties, ...first } })
    }
    const metadata = (await catalog.load(part)) ?? (await create()) ?? (await catalog.load(part))
    return new IcebergTable(context, part, checked(context, metadata), retentionMs)
  }

  get sweptBeforeMs(): number {
    return propertyOf(this.metadata, properties.sweptBefore, 0)
  }

  /** `notBeforeMs` is for a file that the commit of another table decides about. */
  put(kind: 'data' | 'metadata', suffix: string, bytes: Buffer, notBeforeMs = 0): Promise<string> {
    const { nowMs, newId, folder } = this.#context
    const name = newName(Math.max(nowMs(), this.sweptBeforeMs, notBeforeMs), newId(), suffix)
    return folder.put(`${this.part}/${kind}/${name}`, bytes)
  }

  async putManifest(entries: readonly Entry[], suffix = '.avro', notBeforeMs = 0) {
    const spec = daySpecOf(this.metadata)
    const bytes = writeManifest(schemaOf(this.metadata), spec, entries)
    const url = await this.put('metadata', suffix, bytes, notBeforeMs)
    return describeManifest({ url, sizeBytes: bytes.length, specId: spec['spec-id'] }, entries)
  }

  async manifests(snapshot = snapshotOf(this.metadata)): Promise<Manifest[]> {
    if (snapshot === undefined) return []
    return readManifestList(await this.#context.folder.get(snapshot['manifest-list']))
  }

  /** Whether the sweep may have deleted one of these files, which no snapshot has. */
  isTooLateFor(urls: readonly string[]): boolean {
    return urls.some((url) => stampOf(url) < this.sweptBeforeMs)
  }

  /** `decide` is asked again after each conflict. Resolves with false once it returns null. */
  async commit(
    decide: (manifests: readonly Manifest[]) => Change | null | Promise<Change | null>,
  ): Promise<boolean> {
    const { catalog, sleep, random } = this.#context
    for (let attempt = 0; attempt < commitAttemptsMax; attempt++) {
      const manifests = await this.#currentManifests()
      const change = await decide(manifests)
      if (change === null) return false
      const updates = await this.#updatesFor(change, manifests)
      const committed = await catalog.commit(this.part, this.metadata, updates)
      if (committed === null) await sleep(random() * backoffMs(attempt, conflictPausesMs))
      this.metadata = checked(this.#context, committed ?? (await catalog.load(this.part)))
      if (committed !== null) return true
    }
    throw new Error('other writers keep committing first: raise table.commit.interval.ms')
  }

  /** Another engine that expires a snapshot deletes its files at once. */
  async #currentManifests(): Promise<Manifest[]> {
    try {
      return await this.manifests()
    } catch (error) {
      const before = this.metadata['current-snapshot-id']
      this.metadata = checked(this.#context, await this.#context.catalog.load(this.part))
      if (this.metadata['current-snapshot-id'] === before) throw error
      return this.manifests()
    }
  }

  async #updatesFor(change: Change, before: readonly Manifest[]): Promise<Update[]> {
    const { metadata } = this
    const { columns, added = [], removed = [] } = change
    const id = 1 + Math.floor(this.#context.random() * (Number.MAX_SAFE_INTEGER - 1))
    const [parent, sequence] = [snapshotOf(metadata), metadata['last-sequence-number'] + 1]
    const manifests = [
      ...added.map((manifest) => inSnapshot(manifest, id, sequence)),
      ...before.filter(({ manifest_path }) => !removed.includes(manifest_path)),
    ]
    const [schemaId, updates] = schemaUpdates(metadata, columns)
    const snapshot: Snapshot = {
      'snapshot-id': id,
      'parent-snapshot-id': parent?.['snapshot-id'],
      'sequence-number': sequence,
      // Readers refuse snapshots whose times go back.
      'timestamp-ms': Math.max(this.#context.nowMs(), metadata['last-updated-ms'] + 1),
      'manifest-list': await this.put(
        'metadata',
        '-list.avro',
        writeManifestList(id, sequence, manifests),
      ),
      'schema-id': schemaId,
      summary: summaryOf(change, manifests, parent),
    }
    updates.push({ action: 'add-snapshot', snapshot })
    updates.push({
      // The update replaces the branch, and so has to repeat its retention.
      ...metadata.refs?.['main'],
      action: 'set-snapshot-ref',
      'ref-name': 'main',
      type: 'branch',
      'snapshot-id': id,
    })
    const [nowMs, retentionMs] = [this.#context.nowMs(), this.#retentionMs]
    const expired = retentionMs === null ? [] : expiredSnapshots(metadata, nowMs, retentionMs)
    if (expired.length > 0) updates.push({ action: 'remove-snapshots', 'snapshot-ids': expired })
    const texts = Object.entries(change.properties ?? {}).map(([name, one]) => [
      name,
      JSON.stringify(one),
    ])
    if (texts.length > 0)
      updates.push({ action: 'set-properties', updates: Object.fromEntries(texts) })
    return updates
  }
}

/** A schema that the table has had gets its former id, as catalogs would give it no other. */
function schemaUpdates(metadata: Metadata, columns: Change['columns']): [id: number, Update[]] {
  const current = schemaOf(metadata)
  if (columns === undefined) return [current['schema-id'], []]
  const schemaWith = (id: number) => ({ ...current, 'schema-id': id, fields: columns.fields })
  const known = metadata.schemas.find(
    (one) => JSON.stringify(one) === JSON.stringify(schemaWith(one['schema-id'])),
  )
  if (known !== undefined) {
    return [known['schema-id'], [{ action: 'set-current-schema', 'schema-id': known['schema-id'] }]]
  }
  const id = 1 + Math.max(...metadata.schemas.map((one) => one['schema-id']))
  const added: Update[] = [
    { action: 'add-schema', schema: schemaWith(id), 'last-column-id': columns.lastId },
    { action: 'set-current-schema', 'schema-id': -1 },
  ]
  return [id, added]
}

function missing({ record: { table } }: Context): Error {
  const fix = 'to fill it anew, turn table.enable off, run samsa table drop, and turn it on again'
  return new Error(`the catalog no longer has ${table.namespace}.${table.name}: ${fix}`)
}

function checked(context: Context, metadata: Metadata | null): Metadata {
  const { id, namespace, name } = context.record.table
  if (metadata === null) throw missing(context)
  if (metadata.properties?.[properties.id] !== id) {
    const fix =
      'rename or remove it there, or set another samsa.table.namespace and run samsa table drop'
    throw new Error(`the catalog has another table with the name ${namespace}.${name}: ${fix}`)
  }
  if (metadata['format-version'] !== 2) {
    throw new Error(`the table has Iceberg's format ${metadata['format-version']} instead of 2`)
  }
  context.folder.pathOf(metadata.location)
  return metadata
}

function summaryOf(change: Change, manifests: readonly Manifest[], parent: Snapshot | undefined) {
  const { operation = 'append', addedFiles = [], removedFiles = [] } = change
  const sum = <Item>(items: readonly Item[], valueOf: (item: Item) => number | bigint) =>
    items.reduce((total, item) => total + Number(valueOf(item)), 0)
  const rows = (files: readonly FileFacts[]) => sum(files, (file) => file.record_count)
  const bytes = (files: readonly FileFacts[]) => sum(files, (file) => file.file_size_in_bytes)
  const [data, deletes] = [0, 1].map((kind) => manifests.filter(({ content }) => content === kind))
  const fileCount = (one: Manifest) => one.added_files_count + one.existing_files_count
  const inherited = (name: string) => (parent ? Number(parent.summary[name]) : 0)
  const counts = {
    'added-data-files': addedFiles.length,
    'added-records': rows(addedFiles),
    'added-files-size': bytes(addedFiles),
    'deleted-data-files': removedFiles.length,
    'deleted-records': rows(removedFiles),
    'removed-files-size': bytes(removedFiles),
    'total-records': sum(data ?? [], (one) => one.added_rows_count + one.existing_rows_count),
    'total-data-files': sum(data ?? [], fileCount),
    'total-files-size': inherited('total-files-size') + bytes(addedFiles) - bytes(removedFiles),
    'total-delete-files': sum(deletes ?? [], fileCount),
    'total-position-deletes': inherited('total-position-deletes'),
    'total-equality-deletes': inherited('total-equality-deletes'),
  }
  const known = Object.entries(counts).filter(([, count]) => !Number.isNaN(count))
  return { operation, ...Object.fromEntries(known.map(([name, count]) => [name, String(count)])) }
}

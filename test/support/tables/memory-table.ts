// The jobs of one table without a node: its log, its store and an outside catalog are in memory,
// and the test moves the clock.

import type { TopicTable } from '@samsa/broker/config/topic-configs'
import type { Metadata } from '@samsa/broker/features/tables/iceberg/metadata'
import type { Environment } from '@samsa/broker/features/tables/writer/context'
import { Jobs } from '@samsa/broker/features/tables/writer/jobs'
import { noProgress } from '@samsa/controller/tables/state'
import { framed } from '@samsa/proto/schema/framed'
import type { Schema } from '@samsa/proto/schema/schema'
import { Controller, Log, OutsideCatalog } from '../../simulation/tables/world.ts'
import { storedRows } from './stored-rows.ts'

const bucketUrl = 's3://b/'

export class MemoryTable {
  nowMs = 1_800_000_000_000
  config: TopicTable = {
    commitIntervalMs: 100,
    isMaintained: true,
    snapshotRetentionMs: 86_400_000,
    valueFormat: 'auto',
    waitBytesMax: 0,
  }
  readonly files = new Map<string, Buffer>()
  readonly keySchemaIds = new Set<number>()
  readonly outside = new OutsideCatalog()
  readonly log = new Log()
  readonly #schemas: Schema[] = []
  readonly #controller = new Controller({
    name: 't',
    id: 'id',
    version: 1,
    namespace: 'n',
    catalog: 'url',
    folder: 'a',
    location: `${bucketUrl}a`,
    rowsMetadata: '',
    errorsMetadata: '',
    restoredTopics: [],
    progress: noProgress,
    isDropped: false,
    isRemoved: false,
  })
  readonly #jobs = new Jobs(this.#environment(), () => this.outside)

  get metadata(): Metadata {
    return this.outside.tables.get('rows') as Metadata
  }

  readonly keyOf = (url: string) => url.slice(bucketUrl.length)

  readonly read = (url: string) => this.files.get(this.keyOf(url)) as Buffer

  rows() {
    return storedRows(this.read, this.metadata)
  }

  /** Registers a schema, and returns a value of it with these bytes. */
  encoded(type: Schema['type'], text: string, ...bytes: number[]): Buffer {
    return framed(this.#schemas.push({ type, text, references: [] }), Buffer.from(bytes))
  }

  /** Each value is a batch. */
  append(
    values: readonly (string | Buffer)[],
    timestampMs = this.nowMs,
    key: string | Buffer = '',
  ) {
    const { records } = this.log
    for (const one of values) records.push({ key, value: Buffer.from(one), timestampMs })
    return this.run('append')
  }

  run(kind: 'append' | 'merge' | 'sweep') {
    const partitions = [{ index: 0, endOffset: this.log.records.length }]
    const [{ table }, { config }] = [this.#controller, this]
    return this.#jobs.run({ kind, table, config, topicId: 'topic', generation: 0, partitions })
  }

  drop() {
    this.#controller.swap({ ...this.#controller.table, isDropped: true })
    return this.#jobs.run({ kind: 'drop', table: this.#controller.table, folder: 'a' })
  }

  /** As another engine would. */
  change(changes: Partial<Metadata>): void {
    const properties = { ...this.metadata.properties, ...changes.properties }
    this.outside.tables.set('rows', { ...this.metadata, ...changes, properties })
  }

  #environment(): Environment {
    const { files } = this
    return {
      host: {
        read: async (_, __, position) => this.log.read(position, 1),
        schema: async (_, id) => ({
          schema: this.#schemas[Number(id) - 1] as Schema,
          order: Number(id),
          isOfKeys: this.keySchemaIds.has(Number(id)),
        }),
        swap: async (table) => this.#controller.swap(table),
        beat: async () => 1,
      },
      store: {
        put: async (key, parts) => void files.set(key, Buffer.concat(parts)),
        get: async (key) => files.get(key) ?? null,
        list: async (prefix) => ({
          keys: [...files.keys()].filter((key) => key.startsWith(prefix)).sort(),
          isLast: true,
        }),
        remove: async (keys) => {
          for (const key of keys) files.delete(key)
        },
      },
      nowMs: () => this.nowMs,
      random: Math.random,
      newId: () => crypto.randomUUID(),
      pace: async () => {},
      sleep: async () => {},
    }
  }
}

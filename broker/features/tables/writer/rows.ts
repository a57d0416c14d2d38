// Turns records into rows of a table's files. A row may need columns that the table lacks: those
// are committed first, so that no file ever has a column whose id another broker gives away.

import { isUtf8 } from 'node:buffer'
import type { DecodedRecord } from '@samsa/proto/record/records'
import {
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'
import { parseSchema } from '@samsa/proto/schema/parse'
import type { Row, StructType } from '@samsa/proto/schema/rows'
import type { ParsedSchema } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { LRUCache } from 'lru-cache'
import type { TopicTable } from '../../../config/topic-configs.ts'
import { type Field, schemaOf } from '../iceberg/metadata.ts'
import type { FoundSchema } from '../types.ts'
import { type Columns, type Fitted, fit } from './columns.ts'
import { DataFiles } from './data-files.ts'
import { ownTypes, properties, propertyOf, recordColumns } from './layout.ts'
import type { IcebergTable } from './table.ts'

const knownSchemasMax = 200

/** `order` is that of its schema. */
export type OrderedRow = Row & { readonly order: number }

type Known = { readonly schema: ParsedSchema; readonly order: number } | SchemaError

export const ownRow = (type: StructType, ...values: unknown[]) => ({ type, values, order: 0 })

export class ValueDecoder {
  readonly #format: TopicTable['valueFormat']
  readonly #find: (id: SchemaId) => Promise<FoundSchema>
  readonly #known = new LRUCache<SchemaId, Known>({ max: knownSchemasMax })

  constructor(format: TopicTable['valueFormat'], find: (id: SchemaId) => Promise<FoundSchema>) {
    this.#format = format
    this.#find = find
  }

  /** Throws a SchemaError for a bad record. A promise means that its schema was not at hand. */
  decode(record: DecodedRecord): OrderedRow | Promise<OrderedRow> {
    const { value, headers } = record
    if (value === null) return ownRow(ownTypes.tombstone)
    if (this.#format === 'bytes') return ownRow(ownTypes.bytes, value)
    const header = headers.findLast(({ key }) => key === schemaIdHeaders.value)?.value
    const id = schemaIdOf(value, header)
    if (id === undefined) {
      if (this.#format === 'schema') throw new SchemaError('it names no schema')
      // The writer takes the bytes of a string as they are.
      return ownRow(isUtf8(value) ? ownTypes.text : ownTypes.bytes, value)
    }
    const known = this.#known.get(id)
    if (known === undefined) return this.#load(id).then(() => this.decode(record))
    if (known instanceof SchemaError) throw known
    const { type, values } = known.schema.row(withoutFrame(value, header))
    return { type, values, order: known.order }
  }

  async #load(id: SchemaId): Promise<void> {
    const found = await this.#find(id)
    if ('refusal' in found) return void this.#known.set(id, new SchemaError(found.refusal))
    try {
      this.#known.set(id, { schema: await parseSchema(found.schema), order: found.order })
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      this.#known.set(id, new SchemaError(`its schema ${id} is invalid: ${error.message}`))
    }
  }
}

export class RowWriter {
  count = 0
  readonly table: IcebergTable
  readonly files: DataFiles
  #projections = new WeakMap<StructType, Fitted['project'] | SchemaError>()
  #schemaId: number | null = null
  #complete: ReturnType<typeof recordColumns> | null = null

  /** See `IcebergTable.put` for `notBeforeMs`. */
  constructor(table: IcebergTable, notBeforeMs = 0) {
    this.table = table
    this.files = new DataFiles((bytes) => table.put('data', '.parquet', bytes, notBeforeMs))
  }

  /** Throws a SchemaError if the row does not fit. A promise means that its type was new. */
  add(partition: number, record: DecodedRecord, row: OrderedRow): Promise<void> | undefined {
    const project = this.#projections.get(row.type)
    if (project === undefined || this.#complete === null) {
      // A damaged file of the table causes a SchemaError, too, and the record is not to blame.
      const fail = (cause: Error) => Promise.reject(new Error(cause.message, { cause }))
      return this.#bind(row).then(() => this.add(partition, record, row), fail)
    }
    if (project instanceof SchemaError) throw project
    const { key, value, headers } = record
    const cost = { cells: 0 }
    const values = project(row.values, cost)
    let bytes = (key?.length ?? 0) + (value?.length ?? 0)
    for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
    const day = this.#complete(values, partition, record)
    this.files.add(day, values, cost.cells + 3 * headers.length, bytes)
    this.count++
    return undefined
  }

  async #bind(row: OrderedRow): Promise<void> {
    const { table } = this
    if (this.#fit(row).changed !== null) {
      await table.commit(() => {
        const { changed: columns } = this.#fit(row)
        return columns && { columns, properties: { [properties.origins]: columns.origins } }
      })
    }
    const { changed, project } = this.#fit(row)
    if (changed !== null) throw new Error('the catalog has not stored the columns as it was asked')
    await this.#use(schemaOf(table.metadata).fields)
    this.#projections.set(row.type, project)
  }

  #fit({ type, order }: OrderedRow) {
    const { metadata } = this.table
    const before: Columns = {
      fields: schemaOf(metadata).fields as Field[],
      lastId: metadata['last-column-id'],
      origins: propertyOf(metadata, properties.origins, {}),
    }
    try {
      const { columns, project } = fit(before, type, order)
      return {
        changed: JSON.stringify(columns) === JSON.stringify(before) ? null : columns,
        project,
      }
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      return { changed: null, project: error }
    }
  }

  async #use(fields: readonly Field[]): Promise<void> {
    const schemaId = this.table.metadata['current-schema-id']
    if (schemaId === this.#schemaId) return
    await this.files.use(fields)
    this.#projections = new WeakMap()
    this.#schemaId = schemaId
    this.#complete = recordColumns(fields)
  }
}

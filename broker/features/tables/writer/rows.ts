// Puts rows into a table's files. A row may need columns that the table lacks: those are committed
// first, so that no file ever has a column whose id another broker gives away.

import type { DecodedRecord } from '@samsa/proto/record/records'
import type { StructType } from '@samsa/proto/schema/rows'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { type Field, schemaOf } from '../iceberg/metadata.ts'
import { type Columns, type Fitted, fit } from './columns.ts'
import { DataFiles } from './data-files.ts'
import type { OrderedRow } from './decoder.ts'
import { properties, propertyOf, recordColumns } from './layout.ts'
import type { IcebergTable } from './table.ts'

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

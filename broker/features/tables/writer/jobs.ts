// Runs the jobs that the broker gives to the tables' thread. Owns the little that is kept between
// them, all of which may be lost: what the last sweep found, and copies that are under way.

import type { Table } from '@samsa/controller/tables/fields'
import { assertNever } from '../../../runtime/assert.ts'
import type { Job, JobResult, TablePart } from '../types.ts'
import { append, reportProgress, retentionOf } from './append.ts'
import { type Catalog, type Context, type Environment, Folder, TableRecord } from './context.ts'
import { copy } from './copy.ts'
import { drop } from './drop.ts'
import { merge } from './merge.ts'
import { ownCatalog } from './own-catalog.ts'
import { type Swept, sweep } from './sweep.ts'
import { IcebergTable } from './table.ts'

export class Jobs {
  readonly #environment: Environment
  readonly #outsideCatalog: (table: Table) => Catalog
  /** Both by the table's id. */
  readonly #swept = new Map<string, Swept>()
  readonly #copies = new Map<string, AsyncGenerator<void, void>>()

  constructor(environment: Environment, outsideCatalog: (table: Table) => Catalog) {
    this.#environment = environment
    this.#outsideCatalog = outsideCatalog
  }

  async run(job: Job): Promise<JobResult> {
    const context = this.#contextOf(job.table)
    const { id } = job.table
    switch (job.kind) {
      case 'append':
        return append(context, job)
      case 'merge':
        return { hasMore: await mergeBoth(context, retentionOf(job.config)) }
      case 'sweep': {
        const retentionMs = retentionOf(job.config)
        const rows = await IcebergTable.open(context, 'rows', retentionMs)
        const errors = () => existing(context, 'errors', retentionMs)
        this.#swept.set(id, await sweep(context, rows, errors, this.#swept.get(id)))
        return { hasMore: false }
      }
      case 'copy': {
        const steps =
          this.#copies.get(id) ?? copy(context, { folder: job.folder, location: job.location })
        this.#copies.delete(id)
        const { done } = await steps.next()
        if (!done) this.#copies.set(id, steps)
        return { hasMore: !done }
      }
      case 'drop':
        this.#swept.delete(id)
        this.#copies.delete(id)
        return drop(context, new Folder(context.store, { folder: job.folder, location: '' }))
      default:
        return assertNever(job)
    }
  }

  #contextOf(table: Table): Context {
    const environment = this.#environment
    const record = new TableRecord(environment.host, table)
    const folder = new Folder(environment.store, table)
    const catalog = table.catalog
      ? this.#outsideCatalog(table)
      : ownCatalog(environment, record, folder)
    return { ...environment, record, folder, catalog }
  }
}

async function existing(context: Context, part: TablePart, retentionMs: number | null) {
  const exists = (await context.catalog.load(part)) !== null
  return exists ? IcebergTable.open(context, part, retentionMs) : null
}

async function mergeBoth(context: Context, retentionMs: number | null): Promise<boolean> {
  const rows = await IcebergTable.open(context, 'rows', retentionMs)
  const hasMore = await merge(context, rows)
  if (hasMore) await reportProgress(context, rows)
  const errors = await existing(context, 'errors', retentionMs)
  return (errors !== null && (await merge(context, errors))) || hasMore
}

// What a job works with: the folder of a table, its record in the cluster's metadata, and the
// catalog that orders its commits.

import type { Table } from '@samsa/controller/tables/fields'
import { pagesOf } from '../../tiering/bucket/bucket.ts'
import type { Store } from '../../tiering/bucket/store.ts'
import type { Metadata, NewTable, Update } from '../iceberg/metadata.ts'
import type { Host, TablePart } from '../types.ts'

export interface Environment {
  readonly host: Host
  readonly store: Store
  readonly nowMs: () => number
  /** From 0 up to 1. */
  readonly random: () => number
  readonly newId: () => string
  /** Awaited between steps of work. It waits while the thread is over its budget. */
  readonly pace: () => Promise<void>
  readonly sleep: (durationMs: number) => Promise<void>
}

/** If a call rejects, its outcome is unknown. Null means that another writer was first. */
export interface Catalog {
  /** Null if there is no such table. */
  load(part: TablePart): Promise<Metadata | null>
  create(part: TablePart, table: NewTable): Promise<Metadata | null>
  commit(part: TablePart, base: Metadata, updates: readonly Update[]): Promise<Metadata | null>
  drop(part: TablePart): Promise<void>
}

export interface Context extends Environment {
  readonly record: TableRecord
  readonly folder: Folder
  readonly catalog: Catalog
}

export class TableRecord {
  /** The latest that is known. */
  table: Table
  readonly #host: Host

  constructor(host: Host, table: Table) {
    this.#host = host
    this.table = table
  }

  /** Asks `decide` again after each change by another broker, until it returns null. */
  async change(decide: (table: Table) => Table | null): Promise<void> {
    for (let next = decide(this.table); next !== null; next = decide(this.table)) {
      const { isSwapped, table } = await this.#host.swap(next)
      if (next.isRemoved && table?.id !== next.id) return
      if (table?.id !== next.id || table.isDropped !== next.isDropped) {
        throw new Error('the table was dropped')
      }
      this.table = table
      if (isSwapped) return
    }
  }
}

const keyPart = /^(?:\.(?=.*\.crc$))?[\w-][\w.=%+-]*$/

/** Also the names that other engines give, such as Hadoop's `.NAME.crc`. None leads upwards. */
export const isTableKey = (key: string) => key.split('/').every((part) => keyPart.test(part))

export const nameOf = (url: string) => url.slice(url.lastIndexOf('/') + 1)

/** Hadoop's engines write `s3a://` and `file:/`. */
const plainUrl = (url: string) => url.replace(/^s3[an]:/, 's3:').replace(/^file:\/*/, '/')

export class Folder {
  readonly url: string
  readonly #store: Store
  readonly #key: string

  constructor(store: Store, { folder, location }: Pick<Table, 'folder' | 'location'>) {
    this.#store = store
    this.#key = folder
    this.url = location
  }

  /** Resolves with the file's URL. */
  async put(path: string, bytes: Buffer): Promise<string> {
    await this.#store.put(`${this.#key}/${path}`, [bytes])
    return `${this.url}/${path}`
  }

  async get(url: string): Promise<Buffer> {
    const bytes = await this.#store.get(`${this.#key}/${this.pathOf(url)}`)
    if (bytes !== null) return bytes
    const fix = 'if it stays so, check that samsa.bucket has all its files, or drop the table'
    throw new Error(`${url} is missing: ${fix}`)
  }

  pathOf(url: string): string {
    const [own, other] = [`${plainUrl(this.url)}/`, plainUrl(url)]
    if (other.startsWith(own) && isTableKey(other.slice(own.length))) return other.slice(own.length)
    throw new Error(`${url} is not in the table's folder ${this.url}`)
  }

  /** Yields a page of paths at a time. */
  async *list(prefix: string): AsyncGenerator<string[]> {
    for await (const keys of pagesOf(this.#store, `${this.#key}/${prefix}`)) {
      yield keys.map((key) => key.slice(this.#key.length + 1))
    }
  }

  async remove(paths: readonly string[]): Promise<void> {
    if (paths.length > 0) await this.#store.remove(paths.map((path) => `${this.#key}/${path}`))
  }
}

/** A name has a time, by which the sweep knows that no commit can add the file any more. */
export function newName(stampMs: number, id: string, suffix: string): string {
  return `samsa-${stampMs}-${id}${suffix}`
}

/** NaN for a file of another program. */
export function stampOf(url: string): number {
  return Number(/^samsa-(\d+)-/.exec(nameOf(url))?.[1])
}

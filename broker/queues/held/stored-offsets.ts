// Where in the log the records of an index (hold-index.ts) are stored: at their own offsets, or
// where they were carried to (carrier.ts). Never changes the table, whose owner must report each
// new record.

import type { Waiting } from './carried.ts'
import type { IndexFile } from './index-file.ts'
import { withAnyKey } from './names.ts'

export interface StoredRecord extends Waiting {
  readonly storedAt: number
}

/** The records that retention would delete if they did not wait. */
export interface CarryQuery {
  readonly beforeOffset: number
  readonly recordsMax: number
  /** The result ends before the record that exceeds this total size, but has at least one. */
  readonly bytesMax: number
}

/** What a copy adds to a record: its header, and at worst that of a batch. */
const carriedBytes = 128

/** The first takes `#uncarriedFrom` and an offset, the second only the offset. */
const before = {
  uncarried: 'offset >= ? and offset < ? and stored is null',
  carried: 'stored < ?',
}

export class StoredOffsets {
  readonly #file: IndexFile
  /** All records before this offset were carried. Spares each search a scan of those. */
  #uncarriedFrom = 0

  constructor(file: IndexFile) {
    this.#file = file
  }

  onAdded(offset: number): void {
    this.#uncarriedFrom = Math.min(this.#uncarriedFrom, offset)
  }

  /** The lowest offset at which a record is stored; null if none is. Not within a transaction. */
  first(): number | null {
    const sql = 'select min(offset) as first from held where offset >= ? and stored is null'
    const uncarried = this.#file.get(sql, this.#uncarriedFrom)?.['first']
    this.#uncarriedFrom = typeof uncarried === 'number' ? uncarried : Number.MAX_SAFE_INTEGER
    const open = this.#file.get('select min(offset) as first from open')?.['first']
    const found = [uncarried, this.#firstCarried(), open].filter((one) => typeof one === 'number')
    return found.length === 0 ? null : Math.min(...found)
  }

  #firstCarried(): unknown {
    return this.#file.get('select min(stored) as first from held where stored >= 0')?.['first']
  }

  /** Where these records are stored, in their order. */
  of(offsets: readonly number[]): readonly number[] {
    if (this.#firstCarried() === null) return offsets
    const sql = `
      select offset, stored from held
      where offset in (select value from json_each(?)) and +stored is not null`
    const rows = this.#file.all(sql, JSON.stringify(offsets))
    const carried = new Map(rows.map(({ offset, stored }) => [offset, Number(stored)]))
    return offsets.map((offset) => carried.get(offset) ?? offset)
  }

  /** Those of these offsets at which a record is stored. */
  among(offsets: readonly number[]): number[] {
    const sql = `
      select value from json_each(?)
      where exists (select 1 from held where offset = value and stored is null)
        or exists (select 1 from held where stored = value)`
    return this.#file.all(sql, JSON.stringify(offsets)).map(({ value }) => Number(value))
  }

  /** About the bytes that carrying all records before this offset would write. */
  bytesBefore(offset: number): number {
    const sum = (which: string) => `select total(size + ${carriedBytes}) from held where ${which}`
    const sql = `select (${sum(before.uncarried)}) + (${sum(before.carried)}) as bytes`
    return Number(this.#file.get(sql, this.#uncarriedFrom, offset, offset)?.['bytes'])
  }

  /**
   * The oldest records that can be carried now. Not those in `inFlight`, nor those with the name of
   * a record in an open transaction: a new index might not see that record, and miss its effect.
   */
  toCarry(query: CarryQuery, inFlight: ReadonlySet<number>): StoredRecord[] {
    const { beforeOffset, recordsMax, bytesMax } = query
    const select = (which: string, order: string, ...offsets: number[]) => {
      const columns = 'offset, due, asked, name, size, coalesce(stored, offset) as at'
      const sql = `select ${columns} from held where ${which} and +due >= 0 order by ${order}`
      return this.#file.all(`${sql} limit ?`, ...offsets, recordsMax)
    }
    const rows = [
      ...select(before.uncarried, 'offset', this.#uncarriedFrom, beforeOffset),
      ...select(before.carried, 'stored', beforeOffset),
    ]
    rows.sort((a, b) => Number(a['at']) - Number(b['at']))
    const open = this.#file.all('select distinct name from open where name is not null')
    const openNames = new Set(open.map(({ name }) => nameText(name)))
    const found: StoredRecord[] = []
    let bytes = 0
    for (const { offset, due, asked, name, size, at } of rows.slice(0, recordsMax)) {
      if (inFlight.has(Number(offset)) || openNames.has(nameText(name))) continue
      bytes += Number(size) + carriedBytes
      if (bytes > bytesMax && found.length > 0) break
      found.push({
        offset: Number(offset),
        storedAt: Number(at),
        dueMs: Number(due),
        asked: asked === null ? null : Number(asked),
        isNamed: name !== null,
      })
    }
    return found
  }
}

/** The name without its key. */
function nameText(name: unknown): string {
  return name instanceof Uint8Array ? withAnyKey(name)[0].toString('latin1') : ''
}

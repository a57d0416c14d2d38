// Finds the due records in the table of hold-index.ts, which must report each record that begins to
// wait. Owns the marks at which searches begin; never changes the table.

import type { StatementSync } from 'node:sqlite'
import { DueMarks, type Mark } from './due-marks.ts'
import { yieldProcessor } from './give-way.ts'

export interface DueRecord extends Mark {
  readonly sizeBytes: number
  /** murmur2 of the key without its sign; null without a key. */
  readonly keyHash: number | null
}

export interface DueQuery {
  readonly nowMs: number
  /**
   * Selects, instead of records to deliver, the half messages whose producers are due to be asked
   * for a commit or rollback (docs/guides/delayed-messages.md).
   */
  readonly isQuestion: boolean
  readonly partitionCount: number
  /** Target partitions that cannot take another batch now. */
  readonly busy: readonly number[]
  readonly limit: number
  /** The result ends with the record that exceeds this total size. */
  readonly bytesMax?: number
}

type DueRow = [offset: number, due: number, size: number, keyHash: number | null]

interface Found {
  readonly records: DueRecord[]
  bytes: number
}

const toFreePartition =
  'and (key_hash is null or key_hash % ? not in (select value from json_each(?)))'

/**
 * Records without a delay have their own marks: each new one comes before all delayed ones, and
 * would send the search through their backlog again.
 */
function newMarks(partitionCount: number) {
  const atOnce = new DueMarks({ dueMs: 0, offset: 0 })
  return { partitionCount, atOnce, delayed: new DueMarks({ dueMs: 1, offset: 0 }) }
}

export class DueSearch {
  readonly #select: string
  readonly #statement: (sql: string) => StatementSync
  #marks = newMarks(0)

  /** `which` is the condition for the rows of this search: records, or half messages. */
  constructor(which: string, statement: (sql: string) => StatementSync) {
    this.#select = `select offset, due, size, key_hash from held where ${which}`
    this.#statement = statement
  }

  add(record: Mark): void {
    if (record.dueMs === 0) this.#marks.atOnce.add(record)
    else if (record.dueMs > 0) this.#marks.delayed.add(record)
  }

  find(query: DueQuery): DueRecord[] {
    const { partitionCount, nowMs } = query
    if (this.#marks.partitionCount !== partitionCount) this.#marks = newMarks(partitionCount)
    const found: Found = { records: [], bytes: 0 }
    const hasRoom = this.#search(this.#marks.atOnce, 0, query, found)
    if (hasRoom) this.#search(this.#marks.delayed, Math.floor(nowMs), query, found)
    return found.records
  }

  /** Adds to `found`, and returns whether there is room for more. */
  #search(marks: DueMarks, untilMs: number, query: DueQuery, found: Found): boolean {
    const busy = new Set(query.busy)
    const { dueMs, offset } = marks.begin(busy)
    if (dueMs > untilMs) return true
    const before = found.records.length
    // Two ranges: SQLite seeks to an offset only within a single due time.
    const hasRoom =
      this.#read('due = ? and offset >= ?', [dueMs, offset], query, found) &&
      (dueMs === untilMs || this.#read('due > ? and due <= ?', [dueMs, untilMs], query, found))
    marks.reach(found.records[before] ?? { dueMs: untilMs + 1, offset: 0 }, busy)
    return hasRoom
  }

  #read(range: string, bounds: readonly number[], query: DueQuery, found: Found): boolean {
    const { partitionCount, busy, limit, bytesMax = Number.POSITIVE_INFINITY } = query
    const free = busy.length === 0 ? '' : toFreePartition
    const values = busy.length === 0 ? bounds : [...bounds, partitionCount, JSON.stringify(busy)]
    const statement = this.#statement(`${this.#select} and ${range} ${free} order by due, offset`)
    statement.setReturnArrays(true)
    const rows = statement.iterate(...values) as unknown as Iterable<DueRow>
    for (const [offset, dueMs, sizeBytes, keyHash] of rows) {
      yieldProcessor()
      found.records.push({ offset, dueMs, sizeBytes, keyHash })
      found.bytes += sizeBytes
      if (found.records.length >= limit || found.bytes > bytesMax) return false
    }
    return true
  }
}

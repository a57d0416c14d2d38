// The parents of flows that wait as held records, and where the notes about their children are:
// tables of the index (hold-index.ts). The log is kept from the first such parent on, so a new
// index finds all notes after their parent. Owns `job_parents` and `job_children`.

import type { ListedRecord } from './index-entries.ts'
import type { IndexFile } from './index-file.ts'
import { listedOf } from './index-tables.ts'
import type { Note } from './job-notes.ts'

export interface FlowQuery {
  /** Of the parent. */
  readonly offset: number
  readonly withNotes: boolean
}

/** Null if the parent no longer waits. */
export type Flow = {
  readonly ended: number
  readonly hasFailed: boolean
  /** The offsets of the batches with the first note of each child, ascending. */
  readonly notes: readonly number[]
} | null

const waiting = 'job_parents cross join held using (offset) where due > 0'

export class JobFlows {
  readonly #file: IndexFile

  constructor(file: IndexFile) {
    this.#file = file
  }

  addParent(offset: number): void {
    this.#file.run('insert or ignore into job_parents values (?, 0, 0)', offset)
  }

  /** A child that runs again keeps its outcome. `at` is the offset of the note's batch. */
  addChild({ kind, offset, attempt: child }: Note, at: number): void {
    const insert = 'insert or ignore into job_children select offset, ?, ? from job_parents'
    if (this.#file.run(`${insert} where offset = ?`, child, at, offset) === 0) return
    const update = 'update job_parents set ended = ended + 1, failed = failed + ? where offset = ?'
    this.#file.run(update, Number(kind === 'child-failed'), offset)
  }

  /** The oldest parent, as of the last `forget`. */
  first(): number | null {
    const first = this.#file.get('select min(offset) as first from job_parents')?.['first']
    return typeof first === 'number' ? first : null
  }

  /** Removes the parents before the first that is still held. */
  forget(): void {
    if (this.first() === null) return
    const held = 'select offset from job_parents cross join held using (offset) order by 1 limit 1'
    const kept = this.#file.get(held)?.['offset'] ?? Number.MAX_SAFE_INTEGER
    this.#file.run('delete from job_parents where offset < ?', kept)
    this.#file.run('delete from job_children where parent < ?', kept)
  }

  find({ offset, withNotes }: FlowQuery): Flow {
    const row = this.#file.get(`select ended, failed from ${waiting} and offset = ?`, offset)
    if (row === undefined) return null
    const sql = 'select distinct at from job_children where parent = ? order by at'
    const notes = withNotes ? this.#file.all(sql, offset).map(({ at }) => Number(at)) : []
    return { ended: Number(row['ended']), hasFailed: row['failed'] !== 0, notes }
  }

  list(from: number, limit: number): ListedRecord[] {
    const sql = `select held.* from ${waiting} and offset >= ? order by offset limit ?`
    return this.#file.all(sql, from, limit).map(listedOf)
  }
}

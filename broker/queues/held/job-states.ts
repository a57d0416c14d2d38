// Where the last notes of each job are (job-notes.ts), as a table of the index (hold-index.ts). It
// has only offsets, so results stay in the log, which may be encrypted. Owns `job_states`.

import type { OffsetRange } from '../share-partition/types.ts'
import type { IndexFile } from './index-file.ts'
import { type Note, type NoteKind, noteKinds } from './job-notes.ts'

export interface NotedJob {
  readonly offset: number
  readonly kind: NoteKind
  /** The offsets of the batches with its last note, its last progress and its last error. */
  readonly notes: readonly number[]
}

export interface NotesQuery {
  readonly ranges: readonly OffsetRange[]
  readonly kinds?: readonly NoteKind[]
  /** For each range, in which the highest offsets come first. */
  readonly limit?: number
}

export class JobStates {
  readonly #file: IndexFile
  /** Since the last `forget`. */
  #added = 0

  constructor(file: IndexFile) {
    this.#file = file
  }

  /** `at` is the offset of the note's batch. */
  fold({ kind, offset, progress, error }: Note, at: number): void {
    const sql = `
      insert into job_states values (?, ?, ?, ?, ?) on conflict do update
      set kind = excluded.kind, last = excluded.last,
        progress = coalesce(excluded.progress, progress), error = coalesce(excluded.error, error)`
    const values = [noteKinds.indexOf(kind), at, progress && at, error && at]
    this.#added += this.#file.run(sql, offset, ...values)
  }

  /** Removes more old rows than were added, and so few that deliveries are not held up. */
  forget(logStartOffset: number): void {
    if (this.#added === 0) return
    const oldest = 'select offset from job_states where offset < ? and last < ? limit ?'
    const sql = `delete from job_states where offset in (${oldest})`
    this.#file.run(sql, logStartOffset, logStartOffset, 2 * this.#added)
    this.#added = 0
  }

  find({ ranges, kinds = noteKinds, limit = -1 }: NotesQuery): NotedJob[] {
    const wanted = kinds.map((kind) => noteKinds.indexOf(kind)).join()
    const sql = `
      select * from job_states where offset between ? and ? and kind in (${wanted})
      order by offset desc limit ?`
    return ranges
      .flatMap(({ first, last }) => this.#file.all(sql, first, last, limit))
      .map(({ offset, kind, last, progress, error }) => ({
        offset: Number(offset),
        kind: noteKinds[Number(kind)] as NoteKind,
        notes: [last, progress, error].filter((at) => typeof at === 'number'),
      }))
  }
}

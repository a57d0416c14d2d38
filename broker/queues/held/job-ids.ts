// The last job of each id in a queue's partition, as a table of the index (hold-index.ts). Every
// replica folds it from the log, so ids cost no memory, and a new leader knows them at once. A row
// outlasts its record if retention deletes that for its size. Owns the table `job_ids`.

import { batchSize, compressionId, isTransactional } from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { jobIdHeader } from '@samsa/proto/record/jobs'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { ListedRecord } from './index-entries.ts'
import type { IndexFile } from './index-file.ts'
import { listedOf } from './index-tables.ts'
import { nameDigest, withAnyKey } from './names.ts'

export interface IdRules {
  /** The topic compresses what it stores. Batches that producers have compressed are not read. */
  readonly isCompressing: boolean
  readonly nowMs: number
  /** Older ids are forgotten, once their records have left the log. */
  readonly keptFromMs: number
}

/** A job that waits for its time, or else the last that workers could get. */
export type LastJob = ListedRecord | { readonly offset: number; readonly timeMs: number } | null

export interface Offsets {
  readonly first: number
  readonly last: number
}

const headerBytes = Buffer.from(jobIdHeader)
/** In place of the time of a job that is cancelled. */
const cancelled = -1
/** Before any retention's start: such a job is still found, but keeps no other out. */
const purged = -2

/** The id of a finished job stays taken if the job is from this time or later. */
export function idsKeptFromMs({ retentionMs }: { readonly retentionMs: number }, nowMs: number) {
  return retentionMs < 0 ? 0 : Math.max(nowMs - retentionMs, 0)
}

/** A quick check, without reading the records. A transaction may still be aborted. */
export function mayHaveJobIds(batches: Buffer, at: number, rules: IdRules): boolean {
  if (isTransactional(batches, at)) return false
  if (compressionId(batches, at) !== compressionIds.none) return rules.isCompressing
  return batches.subarray(at, at + batchSize(batches, at)).includes(headerBytes)
}

export class JobIds {
  readonly #file: IndexFile
  /** Since the last `forget`. */
  #added = 0

  constructor(file: IndexFile) {
    this.#file = file
  }

  /** Applies a record that workers can get. The table `held` has the delayed jobs. */
  fold(
    headers: readonly RecordHeader[],
    { offset, timeMs }: { readonly offset: number; readonly timeMs: number },
  ): void {
    const id = headers.findLast(({ key }) => key === jobIdHeader)?.value ?? null
    if (id === null) return
    const sql = 'insert or replace into job_ids values (?, ?, ?)'
    this.#added += this.#file.run(sql, nameDigest(id), offset, Math.max(timeMs, 0))
  }

  /** The job at this offset is removed. */
  free(offset: number): void {
    this.#file.run('update job_ids set time = ? where offset = ?', cancelled, offset)
  }

  freeWhenFinished({ first, last }: Offsets): void {
    const sql = 'update job_ids set time = ? where offset between ? and ? and time >= 0'
    this.#file.run(sql, purged, first, last)
  }

  hasAny({ first, last }: Offsets): boolean {
    const sql = 'select 1 from job_ids where offset between ? and ? limit 1'
    return this.#file.get(sql, first, last) !== undefined
  }

  /** Removes more old rows than were added, and so few that deliveries are not held up. */
  forget({ keptFromMs }: IdRules, logStartOffset: number): void {
    if (this.#added === 0) return
    const oldest = 'select digest from job_ids where offset < ? order by offset limit ?'
    const noted = 'select 1 from job_states where offset = job_ids.offset and last >= ?'
    const sql = `
      delete from job_ids where digest in (${oldest}) and time < ? and not exists (${noted})`
    this.#file.run(sql, logStartOffset, 2 * this.#added, keptFromMs, logStartOffset)
    this.#added = 0
  }

  find(id: string): LastJob {
    const digest = nameDigest(id)
    const row = this.#file.get('select offset, time from job_ids where digest = ?', digest)
    const [offset, timeMs] = [Number(row?.['offset'] ?? -1), Number(row?.['time'] ?? cancelled)]
    // A job stays in `held` for a moment after its delivery, which has a higher offset.
    const held = `
      select * from held indexed by held_name
      where name between ? and ? and asked is null and (due >= 0 or offset > ?) limit 1`
    const delayed = this.#file.get(held, ...withAnyKey(digest), offset)
    if (delayed !== undefined) return listedOf(delayed)
    return timeMs === cancelled ? null : { offset, timeMs }
  }
}

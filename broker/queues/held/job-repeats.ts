// Schedules that are delayed jobs (features/jobs/README.md). The batch that delivers such a record
// also has the record for the next run, so each run is added once, and nothing else keeps state.
// Owns the table `job_repeats` of the index (hold-index.ts), by which they are listed.

import type { RecordInput } from '@samsa/proto/record/batch-builder'
import { headerText } from '@samsa/proto/record/dead-letter'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { jobHeaders, jobIdHeader } from '@samsa/proto/record/jobs'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { nextRunMs, runIdOf, type ScheduleTimes } from '@samsa/proto/schedule-times'
import type { ListedRecord } from './index-entries.ts'
import type { IndexFile } from './index-file.ts'
import { listedOf } from './index-tables.ts'
import { nameDigest, withAnyKey } from './names.ts'

/** The header `job-repeat`, as JSON. */
export interface Repeat extends ScheduleTimes {
  readonly name: string
  /** A hash of the whole schedule. */
  readonly version: string
}

/** With the first run after that time. Null without the header, which any writer can set. */
export function repeatOf(headers: readonly RecordHeader[], afterMs: number) {
  const text = headerText(headers, jobHeaders.repeat)
  if (text === null) return null
  try {
    const { name, cron, timeZone = 'UTC', version } = JSON.parse(text) as Repeat
    const nextMs = nextRunMs({ cron, timeZone }, afterMs)
    const isValid = typeof name === 'string' && typeof timeZone === 'string' && nextMs !== null
    return isValid && nextMs > afterMs ? { name, cron, timeZone, version, nextMs } : null
  } catch {
    return null
  }
}

/** In place of a delivered record: its run, and the record that waits for the next. */
export function runsOf(record: RecordInput, nowMs: number): RecordInput[] | null {
  const { headers = [] } = record
  const repeat = repeatOf(headers, nowMs)
  if (repeat === null) return null
  const { deliverAt, createdAt } = delayHeaders
  const without = (...names: string[]) => headers.filter(({ key }) => !names.includes(key))
  const id = Buffer.from(runIdOf(repeat.name, Number(headerText(headers, deliverAt) ?? nowMs)))
  const ofRun = [{ key: jobIdHeader, value: id }, textHeader(createdAt, Math.floor(nowMs))]
  return [
    { ...record, headers: [...without(jobHeaders.repeat, jobIdHeader, createdAt), ...ofRun] },
    {
      ...record,
      headers: [...without(deliverAt, createdAt), textHeader(deliverAt, repeat.nextMs)],
    },
  ]
}

export interface RepeatsPage {
  readonly records: readonly ListedRecord[]
  /** For the next page; null after the last. */
  readonly after: number | null
}

export class JobRepeats {
  readonly #file: IndexFile

  constructor(file: IndexFile) {
    this.#file = file
  }

  /** Applies a held record. */
  fold(headers: readonly RecordHeader[]): void {
    const name = headerText(headers, delayHeaders.id)
    if (name === null || !headers.some(({ key }) => key === jobHeaders.repeat)) return
    this.#file.run('insert or ignore into job_repeats (digest) values (?)', nameDigest(name))
  }

  remove(id: Buffer): void {
    this.#file.run('delete from job_repeats where digest = ?', nameDigest(id))
  }

  list(after: number, limit: number): RepeatsPage {
    const sql = 'select * from job_repeats where row > ? order by row limit ?'
    const rows = this.#file.all(sql, after, limit)
    const named = 'held indexed by held_name where name between ? and ?'
    const last = `select * from ${named} order by +offset desc limit 1`
    const held = rows.map(({ digest }) => this.#file.get(last, ...withAnyKey(digest as Uint8Array)))
    const records = held.filter((row) => row !== undefined).map(listedOf)
    return { records, after: rows.length < limit ? null : Number(rows.at(-1)?.['row']) }
  }
}

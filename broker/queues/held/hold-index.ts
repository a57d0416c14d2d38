// The records that a hold log (held-topics.ts) still has to deliver, by due time, offset and name.
// They include half messages, which wait for their producer's commit or rollback; a question asks
// the producer for that decision (docs/guides/delayed-messages.md). An SQLite table derived from
// the log, so that millions of records need little memory and a restart reads only new batches.
// Owns the tables (index-tables.ts); fold.ts decides on their changes. Runs in the thread of
// held-thread/.

import type { Waiting } from './carried.ts'
import { type DueQuery, type DueRecord, DueSearch } from './due-search.ts'
import type {
  HeldEntry,
  HoldPosition,
  HoldWatcher,
  ListedRecord,
  QuestionTimes,
  SentPart,
} from './index-entries.ts'
import { IndexFile } from './index-file.ts'
import { entryOf, listedOf, partOf, type Value, valuesOf } from './index-tables.ts'
import { JobFlows } from './job-flows.ts'
import { JobIds } from './job-ids.ts'
import { JobRepeats } from './job-repeats.ts'
import { JobStates } from './job-states.ts'
import type { Location } from './locations.ts'
import { routedNameBytes, withAnyKey } from './names.ts'
import { Overtaken } from './overtaken.ts'
import { StoredOffsets } from './stored-offsets.ts'
import type { Counted } from './topic-changes.ts'

/**
 * Most offsets in one statement, which is far cheaper than one for each: about 0.2 ms, during which
 * the thread cannot yield.
 */
const selectedOffsetsMax = 200

/** The due time of a half message after its last question: later than any real time. */
const neverMs = Number.MAX_SAFE_INTEGER

/** Left to itself, SQLite may scan the due times for a range of names. */
const byName = 'held indexed by held_name where name between ? and ?'

const never = Number.POSITIVE_INFINITY

type LocationRow = [offset: number, batch: number, start: number, stop: number, checksum: number]

export class HoldIndex {
  watcher: HoldWatcher | null = null
  readonly stored: StoredOffsets
  readonly overtaken: Overtaken
  readonly jobIds: JobIds
  readonly jobStates: JobStates
  readonly jobFlows: JobFlows
  readonly jobRepeats: JobRepeats
  readonly #file: IndexFile
  #pending: number
  #cancelled: number
  readonly #records = new DueSearch('asked is null', (sql) => this.#file.statement(sql))
  readonly #questions = new DueSearch('asked is not null', (sql) => this.#file.statement(sql))

  /** Throws if the file cannot be read; the caller must then delete it. */
  constructor(path: string, cancelled = 0) {
    this.#cancelled = cancelled
    this.#file = new IndexFile(path)
    this.stored = new StoredOffsets(this.#file)
    this.overtaken = new Overtaken(this.#file)
    this.jobIds = new JobIds(this.#file)
    this.jobFlows = new JobFlows(this.#file)
    this.jobRepeats = new JobRepeats(this.#file)
    this.jobStates = new JobStates(this.#file)
    this.#pending = this.#file.state.pending
  }

  get position(): HoldPosition {
    return this.#file.state.position
  }

  /** Number of undelivered records, including those being delivered. */
  get pending(): number {
    return this.#pending
  }

  /**
   * Records that were cancelled, replaced or rolled back since the log's replica opened the index.
   */
  get cancelled(): number {
    return this.#cancelled
  }

  /** With those of open transactions. A later record can replace, cancel or decide a named one. */
  countWaiting(which: Counted): number {
    const chosen = which === 'named' ? `length(name) = ${routedNameBytes}` : 'true'
    const held = `select count(*) from held where ${chosen}`
    const open = `select count(*) from open where ${chosen} and kind in ('record', 'half')`
    return Number(this.#file.get(`select (${held}) + (${open}) as count`)?.['count'])
  }

  /** The oldest record that the log must keep; null if there is none. */
  get firstOffset(): number | null {
    const parts = [this.stored, this.overtaken, this.jobFlows]
    const first = Math.min(...parts.map((part) => part.first() ?? never))
    return first === never ? null : first
  }

  /** Earliest due time of the delayed records not known to be delivered; null if there are none. */
  get firstDueMs(): number | null {
    const leaving = this.#file.get(
      'select max(due) as first from held where due < -1 and asked is null',
    )?.['first']
    const waiting = this.nextDueMs(0)
    return typeof leaving === 'number' ? Math.min(-leaving - 1, waiting ?? never) : waiting
  }

  /** When the next record, or question, is due after this time; null if there is none. */
  nextDueMs(afterMs: number, isQuestion = false): number | null {
    const which = isQuestion ? 'asked is not null' : 'asked is null'
    const sql = `select min(due) as next from held where due > ? and ${which}`
    const next = this.#file.get(sql, afterMs)?.['next']
    return typeof next === 'number' && next !== neverMs ? next : null
  }

  /** Applies the changes and the new position in one transaction. */
  change(position: HoldPosition, work: () => void): void {
    const [pending, cancelled] = [this.#pending, this.#cancelled]
    try {
      this.#file.transaction(() => {
        work()
        return { position, pending: this.#pending }
      })
    } catch (error) {
      this.#pending = pending
      this.#cancelled = cancelled
      throw error
    }
  }

  /**
   * Adds a record, or applies a cancel, commit or rollback. Earlier records with a matching name
   * are replaced or cancelled, unless they are being delivered.
   */
  add(entry: HeldEntry, { isAtCommit = false } = {}): void {
    const { name, kind } = entry
    const isHalf = kind !== 'record' && kind !== 'cancel'
    if (name !== null) {
      const names = entry.matchesAnyKey === true ? withAnyKey(name) : [name, name]
      // A half message can always be removed: only its question can be in flight.
      const which = `${byName} and ${isHalf ? 'asked is not null' : 'asked is null and due >= 0'}`
      if (isAtCommit) this.overtaken.add(entry, which, names)
      if (kind === 'commit') return this.#commit(names)
      if (this.watcher !== null) {
        const rows = this.#file.all(`select offset from ${which}`, ...names)
        for (const row of rows) this.watcher.onRemoved(Number(row['offset']), entry)
      }
      const gone = this.#file.run(`delete from ${which}`, ...names)
      this.#pending -= gone
      this.#cancelled += gone
    }
    if (kind === 'cancel' || kind === 'rollback') return
    this.#put(entry, isHalf ? 0 : null, null)
    this.stored.onAdded(entry.offset)
    this.#pending++
    this.watcher?.onAdded(entry)
  }

  /** `copy` is a carried record. It takes the place of its original, which a new index may lack. */
  carry(copy: HeldEntry, { offset, dueMs, asked, isNamed }: Waiting): void {
    this.#pending += 1 - this.#file.run('delete from held where offset = ?', offset)
    this.overtaken.settle('offset = ?', [offset])
    this.#put({ ...copy, offset, dueMs, name: isNamed ? copy.name : null }, asked, copy.offset)
  }

  /**
   * No record in flight is carried, so a part with one of these has ended in batches that this
   * index has missed. It must not count them as delivered.
   */
  forgetPartsWith(carried: ReadonlySet<number>): void {
    for (const { topicId, partition, offsets } of this.parts()) {
      if (offsets.some((offset) => carried.has(offset))) this.#deletePart(topicId, partition)
    }
  }

  #deletePart(topicId: string, partition: number): void {
    this.#file.run('delete from part where topic_id = ? and partition = ?', topicId, partition)
  }

  #put(entry: HeldEntry, asked: number | null, stored: number | null): void {
    const { offset, dueMs, sizeBytes, keyHash, name, location } = entry
    const sql = 'insert or replace into held values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)'
    const locationValues = valuesOf(location)
    this.#file.run(sql, offset, dueMs, sizeBytes, keyHash, name, asked, ...locationValues, stored)
    this.#search(asked !== null).add(entry)
  }

  /** Turns half messages into due records, and clears their names: nothing can undo that. */
  #commit(names: readonly Buffer[]): void {
    const changes = 'asked = iif(due < 0, -1, null), name = null, due = min(due, 0)'
    const rows = this.#file.all(`select offset from ${byName} and asked is not null`, ...names)
    for (const offset of rows.map((row) => Number(row['offset']))) {
      this.#file.run(`update held set ${changes} where offset = ?`, offset)
      this.#records.add({ offset, dueMs: 0 })
    }
  }

  /** Ends the wait of a delayed record. */
  makeDue(offset: number): void {
    this.#reschedule('due = 0 where offset = ? and due > 0 and asked is null', offset)
  }

  /** Runs an update that makes records wait again; returns whether it matched any. */
  #reschedule(update: string, ...values: Value[]): boolean {
    const rows = this.#file.all(`update held set ${update} returning offset, due, asked`, ...values)
    for (const { offset, due, asked } of rows) {
      this.#search(asked !== null).add({ offset: Number(offset), dueMs: Number(due) })
    }
    return rows.length > 0
  }

  #search(isQuestion: boolean): DueSearch {
    return isQuestion ? this.#questions : this.#records
  }

  /** Adds a record of an open transaction; it takes effect when the transaction commits. */
  addOpen(producerId: number, entry: HeldEntry): void {
    const { offset, dueMs, sizeBytes, keyHash, name, kind, location } = entry
    const sql = 'insert or replace into open values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)'
    this.#file.run(
      sql,
      producerId,
      offset,
      dueMs,
      sizeBytes,
      keyHash,
      name,
      kind,
      Number(entry.matchesAnyKey === true),
      ...valuesOf(location),
    )
  }

  endTransaction(producerId: number, isCommit: boolean): void {
    const rows = isCommit
      ? this.#file.all('select * from open where producer = ? order by offset', producerId)
      : []
    for (const row of rows) this.add(entryOf(row), { isAtCommit: true })
    this.#file.run('delete from open where producer = ?', producerId)
  }

  /**
   * Replaces the part in flight to the partition. The records of the previous part count as
   * delivered, except those that are sent again or postponed.
   */
  send(
    part: SentPart,
    postponed: readonly { offset: number; dueMs: number }[],
    times: Omit<QuestionTimes, 'firstMs'> & { readonly atMs: number },
  ): void {
    const { topicId, partition, offsets } = part
    // A half message may have been committed since its question was planned, and be a record now.
    const ofKind = part.isQuestion ? 'asked is not null' : 'asked is null'
    const which = `offset = ? and ${ofKind}`
    for (const { offset, dueMs } of postponed) {
      if (dueMs >= 0) this.#reschedule(`due = ? where ${which}`, dueMs, offset)
      else this.#reschedule(`due = -due - 1 where ${which} and due < 0`, offset)
    }
    const kept = new Set([...offsets, ...postponed.map(({ offset }) => offset)])
    const before = this.#partTo(topicId, partition)
    if (before?.isQuestion === true) {
      for (const offset of before.offsets) this.#endQuestion(offset, !kept.has(offset), times)
    } else if (before !== undefined) {
      const delivered = before.offsets.filter((offset) => !kept.has(offset))
      for (const { among, values } of selections(delivered)) {
        this.#pending -= this.#file.run(`delete from held where ${among}`, ...values)
        this.overtaken.settle(among, values)
      }
    }
    if (offsets.length === 0) return this.#deletePart(topicId, partition)
    for (const { among, values } of selections(offsets)) {
      const waiting = `${among} and ${ofKind} and due >= 0`
      // `or fail` spares SQLite a copy of each changed page: `change` undoes a failed statement.
      this.#file.run(
        `update or fail held not indexed set due = -due - 1 where ${waiting}`,
        ...values,
      )
    }
    this.#file.run(
      'insert or replace into part values (?, ?, ?, ?, ?, ?)',
      topicId,
      partition,
      Number(part.isQuestion),
      part.producerId,
      part.afterOffset,
      JSON.stringify(offsets),
    )
  }

  #endQuestion(
    offset: number,
    isRequested: boolean,
    { atMs, intervalMs, max }: Omit<QuestionTimes, 'firstMs'> & { readonly atMs: number },
  ): void {
    const committed = 'asked = null, due = 0 where offset = ? and asked = -1'
    if (this.#reschedule(committed, offset) || !isRequested) return
    const asked = `
      asked = asked + 1, due = case when asked + 1 < ? then ? else ? end
      where offset = ? and asked is not null`
    this.#reschedule(asked, max, atMs + intervalMs, neverMs, offset)
  }

  #partTo(topicId: string, partition: number): SentPart | undefined {
    const row = this.#file.get(
      'select * from part where topic_id = ? and partition = ?',
      topicId,
      partition,
    )
    return row === undefined ? undefined : partOf(row)
  }

  /** Returns all parts in flight. */
  parts(): SentPart[] {
    return this.#file.all('select * from part').map(partOf)
  }

  /** Returns due records by due time and offset, except those keyed to a busy partition. */
  due(query: DueQuery): DueRecord[] {
    return this.#search(query.isQuestion).find(query)
  }

  /** Returns the locations by stored offset; records without a location are left out. */
  locate(offsets: readonly number[]): Map<number, Location> {
    // Returned as one JSON text: passing a row to JavaScript costs more than looking it up.
    const found =
      'json_group_array(json_array(coalesce(stored, offset), batch, start, stop, checksum)) as found'
    const located = new Map<number, Location>()
    for (const { among, values } of selections(offsets)) {
      const sql = `select ${found} from held where ${among} and batch is not null`
      const rows = JSON.parse(String(this.#file.get(sql, ...values)?.['found'])) as LocationRow[]
      for (const [offset, lastOffset, start, end, checksum] of rows) {
        located.set(offset, { lastOffset, start, end, checksum })
      }
    }
    return located
  }

  /**
   * Lists records being delivered, then waiting ones, by due time. With a `name`, lists only the
   * delayed records that have it.
   */
  list(name: Buffer | null, limit: number): ListedRecord[] {
    const named = name === null ? 'held where' : `${byName} and`
    const values = name === null ? [limit] : [...withAnyKey(name), limit]
    const kinds = name === null ? ['asked is null', 'asked is not null'] : ['asked is null']
    // Separate queries, so that each can use an index for its order.
    const found = kinds.flatMap((which) => [
      ...this.#file.all(
        `select * from ${named} due < 0 and ${which} order by due desc, offset limit ?`,
        ...values,
      ),
      ...this.#file.all(
        `select * from ${named} due >= 0 and ${which} order by due, offset limit ?`,
        ...values,
      ),
    ])
    return found.map(listedOf).toSorted(inOrder).slice(0, limit)
  }

  delayedAt(offset: number): ListedRecord | null {
    const row = this.#file.get('select * from held where offset = ? and asked is null', offset)
    return row === undefined ? null : listedOf(row)
  }

  /** The delayed records that follow this one, in the order of their due times. */
  listAfter({ dueMs, offset }: Pick<ListedRecord, 'dueMs' | 'offset'>, limit: number) {
    const sql = `
      select * from held where asked is null and (due, offset) > (?, ?)
      order by due, offset limit ?`
    return this.#file.all(sql, dueMs, offset, limit).map(listedOf)
  }

  /** Removes the records before the log start offset, which users have deleted from the log. */
  forgetBefore(offset: number): void {
    if ((this.firstOffset ?? offset) >= offset) return
    this.change(this.position, () => {
      this.#pending -= this.#file.run('delete from held where stored < ?', offset)
      const uncarried = 'delete from held where offset < ? and stored is null'
      this.#pending -= this.#file.run(uncarried, offset)
      this.#file.run('delete from open where offset < ?', offset)
      this.overtaken.forgetBefore(offset)
    })
  }

  close(): void {
    this.#file.close()
  }
}

interface Selection {
  readonly among: string
  readonly values: readonly Value[]
}

/** Conditions that together select the offsets. A range saves SQLite a search for each row. */
function* selections(offsets: readonly number[]): Generator<Selection, void> {
  for (let at = 0; at < offsets.length; at += selectedOffsetsMax) {
    const some = offsets.slice(at, at + selectedOffsetsMax)
    const first = some[0] ?? 0
    yield some.every((offset, index) => offset === first + index)
      ? { among: 'offset between ? and ?', values: [first, first + some.length - 1] }
      : { among: 'offset in (select value from json_each(?))', values: [JSON.stringify(some)] }
  }
}

function inOrder(a: ListedRecord, b: ListedRecord): number {
  return Number(b.isOnItsWay) - Number(a.isOnItsWay) || a.dueMs - b.dueMs || a.offset - b.offset
}

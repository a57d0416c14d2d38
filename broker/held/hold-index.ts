// The records that a hold log (held-topics.ts) still has to deliver, by due time, offset and name.
// They include half messages, which wait for their producer's commit or rollback; a question asks
// the producer for that decision (docs/DELAYS.md). An SQLite table derived from the log, so that
// millions of records need little memory and a restart reads only new batches. Owns the table;
// fold.ts decides on its changes. Runs in the thread of held-thread/.

import { DatabaseSync, type StatementSync } from 'node:sqlite'
import { type DueQuery, type DueRecord, DueSearch } from './due-search.ts'
import { giveWay } from './give-way.ts'
import type { Location } from './locations.ts'

export interface HeldRecord {
  readonly offset: number
  /** 0: at once. */
  readonly dueMs: number
}

export interface ListedRecord extends HeldRecord {
  /** It is being delivered, and can no longer be cancelled. */
  readonly isOnItsWay: boolean
  /** A half message: `dueMs` and `isOnItsWay` refer to the question to its producer. */
  readonly isUndecided: boolean
}

export interface HeldEntry extends DueRecord {
  readonly location: Location | null
  /**
   * A digest of x-delay-id, or of the id of a half message. One of each may be equal, so a look-up
   * by name must also say which it means.
   */
  readonly name: Buffer | null
  /** A cancel, commit or rollback applies to records with the same name, and is never delivered. */
  readonly kind: 'record' | 'cancel' | 'half' | 'commit' | 'rollback'
}

/** Notified of records that are added to the index, or removed by a later record. */
export interface HoldWatcher {
  /** The following changes come from a batch with this timestamp. */
  onBatch(appendedMs: number): void
  onAdded(entry: HeldEntry): void
  onRemoved(offset: number, by: HeldEntry): void
}

/** The records that have been, or will be, sent to one target partition as one batch. */
export interface SentPart {
  readonly topicId: string
  readonly partition: number
  /** The part asks for decisions on half messages, which stay in the index. */
  readonly isQuestion: boolean
  readonly producerId: number
  readonly afterOffset: number
  readonly offsets: readonly number[]
}

/** How far the log has been read: the next offset, and the leader epoch of the one before. */
export interface HoldPosition {
  readonly offset: number
  readonly leaderEpoch: number
}

/** When the producers of half messages are asked for their decisions. */
export interface QuestionTimes {
  /** Delay between the half message and the first question. */
  readonly firstMs: number
  readonly intervalMs: number
  /** Maximum number of questions. */
  readonly max: number
}

const locationColumns = 'batch integer, start integer, stop integer, checksum integer'
/** One statement for many records is far cheaper than one for each. */
const amongOffsets = 'offset in (select value from json_each(?))'
/** Most offsets in one such statement: about 0.2 ms, during which the thread cannot yield. */
const listedOffsetsMax = 200

// While a record is being delivered, `due` is -1 minus its due time. `asked` is set for half
// messages: the number of questions to the producer, or -1 if the message was committed while a
// question was being sent. The table `open` has the records of open transactions.
const schema = `
  create table if not exists held (
    offset integer primary key, due integer not null, size integer not null,
    key_hash integer, name blob, asked integer, ${locationColumns}
  ) strict;
  create index if not exists held_due on held (due) where asked is null;
  create index if not exists held_asked on held (due) where asked is not null;
  create index if not exists held_name on held (name) where name is not null;
  create table if not exists open (
    producer integer not null, offset integer not null, due integer not null,
    size integer not null, key_hash integer, name blob, kind text not null, ${locationColumns},
    primary key (producer, offset)
  ) strict, without rowid;
  create table if not exists part (
    topic_id text not null, partition integer not null, is_question integer not null,
    producer_id integer not null, after_offset integer not null, offsets text not null,
    primary key (topic_id, partition)
  ) strict, without rowid;
  create table if not exists state (
    id integer primary key check (id = 1), position integer not null,
    leader_epoch integer not null, pending integer not null, boot text not null
  ) strict;
`

/** Version of the file format; a file with another version is rebuilt. */
const formatVersion = 2
/** The due time of a half message after its last question: later than any real time. */
const neverMs = Number.MAX_SAFE_INTEGER
/** SQLite's own cache; the rest is left to the operating system's page cache. */
const cacheKiB = 2048
/** Stored as the boot id by a clean close: the file is synced, and valid after a reboot. */
const closedBoot = ''

const never = Number.POSITIVE_INFINITY

type Value = number | string | Uint8Array | null
type Row = Record<string, Value>
type LocationRow = [offset: number, batch: number, start: number, stop: number, checksum: number]

export class HoldIndex {
  watcher: HoldWatcher | null = null
  readonly #db: DatabaseSync
  readonly #statements = new Map<string, StatementSync>()
  readonly #boot: string
  #position: HoldPosition = { offset: 0, leaderEpoch: -1 }
  #pending = 0
  #cancelled = 0
  readonly #records = new DueSearch('asked is null', (sql) => this.#statement(sql))
  readonly #questions = new DueSearch('asked is not null', (sql) => this.#statement(sql))

  /**
   * `boot` is the machine's boot id: unsynced writes survive a crash of the process, but not of the
   * machine. Throws if the file cannot be trusted; the caller must then delete it.
   */
  constructor(path: string, boot: string) {
    this.#boot = boot
    this.#db = new DatabaseSync(path)
    try {
      this.#open()
    } catch (error) {
      this.#db.close()
      throw error
    }
  }

  #open(): void {
    this.#db.exec(`
      pragma locking_mode = exclusive; pragma journal_mode = wal; pragma synchronous = full;
      pragma cache_size = -${cacheKiB}; pragma temp_store = memory;
    `)
    const known = this.#get('pragma user_version')?.['user_version']
    if (known !== 0 && known !== formatVersion) throw new Error('the index has another format')
    this.#db.exec(`${schema} pragma user_version = ${formatVersion};`)
    const state = this.#get('select * from state')
    if (state !== undefined) {
      const { boot, position, leader_epoch: leaderEpoch, pending } = state
      if (boot !== this.#boot && boot !== closedBoot) throw new Error('the machine has restarted')
      this.#position = { offset: Number(position), leaderEpoch: Number(leaderEpoch) }
      this.#pending = Number(pending)
    }
    // Sync the boot id before any unsynced write.
    this.#saveState(this.#position, this.#boot)
    this.#db.exec('pragma wal_checkpoint(truncate); pragma synchronous = off')
  }

  get position(): HoldPosition {
    return this.#position
  }

  /** Number of undelivered records, including those being delivered. */
  get pending(): number {
    return this.#pending
  }

  /** Records that were cancelled, replaced or rolled back since the file was opened. */
  get cancelled(): number {
    return this.#cancelled
  }

  /** The oldest record that the log must keep; null if there is none. */
  get firstOffset(): number | null {
    const held = this.#get('select min(offset) as first from held')?.['first']
    const open = this.#get('select min(offset) as first from open')?.['first']
    const found = [held, open].filter((first) => typeof first === 'number')
    return found.length === 0 ? null : Math.min(...found)
  }

  /** Earliest due time of the delayed records not known to be delivered; null if there are none. */
  get firstDueMs(): number | null {
    const leaving = this.#get(
      'select max(due) as first from held where due < -1 and asked is null',
    )?.['first']
    const waiting = this.nextDueMs(0)
    return typeof leaving === 'number' ? Math.min(-leaving - 1, waiting ?? never) : waiting
  }

  /** When the next record, or question, is due after this time; null if there is none. */
  nextDueMs(afterMs: number, isQuestion = false): number | null {
    const which = isQuestion ? 'asked is not null' : 'asked is null'
    const sql = `select min(due) as next from held where due > ? and ${which}`
    const next = this.#get(sql, afterMs)?.['next']
    return typeof next === 'number' && next !== neverMs ? next : null
  }

  /** Applies the changes and the new position in one transaction. */
  change(position: HoldPosition, work: () => void): void {
    const [pending, cancelled] = [this.#pending, this.#cancelled]
    this.#db.exec('begin')
    try {
      work()
      this.#saveState(position, this.#boot)
      this.#db.exec('commit')
      this.#position = position
    } catch (error) {
      this.#pending = pending
      this.#cancelled = cancelled
      if (this.#db.isTransaction) this.#db.exec('rollback')
      throw error
    }
  }

  #saveState({ offset, leaderEpoch }: HoldPosition, boot: string): void {
    const sql = 'insert or replace into state values (1, ?, ?, ?, ?)'
    this.#run(sql, offset, leaderEpoch, this.#pending, boot)
  }

  /**
   * Adds a record, or applies a cancel, commit or rollback. An earlier record with the same name is
   * replaced or cancelled, unless it is being delivered.
   */
  add(entry: HeldEntry): void {
    const { offset, dueMs, sizeBytes, keyHash, name, kind, location } = entry
    if (kind === 'commit') return this.#commit(name)
    const isHalf = kind === 'half' || kind === 'rollback'
    if (name !== null) {
      // A half message can always be removed: only its question can be in flight.
      const which = isHalf ? 'asked is not null' : 'asked is null and due >= 0'
      if (this.watcher !== null) {
        const rows = this.#all(`select offset from held where name = ? and ${which}`, name)
        for (const row of rows) this.watcher.onRemoved(Number(row['offset']), entry)
      }
      const gone = this.#run(`delete from held where name = ? and ${which}`, name)
      this.#pending -= gone
      this.#cancelled += gone
    }
    if (kind === 'cancel' || kind === 'rollback') return
    const sql = 'insert or replace into held values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)'
    this.#run(
      sql,
      offset,
      dueMs,
      sizeBytes,
      keyHash,
      name,
      isHalf ? 0 : null,
      ...valuesOf(location),
    )
    this.#pending++
    this.#search(isHalf).add(entry)
    this.watcher?.onAdded(entry)
  }

  /** Turns a half message into a due record, and clears its name so that nothing can undo that. */
  #commit(name: Buffer | null): void {
    const which = 'where name = ? and asked is not null'
    const row = this.#get(`select offset from held ${which}`, name)
    if (row === undefined) return
    const offset = Number(row['offset'])
    const changes = 'asked = iif(due < 0, -1, null), name = null, due = min(due, 0)'
    this.#run(`update held set ${changes} where offset = ?`, offset)
    this.#records.add({ offset, dueMs: 0 })
  }

  /** Runs an update that makes records wait again; returns whether it matched any. */
  #reschedule(update: string, ...values: Value[]): boolean {
    const rows = this.#all(`update held set ${update} returning offset, due, asked`, ...values)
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
    const sql = 'insert or replace into open values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)'
    this.#run(sql, producerId, offset, dueMs, sizeBytes, keyHash, name, kind, ...valuesOf(location))
  }

  endTransaction(producerId: number, isCommit: boolean): void {
    const rows = isCommit
      ? this.#all('select * from open where producer = ? order by offset', producerId)
      : []
    for (const row of rows) this.add(entryOf(row))
    this.#run('delete from open where producer = ?', producerId)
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
      for (const delivered of listsOf(before.offsets.filter((offset) => !kept.has(offset)))) {
        this.#pending -= this.#run(`delete from held where ${amongOffsets}`, delivered)
      }
    }
    if (offsets.length === 0) {
      this.#run('delete from part where topic_id = ? and partition = ?', topicId, partition)
      return
    }
    const waiting = `${amongOffsets} and ${ofKind} and due >= 0`
    for (const sent of listsOf(offsets)) {
      this.#run(`update held not indexed set due = -due - 1 where ${waiting}`, sent)
    }
    this.#run(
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
    isAsked: boolean,
    { atMs, intervalMs, max }: Omit<QuestionTimes, 'firstMs'> & { readonly atMs: number },
  ): void {
    const committed = 'asked = null, due = 0 where offset = ? and asked = -1'
    if (this.#reschedule(committed, offset) || !isAsked) return
    const asked = `
      asked = asked + 1, due = case when asked + 1 < ? then ? else ? end
      where offset = ? and asked is not null`
    this.#reschedule(asked, max, atMs + intervalMs, neverMs, offset)
  }

  #partTo(topicId: string, partition: number): SentPart | undefined {
    const row = this.#get(
      'select * from part where topic_id = ? and partition = ?',
      topicId,
      partition,
    )
    return row === undefined ? undefined : partOf(row)
  }

  /** Returns all parts in flight. */
  parts(): SentPart[] {
    return this.#all('select * from part').map(partOf)
  }

  /** Returns due records by due time and offset, except those keyed to a busy partition. */
  due(query: DueQuery): DueRecord[] {
    return this.#search(query.isQuestion).find(query)
  }

  /** Returns the locations by offset; records without a location are left out. */
  locate(offsets: readonly number[]): Map<number, Location> {
    // Returned as one JSON text: passing a row to JavaScript costs more than looking it up.
    const sql = `
      select json_group_array(json_array(offset, batch, start, stop, checksum)) as found
      from held where ${amongOffsets} and batch is not null`
    const located = new Map<number, Location>()
    for (const list of listsOf(offsets)) {
      const rows = JSON.parse(String(this.#get(sql, list)?.['found'])) as LocationRow[]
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
    const named = name === null ? '' : 'and name = ?'
    const values = name === null ? [limit] : [name, limit]
    const kinds = name === null ? ['asked is null', 'asked is not null'] : ['asked is null']
    // Separate queries, so that each can use an index for its order.
    const found = kinds.flatMap((which) => [
      ...this.#all(
        `select * from held where due < 0 and ${which} ${named} order by due desc, offset limit ?`,
        ...values,
      ),
      ...this.#all(
        `select * from held where due >= 0 and ${which} ${named} order by due, offset limit ?`,
        ...values,
      ),
    ])
    return found.map(listed).toSorted(inOrder).slice(0, limit)
  }

  /** Removes the records before the log start offset, which users have deleted from the log. */
  forgetBefore(offset: number): void {
    if ((this.firstOffset ?? offset) >= offset) return
    this.change(this.#position, () => {
      this.#pending -= this.#run('delete from held where offset < ?', offset)
      this.#run('delete from open where offset < ?', offset)
    })
  }

  /** Syncs the file and marks it as cleanly closed, so that it stays valid after a reboot. */
  close(): void {
    try {
      this.#db.exec('pragma synchronous = full')
      this.#db.exec('pragma wal_checkpoint(truncate)')
      this.#saveState(this.#position, closedBoot)
    } finally {
      this.#db.close()
    }
  }

  #statement(sql: string): StatementSync {
    giveWay()
    const known = this.#statements.get(sql)
    if (known !== undefined) return known
    const made = this.#db.prepare(sql)
    this.#statements.set(sql, made)
    return made
  }

  #get(sql: string, ...values: Value[]): Row | undefined {
    return this.#statement(sql).get(...values) as Row | undefined
  }

  #all(sql: string, ...values: Value[]): Row[] {
    return this.#statement(sql).all(...values) as Row[]
  }

  #run(sql: string, ...values: Value[]): number {
    return Number(this.#statement(sql).run(...values).changes)
  }
}

/** The values for `amongOffsets`. */
function* listsOf(offsets: readonly number[]): Generator<string, void> {
  for (let at = 0; at < offsets.length; at += listedOffsetsMax) {
    yield JSON.stringify(offsets.slice(at, at + listedOffsetsMax))
  }
}

function listed(row: Row): ListedRecord {
  const [offset, due] = [Number(row['offset']), Number(row['due'])]
  const isOnItsWay = due < 0
  const isUndecided = row['asked'] !== null
  return { offset, dueMs: isOnItsWay ? -due - 1 : due, isOnItsWay, isUndecided }
}

function inOrder(a: ListedRecord, b: ListedRecord): number {
  return Number(b.isOnItsWay) - Number(a.isOnItsWay) || a.dueMs - b.dueMs || a.offset - b.offset
}

function entryOf(row: Row): HeldEntry {
  const { offset, due, size, key_hash: keyHash, name, kind, batch, start, stop, checksum } = row
  const range = { lastOffset: Number(batch), start: Number(start), end: Number(stop) }
  return {
    offset: Number(offset),
    dueMs: Number(due),
    sizeBytes: Number(size),
    keyHash: keyHash === null ? null : Number(keyHash),
    name: name instanceof Uint8Array ? Buffer.from(name) : null,
    kind: kind as HeldEntry['kind'],
    location: batch === null ? null : { ...range, checksum: Number(checksum) },
  }
}

function valuesOf(location: Location | null): Value[] {
  if (location === null) return [null, null, null, null]
  return [location.lastOffset, location.start, location.end, location.checksum]
}

function partOf(row: Row): SentPart {
  return {
    topicId: String(row['topic_id']),
    partition: Number(row['partition']),
    isQuestion: row['is_question'] === 1,
    producerId: Number(row['producer_id']),
    afterOffset: Number(row['after_offset']),
    offsets: JSON.parse(String(row['offsets'])) as number[],
  }
}

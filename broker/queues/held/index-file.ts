// The SQLite file of the index of undelivered records (hold-index.ts). Only checkpoints are synced:
// after a power failure, or in a snapshot of the volume, the file may lack its last transactions,
// which are folded again, but is never torn. Owns the connection and its statements.

import { DatabaseSync, type StatementSync } from 'node:sqlite'
import { yieldProcessor } from './give-way.ts'
import type { HoldPosition } from './index-entries.ts'
import { formatVersion, type Row, schema, type Value } from './index-tables.ts'

/** Stored with every change of the tables. */
export interface IndexState {
  readonly position: HoldPosition
  readonly pending: number
}

/** SQLite's own cache; the rest is left to the operating system's page cache. */
const cacheKiB = 2048
/** Pages of 4 KiB between two syncs. At SQLite's 1,000, every fold in bulk would wait for one. */
const checkpointPages = 4_000

export class IndexFile {
  readonly #db: DatabaseSync
  readonly #statements = new Map<string, StatementSync>()
  #state: IndexState = { position: { offset: 0, leaderEpoch: -1 }, pending: 0 }

  /** Throws if the file cannot be read. */
  constructor(path: string) {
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
      pragma locking_mode = exclusive; pragma journal_mode = wal; pragma synchronous = normal;
      pragma cache_size = -${cacheKiB}; pragma temp_store = memory;
      pragma wal_autocheckpoint = ${checkpointPages};
    `)
    const known = this.get('pragma user_version')?.['user_version']
    // An index up to format 9 has another version, and is built again.
    if (known !== 0 && known !== formatVersion) throw new Error('the index has another format')
    this.#db.exec(`begin; ${schema} pragma user_version = ${formatVersion}; commit`)
    const state = this.get('select * from state')
    if (state === undefined) return
    const { position: offset, leader_epoch: leaderEpoch, pending } = state
    const position = { offset: Number(offset), leaderEpoch: Number(leaderEpoch) }
    this.#state = { position, pending: Number(pending) }
  }

  /** As of the last transaction. */
  get state(): IndexState {
    return this.#state
  }

  /** Stores the changes of `work` and the state that it returns, or nothing if it throws. */
  transaction(work: () => IndexState): void {
    this.#db.exec('begin')
    try {
      const state = work()
      this.#save(state)
      this.#db.exec('commit')
      this.#state = state
    } catch (error) {
      if (this.#db.isTransaction) this.#db.exec('rollback')
      throw error
    }
  }

  #save({ position, pending }: IndexState): void {
    const sql = 'insert or replace into state values (1, ?, ?, ?)'
    this.run(sql, position.offset, position.leaderEpoch, pending)
  }

  close(): void {
    this.#db.close()
  }

  statement(sql: string): StatementSync {
    yieldProcessor()
    const known = this.#statements.get(sql)
    if (known !== undefined) return known
    const statement = this.#db.prepare(sql)
    this.#statements.set(sql, statement)
    return statement
  }

  get(sql: string, ...values: Value[]): Row | undefined {
    return this.statement(sql).get(...values) as Row | undefined
  }

  all(sql: string, ...values: Value[]): Row[] {
    return this.statement(sql).all(...values) as Row[]
  }

  /** Returns the number of changed rows. */
  run(sql: string, ...values: Value[]): number {
    return Number(this.statement(sql).run(...values).changes)
  }
}

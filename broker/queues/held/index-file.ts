// The SQLite file of the index of undelivered records (hold-index.ts). Writes are not synced, so it
// knows whether it can be trusted after a restart. Owns the connection and its statements.

import { DatabaseSync, type StatementSync } from 'node:sqlite'
import { giveWay } from './give-way.ts'
import type { HoldPosition } from './index-entries.ts'
import { formatVersion, type Row, schema, type Value } from './index-tables.ts'

/** Stored with every change of the tables. */
export interface IndexState {
  readonly position: HoldPosition
  readonly pending: number
}

/** SQLite's own cache; the rest is left to the operating system's page cache. */
const cacheKiB = 2048
/** Stored as the boot id by a clean close: the file is synced, and valid after a reboot. */
const closedBoot = ''

export class IndexFile {
  readonly #db: DatabaseSync
  readonly #statements = new Map<string, StatementSync>()
  readonly #boot: string
  #state: IndexState = { position: { offset: 0, leaderEpoch: -1 }, pending: 0 }

  /**
   * `boot` is the machine's boot id: unsynced writes survive a crash of the process, but not of the
   * machine. Throws if the file cannot be trusted.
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
    const known = this.get('pragma user_version')?.['user_version']
    if (known !== 0 && known !== formatVersion) throw new Error('the index has another format')
    this.#db.exec(`${schema} pragma user_version = ${formatVersion};`)
    const state = this.get('select * from state')
    if (state !== undefined) {
      const { boot, position: offset, leader_epoch: leaderEpoch, pending } = state
      if (boot !== this.#boot && boot !== closedBoot) throw new Error('the machine has restarted')
      const position = { offset: Number(offset), leaderEpoch: Number(leaderEpoch) }
      this.#state = { position, pending: Number(pending) }
    }
    // Sync the boot id before any unsynced write.
    this.#save(this.#state, this.#boot)
    this.#db.exec('pragma wal_checkpoint(truncate); pragma synchronous = off')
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
      this.#save(state, this.#boot)
      this.#db.exec('commit')
      this.#state = state
    } catch (error) {
      if (this.#db.isTransaction) this.#db.exec('rollback')
      throw error
    }
  }

  #save({ position, pending }: IndexState, boot: string): void {
    const sql = 'insert or replace into state values (1, ?, ?, ?, ?)'
    this.run(sql, position.offset, position.leaderEpoch, pending, boot)
  }

  /** Syncs the file and marks it as cleanly closed, so that it stays valid after a reboot. */
  close(): void {
    try {
      this.#db.exec('pragma synchronous = full')
      this.#db.exec('pragma wal_checkpoint(truncate)')
      this.#save(this.#state, closedBoot)
    } finally {
      this.#db.close()
    }
  }

  statement(sql: string): StatementSync {
    giveWay()
    const known = this.#statements.get(sql)
    if (known !== undefined) return known
    const made = this.#db.prepare(sql)
    this.#statements.set(sql, made)
    return made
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

// Brokers write, merge and sweep one table at the same time, all believing that they lead. Calls
// fail before or after their effect, hang for minutes, and see wrong clocks and former logs.
// Invariants: 1. every snapshot has its files; 2. no record is in the tables twice; 3. in the end
// they have every record; 4. no unused file stays; 5. a copy has the same rows.

import { parseMetadata, snapshotOf } from '@samsa/broker/features/tables/iceberg/metadata'
import type { Host, Job, TablePart } from '@samsa/broker/features/tables/types'
import {
  type Catalog,
  type Environment,
  nameOf,
} from '@samsa/broker/features/tables/writer/context'
import { Jobs } from '@samsa/broker/features/tables/writer/jobs'
import { noProgress } from '@samsa/controller/tables/state'
import { framed } from '@samsa/proto/schema/framed'
import { parseSchema } from '@samsa/proto/schema/parse'
import { dataFilesOf, storedRows } from '../../support/tables/stored-rows.ts'
import { drain } from '../shared/drain.ts'
import { EventQueue } from '../shared/event-queue.ts'
import { Random } from '../shared/random.ts'
import { violated } from '../shared/violation.ts'
import { Controller, Log, OutsideCatalog } from './world.ts'

const [startMs, faultsMs, dayMs] = [1_800_000_000_000, 60_000, 86_400_000]
const parts = ['rows', 'errors'] as const
const config = {
  commitIntervalMs: 100,
  isMaintained: true,
  snapshotRetentionMs: 1000,
  valueFormat: 'auto',
  waitBytesMax: 0,
} as const

/** Each version has one more field. */
const schemaOf = (id: number) => {
  const fields = Array.from({ length: id }, (_, at) => ({ name: `f${at}`, type: 'int' }))
  const text = JSON.stringify({ type: 'record', name: 'R', fields })
  return { type: 'AVRO', text, references: [] } as const
}

export type Report = Record<
  'rows' | 'errors' | 'faults' | 'elections' | 'merges' | 'deleted',
  number
>

export class TableSimulation {
  readonly #random: Random
  readonly #log: (line: string) => void
  readonly #events = new EventQueue()
  readonly #files = new Map<string, Buffer>()
  readonly #logs = [new Log(), new Log()]
  /** As deposed leaders have them. */
  readonly #formerLogs = this.#logs.map((log) => log.copy())
  readonly #controller: Controller
  readonly #outside: OutsideCatalog | null
  readonly #report: Report = { rows: 0, errors: 0, faults: 0, elections: 0, merges: 0, deleted: 0 }
  #hasFaults = true
  #nextId = 0

  constructor(seed: number, log: (line: string) => void = () => {}) {
    this.#random = new Random(seed)
    this.#log = log
    this.#outside = seed % 3 === 0 ? new OutsideCatalog() : null
    this.#controller = new Controller({
      name: 't',
      id: 'id',
      version: 1,
      namespace: 'n',
      catalog: this.#outside ? 'url' : '',
      folder: 'a',
      location: 's3://b/a',
      rowsMetadata: '',
      errorsMetadata: '',
      restoredTopics: [],
      progress: noProgress,
      isDropped: false,
      isRemoved: false,
    })
  }

  async run(): Promise<Report> {
    await parseSchema(schemaOf(1))
    const brokers = [0, 1, 2].map((id) => this.#broker(id))
    await this.#until(Promise.all([this.#produce(), ...brokers]))
    await this.#checkNoDuplicates()
    await this.#until(this.#settle())
    return this.#report
  }

  async #until(work: Promise<unknown>): Promise<void> {
    const state = { isDone: false }
    const done = work.finally(() => (state.isDone = true))
    done.catch(() => {})
    while (!state.isDone) {
      await drain()
      this.#events.next(Number.POSITIVE_INFINITY)
    }
    await done
  }

  readonly #sleep = (ms: number) => new Promise<void>((resolve) => this.#events.after(ms, resolve))

  async #produce(): Promise<void> {
    const random = this.#random
    while (this.#events.nowMs < faultsMs) {
      await this.#sleep(random.between(0, 600))
      const index = random.integer(0, 1)
      const log = this.#logs[index] as Log
      if (random.chance(0.04)) {
        this.#formerLogs[index] = log.copy()
        log.elect(Math.max(0, log.records.length - random.integer(0, 4)))
        this.#report.elections++
      }
      const version = random.integer(1, 1 + Math.floor(this.#events.nowMs / 15_000))
      const values = [
        framed(version, Buffer.alloc(version, 2)),
        framed(version, Buffer.of()),
        Buffer.from('{}'),
      ]
      const timestampMs = startMs - (random.chance(0.2) ? dayMs : 0)
      log.records.push({
        key: `k${this.#nextId++}`,
        value: random.pick(values),
        timestampMs,
      })
    }
    this.#hasFaults = false
  }

  /** The call may fail before or after its effect, and either way may take long. */
  async #faulty<Result>(what: string, effect: () => Result): Promise<Awaited<Result>> {
    const fault = async () => {
      await this.#sleep(
        this.#hasFaults && this.#random.chance(0.006)
          ? this.#random.between(2000, 15_000)
          : this.#random.between(0, 20),
      )
      if (!this.#hasFaults || !this.#random.chance(0.006)) return
      this.#report.faults++
      throw new Error(`injected: ${what}`)
    }
    await fault()
    const result = await effect()
    this.#log(`${Math.round(this.#events.nowMs)} ${what}`)
    await fault()
    return result
  }

  #jobs(skewMs: number): Jobs {
    const [files, random] = [this.#files, this.#random]
    const host: Host = {
      read: (_, index, position) =>
        this.#faulty('read', () => {
          const logs = this.#hasFaults && random.chance(0.1) ? this.#formerLogs : this.#logs
          return (logs[index] as Log).read(position, random.integer(1, 8))
        }),
      schema: (_, id) =>
        this.#faulty('schema', () => ({
          schema: schemaOf(Number(id)),
          order: Number(id),
          isOfKeys: false,
        })),
      swap: (table) => this.#faulty('swap', () => this.#controller.swap(table)),
      beat: async () => 1,
    }
    const environment: Environment = {
      host,
      store: {
        put: (key, bytes) =>
          this.#faulty(`put ${key}`, () => void files.set(key, Buffer.concat(bytes))),
        get: (key) => this.#faulty(`get ${key}`, () => files.get(key) ?? null),
        list: (prefix) =>
          this.#faulty('list', () => ({
            keys: [...files.keys()].filter((key) => key.startsWith(prefix)).sort(),
            isLast: true,
          })),
        remove: (keys) =>
          this.#faulty(`remove ${keys.join()}`, () => {
            for (const key of keys) this.#report.deleted += Number(files.delete(key))
          }),
      },
      nowMs: () => Math.floor(startMs + this.#events.nowMs + skewMs),
      random: () => random.next(),
      newId: () => `n${this.#nextId++}`,
      pace: async () => {},
      sleep: this.#sleep,
    }
    const outside = this.#outside as Catalog
    return new Jobs(environment, () => ({
      load: (...args) => this.#faulty('load', () => outside.load(...args)),
      create: (...args) => this.#faulty('create', () => outside.create(...args)),
      commit: (...args) => this.#faulty('commit', () => outside.commit(...args)),
      drop: (part) => outside.drop(part),
    }))
  }

  #job(kind: 'append' | 'merge' | 'sweep', indexes = [0, 1]): Job {
    const partitions = indexes.map((index) => ({
      index,
      endOffset: this.#logs[index]?.records.length ?? 0,
    }))
    return {
      kind,
      table: this.#controller.table,
      config,
      topicId: 'topic',
      generation: 0,
      partitions,
    }
  }

  async #broker(id: number): Promise<void> {
    const random = this.#random
    const restarted = () => this.#jobs(random.chance(0.3) ? random.between(-20_000, 20_000) : 0)
    for (let jobs = restarted(); this.#hasFaults; await this.#sleep(random.between(0, 1000))) {
      if (random.chance(0.05)) jobs = restarted()
      const kind = random.pick(['append', 'append', 'append', 'merge', 'sweep', 'sweep'] as const)
      try {
        const { hasMore } = await jobs.run(this.#job(kind, random.some([0, 1], 0.7)))
        if (kind === 'merge' && hasMore) this.#report.merges++
      } catch (error) {
        // A writer that has slept through two sweeps finds its base gone.
        if (!/^injected|a later leader|is missing/.test((error as Error).message)) throw error
        this.#log(`broker ${id}: ${(error as Error).message}`)
      }
      this.#checkFiles()
    }
  }

  readonly #read = (url: string) =>
    this.#files.get(url.slice('s3://b/'.length)) ?? violated(1, `${url} is gone`)

  #metadata(part: TablePart) {
    const url = this.#controller.table[`${part}Metadata`]
    return url === '' ? this.#outside?.tables.get(part) : parseMetadata(this.#read(url).toString())
  }

  #checkFiles(): void {
    for (const metadata of parts.flatMap((part) => this.#metadata(part) ?? [])) {
      for (const { file_path } of dataFilesOf(this.#read, snapshotOf(metadata)))
        this.#read(file_path)
      for (const snapshot of metadata.snapshots ?? []) this.#read(snapshot['manifest-list'])
    }
  }

  async #rows(part: TablePart) {
    const metadata = this.#metadata(part)
    return metadata ? await storedRows(this.#read, metadata) : []
  }

  async #checkNoDuplicates(): Promise<Map<unknown, Record<string, unknown>>> {
    const [rows, errors] = [await this.#rows('rows'), await this.#rows('errors')]
    const byKey = new Map([...rows, ...errors].map((row) => [row['record_key'], row]))
    if (byKey.size < rows.length + errors.length) violated(2, 'a record is in the tables twice')
    Object.assign(this.#report, { rows: rows.length, errors: errors.length })
    return byKey
  }

  async #settle(): Promise<void> {
    // Later than every stamp of a clock that was ahead.
    const jobs = this.#jobs(60_000)
    const run = async (job: () => Job) => {
      const attempt = () => jobs.run(job()).catch(({ message }: Error) => violated(3, message))
      while ((await attempt()).hasMore);
      await this.#sleep(2000)
    }
    for (const kind of ['append', 'merge', 'sweep', 'sweep', 'sweep', 'sweep'] as const)
      await run(() => this.#job(kind))
    const byKey = await this.#checkNoDuplicates()
    for (const { value, ...logged } of this.#logs.flatMap(({ records }) => records)) {
      const key = logged.key.toString()
      const row = byKey.get(key) ?? violated(3, `${key} is lost`)
      if (value.length > 5 && row[`f${value.length - 6}`] !== 1) violated(3, `${key} has changed`)
      if ((value.length === 5) !== 'record_error' in row)
        violated(3, `${key} is in the wrong table`)
    }
    const live = parts
      .flatMap((part) => this.#metadata(part) ?? [])
      .flatMap((one) => dataFilesOf(this.#read, snapshotOf(one)))
    const used = new Set(live.map(({ file_path }) => nameOf(file_path)))
    const orphan = [...this.#files.keys()].find(
      (key) => key.endsWith('.parquet') && !used.has(nameOf(key)),
    )
    if (orphan !== undefined) violated(4, `${orphan} stays`)
    if (this.#outside !== null) return
    await run(() => ({
      kind: 'copy',
      table: this.#controller.table,
      folder: 'c',
      location: 's3://b/c',
    }))
    for (const key of this.#files.keys()) if (key.startsWith('a/')) this.#files.delete(key)
    await run(() => this.#job('append'))
    if ((await this.#checkNoDuplicates()).size !== byKey.size)
      violated(5, 'the copy has other rows')
  }
}

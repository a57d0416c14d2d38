// A round: reads the led partitions from the table's own positions, writes files, and commits them
// with the new positions, unless another writer has moved one of them. So a record gets into the
// table once, whoever tries. Nothing outlasts a round: after any failure the log is read again.

import { originOf } from '@samsa/controller/tables/state'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { addedEntry } from '../iceberg/manifests.ts'
import { snapshotOf } from '../iceberg/metadata.ts'
import { roundMsMax } from '../limits.ts'
import { unpackRecords } from '../packed-records.ts'
import type { Appended, AppendJob, Chunk, JobResult, Position } from '../types.ts'
import type { Context } from './context.ts'
import { ownRow, RecordDecoder } from './decoder.ts'
import { lastNumberOf, pendingOf, takeErrors, withPending } from './errors.ts'
import {
  ownTypes,
  positionsKey,
  positionsOf,
  properties,
  propertyOf,
  type Source,
} from './layout.ts'
import { RowWriter } from './rows.ts'
import { IcebergTable } from './table.ts'

/** Of the reason in a row of errors, which may quote a schema or a record. */
const reasonCharsMax = 1000

export function retentionOf({ isMaintained, snapshotRetentionMs }: AppendJob['config']) {
  return isMaintained ? snapshotRetentionMs : null
}

export async function append(context: Context, job: AppendJob): Promise<JobResult> {
  const table = await IcebergTable.open(context, 'rows', retentionOf(job.config))
  const source = {
    originId: originOf(context.record.table, job.topicId),
    generation: job.generation,
  }
  const round = new Round(context, job, table, source)
  await round.passErrorsOn()
  const hasMore = await round.read()
  const appended = await round.commit()
  await round.passErrorsOn()
  await reportProgress(context, table, {
    ...source,
    topicId: job.topicId,
    isAppend: !!appended?.rows,
  })
  return appended === null ? { hasMore: true } : { hasMore, appended }
}

/** Tells the cluster's metadata what the table has. Without a source, the offsets stay. */
export function reportProgress(
  { record, nowMs }: Context,
  { metadata }: IcebergTable,
  source?: Source & { readonly topicId: string; readonly isAppend: boolean },
): Promise<void> {
  const total = (name: string) => Number(snapshotOf(metadata)?.summary[`total-${name}`] ?? 0)
  const sequence = metadata['last-sequence-number']
  return record.change((table) => {
    const before = table.progress
    const progress = {
      ...before,
      ...(source && {
        topicId: source.topicId,
        offsets: positionsOf(metadata, source).map((position) => position?.[0] ?? -1),
        committedAtMs: source.isAppend ? nowMs() : before.committedAtMs,
      }),
      sequence,
      rows: total('records'),
      files: total('data-files'),
      bytes: total('files-size'),
      errorRows: propertyOf(metadata, properties.errorRows, 0),
      skippedOffsets: propertyOf(metadata, properties.skippedOffsets, 0),
    }
    const isNews =
      sequence >= before.sequence && JSON.stringify(progress) !== JSON.stringify(before)
    return isNews ? { ...table, progress } : null
  })
}

class Round {
  readonly #context: Context
  readonly #job: AppendJob
  readonly #source: Source
  readonly #decoder: RecordDecoder
  readonly #rows: RowWriter
  readonly #before: readonly (Position | null)[]
  readonly #after = new Map<number, Position>()
  readonly #gaps: Appended['gaps'][number][] = []
  #errors: RowWriter | null = null

  constructor(context: Context, job: AppendJob, table: IcebergTable, source: Source) {
    const { host, record } = context
    this.#context = context
    this.#job = job
    this.#source = source
    this.#decoder = new RecordDecoder(job.config.valueFormat, (id) =>
      host.schema(record.table.name, id),
    )
    this.#rows = new RowWriter(table)
    this.#before = positionsOf(table.metadata, source)
  }

  async passErrorsOn(): Promise<void> {
    const { metadata } = this.#rows.table
    if (pendingOf(metadata).length === 0) return
    await takeErrors(this.#context, metadata, (await this.#errorWriter()).table)
  }

  /** The partitions take turns. Resolves with whether a limit has ended the round. */
  async read(): Promise<boolean> {
    const { host, nowMs, pace } = this.#context
    const startedMs = nowMs()
    const waiting = [...this.#job.partitions]
    for (let turn = waiting.shift(); turn !== undefined; turn = waiting.shift()) {
      const { index, endOffset } = turn
      const position = this.#after.get(index) ?? this.#before[index] ?? null
      const chunk = await host.read(this.#job.topicId, index, position)
      if (chunk === null) continue
      const [from, [next]] = [position?.[0] ?? chunk.from, chunk.next]
      if (chunk.from > from) this.#gaps.push({ partition: index, from, to: chunk.from })
      const end = await this.#take(index, chunk)
      if (position === null || end !== from || chunk.from < from)
        this.#after.set(index, [end, chunk.next[1]])
      if (this.#isFull || Math.abs(nowMs() - startedMs) > roundMsMax) return true
      // After a cut of the log, a chunk may end just where the position was.
      if (next < endOffset && (next !== from || chunk.from < from)) waiting.push(turn)
      await pace()
    }
    return false
  }

  get #isFull(): boolean {
    return this.#rows.files.isFull || this.#errors?.files.isFull === true
  }

  /** Resolves with the offset after what it has taken. */
  async #take(partition: number, { from, next: [to], records, isDamaged }: Chunk) {
    if (isDamaged) {
      const timestampMs = this.#context.nowMs()
      const record = { offset: from, timestampMs, key: null, value: Buffer.alloc(0), headers: [] }
      await this.#reject(partition, record, `the batch up to offset ${to - 1} cannot be read`)
      this.#gaps.push({ partition, from, to })
    }
    for (const record of unpackRecords(records, from)) {
      if (this.#isFull) return record.offset
      try {
        const decoded = this.#decoder.decode(record)
        const row = decoded instanceof Promise ? await decoded : decoded
        const adding = this.#rows.add(partition, record, row)
        if (adding !== undefined) await adding
      } catch (error) {
        if (!(error instanceof SchemaError)) throw error
        await this.#reject(partition, record, error.message)
      }
    }
    return to
  }

  async #reject(partition: number, record: DecodedRecord, reason: string): Promise<void> {
    const row = ownRow(ownTypes.error, reason.slice(0, reasonCharsMax).toWellFormed(), record.value)
    await (await this.#errorWriter()).add(partition, record, row)
  }

  async #errorWriter(): Promise<RowWriter> {
    const { metadata, sweptBeforeMs } = this.#rows.table
    // Somebody may have dropped a former table of errors, whose files are not to be taken again.
    const first = { [properties.lastErrors]: String(lastNumberOf(metadata)) }
    this.#errors ??= new RowWriter(
      await IcebergTable.open(this.#context, 'errors', retentionOf(this.#job.config), first),
      sweptBeforeMs,
    )
    return this.#errors
  }

  /** Null if another writer has overtaken this round. */
  async commit(): Promise<Appended | null> {
    const [{ table }, errors] = [this.#rows, this.#errors]
    const appended = { rows: this.#rows.count, errorRows: errors?.count ?? 0, gaps: this.#gaps }
    if (this.#after.size === 0) return appended
    const addedFiles = await this.#rows.files.finish()
    const added = addedFiles.length > 0 ? [await table.putManifest(addedFiles.map(addedEntry))] : []
    const errorFiles = (await errors?.files.finish()) ?? []
    const errorManifest =
      errors && errorFiles.length > 0
        ? await errors.table.putManifest(errorFiles.map(addedEntry), '.avro', table.sweptBeforeMs)
        : null
    const urls = [
      ...[...addedFiles, ...errorFiles].map(({ file_path }) => file_path),
      ...[...added, errorManifest].flatMap((manifest) => manifest?.manifest_path ?? []),
    ]
    const isCommitted = await table.commit(() => {
      const { metadata } = table
      const positions = positionsOf(metadata, this.#source)
      for (const [index, position] of this.#after) {
        if (positions[index]?.join() !== this.#before[index]?.join()) return null
        positions[index] = position
      }
      if (table.isTooLateFor(urls)) return null
      const plus = (name: string, count: number) => ({
        [name]: propertyOf(metadata, name, 0) + count,
      })
      const skipped = this.#gaps.reduce((sum, { from, to }) => sum + to - from, 0)
      const taken = errors ? lastNumberOf(errors.table.metadata) : 0
      const changed = {
        [positionsKey(this.#source)]: positions,
        ...plus(properties.errorRows, appended.errorRows),
        ...plus(properties.skippedOffsets, skipped),
        ...withPending(metadata, taken, errorManifest?.manifest_path ?? null),
      }
      return { added, addedFiles, properties: changed }
    })
    return isCommitted ? appended : null
  }
}

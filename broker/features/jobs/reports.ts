// Turns the reports of workers into notes. A job is acknowledged only once its note is committed,
// so no finished job lacks its result. Meanwhile this file holds the lock, which a worker's death
// would otherwise end.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { headerText } from '@samsa/proto/record/dead-letter'
import { jobGroupOf, jobIdHeader, jobIdOf } from '@samsa/proto/record/jobs'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { batchOf } from '../../protocols/shared/taken-records.ts'
import { type Note, type NoteKind, noteOf } from '../../queues/held/job-notes.ts'
import {
  type AcknowledgementBatch,
  type AckType,
  ackTypes,
  type JobReport,
} from '../../queues/share-partition/acknowledgements.ts'
import { workerErrorLengthMax } from '../../queues/share-partition/limits.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import type { OffsetRange } from '../../queues/share-partition/types.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { notedIdLengthMax } from './limits.ts'
import { JobReader } from './log-reads.ts'
import type { NoteWriter } from './note-writer.ts'
import { askIndex, type LedQueue } from './shares.ts'

type Outcome = KafkaErrorName | null

/** Tells the parent of the note's job, if that has one, how the job has ended. Safe to repeat. */
export type EndChild = (queue: LedQueue, note: Note) => Promise<void>

/** The owner of those locks. No session, dispatcher or receive has this number. */
export const reporter = -8
const held = { owner: reporter, lockEndMs: Infinity }

const kindOf: Partial<Record<AckType, NoteKind>> = {
  renew: 'active',
  release: 'retrying',
  accept: 'completed',
  reject: 'failed',
}
export const endings: readonly NoteKind[] = ['completed', 'failed', 'removed']

/** Of one share partition. */
interface Reporting {
  /** Resolves once the jobs that an earlier leader has left half finished are locked here. */
  readonly recovered: Promise<void>
  /** Their outcomes by offset, for workers that repeat their reports. */
  readonly outcomes: Map<number, { readonly attempt: number; readonly outcome: Promise<Outcome> }>
}

export class Reports {
  readonly #services: BrokerServices
  readonly #notes: NoteWriter
  readonly #endChild: EndChild
  readonly #partitions = new WeakMap<SharePartition, Reporting>()
  /** By group: keeps it loaded while jobs are being finished, even without a worker. */
  readonly #kept = new Map<string, { count: number; readonly release: () => void }>()

  constructor(services: BrokerServices, notes: NoteWriter, endChild: EndChild) {
    this.#endChild = endChild
    this.#services = services
    this.#notes = notes
  }

  /** A group that is not that of a job queue keeps no reports. */
  async acknowledge(
    shares: SharePartition,
    owner: number,
    batch: AcknowledgementBatch,
    report: JobReport,
  ): Promise<Outcome> {
    const { firstOffset: offset, deliveryCount = 0 } = batch
    const [queue, { deliveries }] = [this.#queueOf(shares), shares]
    const kind = kindOf[ackTypes[batch.acknowledgeTypes[0] ?? 0] ?? 'gap']
    if (!queue || !kind || !deliveries || shares.hasEnded) return shares.acknowledge(owner, [batch])
    const known = this.#of(shares, queue).outcomes.get(offset)
    if (known?.attempt === deliveryCount) return known.outcome
    const reported = () =>
      this.#noteOf(kind, deliveries.runAt(offset)?.deliveries ?? 0, batch, report)
    if (kind === 'active') {
      const renewed = shares.acknowledge(owner, [batch])
      if (!deliveries.isLockedBy(owner, offset)) return (await renewed) ?? 'INVALID_RECORD_STATE'
      return this.#notes.write(queue.leading, reported()).then(() => null, errorOf)
    }
    const lock = { offset, deliveryCount }
    if (!deliveries.passLock(owner, lock, held)) return shares.acknowledge(owner, [batch])
    const note = reported()
    const written = this.#notes.write(queue.leading, note)
    const hasParent = report.isChild && kind !== 'retrying'
    const told = hasParent ? written.then(() => this.#endChild(queue, note)) : written
    const error = await this.#finish(shares, batch, told)
    if (error === null) return null
    // The worker may repeat its report, or be gone.
    shares.change((core, { recordLockDurationMs }, nowMs) =>
      core.passLock(reporter, lock, { owner, lockEndMs: nowMs + recordLockDurationMs }),
    )
    return error
  }

  /**
   * For workers that do not tell ids. Unless `all` is set, it leaves out the jobs that have no id
   * of their own, about which hardly anybody asks: so they cost no note.
   */
  async idsAt(shares: SharePartition, offsets: readonly number[], { all }: { all: boolean }) {
    const [queue, ids] = [this.#queueOf(shares), new Map<number, string>()]
    if (queue === null) return ids
    const reader = new JobReader(this.#services, queue.leading)
    for (const offset of offsets.toSorted((a, b) => a - b)) {
      const record = await reader.record(offset)
      if (record === null || !(all || headerText(record.headers, jobIdHeader))) continue
      ids.set(offset, jobIdOf(record.headers, record))
    }
    return ids
  }

  /**
   * Frees the ids of purged jobs: they have not run, so they must not keep a new job out. Never
   * rejects: if the notes cannot be written, the ids stay taken like those of finished jobs.
   */
  async notePurge(shares: SharePartition, ranges: readonly OffsetRange[]): Promise<void> {
    const [queue, first, last] = [this.#queueOf(shares), ranges[0]?.first, ranges.at(-1)?.last]
    if (queue === null || first === undefined || last === undefined) return
    try {
      // The queues of other protocols get no control records.
      if (!(await askIndex(this.#services, queue, { type: 'hasJobIds', first, last }))) return
      const notes = ranges.map((range) => {
        return { ...noteOf('purged', range.first, ''), attempt: range.last - range.first + 1 }
      })
      await Promise.all(notes.map((note) => this.#notes.write(queue.leading, note)))
    } catch (error) {
      errorOf(error)
    }
  }

  /** Call before the states of jobs are told. Never rejects. */
  recovered(shares: SharePartition, queue: LedQueue): Promise<void> {
    return this.#of(shares, queue).recovered
  }

  #queueOf({ key, topic: name }: SharePartition): LedQueue | null {
    const { metadata, replicas } = this.#services
    const { groupId, topicId, partition } = key
    const topic = metadata().topicsById.get(topicId)
    const leading = replicas.find(topicId, partition)?.leading
    const hasIndex = this.#services.held()?.find(topicId, partition)?.isOwn === true
    return topic && leading && hasIndex && groupId === jobGroupOf(name) ? { topic, leading } : null
  }

  #noteOf(
    kind: NoteKind,
    attempt: number,
    { firstOffset: offset, error = '' }: AcknowledgementBatch,
    { id, runningMs, isFirst, progress, result }: JobReport,
  ): Note {
    return {
      kind,
      offset,
      id: Buffer.from(id.slice(0, notedIdLengthMax)),
      attempt,
      startedMs: runningMs === null ? 0 : Math.max(0, this.#services.clock.nowMs() - runningMs),
      isFirst,
      progress,
      result: kind === 'completed' ? result : null,
      error: error === '' ? null : Buffer.from(error.slice(0, workerErrorLengthMax)),
    }
  }

  /** Acknowledges a job whose lock is held here. */
  async #finish(shares: SharePartition, batch: AcknowledgementBatch, noted: Promise<void>) {
    const release = this.#keep(shares.key.groupId)
    try {
      await noted
      return await shares.acknowledge(reporter, [batch])
    } catch (error) {
      return errorOf(error)
    } finally {
      release()
    }
  }

  #keep(groupId: string): () => void {
    const { sharePartitions } = this.#services
    const kept = this.#kept.get(groupId) ?? { count: 0, release: sharePartitions.keep(groupId) }
    this.#kept.set(groupId, kept)
    kept.count++
    return () => {
      if (--kept.count > 0) return
      this.#kept.delete(groupId)
      kept.release()
    }
  }

  #of(shares: SharePartition, queue: LedQueue): Reporting {
    const known = this.#partitions.get(shares)
    if (known !== undefined) return known
    const outcomes: Reporting['outcomes'] = new Map()
    // If it fails, the jobs run again.
    const recovered = this.#recover(shares, queue, outcomes).catch((error) => void errorOf(error))
    this.#partitions.set(shares, { recovered, outcomes })
    return { recovered, outcomes }
  }

  /** Finishes the jobs whose last note was committed, and whose acknowledgement was not. */
  async #recover(shares: SharePartition, queue: LedQueue, outcomes: Reporting['outcomes']) {
    const { deliveries } = shares
    if (deliveries === null || deliveries.maybeWrittenEnd <= deliveries.startOffset) return
    const ranges = deliveries.runs
      .filter(({ state }) => state === 'reserved' || state === 'available')
      .map(({ first, last }) => ({ first, last: Math.min(last, deliveries.maybeWrittenEnd - 1) }))
    await queue.leading.whenCaughtUp()
    const question = { type: 'notedJobs', ranges, kinds: endings } as const
    const reader = new JobReader(this.#services, queue.leading)
    for (const job of await askIndex(this.#services, queue, question)) {
      const [{ offset }, note] = [job, (await reader.notes(job)).at(-1)]
      const claim = () =>
        shares.change((core) => core.claim(reporter, [{ first: offset, last: offset }], Infinity))
      if (note === undefined || !claim()?.length) continue
      const type = note.kind === 'failed' ? 'reject' : 'accept'
      const batch = { ...batchOf(type, offset), error: note.error?.toString() ?? '' }
      const outcome = this.#finish(shares, batch, this.#endChild(queue, note)).then((error) => {
        const range = [{ first: offset, last: offset }]
        if (error === null) return null
        // The job runs again.
        outcomes.delete(offset)
        shares.change((core, settings) => core.settle(reporter, range, 'unseen', settings))
        return error
      })
      outcomes.set(offset, { attempt: note.attempt, outcome })
    }
  }
}

/** Throws what is a bug. */
function errorOf(error: unknown): KafkaErrorName {
  if (error instanceof BrokerError) return error.kafkaError
  throw error
}

// Feeds the committed batches of a hold log (held-topics.ts) to its index of undelivered records
// (hold-index.ts), on leaders and followers, so that a new leader need not read the waiting
// records. Sets the offset from which the log must be kept. Owns the index's file.

import {
  batchSize,
  isCarried,
  isControl,
  isHolding,
  leaderEpoch,
  nextOffset,
} from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { heldIndexFiles } from '../../log/file-names.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { readStored } from '../../partition/io/read.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { TraceEvent } from '../trace/event.ts'
import type { IndexRequest, IndexResponse, IndexStatus } from './hold-indexes.ts'
import type { Traced } from './hold-trace.ts'
import type { HoldPosition, QuestionTimes } from './index-entries.ts'
import { type IdRules, mayHaveJobIds } from './job-ids.ts'

export interface Indexes {
  /** Rejects if the index is not open or the request fails. */
  call<Type extends IndexRequest['type']>(
    request: IndexRequest & { readonly type: Type },
  ): Promise<IndexResponse<Type>>
}

/** Bytes of one read: a few milliseconds of work for the index. */
const readBytes = 1024 * 1024
/** Skipped bytes after which the position is saved; a restart may read this much again. */
const passedBytesMax = 64 * 1024 * 1024

export interface Tracing {
  /** Null unless the topic is traced and this node leads the partition. */
  traced(): Traced | null
  emit(event: TraceEvent): void
}

export interface IndexFeedOptions {
  readonly tracing?: Tracing
  readonly partition: Pick<Partition, 'log'>
  readonly indexes: Indexes
  /** Whether the topic delivers to itself. */
  readonly isOwn: boolean
  readonly questions: () => QuestionTimes
  /** Undefined unless the topic is a job queue. */
  readonly ids?: () => IdRules | undefined
  /** Resolves once the previous feed of the same file has closed. */
  readonly closed: Promise<void>
}

export class IndexFeed implements Indexes {
  readonly #partition: Pick<Partition, 'log'>
  readonly #indexes: Indexes
  #path: string | null = null
  #status: IndexStatus | null = null
  /** The log start offset that was last sent to the index. */
  #startOffset = 0
  #last: Promise<unknown>
  readonly #isOwn: boolean
  readonly #questions: () => QuestionTimes
  readonly #ids: IndexFeedOptions['ids']
  readonly #tracing: Tracing | undefined
  /** Bytes skipped since the position was last sent to the index. */
  #passedBytes = 0

  constructor({ partition, indexes, isOwn, questions, closed, tracing, ids }: IndexFeedOptions) {
    this.#ids = ids
    this.#tracing = tracing
    this.#partition = partition
    this.#indexes = indexes
    this.#isOwn = isOwn
    this.#questions = questions
    this.#last = closed
  }

  /** Null until the index is open, and after a failure until `catchUp` has reopened it. */
  get status(): IndexStatus | null {
    return this.#status
  }

  /** Path of the open index. */
  get path(): string {
    if (this.#path === null) throw new Error('the index is not open')
    return this.#path
  }

  /** Resolves once the index has reached the current high watermark. */
  catchUp(): Promise<void> {
    return this.#inOrder(() => this.#catchUp())
  }

  /** Sends a request. After a failure, such as the thread ending, catchUp reopens the index. */
  async call<Type extends IndexRequest['type']>(
    request: IndexRequest & { readonly type: Type },
  ): Promise<IndexResponse<Type>> {
    try {
      return await this.#indexes.call<Type>(request)
    } catch (error) {
      this.#status = null
      throw error
    }
  }

  /** Frees the batches that a HoldLeader left unfinished; runs before any later `catchUp`. */
  dropBatches(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#path !== null) await this.call({ type: 'drop', path: this.#path })
    })
  }

  /** The file stays, for the next start. */
  close(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#path === null) return
      const path = this.#path
      this.#path = null
      this.#status = null
      await this.#indexes.call({ type: 'close', path })
    })
  }

  #inOrder(work: () => Promise<void>): Promise<void> {
    const done = this.#last.then(work)
    this.#last = done.catch(() => undefined)
    return done
  }

  async #catchUp(): Promise<void> {
    const { log } = this.#partition
    if (log?.online !== true) throw new BrokerError('KAFKA_STORAGE_ERROR', 'the log is not open')
    try {
      const end = log.highWatermark
      let status = await this.#opened(log)
      while (Math.max(status.position.offset, log.logStartOffset) < end) {
        status = await this.#fold(log, status)
      }
      if (log.logStartOffset > this.#startOffset && !status.isBlank) {
        status = await this.#emit(log, null)
      }
      log.keepFrom = status.firstOffset ?? status.position.offset
    } catch (error) {
      this.#status = null
      throw error
    }
  }

  async #fold(log: PartitionLog, status: IndexStatus): Promise<IndexStatus> {
    const { position } = status
    const offset = Math.max(position.offset, log.logStartOffset)
    const { records, nextOffset } = await readStored(log, { offset, maxBytes: readBytes })
    if (records.length === 0) throw new Error(`nothing can be read at offset ${nextOffset}`)
    // Folding copies lets retention delete their originals, which a power failure would not take.
    if ([...batchPositions(records)].some((at) => isCarried(records, at))) await log.flush()
    const passed = this.#isOwn ? positionAfterOthers(records, this.#ids?.()) : null
    if (passed === null) return this.#emit(log, records)
    this.#passedBytes += records.length
    this.#status = { ...status, position: passed }
    return this.#passedBytes < passedBytesMax ? this.#status : this.#emit(log, null)
  }

  async #emit(log: PartitionLog, batches: Buffer | null): Promise<IndexStatus> {
    const { logStartOffset } = log
    const passed = batches === null ? (this.#status?.position ?? null) : null
    const questions = this.#questions()
    const facts = { path: this.path, isOwn: this.#isOwn, questions, logStartOffset }
    const traced = this.#tracing?.traced() ?? null
    const request = { type: 'fold', ...facts, batches, passed, traced, ids: this.#ids?.() } as const
    const { events, hasSettled, ...status } = await this.#indexes.call(request)
    // As with copies: retention may go on only once no power failure can take these batches.
    if (hasSettled) await log.flush()
    for (const event of events) this.#tracing?.emit(event)
    this.#status = status
    this.#passedBytes = 0
    this.#startOffset = logStartOffset
    return this.#status
  }

  /** Opens the index, and replaces it if the log no longer matches it. */
  async #opened(log: PartitionLog): Promise<IndexStatus> {
    const file = heldIndexFiles[this.#isOwn ? 'queue.enable' : 'delivery.target']
    const path = `${log.directory}/${file}`
    const before = this.#path
    // The log has moved to another disk, and the file has not.
    if (before !== null && before !== path)
      await this.#indexes.call({ type: 'close', path: before })
    this.#path = path
    let status = this.#status
    if (status === null || before !== path) {
      status = await this.#indexes.call({ type: 'open', path, isNew: false })
    }
    if (!continues(log, status))
      status = await this.#indexes.call({ type: 'open', path, isNew: true })
    this.#status = status
    return status
  }
}

/**
 * For a topic that delivers to itself: the position after the batches if the index can skip them
 * all; null if one is a control batch, or has held records or ids of jobs.
 */
function positionAfterOthers(batches: Buffer, ids: IdRules | undefined): HoldPosition | null {
  let last = 0
  for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
    if (isHolding(batches, at) || isControl(batches, at)) return null
    if (ids && mayHaveJobIds(batches, at, ids)) return null
    last = at
  }
  return { offset: nextOffset(batches, last), leaderEpoch: leaderEpoch(batches, last) }
}

/** Whether the log matches the index: a truncated log ends earlier or has another epoch there. */
function continues(log: PartitionLog, { position }: IndexStatus): boolean {
  const { offset, leaderEpoch } = position
  if (offset <= log.logStartOffset) return true
  return offset <= log.logEndOffset && log.epochForOffset(offset - 1) === leaderEpoch
}

// Appends a source's batches to a partition that this broker leads, in one leader epoch. The log's
// end is its only position. After any break in the fetching it first fetches the last batch again:
// a source that has lost records, and has others at their offsets, must not be followed.

import type { MirrorTopic } from '@samsa/controller/image'
import { producerIdMax } from '@samsa/controller/limits'
import type { PartitionReport } from '@samsa/proto/kafka/mirrors'
import { baseOffset, batchSize, lastOffset, recordCount } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { wholeLog } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import { adopt, continueOwn, isSameBatch } from './batches.ts'
import { commitWaitMs } from './limits.ts'

/** The source's log no longer continues this one. */
export class DivergedError extends Error {
  override readonly name = 'DivergedError'
}

export interface Fetched {
  readonly records: Buffer | null
  readonly highWatermark: number
  readonly logStartOffset: number
}

export interface MirroredPartitionOptions {
  readonly leading: Leading
  /** Undefined once the leadership has ended. */
  readonly topic: () => MirrorTopic | undefined
  readonly nowMs: () => number
}

export class MirroredPartition {
  readonly leading: Leading
  readonly #options: MirroredPartitionOptions
  /** The offset after the last append, which may not be written yet. */
  #endOffset: number
  /** Settles when the last append is committed, or has failed or been slow to. */
  #appending: Promise<void> | null = null
  /** The producers of this cluster that had a transaction open when the topic failed back. */
  #localOpenProducers: Set<number> | null = null
  #isCompared = false
  #sourceStart = 0
  #sourceEnd = -1
  #problem: string | null = null

  constructor(options: MirroredPartitionOptions) {
    this.leading = options.leading
    this.#options = options
    this.#endOffset = options.leading.log.logEndOffset
  }

  get topic(): string {
    return this.leading.log.topic
  }

  get fetchOffset(): number {
    return Math.max(this.#sourceStart, this.#endOffset - (this.#mustCompare ? 1 : 0))
  }

  /** False while the followers lack what was appended. */
  get wantsRecords(): boolean {
    return this.#isMirroring && (this.#isAppending || this.#isCommitted)
  }

  get #isMirroring(): boolean {
    return this.#options.topic()?.state === 'mirroring'
  }

  get #isAppending(): boolean {
    return this.#appending !== null
  }

  get #isCommitted(): boolean {
    return this.leading.log.highWatermark >= this.#endOffset
  }

  get #mustCompare(): boolean {
    return !this.#isCompared && this.#endOffset > this.#sourceStart
  }

  report(): PartitionReport {
    const { index, log, isUnderMinIsr } = this.leading
    return {
      index,
      endOffset: log.highWatermark,
      sourceEndOffset: this.#mustCompare && this.#isMirroring ? -1 : this.#sourceEnd,
      openTransactions: log.lastStableOffset < log.highWatermark ? this.#openProducers().length : 0,
      isCommitted: this.#isCommitted,
      problem: isUnderMinIsr ? 'too few replicas are in sync' : this.#problem,
    }
  }

  /** `problem` is null for a mere change of the source's leader. */
  interrupted(problem: string | null): void {
    this.#isCompared = false
    this.#problem = problem ?? this.#problem
  }

  sourceEndsAt(offset: number): void {
    this.#sourceEnd = offset
  }

  /** Takes the response to a fetch from `offset`. Resolves before its batches are written. */
  async take(offset: number, fetched: Fetched): Promise<void> {
    await this.#appending
    if (offset !== this.fetchOffset) return
    const isStored = this.#options.topic()?.isWhole === true
    let records = adopt(fetched.records ?? Buffer.alloc(0), this.leading.leaderEpoch, { isStored })
    this.#sourceEnd = fetched.highWatermark
    if (this.#mustCompare) {
      // A new leader's high watermark may still be below ours.
      if (fetched.highWatermark < this.#endOffset && records.length === 0) {
        throw new Error(`the source ends at ${fetched.highWatermark}, before this mirror`)
      }
      if (records.length === 0) return
      await this.#compare(records)
    }
    this.#isCompared = true
    this.#problem = this.#whyLacking(fetched.logStartOffset)
    records = this.#after(records)
    this.#sourceStart = Math.max(this.#sourceStart, Math.min(fetched.logStartOffset, offset))
    await this.#followStart()
    if (!this.#isMirroring) return
    if (records.length > 0) this.#append(records)
    else if (offset > this.#endOffset && offset === fetched.highWatermark) {
      this.#append(this.#emptyBatch(offset - 1))
    }
  }

  /**
   * Up to format 8 a mirror applied its own retention, also to messages that still waited. What a
   * topic had deleted before it failed back was finished here.
   */
  #whyLacking(sourceStart: number): string | null {
    const { log } = this.leading
    const start = wholeLog(log).logStartOffset
    if (this.#options.topic()?.isRejoined === true) return null
    if (log.config.backlog === null || sourceStart < 0 || sourceStart >= start) return null
    const offsets = `offsets ${sourceStart} to ${start - 1}`
    return `it lacks the source's ${offsets}: delete the topic here to mirror it anew`
  }

  async #compare(theirs: Buffer): Promise<void> {
    const { log } = this.leading
    const offset = this.#endOffset - 1
    const isCompacted = log.config.cleanupPolicy.compact
    // Retention or compaction has left nothing to compare.
    if (offset < log.logStartOffset || baseOffset(theirs, 0) > offset) return
    const one = { maxBytes: 1, minOneBatch: true, abortedTransactions: false }
    const { records: ours } = await log.read({ ...one, offset, upTo: offset + 1 })
    // After a failing back, it may be of a producer of this cluster.
    const adopted = adopt(ours, this.leading.leaderEpoch, { isStored: true })
    if (ours.length === 0 || isSameBatch(adopted, theirs, { isCompacted })) return
    throw new DivergedError(`the source has lost records, and has others at offset ${offset}`)
  }

  /** Without the batches that this log has. */
  #after(records: Buffer): Buffer {
    let at = 0
    while (at < records.length && lastOffset(records, at) < this.#endOffset) {
      at += batchSize(records, at)
    }
    if (at === records.length || baseOffset(records, at) >= this.#endOffset) {
      return records.subarray(at)
    }
    if (recordCount(records, at) === 0) return this.#emptyBatch(lastOffset(records, at))
    throw new DivergedError(`a batch of the source reaches across offset ${this.#endOffset}`)
  }

  /** Stands for a gap at the log's end. */
  #emptyBatch(offset: number): Buffer {
    const { leaderEpoch } = this.leading
    return encodeBatch([], { baseOffset: offset, lastOffset: offset, leaderEpoch })
  }

  /** The source has refused the offset, and has this range. */
  async outOfRange({
    start,
    end,
  }: {
    readonly start: number
    readonly end: number
  }): Promise<void> {
    await this.#appending
    if (end < this.#endOffset) {
      throw new DivergedError(
        `the source was cut at offset ${end}; the mirror ends at ${this.#endOffset}`,
      )
    }
    const open = start > this.#endOffset ? this.#openProducers().length : 0
    if (open > 0) {
      // Their markers may be among the offsets that the source has deleted, with their records.
      if (open > start - this.#endOffset) {
        throw new DivergedError('the source has deleted parts of transactions that are open here')
      }
      if (!this.#isCommitted || !this.#isMirroring) return
      await this.#deleteBefore(this.#endOffset)
      await this.abortOpen()
    }
    if (open === 0) this.#sourceStart = start
  }

  #followStart(): Promise<void> {
    return this.#deleteBefore(Math.min(this.#sourceStart, this.leading.log.highWatermark))
  }

  async #deleteBefore(offset: number): Promise<void> {
    const log = wholeLog(this.leading.log)
    if (offset <= log.logStartOffset || !this.#isMirroring) return
    await log.deleteRecords(offset)
    this.leading.logStartMoved()
  }

  #openProducers() {
    return this.leading.log.activeProducers().filter((one) => one.currentTxnStartOffset >= 0)
  }

  async abortOpen(): Promise<void> {
    while (this.#isAppending) await this.#appending
    if (!this.#isMirroring && this.#options.topic()?.state !== 'aborting') return
    const shared = { leaderEpoch: this.leading.leaderEpoch, timestampMs: this.#options.nowMs() }
    const markers = this.#openProducers().map(({ producerId, producerEpoch }, index) =>
      encodeEndTransactionMarker(
        { type: 'abort', coordinatorEpoch: 0 },
        { ...shared, producerId, producerEpoch, baseOffset: this.#endOffset + index },
      ),
    )
    if (markers.length > 0) this.#append(Buffer.concat(markers))
    await this.#appending
  }

  /** One at a time: behind a write that has failed, the next would leave a gap. */
  #append(records: Buffer): void {
    const ids = () => this.#openProducers().map(({ producerId }) => producerId)
    this.#localOpenProducers ??= new Set(ids().filter((id) => id < producerIdMax))
    continueOwn(records, this.#localOpenProducers)
    const append = this.leading.appendMirrored(records)
    this.#endOffset = append.lastOffset + 1
    this.#appending = append.written
      .then(
        () => this.leading.committed(append, commitWaitMs),
        (error: Error) => {
          this.#endOffset = this.leading.log.logEndOffset
          // It must not make the next fetch skip what was not written.
          this.#sourceStart = 0
          this.#localOpenProducers = null
          this.interrupted(error.message)
        },
      )
      // The source may start within a batch, and a promotion may come before the next fetch.
      .then(() => this.#followStart().catch((error: Error) => this.interrupted(error.message)))
      .then(() => {
        this.#appending = null
      })
  }
}

// Reads the log of a share partition for one member at a time, and acquires the records found.
// Owns the size of reads, the pause after a failed one, and the trace. Stores nothing: it reports
// its changes of the window to share-partition.ts.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { QueueConfig } from '../../config/topic-configs.ts'
import type { SharePartitionKey } from '../../coordinator/share/persister.ts'
import { DownloadingError } from '../../log/log-errors.ts'
import { type LogRange, type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import {
  type ConsumerRead,
  findForConsumer,
  readForConsumer,
  visibleEnd,
} from '../../partition/io/read.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { ResponsePart } from '../../runtime/file-range.ts'
import type { Acquired, AcquireRequest } from './acquire.ts'
import type { Deliveries } from './deliveries.ts'
import { DeliveryTrace, type TellTrace } from './delivery-trace.ts'
import { foundRecords, hasGaps, packed, sliceOf } from './found-records.ts'
import {
  aheadReadBytes,
  backlogRecordsMin,
  readBytesMin,
  retryMs,
  selectedBytesMax,
  settleMsMax,
  urgentTriesMax,
} from './limits.ts'
import type { Allocate, Backlog, BacklogScans } from './select/backlog-scans.ts'
import type { ExpirySweep } from './select/expiry-sweep.ts'
import { noRules } from './select/judge.ts'
import { QueueReads, type QueueReadsOptions } from './select/queue-reads.ts'
import { select } from './select/select.ts'
import type { ShareMetrics } from './share-metrics.ts'
import { clientError } from './store-errors.ts'
import type { FoundRecords } from './terms.ts'
import type { WaitingFetches } from './waiting-fetches.ts'
import { noOwner } from './window.ts'

export interface MemberReadsOptions extends QueueReadsOptions {
  readonly key: SharePartitionKey
  readonly partition: Partition
  /** Returns the receiver of trace events; null until one is set. */
  readonly tellTrace: () => TellTrace | null
  readonly timers: Timers
  readonly metrics: ShareMetrics
  readonly scans: BacklogScans
}

/** The share partition that owns these reads. */
export interface ReadsHost {
  readonly deliveries: Deliveries | null
  readonly hasEnded: boolean
  readonly isLeft: boolean
  readonly waiting: WaitingFetches
  /** A read may have changed the window. */
  afterRead(): void
}

export interface TakeRequest extends Omit<AcquireRequest, 'nowMs'> {
  readonly maxBytes: number
  readonly allocate: (sizeBytes: number) => Buffer
  /** Whether the batches may stay in their file until they are sent. */
  readonly sendsFiles: boolean
  readonly memberId: string
  /** False once the member has left: nothing is acquired for it. */
  readonly isWanted: () => boolean
}

export interface Taken extends Acquired {
  /** Whole batches; `ranges` lists the records in them that were acquired. */
  readonly batches: ResponsePart
}

const allocateNew = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)
const noBytes = Buffer.alloc(0)
const nothing: Taken = { ranges: [], records: 0, batches: noBytes }

/** Counts deliverable records, at least 1: the fewer a read finds, the larger the next read is. */
function countForGroup({ batches }: FoundRecords): number {
  let count = 0
  for (const { first, last, fate } of batches) if (fate === undefined) count += last - first + 1
  return Math.max(1, count)
}

export class MemberReads implements Backlog {
  readonly #options: MemberReadsOptions
  readonly #host: ReadsHost
  readonly #queueReads: QueueReads
  #trace: DeliveryTrace | null = null
  /** A read for one member is in progress; other fetches wait. */
  #isRead = false
  /** Set after a failed read of the log; all fetches wait for the retry. */
  #unreadable: { readonly error: KafkaErrorName; cancel(): void } | null = null
  #isDownloading = false
  #bytesPerRecord = 1024
  #bytesPerBatch = 0

  constructor(options: MemberReadsOptions, host: ReadsHost) {
    this.#options = options
    this.#host = host
    this.#queueReads = new QueueReads(options)
  }

  /** The error for clients while the log is unreadable; otherwise null. */
  get error(): KafkaErrorName | null {
    return this.#unreadable?.error ?? null
  }

  /** Whether the next fetch may find records. */
  get isReady(): boolean {
    if (this.#isRead || this.#isDownloading || this.#unreadable !== null) return false
    const offset = this.#fetchOffset()
    return offset !== null && offset < this.#visibleEnd
  }

  get #visibleEnd(): number {
    const { log } = this.#options.partition
    return log === null ? 0 : visibleEnd(log, this.#options.settings().isReadCommitted)
  }

  #fetchOffset(): number | null {
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || this.#host.hasEnded) return null
    if (deliveries.logStartsAt(wholeLog(log).logStartOffset)) this.#host.afterRead()
    return deliveries.fetchOffset(this.#options.settings())
  }

  /** A lower bound of the bytes that can be read now, counted up to `enough`. */
  async bytesThere(enough: number): Promise<number> {
    const [offset, { log }] = [this.#fetchOffset(), this.#options.partition]
    if (offset === null || log === null || this.#isRead || this.#isDownloading) return 0
    const end = this.#visibleEnd
    if (offset >= end) return 0
    // On an error, let the fetch go on to its read, which reports it.
    return wholeLog(log)
      .bytesWithin(offset, end, enough)
      .catch(() => enough)
  }

  /** Acquires available records for a member; none while a read for another is in progress. */
  async take(request: TakeRequest): Promise<Taken> {
    const offset = this.#fetchOffset()
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || offset === null || !this.isReady) return nothing
    const settings = this.#options.settings()
    const { isReadCommitted: committed } = settings
    const end = this.#visibleEnd
    const queue = this.#options.queue()
    const bytesMax = queue.isEnabled ? selectedBytesMax : Number.POSITIVE_INFINITY
    const maxBytes = Math.min(request.maxBytes, this.#bytesFor(request.recordsMax), bytesMax)
    const { allocate, recordsMax } = request
    const read = { offset, maxBytes, minOneBatch: true, committed, allocate, isImpatient: true }
    let hasUrgent = false
    this.#follow(queue, deliveries, request)
    this.#isRead = true
    try {
      if (queue.isEnabled) {
        const urgent = await this.#takeUrgent({ ...read, recordsMax }, log, request)
        hasUrgent = urgent.records > 0
        if (hasUrgent) return urgent
        const { found, records } = await this.#queueReads.read(log, read)
        // A worker that gets a whole batch would work through it before any urgent record.
        const isFew = settings.hasPriorities && this.#queueReads.hasSeenPriorities
        return this.#acquire(
          found,
          records,
          isFew ? { ...request, isRecordLimited: true } : request,
        )
      }
      const through = request.sendsFiles ? deliveries.lastNewOffset(request, settings) : null
      const range = through === null ? null : await findForConsumer(log, read, through)
      if (range !== null) return this.#acquireRange(offset, range, request)
      const stored = await readForConsumer(log, read)
      const [found, { records }] = [foundRecords(offset, stored), stored]
      const isWhole = !found.batches.some((batch) => hasGaps(batch, records))
      const { lookUps } = this.#options
      const present = isWhole
        ? found
        : await select(found, records, noRules, lookUps.unpackerOf(log))
      return this.#acquire(present, records, request)
    } catch (error) {
      // The log start offset has advanced; the next #fetchOffset call picks that up.
      const isGone = error instanceof BrokerError && error.kafkaError === 'OFFSET_OUT_OF_RANGE'
      if (isGone && offset < wholeLog(log).logStartOffset) return nothing
      if (!(error instanceof BrokerError)) throw error
      if (error instanceof DownloadingError) this.#awaitDownload(error)
      else this.#tryLater(error.kafkaError)
      return nothing
    } finally {
      this.#isRead = false
      // If nothing has changed, as in a log that ends in a gap, other fetches would find nothing.
      const hasChanged = this.#fetchOffset() !== offset || this.#visibleEnd !== end
      const isForMember = request.owner !== noOwner
      if (hasChanged || hasUrgent || !isForMember) this.#host.waiting.wakeNext()
      if (isForMember) this.scanBacklog()
    }
  }

  /** Includes one more batch, because a read leaves out the batch in which it ends. */
  #bytesFor(records: number): number {
    const bytes = records * this.#bytesPerRecord
    return Math.max(readBytesMin, Math.ceil(bytes + Math.min(bytes, this.#bytesPerBatch)))
  }

  /**
   * Starts a background scan for urgent records (select/urgent-records.ts) if the backlog is large.
   * For a group that keeps up, it would only read the records a second time.
   */
  scanBacklog(): void {
    const deliveries = this.#host.deliveries
    if (deliveries === null || !this.#hasPriorities) return
    const next = deliveries.fetchOffset(this.#options.settings()) ?? deliveries.endOffset
    const unseen = this.#visibleEnd - Math.max(next, this.#queueReads.scannedEnd)
    if (unseen >= backlogRecordsMin) this.#options.scans.add(this)
  }

  get #hasPriorities(): boolean {
    if (this.#host.hasEnded || this.#host.isLeft) return false
    return this.#options.queue().isEnabled && this.#options.settings().hasPriorities
  }

  async scanNext(allocate: Allocate): Promise<boolean> {
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || !this.#hasPriorities) return false
    const { isReadCommitted: committed } = this.#options.settings()
    const { startOffset } = deliveries
    try {
      return await this.#queueReads.scan(log, { startOffset, committed, allocate })
    } catch {
      // The next fetch makes the same read, and reports its error.
      return false
    }
  }

  /** Switches the tracing of sampled records on or off, as the topic's config says. */
  #follow({ traceShare: share }: QueueConfig, deliveries: Deliveries, request: TakeRequest): void {
    const tell = share > 0 ? this.#options.tellTrace() : null
    if (tell === null && this.#trace === null) return
    if (tell === null) this.#trace = null
    else if (this.#trace?.share !== share) {
      const { groupId: group, partition } = this.#options.key
      const { topic } = this.#options.partition
      this.#trace = new DeliveryTrace({ topic, partition, group, share, tell })
    }
    this.#trace?.name(request.owner, request.memberId)
    deliveries.watch(this.#trace)
  }

  #awaitDownload({ arrival }: DownloadingError): void {
    this.#isDownloading = true
    // It never rejects.
    void arrival.then(() => {
      this.#isDownloading = false
      if (!this.#host.hasEnded) this.#host.waiting.wakeNext()
    })
  }

  /** Pauses reads after an error of the log; the fetch continues with its other partitions. */
  #tryLater(error: KafkaErrorName): void {
    if (this.#host.hasEnded) return
    const timer = this.#options.timers.schedule(retryMs, () => {
      this.#unreadable = null
      this.#host.waiting.wakeNext()
    })
    this.#unreadable = { error: clientError(error), cancel: () => timer.cancel() }
  }

  /** Acquires urgent records, if any should overtake the oldest ones. */
  async #takeUrgent(
    read: ConsumerRead & Pick<TakeRequest, 'recordsMax'>,
    log: PartitionLog,
    request: TakeRequest,
  ): Promise<Taken> {
    const deliveries = this.#host.deliveries
    if (deliveries === null || read.recordsMax === 0) return nothing
    const settings = this.#options.settings()
    const standingOf = (offset: number) => deliveries.standingOf(offset, settings)
    // The first ones may have expired or be filtered out, and then the next are still urgent.
    for (let tries = 0; tries < urgentTriesMax; tries++) {
      // A fetch's memory is freed only with its response.
      const allocate = tries === 0 ? read.allocate : allocateNew
      const wanted = { ...read, allocate, startOffset: deliveries.startOffset, standingOf, tries }
      const urgent = await this.#queueReads.readUrgent(log, wanted)
      if (urgent === null) break
      const taken = this.#acquire(urgent.found, urgent.records, request)
      if (taken.records > 0 || !request.isWanted()) return taken
    }
    return nothing
  }

  #acquire(found: FoundRecords, read: Buffer, request: TakeRequest): Taken {
    const { isEnabled: isQueue } = this.#options.queue()
    const offsets = isQueue ? countForGroup(found) : found.end - found.from
    if (offsets > 0 && found.isSparse !== true) {
      this.#bytesPerRecord = Math.max(1, read.length / offsets)
      this.#bytesPerBatch = read.length / Math.max(1, found.batches.length)
    }
    const { ranges, records } = this.#lock(found, request)
    if (records === 0) return nothing
    return { ranges, records, batches: isQueue ? packed(read, ranges) : sliceOf(read, ranges) }
  }

  /** Acquires a range of the file as if it were one batch. */
  #acquireRange(from: number, range: LogRange, request: TakeRequest): Taken {
    const { records: batches, nextOffset: end } = range
    const found = { from, end, batches: [{ first: from, last: end - 1 }] }
    const { ranges, records } = this.#lock(found, request)
    return records === 0 ? nothing : { ranges, records, batches }
  }

  #lock(found: FoundRecords, request: TakeRequest): Acquired {
    const deliveries = this.#host.deliveries
    if (deliveries === null || this.#host.hasEnded || !request.isWanted()) return nothing
    const { clock, settings, metrics } = this.#options
    const { owner, recordsMax, batchSize, isRecordLimited } = request
    const asked = { owner, nowMs: clock.monotonicMs(), recordsMax, batchSize, isRecordLimited }
    const acquired = deliveries.acquire(found, asked, settings())
    this.#host.afterRead()
    if (acquired.records > 0) metrics.onAcquired(acquired)
    return acquired
  }

  /** Finishes expired records that no member has, for a limited time. */
  async finishExpired(sweep: ExpirySweep, stateEpoch: number): Promise<void> {
    const { clock, partition, settings, queue } = this.#options
    const endMs = clock.monotonicMs() + settleMsMax
    await this.#finishOldest(endMs)
    const [deliveries, { log, leaderEpoch }] = [this.#host.deliveries, partition]
    if (deliveries === null || log === null || !queue().isEnabled) return
    const { filter, isReadCommitted: committed } = settings()
    await sweep.run({
      premises: [leaderEpoch, stateEpoch, queue().ttlMs, filter, committed],
      start: Math.max(deliveries.startOffset, log.logStartOffset),
      end: this.#visibleEnd,
      nowMs: clock.nowMs(),
      look: async (offset) => {
        if (clock.monotonicMs() >= endMs || !deliveries.mayExpireAhead) return null
        const read = { offset, maxBytes: aheadReadBytes, minOneBatch: true, committed }
        // A fetch that makes the same read reports its error.
        const done = await this.#queueReads
          .read(log, { ...read, allocate: allocateNew })
          .catch(() => null)
        if (done === null || this.#host.hasEnded) return null
        const { batches, end, nextExpiryMs } = done.found
        const expired = batches.filter(({ fate }) => fate === 'expired')
        const isAll = deliveries.finishExpired(expired, settings())
        this.#host.afterRead()
        return { end, bytes: done.records.length, dueMs: isAll ? nextExpiryMs : 0 }
      },
    })
  }

  /** Reads without acquiring, which finishes all that lies before the next deliverable record. */
  async #finishOldest(endMs: number): Promise<void> {
    const { clock } = this.#options
    for (let before = -1; clock.monotonicMs() < endMs && this.isReady; ) {
      const offset = this.#fetchOffset()
      if (offset === null || offset === before) break
      before = offset
      await this.take({
        owner: noOwner,
        memberId: '',
        recordsMax: 0,
        batchSize: 1,
        isRecordLimited: true,
        maxBytes: selectedBytesMax,
        allocate: allocateNew,
        sendsFiles: false,
        isWanted: () => true,
      })
    }
  }

  /** Call when a session has ended. */
  forget(owner: number): void {
    this.#trace?.forget(owner)
  }

  close(): void {
    this.#unreadable?.cancel()
  }
}

// Reads the log of a share partition for one member at a time, and acquires the records found.
// Owns the size of reads, the pause after a failed one, and the trace. Stores nothing: it reports
// its changes of the window to share-partition.ts.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { QueueConfig } from '../../config/topic-configs.ts'
import type { SharePartitionKey } from '../../coordinator/share/persister.ts'
import { DownloadingError } from '../../log/log-errors.ts'
import { type LogRange, type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import { findForConsumer, visibleEnd } from '../../partition/io/read.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { ResponsePart } from '../../runtime/file-range.ts'
import type { Acquired, AcquireRequest } from './acquire.ts'
import type { Deliveries } from './deliveries.ts'
import { DeliveryTrace, type TraceSink } from './delivery-trace.ts'
import { packed, sliceOf } from './found-records.ts'
import {
  backlogRecordsMin,
  readBytesMin,
  retryMs,
  selectedBytesMax,
  urgentTriesMax,
} from './limits.ts'
import type { Allocate, Backlog, BacklogScans } from './select/backlog-scans.ts'
import { type QueueRead, QueueReads, type QueueReadsOptions } from './select/queue-reads.ts'
import type { ShareMetrics } from './share-metrics.ts'
import { clientError } from './store-errors.ts'
import type { FoundRecords } from './types.ts'
import { dispatcher, noOwner } from './window.ts'

export interface MemberReadsOptions extends QueueReadsOptions {
  readonly key: SharePartitionKey
  readonly partition: Partition
  readonly replicas: Pick<ReplicaManager, 'mayWrite' | 'untilSure'>
  /** Returns the receiver of trace events; null until one is set. */
  readonly traceSink: () => TraceSink | null
  readonly metrics: ShareMetrics
  readonly scans: BacklogScans
  readonly timers: Timers
}

/** The share partition that owns these reads. */
export interface ReadsHost {
  readonly deliveries: Deliveries | null
  readonly hasEnded: boolean
  readonly isLeft: boolean
  readonly isPaused: boolean
  /** Tells the listeners of a change. */
  notify(): void
  /** Also wakes the next fetch. */
  wake(): void
  /** A read may have changed the window. */
  afterRead(): void
  end(error: KafkaErrorName): void
}

export interface TakeRequest extends Omit<AcquireRequest, 'nowMs'> {
  readonly maxBytes: number
  readonly allocate: (sizeBytes: number) => Buffer
  /** Whether the batches may stay in their file until they are sent. */
  readonly sendsFiles: boolean
  /** The node itself takes the records out of the batches, and never reuses what it allocates. */
  readonly isDecoded?: boolean
  readonly memberId: string
  /** False once the member has left: nothing is acquired for it. */
  readonly isNeeded: () => boolean
  /** For a dispatcher: see select/record-selector.ts. */
  readonly freshFrom?: number
}

export interface AcquiredRecords extends Acquired {
  /** Whole batches; `ranges` lists the records in them that were acquired. */
  readonly batches: ResponsePart
  /** If no records were asked for: none of those that were read expires before this time. */
  readonly nextExpiryMs?: number
}

const allocateNew = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)
const noBytes = Buffer.alloc(0)
const nothing: AcquiredRecords = { ranges: [], records: 0, batches: noBytes }
/** The same, because the delivery mark has to be stored first. */
const unmarked: AcquiredRecords = { ...nothing }

/** Counts deliverable records, at least 1: the fewer a read finds, the larger the next read is. */
function countForGroup({ batches }: FoundRecords): number {
  let count = 0
  for (const { first, last, skipReason } of batches)
    if (skipReason === undefined) count += last - first + 1
  return Math.max(1, count)
}

export class MemberReads implements Backlog {
  readonly #options: MemberReadsOptions
  readonly #host: ReadsHost
  readonly queueReads: QueueReads
  #trace: DeliveryTrace | null = null
  /** A read for one member is in progress; other fetches wait. */
  #isRead = false
  /** Set after a failed read of the log; all fetches wait for the retry. */
  #unreadable: { readonly error: KafkaErrorName; cancel(): void } | null = null
  /** That read has to wait for a write, whose end wakes nobody until the read is over. */
  #isHeldBack = false
  #isDownloading = false
  #bytesPerRecord = 1024
  #bytesPerBatch = 0

  constructor(options: MemberReadsOptions, host: ReadsHost) {
    this.#options = options
    this.#host = host
    this.queueReads = new QueueReads(options)
  }

  /** The error for clients while the log is unreadable; otherwise null. */
  get error(): KafkaErrorName | null {
    return this.#unreadable?.error ?? null
  }

  /** Whether there are records that the group's limits let out, now or after a wait. */
  get hasDeliverable(): boolean {
    return this.nextOffset !== null && this.isWithinLimits
  }

  get isWithinLimits(): boolean {
    return this.#host.deliveries?.allowance(this.#options.settings()) !== 0
  }

  /** Whether the next read may find records. */
  get isReady(): boolean {
    if (this.#isRead || this.#isDownloading || this.#unreadable !== null) return false
    return this.nextOffset !== null && this.#host.deliveries?.awaitsMark !== true
  }

  /** Where the next read begins, now or after a wait; null if there is nothing to deliver. */
  get nextOffset(): number | null {
    const offset = this.#fetchOffset()
    return offset !== null && offset < this.visibleEnd ? offset : null
  }

  get isAtLimit(): boolean {
    return this.#host.deliveries?.isAtLimit(this.visibleEnd, this.#options.settings()) === true
  }

  get visibleEnd(): number {
    const { log } = this.#options.partition
    return log === null ? 0 : visibleEnd(log, this.#options.settings().isReadCommitted)
  }

  #fetchOffset(): number | null {
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || this.#host.isPaused) return null
    if (deliveries.logStartsAt(wholeLog(log).logStartOffset)) this.#host.afterRead()
    return deliveries.fetchOffset(this.#options.settings())
  }

  /** A lower bound of the bytes that can be read now, counted up to `enough`. */
  async bytesThere(enough: number): Promise<number> {
    const [offset, { log }] = [this.#fetchOffset(), this.#options.partition]
    if (offset === null || log === null || this.#isRead || this.#isDownloading) return 0
    const end = this.visibleEnd
    if (offset >= end) return 0
    // On an error, let the fetch go on to its read, which reports it.
    return wholeLog(log)
      .bytesWithin(offset, end, enough)
      .catch(() => enough)
  }

  /** Acquires available records for a member; none while a read for another is in progress. */
  async take(request: TakeRequest): Promise<AcquiredRecords> {
    const { replicas, partition } = this.#options
    // A successor may deliver the same records.
    for (let unsure = replicas.untilSure(); unsure !== null; unsure = replicas.untilSure()) {
      await unsure
      if (!replicas.mayWrite(partition)) this.#host.end('NOT_LEADER_OR_FOLLOWER')
    }
    const offset = this.#fetchOffset()
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || offset === null || !this.isReady) return nothing
    const settings = this.#options.settings()
    const { isReadCommitted: committed } = settings
    const end = this.visibleEnd
    const queue = this.#options.queue()
    const isSelective = queue.isEnabled || settings.isOrdered
    const bytesMax = isSelective ? selectedBytesMax : Number.POSITIVE_INFINITY
    const maxBytes = Math.min(request.maxBytes, this.#bytesFor(request.recordsMax), bytesMax)
    const { allocate, recordsMax, freshFrom, isDecoded: isKept } = request
    const read = {
      offset,
      maxBytes,
      minOneBatch: true,
      committed,
      allocate,
      isNonBlocking: true,
      recordsMax,
      freshFrom,
      isKept,
    }
    let hasUrgent = false
    this.#follow(queue, deliveries, request)
    this.#isRead = true
    this.#isHeldBack = false
    try {
      if (isSelective) {
        const urgent = await this.#takeUrgent(read, log, request)
        hasUrgent = urgent.records > 0
        if (hasUrgent || urgent === unmarked) return urgent
        const keysFrom = settings.isOrdered ? deliveries.keysFrom : undefined
        const { found, records } = await this.queueReads.read(log, { ...read, keysFrom })
        // A worker that gets a whole batch would work through it before any urgent record.
        const isFew = settings.hasPriorities && this.queueReads.hasSeenPriorities
        const taken = await this.#acquire(
          found,
          records,
          isFew ? { ...request, isRecordLimited: true } : request,
        )
        return recordsMax > 0 ? taken : { ...taken, nextExpiryMs: found.nextExpiryMs }
      }
      const through = request.sendsFiles ? deliveries.lastNewOffset(request, settings) : null
      const range = through === null ? null : await findForConsumer(log, read, through)
      if (range !== null) return this.#acquireRange(offset, range, request)
      const { found, records } = await this.queueReads.read(log, read)
      return await this.#acquire(found, records, request)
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
      const hasChanged = this.#fetchOffset() !== offset || this.visibleEnd !== end
      const isForMember = request.owner !== noOwner
      if (hasChanged || hasUrgent || !isForMember || this.#isHeldBack) this.#host.wake()
      else if (request.owner !== dispatcher) this.#host.notify()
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
    const unseen = this.visibleEnd - Math.max(next, this.queueReads.scannedEnd)
    if (unseen >= backlogRecordsMin) this.#options.scans.add(this)
  }

  get #hasPriorities(): boolean {
    if (this.#host.isPaused || this.#host.isLeft) return false
    // Strict priorities are scanned by the reads that need them.
    const { hasPriorities, strictPriorityMax } = this.#options.settings()
    return hasPriorities && strictPriorityMax === 0 && this.#options.queue().isEnabled
  }

  async scanNext(allocate: Allocate): Promise<boolean> {
    const [deliveries, { log }] = [this.#host.deliveries, this.#options.partition]
    if (deliveries === null || log === null || !this.#hasPriorities) return false
    const { isReadCommitted: committed } = this.#options.settings()
    const { startOffset } = deliveries
    try {
      return await this.queueReads.scan(log, { startOffset, committed, allocate })
    } catch {
      // The next fetch makes the same read, and reports its error.
      return false
    }
  }

  /** Switches the tracing of sampled records on or off, as the topic's config says. */
  #follow(
    { traceSampleRate: sampleRate }: QueueConfig,
    deliveries: Deliveries,
    request: TakeRequest,
  ): void {
    const trace = sampleRate > 0 ? this.#options.traceSink() : null
    if (trace === null && this.#trace === null) return
    if (trace === null) this.#trace = null
    else if (this.#trace?.sampleRate !== sampleRate) {
      const { groupId: group, partition } = this.#options.key
      const { topic } = this.#options.partition
      this.#trace = new DeliveryTrace({ topic, partition, group, sampleRate, emit: trace })
    }
    this.#trace?.name(request.owner, request.memberId)
    deliveries.watch(this.#trace)
  }

  #awaitDownload({ arrival }: DownloadingError): void {
    this.#isDownloading = true
    // It never rejects.
    void arrival.then(() => {
      this.#isDownloading = false
      if (!this.#host.hasEnded) this.#host.wake()
    })
  }

  /** Pauses reads after an error of the log; the fetch continues with its other partitions. */
  #tryLater(error: KafkaErrorName): void {
    if (this.#host.hasEnded) return
    const timer = this.#options.timers.schedule(retryMs, () => {
      this.#unreadable = null
      this.#host.wake()
    })
    this.#unreadable = { error: clientError(error), cancel: () => timer.cancel() }
  }

  /** Acquires urgent records, if any should overtake the oldest ones. */
  async #takeUrgent(
    read: QueueRead & Pick<TakeRequest, 'recordsMax'>,
    log: PartitionLog,
    request: TakeRequest,
  ): Promise<AcquiredRecords> {
    const deliveries = this.#host.deliveries
    if (deliveries === null || read.recordsMax === 0) return nothing
    const settings = this.#options.settings()
    const recordStatusOf = (offset: number) => deliveries.recordStatusOf(offset, settings)
    // The first ones may have expired or be filtered out, and then the next are still urgent.
    for (let tries = 0; tries < urgentTriesMax; tries++) {
      // A fetch's memory is freed only with its response.
      const allocate = tries === 0 ? read.allocate : allocateNew
      const requested = {
        ...read,
        allocate,
        startOffset: deliveries.startOffset,
        recordStatusOf,
        tries,
      }
      const urgent = await this.queueReads.readUrgent(log, requested)
      if (urgent === null) break
      const taken = await this.#acquire(urgent.found, urgent.records, request)
      if (deliveries.awaitsMark) return unmarked
      if (taken.records > 0 || !request.isNeeded()) return taken
    }
    return nothing
  }

  async #acquire(
    found: FoundRecords,
    read: Buffer,
    request: TakeRequest,
  ): Promise<AcquiredRecords> {
    const { isEnabled: isQueue } = this.#options.queue()
    const offsets = isQueue ? countForGroup(found) : found.end - found.from
    if (offsets > 0 && found.isSparse !== true) {
      this.#bytesPerRecord = Math.max(1, read.length / offsets)
      this.#bytesPerBatch = read.length / Math.max(1, found.batches.length)
    }
    const { ranges, records } = this.#lock(found, request)
    if (records === 0) return nothing
    const { log } = this.#options.partition
    if (request.isDecoded === true) {
      const whole = sliceOf(read, ranges)
      const narrowing = log && this.queueReads.narrowed(log, whole, { ranges, records })
      // The taker meets a failure again in the whole batch, and knows what to do with its locks.
      return { ranges, records, batches: (await narrowing?.catch(() => null)) ?? whole }
    }
    const packs = isQueue || found.keys !== undefined
    return { ranges, records, batches: packs ? packed(read, ranges) : sliceOf(read, ranges) }
  }

  /** Acquires a range of the file as if it were one batch. */
  #acquireRange(from: number, range: LogRange, request: TakeRequest): AcquiredRecords {
    const { records: batches, nextOffset: end } = range
    const found = { from, end, batches: [{ first: from, last: end - 1 }] }
    const { ranges, records } = this.#lock(found, request)
    return records === 0 ? nothing : { ranges, records, batches }
  }

  #lock(found: FoundRecords, request: TakeRequest): Acquired {
    const deliveries = this.#host.deliveries
    if (deliveries === null || this.#host.hasEnded || !request.isNeeded()) return nothing
    const { clock, settings, metrics } = this.#options
    const { owner, recordsMax, batchSize, isRecordLimited, isUnseen = false, storesLocks } = request
    const nowMs = clock.monotonicMs()
    const requested = {
      owner,
      nowMs,
      recordsMax,
      batchSize,
      isRecordLimited,
      isUnseen,
      storesLocks,
      takesBatches: request.takesBatches,
      holderId: request.holderId,
    }
    const acquired = deliveries.acquire(found, requested, settings())
    this.#isHeldBack = deliveries.awaitsMark
    this.#host.afterRead()
    if (acquired.records > 0) metrics.onAcquired(acquired)
    return acquired
  }

  /** Call when a session has ended. */
  forget(owner: number): void {
    this.#trace?.forget(owner)
  }

  close(): void {
    this.#unreadable?.cancel()
    this.queueReads.dropKept()
  }
}

// Reads a topic with queue.enable for one group; only on such topics do record headers affect
// delivery. Marks expired and filtered-out records with a `skipReason` (../types.ts), and scans
// ahead for urgent records (urgent-records.ts), so that they are delivered before older ones. Owns
// the results of the scan, and the last read of any topic; never changes the window.

import {
  baseOffset,
  batchSize,
  compressionId,
  lastOffset,
  recordCount,
} from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { FilterSyntax } from '../../../config/filter/syntax.ts'
import type { ShareGroupSettings } from '../../../config/share-groups.ts'
import type { QueueConfig } from '../../../config/topic-configs.ts'
import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import type { LookUps } from '../../../partition/io/look-up.ts'
import {
  type ConsumerRead,
  readForConsumer,
  readTail,
  visibleEnd,
} from '../../../partition/io/read.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import { compileFilter, type Filter } from '../../filter/compile.ts'
import type { ReadCache, Shelf, Span } from '../../read/cache.ts'
import { openPage, type Page } from '../../read/page.ts'
import type { Acquired } from '../acquire.ts'
import { foundRecords } from '../found-records.ts'
import {
  aheadReadBytes,
  aheadReadsMax,
  highInRowMax,
  narrowedFraction,
  readBytesMin,
  urgentInRowMax,
  urgentReadsMax,
  urgentTriedMax,
} from '../limits.ts'
import type { FoundBatch, FoundRange, FoundRecords } from '../types.ts'
import { reusing } from './backlog-scans.ts'
import { KeyReader } from './keys.ts'
import { PriorityReader } from './priorities.ts'
import { readBatches } from './read-batches.ts'
import { type SelectionRules } from './record-selector.ts'
import { presentRecords, type Selected, select } from './select.ts'
import { StrictPriorities } from './strict-priorities.ts'
import { type RecordStatus, type Urgent, UrgentRecords } from './urgent-records.ts'

export interface QueueReadsOptions {
  readonly queue: () => QueueConfig & Pick<SelectionRules, 'earlierTtl'>
  readonly settings: () => ShareGroupSettings
  readonly lookUps: Pick<LookUps, 'decompressorOf'>
  readonly clock: Clock
  readonly readCache: ReadCache
}

/** The bytes that were read, and which records in them the group gets. */
export interface ReadRecords<Found = FoundRecords> {
  readonly found: Found
  readonly records: Buffer
}

export interface QueueRead extends ConsumerRead {
  /** The read may be kept for the next, so its buffer must be neither changed nor reused. */
  readonly isKept?: boolean | undefined
  readonly recordsMax?: number
  /** Set by a dispatcher (record-selector.ts). */
  readonly freshFrom?: number | undefined
  /** Set if keys are needed, from this offset on. */
  readonly keysFrom?: number | undefined
}

interface KeptRead extends ReadRecords<Selected>, Span {
  readonly batches: readonly FoundBatch[]
  /** All that decides what is found. */
  readonly terms: readonly unknown[]
}

export interface UrgentRead extends QueueRead {
  readonly recordsMax: number
  /** The group's start offset; earlier records are not scanned. */
  readonly startOffset: number
  readonly recordStatusOf: (offset: number) => RecordStatus
  /** Earlier reads for this response, all of whose records were given up. */
  readonly tries: number
}

type ScanRead = Pick<UrgentRead, 'startOffset' | 'committed' | 'allocate'>

export class QueueReads {
  readonly #options: QueueReadsOptions
  readonly #urgent = new UrgentRecords()
  #strict: StrictPriorities | null = null
  /** The last read, and the pages of large batches: takers of few records come back for more. */
  readonly #kept: Shelf<KeptRead> = []
  readonly #pages: Shelf<Page> = []
  /** Reads of urgent records since the oldest records last had their forced turn. */
  #inRow = 0
  #scanning: Promise<boolean> | null = null
  #compiled: { readonly syntax: FilterSyntax; readonly filter: Filter } | null = null

  constructor(options: QueueReadsOptions) {
    this.#options = options
  }

  async read(log: PartitionLog, read: QueueRead): Promise<ReadRecords<Selected>> {
    const { offset, keysFrom } = read
    const { found, records, batches } = this.#keptFor(log, read) ?? (await this.#load(log, read))
    if (keysFrom === undefined) return { found: { ...found, from: offset }, records }
    const keys = new KeyReader(records, { from: Math.max(offset, keysFrom), end: found.end })
    await readBatches(batches, records, keys, this.#options.lookUps.decompressorOf(log))
    const rest = found.batches.filter(({ last }) => last >= offset)
    return { found: { ...found, from: offset, batches: rest, keys }, records }
  }

  #keptFor(log: PartitionLog, read: QueueRead): KeptRead | undefined {
    const { readCache, clock } = this.#options
    const kept = read.isKept ? readCache.find(this.#kept, read.offset) : undefined
    if (kept === undefined || clock.nowMs() > kept.found.nextExpiryMs) return undefined
    // A dispatcher takes the rest at once, but a response would be short of records that are there.
    const wantedEnd = Math.min(
      read.offset + (read.recordsMax ?? 1),
      visibleEnd(log, read.committed),
    )
    if (read.freshFrom === undefined && kept.to < wantedEnd) return undefined
    return this.#termsOf(read).every((term, at) => term === kept.terms[at]) ? kept : undefined
  }

  #termsOf({ committed, freshFrom }: QueueRead): unknown[] {
    const { isEnabled, ttlMs, earlierTtl } = this.#options.queue()
    const isPushed = freshFrom !== undefined
    return [committed, isPushed, isEnabled, ttlMs, earlierTtl?.untilMs, this.#filter()]
  }

  async #load(log: PartitionLog, read: QueueRead): Promise<KeptRead> {
    const { clock, queue, lookUps, readCache } = this.#options
    const { offset: from, freshFrom, isKept } = read
    const [{ isEnabled, ttlMs, earlierTtl }, filter] = [queue(), this.#filter()]
    const terms = this.#termsOf(read)
    const stored = (isKept ? readTail(log, read) : null) ?? (await readForConsumer(log, read))
    const [all, { records }] = [foundRecords(from, stored), stored]
    const rules = { nowMs: clock.nowMs(), ttlMs, earlierTtl, filter, freshFrom }
    const decompress = lookUps.decompressorOf(log)
    const found = isEnabled
      ? await select(all, records, rules, decompress)
      : { ...(await presentRecords(from, stored, decompress)), nextExpiryMs: Infinity }
    const sizeBytes = 1 + records.buffer.byteLength
    const kept = { from, to: all.end, sizeBytes, found, records, batches: all.batches, terms }
    if (!isKept || all.end <= from) return kept
    readCache.forget(this.#kept)
    readCache.add(this.#kept, kept)
    return kept
  }

  /**
   * If a few records of one batch were acquired, returns a batch of only these: otherwise each
   * take would decompress all of it, and pass over the records before its own.
   */
  async narrowed(log: PartitionLog, batch: Buffer, { ranges, records }: Acquired): Promise<Buffer> {
    const { readCache, lookUps } = this.#options
    const fraction = narrowedFraction[compressionId(batch, 0) === 0 ? 'plain' : 'compressed']
    if (batchSize(batch, 0) < batch.length || records > recordCount(batch, 0) * fraction)
      return batch
    const [first = 0, last = 0] = [ranges[0]?.firstOffset, ranges.at(-1)?.lastOffset]
    let page = readCache.find(this.#pages, first)
    if (page === undefined) {
      const read = {
        records: batch,
        nextOffset: lastOffset(batch, 0) + 1,
        abortedTransactions: null,
      }
      page = await openPage(baseOffset(batch, 0), read, lookUps.decompressorOf(log))
      if (page.damagedTo !== null) return batch
      readCache.add(this.#pages, page)
    }
    const taken = []
    for (const record of page.records(first)) {
      if (record.offset > last) break
      taken.push(record)
    }
    return taken.length === 0 ? batch : encodeBatch(taken, { baseOffset: first })
  }

  dropKept(): void {
    this.#options.readCache.forget(this.#kept)
    this.#options.readCache.forget(this.#pages)
  }

  #filter(): Filter | null {
    const syntax = this.#options.settings().filter
    if (syntax === null) return null
    if (this.#compiled?.syntax !== syntax)
      this.#compiled = { syntax, filter: compileFilter(syntax) }
    return this.#compiled.filter
  }

  /**
   * Returns null if the oldest records are next: priorities are off or do not matter, no urgent
   * record can be delivered, or it is the turn of the oldest.
   */
  async readUrgent(log: PartitionLog, read: UrgentRead): Promise<ReadRecords | null> {
    const end = visibleEnd(log, read.committed)
    const { hasPriorities, strictPriorityMax, highPriorityFrom } = this.#options.settings()
    if (hasPriorities && strictPriorityMax > 0)
      return this.#readStrictly(log, read, strictPriorityMax)
    // Priorities do not matter if the whole backlog fits into one response. A dispatcher's consumer
    // works in the order of delivery, so there they matter for records that have waited.
    const haveWaited = read.offset < (read.freshFrom ?? 0) && end - read.offset > 1
    if (!hasPriorities || (end - read.offset <= read.recordsMax && !haveWaited)) return null
    const ahead = { ...read, allocate: reusing(read.allocate) }
    for (let count = 0; count < aheadReadsMax && this.#urgent.end < end; count++) {
      if (!(await this.scan(log, ahead))) break
    }
    if (this.#inRow >= (highPriorityFrom === undefined ? urgentInRowMax : highInRowMax)) {
      this.#inRow = 0
      return null
    }
    const offsets = this.#urgent.next(countMaxOf(read), read.recordStatusOf)
    if (offsets.length === 0) return null
    const urgent = await this.#readAt(offsets, log, read)
    if (urgent.found.batches.some(({ skipReason }) => skipReason === undefined)) this.#inRow++
    return urgent
  }

  /** Scans the whole backlog first, however long it is. */
  async #readStrictly(log: PartitionLog, read: UrgentRead, priorityMax: number) {
    if (this.#strict?.priorityMax !== priorityMax) this.#strict = new StrictPriorities(priorityMax)
    const [strict, end] = [this.#strict, visibleEnd(log, read.committed)]
    const ahead = { ...read, allocate: (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes) }
    for (;;) {
      while (strict.end < end && (await this.#scan(log, ahead, strict))) {
        // A read from the page cache may not yield to the event loop.
        if (strict.end < end) await nextIteration()
      }
      const offsets = strict.next(countMaxOf(read), read.recordStatusOf)
      if (offsets !== null) return offsets.length === 0 ? null : this.#readAt(offsets, log, read)
    }
  }

  /** Whether a scanned record had a priority, even 0. */
  get hasSeenPriorities(): boolean {
    return this.#urgent.isUsed
  }

  /** The offset up to which urgent records are known, exclusive. */
  get scannedEnd(): number {
    return this.#urgent.end
  }

  /**
   * Scans the next part of the log, or joins the scan in progress, because offsets must be added in
   * order. Resolves with false if it made no progress.
   */
  scan(log: PartitionLog, read: ScanRead): Promise<boolean> {
    this.#scanning ??= this.#scan(log, read, this.#urgent).finally(() => {
      this.#scanning = null
    })
    return this.#scanning
  }

  async #scan(
    log: PartitionLog,
    { startOffset, committed, allocate }: ScanRead,
    urgent: Urgent,
  ): Promise<boolean> {
    // Only strict priorities are worth a download of the backlog that is in the bucket.
    const { logStartOffset } = urgent === this.#strict ? wholeLog(log) : log
    const offset = Math.max(urgent.end, startOffset, logStartOffset)
    if (offset >= visibleEnd(log, committed) || !urgent.hasRoom) return false
    const part = { offset, maxBytes: aheadReadBytes, minOneBatch: true, committed, allocate }
    const { highPriorityFrom } = this.#options.settings()
    const tail = highPriorityFrom === undefined ? null : readTail(log, part)
    const { records, ...rest } = tail ?? (await readForConsumer(log, part))
    const { batches, end } = foundRecords(offset, { records, ...rest })
    if (end <= offset) return false
    const reader = new PriorityReader(records, offset, urgent, highPriorityFrom)
    await readBatches(batches, records, reader, this.#options.lookUps.decompressorOf(log))
    urgent.markScannedTo(end)
    return true
  }

  async #readAt(
    offsets: readonly number[],
    log: PartitionLog,
    read: UrgentRead,
  ): Promise<ReadRecords> {
    const parts: Buffer[] = []
    const ranges: FoundRange[] = []
    const from = offsets[0] ?? read.offset
    let [end, bytes] = [from, 0]
    for (const offset of offsets) {
      if (offset < end) continue
      const maxBytes = Math.min(readBytesMin, read.maxBytes - bytes)
      if (maxBytes <= 0 || parts.length >= urgentReadsMax) break
      const minOneBatch = parts.length === 0 && read.minOneBatch
      const { found, records } = await this.read(log, { ...read, offset, maxBytes, minOneBatch })
      if (found.end <= offset) break
      parts.push(records)
      ranges.push(...found.batches)
      bytes += records.length
      end = found.end
    }
    const batches = only(offsets, ranges, end)
    const records = (parts.length === 1 ? parts[0] : undefined) ?? Buffer.concat(parts)
    return { found: { from, end, batches, isSparse: true }, records }
  }
}

function countMaxOf({ recordsMax, tries }: UrgentRead): number {
  return Math.max(recordsMax, Math.min(4 ** tries, urgentTriedMax))
}

/** Returns a range for each offset before `end`. Offsets outside `ranges` are given up. */
function only(
  offsets: readonly number[],
  ranges: readonly FoundRange[],
  end: number,
): readonly FoundRange[] {
  const found: FoundRange[] = []
  let next = 0
  for (const offset of offsets) {
    if (offset >= end) break
    while ((ranges[next]?.last ?? offset) < offset) next++
    const range = ranges[next]
    const skipReason =
      range !== undefined && range.first <= offset ? range.skipReason : 'unfiltered'
    found.push({ first: offset, last: offset, skipReason })
  }
  return found
}

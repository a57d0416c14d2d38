// Reads a topic with queue.enable for one group; only on such topics do record headers affect
// delivery. Marks expired and filtered-out records with a `fate` (../terms.ts), and scans ahead for
// urgent records (urgent-records.ts), so that they are delivered before older ones. Owns the
// results of the scan; never changes the window.

import type { FilterSyntax } from '../../../config/filter/syntax.ts'
import type { ShareGroupSettings } from '../../../config/share-groups.ts'
import type { QueueConfig } from '../../../config/topic-configs.ts'
import type { PartitionLog } from '../../../log/partition-log.ts'
import type { LookUps } from '../../../partition/io/look-up.ts'
import { type ConsumerRead, readForConsumer, visibleEnd } from '../../../partition/io/read.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { compileFilter, type Filter } from '../../filter/compile.ts'
import { foundRecords } from '../found-records.ts'
import {
  aheadReadBytes,
  aheadReadsMax,
  readBytesMin,
  urgentInRowMax,
  urgentReadsMax,
  urgentTriedMax,
} from '../limits.ts'
import type { FoundBatch, FoundRange, FoundRecords } from '../terms.ts'
import { reusing } from './backlog-scans.ts'
import { PriorityReader } from './priorities.ts'
import { readBatches } from './read-batches.ts'
import { type Selected, select } from './select.ts'
import { type Standing, UrgentRecords } from './urgent-records.ts'

export interface QueueReadsOptions {
  readonly queue: () => QueueConfig
  readonly settings: () => ShareGroupSettings
  readonly lookUps: Pick<LookUps, 'unpackerOf'>
  readonly clock: Clock
}

/** The bytes that were read, and which records in them the group gets. */
export interface ReadRecords<Found = FoundRecords> {
  readonly found: Found
  readonly records: Buffer
}

export interface UrgentRead extends ConsumerRead {
  readonly recordsMax: number
  /** The group's start offset; earlier records are not scanned. */
  readonly startOffset: number
  readonly standingOf: (offset: number) => Standing
  /** Earlier reads for this response, all of whose records were given up. */
  readonly tries: number
}

type ScanRead = Pick<UrgentRead, 'startOffset' | 'committed' | 'allocate'>

export class QueueReads {
  readonly #options: QueueReadsOptions
  readonly #urgent = new UrgentRecords()
  /** Reads of urgent records since the oldest records last had their forced turn. */
  #inRow = 0
  #scanning: Promise<boolean> | null = null
  #compiled: { readonly syntax: FilterSyntax; readonly filter: Filter } | null = null

  constructor(options: QueueReadsOptions) {
    this.#options = options
  }

  async read(log: PartitionLog, read: ConsumerRead): Promise<ReadRecords<Selected>> {
    const { records, ...rest } = await readForConsumer(log, read)
    return {
      found: await this.#judge(foundRecords(read.offset, { records, ...rest }), records, log),
      records,
    }
  }

  #judge(found: FoundRecords<FoundBatch>, records: Buffer, log: PartitionLog): Promise<Selected> {
    const { clock, queue, lookUps } = this.#options
    const rules = { nowMs: clock.nowMs(), ttlMs: queue().ttlMs, filter: this.#filter() }
    return select(found, records, rules, lookUps.unpackerOf(log))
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
    // Priorities do not matter if the whole backlog fits into one response.
    if (!this.#options.settings().hasPriorities || end - read.offset <= read.recordsMax) return null
    const ahead = { ...read, allocate: reusing(read.allocate) }
    for (let count = 0; count < aheadReadsMax && this.#urgent.end < end; count++) {
      if (!(await this.scan(log, ahead))) break
    }
    if (this.#inRow >= urgentInRowMax) {
      this.#inRow = 0
      return null
    }
    const countMax = Math.max(read.recordsMax, Math.min(4 ** read.tries, urgentTriedMax))
    const offsets = this.#urgent.next(countMax, read.standingOf)
    if (offsets.length === 0) return null
    const urgent = await this.#readAt(offsets, log, read)
    if (urgent.found.batches.some(({ fate }) => fate === undefined)) this.#inRow++
    return urgent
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
    this.#scanning ??= this.#scan(log, read).finally(() => {
      this.#scanning = null
    })
    return this.#scanning
  }

  async #scan(log: PartitionLog, { startOffset, committed, allocate }: ScanRead): Promise<boolean> {
    const urgent = this.#urgent
    const offset = Math.max(urgent.end, startOffset, log.logStartOffset)
    if (offset >= visibleEnd(log, committed) || !urgent.hasRoom) return false
    const part = { offset, maxBytes: aheadReadBytes, minOneBatch: true, committed, allocate }
    const { records, ...rest } = await readForConsumer(log, part)
    const { batches, end } = foundRecords(offset, { records, ...rest })
    if (end <= offset) return false
    const reader = new PriorityReader(records, offset, urgent)
    await readBatches(batches, records, reader, this.#options.lookUps.unpackerOf(log))
    urgent.lookedUpTo(end)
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
    return { found: { from, end, batches, isSparse: true }, records: Buffer.concat(parts) }
  }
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
    const fate = range !== undefined && range.first <= offset ? range.fate : 'unfiltered'
    found.push({ first: offset, last: offset, fate })
  }
  return found
}

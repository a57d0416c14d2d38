// Reads a queue topic for one group: only there are headers looked at. Gives what has expired or
// does not pass the group's filter a fate, and looks ahead for urgent records, so that they are
// delivered before those that were there first. Owns what it knows of the log ahead; changes no
// window.

import type { Clock } from '../../clock.ts'
import type { ShareGroupSettings } from '../../config/share-groups.ts'
import type { QueueConfig } from '../../config/topic-configs.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { LookUps } from '../../partition-io/look-up.ts'
import { type ConsumerRead, readForConsumer, visibleEnd } from '../../partition-io/read.ts'
import { foundRecords } from '../found-records.ts'
import {
  aheadReadBytes,
  aheadReadsMax,
  readBytesMin,
  urgentInRowMax,
  urgentReadsMax,
} from '../limits.ts'
import type { FoundBatch, FoundRange, FoundRecords } from '../terms.ts'
import { reusing } from './backlog-scans.ts'
import { PriorityReader } from './priorities.ts'
import { readBatches } from './read-batches.ts'
import { select } from './select.ts'
import { type Standing, UrgentRecords } from './urgent-records.ts'

export interface QueueReadsOptions {
  readonly queue: () => QueueConfig
  readonly settings: () => ShareGroupSettings
  readonly lookUps: Pick<LookUps, 'unpackerOf'>
  readonly clock: Clock
}

/** What was read, and which of it is for the group. */
export interface ReadRecords {
  readonly found: FoundRecords
  readonly records: Buffer
}

export interface UrgentRead extends ConsumerRead {
  readonly recordsMax: number
  /** What the group has finished before it is looked at no more. */
  readonly startOffset: number
  readonly standingOf: (offset: number) => Standing
}

type ScanRead = Pick<UrgentRead, 'startOffset' | 'committed' | 'allocate'>

export class QueueReads {
  readonly #options: QueueReadsOptions
  readonly #urgent = new UrgentRecords()
  /** Times that urgent records went before the oldest. */
  #inRow = 0
  #scanning: Promise<boolean> | null = null

  constructor(options: QueueReadsOptions) {
    this.#options = options
  }

  async read(log: PartitionLog, read: ConsumerRead): Promise<ReadRecords> {
    const { records, ...rest } = await readForConsumer(log, read)
    return {
      found: await this.#judge(foundRecords(read.offset, { records, ...rest }), records, log),
      records,
    }
  }

  #judge(
    found: FoundRecords<FoundBatch>,
    records: Buffer,
    log: PartitionLog,
  ): Promise<FoundRecords> {
    const { clock, queue, lookUps, settings } = this.#options
    const rules = { nowMs: clock.nowMs(), ttlMs: queue().ttlMs, filter: settings().filter }
    return select(found, records, rules, lookUps.unpackerOf(log))
  }

  /** Null where the oldest are next: nothing is urgent, or they have waited long enough. */
  async readUrgent(log: PartitionLog, read: UrgentRead): Promise<ReadRecords | null> {
    const end = visibleEnd(log, read.committed)
    // What fits into one answer needs no order.
    if (!this.#options.settings().hasPriorities || end - read.offset <= read.recordsMax) return null
    const ahead = { ...read, allocate: reusing(read.allocate) }
    for (let count = 0; count < aheadReadsMax && this.#urgent.end < end; count++) {
      if (!(await this.scan(log, ahead))) break
    }
    if (this.#inRow >= urgentInRowMax) {
      this.#inRow = 0
      return null
    }
    const offsets = this.#urgent.next(read.recordsMax, read.standingOf)
    if (offsets.length === 0) return null
    this.#inRow++
    return this.#readAt(offsets, log, read)
  }

  /** Exclusive: up to there the urgent records are known. */
  get scannedEnd(): number {
    return this.#urgent.end
  }

  /**
   * Looks through the next part of the log, or joins the look that is under way: offsets must be
   * added in their order. False where it got no further.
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

/** Of the ranges, the offsets before `end` alone. What is in none of them is nothing for the group. */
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

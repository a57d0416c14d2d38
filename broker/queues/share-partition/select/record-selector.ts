// Decides for each record of a topic with queue.enable whether the group gets it, or gives it up
// because it has expired or the group's filter rejects it. Offsets without a record, as those of
// held records, are left out: they must not be acquired, or get dead letters. Pure; works in steps,
// so that a large batch does not block the event loop.

import { baseOffset, maxTimestamp } from '@samsa/proto/record/batch'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { latestTimestampWithin, recordTimestamp } from '@samsa/proto/record/records'
import type { Filter } from '../../filter/compile.ts'
import { hasGaps } from '../found-records.ts'
import { filteredBytesMax, freshGraceMs } from '../limits.ts'
import type { FoundBatch, FoundRange, GiveUpReason } from '../types.ts'
import { type EarlierTtl, expiryMs, isExpired, ttlOf } from './expiry.ts'
import type { BatchReader } from './read-batches.ts'
import { RecordHeaders, stepHeaderBytes, stepRecords } from './record-headers.ts'

export interface SelectionRules {
  /** Wall-clock time, comparable with record timestamps. */
  readonly nowMs: number
  /** message.ttl.ms; infinite if there is none. */
  readonly ttlMs: number
  readonly earlierTtl?: EarlierTtl | undefined
  /** The group's share.filter. */
  readonly filter: Filter | null
  /**
   * If set, a time to live of 0 is over for the records before this offset, and only for those. The
   * others go to a consumer that has waited for them, so their time to live spares their write.
   */
  readonly freshFrom?: number | undefined
}

/** For topics without queue.enable: no record expires before this time. */
export const noRules: SelectionRules = { nowMs: -Infinity, ttlMs: Infinity, filter: null }

const ttlHeaderBytes = Buffer.from(ttlHeader)

export class RecordSelector implements BatchReader {
  readonly ranges: FoundRange[] = []
  /** When the first of the deliverable records expires. */
  nextExpiryMs = Number.POSITIVE_INFINITY
  readonly #records: Buffer
  readonly #rules: SelectionRules
  readonly #headers: RecordHeaders
  readonly #filterText = (header: number) => this.#headers.text(header + 1, filteredBytesMax)

  /** Length of `ranges` before the current batch. */
  #countBefore = 0

  constructor(records: Buffer, rules: SelectionRules) {
    this.#records = records
    this.#rules = rules
    this.#headers = new RecordHeaders([ttlHeader, ...(rules.filter?.headers ?? [])])
  }

  /**
   * Returns true, and adds the batch as expired, if its timestamps show that all records are, it
   * has no offset gaps, and the group has no filter.
   */
  isKnown(batch: FoundBatch): boolean {
    const { filter, earlierTtl } = this.#rules
    const nowMs = this.#nowMsAt(batch.last)
    const ttlMs = earlierTtl?.ttlMs ?? this.#rules.ttlMs
    const { at } = batch
    this.#countBefore = this.ranges.length
    if (ttlMs === 0 || hasGaps(batch, this.#records)) return false
    // With a filter each record is checked: those that it rejects must not count as expired.
    if (filter !== null || !isExpired(maxTimestamp(this.#records, at), ttlMs, nowMs)) return false
    const latest = latestTimestampWithin(this.#records, at, 0)
    if (latest === null || !isExpired(latest, ttlMs, nowMs)) return false
    this.#add({ first: batch.first, last: batch.last, skipReason: 'expired' })
    return true
  }

  *read(batch: FoundBatch, payload: Buffer): Generator<void, void, void> {
    if (!this.#hasRulesFor(payload) && !hasGaps(batch, this.#records)) {
      this.#add(batch)
      return
    }
    const base = baseOffset(this.#records, batch.at)
    const cursor = new RecordCursor(payload)
    let { first } = batch
    let skipReason: GiveUpReason | undefined
    let previous = first - 1
    let headerBytes = 0
    while (cursor.next()) {
      const next = this.#skipReasonOf(cursor, batch.at)
      const offset = base + cursor.offsetDelta
      if (next !== skipReason || offset > previous + 1) {
        this.#add({ first, last: previous, skipReason })
        first = offset
        skipReason = next
      }
      previous = offset
      headerBytes += cursor.recordEnd - cursor.headersStart
      const isShort = this.#rules.filter === null && cursor.count % stepRecords !== 0
      if (isShort && headerBytes < stepHeaderBytes) continue
      headerBytes = 0
      yield
    }
    this.#add({ first, last: previous, skipReason })
  }

  leave(batch: FoundBatch): void {
    this.ranges.length = this.#countBefore
    this.#add(batch)
  }

  /** Fast check without decoding records: no rule applies to most batches. */
  #hasRulesFor(payload: Buffer): boolean {
    const { ttlMs, filter } = this.#rules
    return filter !== null || Number.isFinite(ttlMs) || payload.includes(ttlHeaderBytes)
  }

  #skipReasonOf(cursor: RecordCursor, at: number): GiveUpReason | undefined {
    const { ttlMs, earlierTtl, filter, freshFrom } = this.#rules
    const headers = this.#headers
    headers.read(cursor)
    if (filter?.accepts(this.#filterText) === false) return 'unfiltered'
    const timestamp = recordTimestamp(cursor, this.#records, at)
    const isEarlier = earlierTtl !== undefined && timestamp <= earlierTtl.untilMs
    const effectiveTtlMs = Math.min(isEarlier ? earlierTtl.ttlMs : ttlMs, ttlOf(headers.text(0)))
    const offset = baseOffset(this.#records, at) + cursor.offsetDelta
    if (effectiveTtlMs === 0 && freshFrom !== undefined) {
      if (offset < freshFrom) return 'expired'
      this.nextExpiryMs = 0
      return undefined
    }
    const endMs = expiryMs(timestamp, effectiveTtlMs)
    if (endMs < this.#nowMsAt(offset)) return 'expired'
    this.nextExpiryMs = Math.min(this.nextExpiryMs, endMs)
    return undefined
  }

  #nowMsAt(offset: number): number {
    const { nowMs, freshFrom = Infinity } = this.#rules
    return offset < freshFrom ? nowMs : nowMs - freshGraceMs
  }

  #add({ first, last, skipReason }: FoundRange): void {
    if (last >= first)
      this.ranges.push(skipReason === undefined ? { first, last } : { first, last, skipReason })
  }
}

// Acquires records for a member from the result of a log read: new and redeliverable ones, in
// offset order. Pure; changes the window of records in flight (window.ts).
//
// Records that failed often are delivered separately, in halves, quarters and so on, and alone on
// their last delivery (if the limit is at least 3), so that a record that crashes its consumers
// gets no others archived.

import { giveUpAvailable } from './give-up.ts'
import { deliveriesMax, overfullFactor } from './limits.ts'
import type { RecordStatus } from './select/urgent-records.ts'
import type { DeliverySettings, FoundRecords, GiveUpReason } from './types.ts'
import { dispatcher, isFinal, type Run, type Window, where } from './window.ts'

export interface AcquireRequest {
  readonly owner: number
  readonly nowMs: number
  /** May be exceeded up to the end of a batch, unless `isRecordLimited`. */
  readonly recordsMax: number
  /**
   * Acquired ranges are split at the first batch boundary after this many records, unless
   * `isRecordLimited`.
   */
  readonly batchSize: number
  /** share.acquire.mode=record_limit (KIP-1206) */
  readonly isRecordLimited: boolean
  /** The member says when its application gets each record (unseen.ts). */
  readonly isUnseen?: boolean
  /** The id of a member that tells a new leader when it has claimed its records (holders.ts). */
  readonly holderId?: string | undefined
  /** The locks are stored before the delivery (stored-locks.ts), which needs no mark. */
  readonly storesLocks?: boolean | undefined
  /** The member works through its records in order, so it may get several of a key. */
  readonly takesBatches?: boolean | undefined
}

/** A range as in the ShareFetch response. */
export interface AcquiredRange {
  readonly firstOffset: number
  lastOffset: number
  readonly deliveryCount: number
}

export interface Acquired {
  readonly ranges: readonly AcquiredRange[]
  readonly records: number
}

/**
 * How many records may be delivered for the first time. Those in backoff take no locks, so only the
 * number of runs limits them. Without any, a full window must not stop records within it: it stays
 * full until a member finishes them.
 */
export function locksLeft(window: Window, { recordLocksMax }: DeliverySettings): number {
  const { locks, runCount, runsMax } = window
  const { waiting } = window.counts
  return waiting > 0 && runCount >= runsMax ? 0 : recordLocksMax - (locks - waiting)
}

/** Whether the window may grow. */
export function hasRoom(window: Window, settings: DeliverySettings): boolean {
  return locksLeft(window, settings) > 0 && window.runCount < window.runsMax
}

const available = where(({ state }) => state === 'available')
const redeliverable = where(({ state, deliveries }) => state === 'available' && deliveries > 0)
const pausing = where(({ state }) => state === 'waiting')

/** An overfull window delivers nothing behind a pause, or retries that fail could grow it on. */
function deliverableEnd(window: Window): number {
  if (window.runCount < window.runsMax * overfullFactor) return Infinity
  const [run] = window.select(pausing)
  return run?.first ?? Infinity
}

/** The first offset that can be acquired; null if the group must finish some records first. */
export function firstFree(window: Window, settings: DeliverySettings): number | null {
  if (window.counts.available > 0) {
    const [run] = window.select(locksLeft(window, settings) > 0 ? available : redeliverable)
    if (run !== undefined && run.first < deliverableEnd(window)) return run.first
  }
  return hasRoom(window, settings) ? window.end : null
}

/** Whether an urgent record can be delivered now, ahead of older ones. */
export function recordStatusOf(
  window: Window,
  offset: number,
  settings: DeliverySettings,
): RecordStatus {
  if (offset < window.start) return 'done'
  const run = window.at(offset)
  if (run !== undefined && isFinal(run.state)) return 'done'
  if (run !== undefined && run.state !== 'available') return 'held'
  if (run !== undefined && run.deliveries > 0) return 'free'
  // Each early delivery splits a run in three. Half of the runs are kept for the oldest records.
  return hasRoom(window, settings) && window.runCount < window.runsMax / 2 ? 'free' : 'held'
}

export function lockEndOf(
  { owner, nowMs, isUnseen = false }: Pick<AcquireRequest, 'owner' | 'nowMs' | 'isUnseen'>,
  { hasConnectionLocks = false, recordLockDurationMs }: DeliverySettings,
): number {
  const lasts = hasConnectionLocks || isUnseen || owner === dispatcher
  return lasts ? Infinity : nowMs + recordLockDurationMs
}

/**
 * The request acquires the next new records up to the end of the batch with this offset, as one
 * range, so it needs no other batch boundaries. Null if it needs them, or redelivers first.
 */
export function lastNewOffset(
  window: Window,
  { recordsMax, batchSize, isRecordLimited }: Omit<AcquireRequest, 'nowMs'>,
  settings: DeliverySettings,
): number | null {
  if (isRecordLimited || batchSize < recordsMax || window.counts.available > 0) return null
  const room = locksLeft(window, settings)
  return recordsMax > 0 && room >= recordsMax ? window.end + recordsMax - 1 : null
}

export function acquire(
  window: Window,
  found: FoundRecords,
  request: AcquireRequest,
  settings: DeliverySettings,
): Acquired {
  const acquisition = new Acquisition(window, request, settings)
  acquisition.takeFrom(found)
  window.retract()
  return acquisition
}

/** The delivery count from which a record is suspected of making its consumers fail. */
function suspectedFrom(deliveryCountLimit: number): number {
  return Math.max(2, Math.ceil(deliveryCountLimit / 2))
}

class Acquisition implements Acquired {
  readonly ranges: AcquiredRange[] = []
  records = 0
  readonly #window: Window
  readonly #request: AcquireRequest
  readonly #settings: DeliverySettings
  /** Last offset of the suspected records that are delivered separately; null if there are none. */
  #lastApart: number | null = null

  constructor(window: Window, request: AcquireRequest, settings: DeliverySettings) {
    this.#window = window
    this.#request = request
    this.#settings = settings
  }

  takeFrom(found: FoundRecords): void {
    if (found.isSparse === true) this.#takeSome(found.batches)
    else this.#takeAll(found)
  }

  #takeSome(ranges: FoundRecords['batches']): void {
    for (const { first, last, skipReason } of ranges) {
      if (last < this.#window.start) continue
      if (first > this.#window.end) this.#window.extendTo(first - 1)
      if (skipReason !== undefined) this.#giveUp(first, last, skipReason)
      else if (!this.#takeBatch(first, last)) return
    }
  }

  #takeAll({ from, end, batches }: FoundRecords): void {
    let position = Math.max(from, this.#window.start)
    if (position > this.#window.end) return
    for (const { first, last, skipReason } of batches) {
      if (last < position) continue
      this.#archive(position, first - 1)
      const from = Math.max(position, first)
      if (skipReason !== undefined) this.#giveUp(from, last, skipReason)
      else if (!this.#takeBatch(from, last)) return
      position = last + 1
    }
    this.#archive(position, end - 1)
  }

  /** Archives offsets without deliverable records: compacted, markers, aborted transactions. */
  #archive(first: number, last: number): void {
    if (last < first) return
    if (last >= this.#window.end) this.#window.extendTo(last)
    this.#window.update(first, last, (run) => {
      if (run.state !== 'available') return
      run.state = 'archived'
      run.isUnwritten = true
    })
  }

  #giveUp(first: number, last: number, reason: GiveUpReason): void {
    giveUpAvailable(this.#window, { first, last }, reason, this.#settings)
  }

  /** Returns false if no more records may be acquired. */
  #takeBatch(first: number, last: number): boolean {
    const { recordsMax, batchSize, isRecordLimited } = this.#request
    if (this.records >= recordsMax) return false
    const isNew = last >= this.#window.end
    if (isNew && hasRoom(this.#window, this.#settings)) this.#window.extendTo(last)
    const range = this.ranges.at(-1)
    const isLong = range !== undefined && range.lastOffset - range.firstOffset + 1 >= batchSize
    let isCut = isLong && !isRecordLimited
    for (let offset = first; offset <= last;) {
      const run = this.#window.at(offset)
      if (run === undefined) return false
      const runLast = Math.min(run.last, last)
      if (run.state === 'available') {
        const lastTaken = Math.min(runLast, this.#lastOf(run, offset))
        const deliveries = Math.min(run.deliveries + 1, deliveriesMax)
        if (lastTaken >= offset) this.#take(offset, lastTaken, deliveries, isCut)
        if (lastTaken < runLast) return false
        isCut = false
      }
      offset = runLast + 1
    }
    return true
  }

  /** The last offset that may be acquired from `offset` on; less than `offset` if none may. */
  #lastOf({ deliveries }: Readonly<Run>, offset: number): number {
    const { recordsMax, isRecordLimited } = this.#request
    const { deliveryCountLimit } = this.#settings
    const left = locksLeft(this.#window, this.#settings)
    const isNew = deliveries === 0
    if (isNew ? left <= 0 : offset >= deliverableEnd(this.#window)) return offset - 1
    let size = Number.POSITIVE_INFINITY
    if (isRecordLimited) {
      size = recordsMax - this.records
      if (isNew) size = Math.min(size, left)
    }
    if (deliveries >= suspectedFrom(deliveryCountLimit) && this.#lastApart === null) {
      if (this.records > 0) return offset - 1
      const isLastTime = deliveries >= deliveryCountLimit - 1
      const size = isLastTime ? 1 : Math.ceil(this.#alikeFrom(offset, deliveries) / 2)
      this.#lastApart = offset + size - 1
    }
    return Math.min(offset + size - 1, this.#lastApart ?? Number.POSITIVE_INFINITY)
  }

  /** Counts the consecutive available records from `offset` on with this delivery count. */
  #alikeFrom(offset: number, deliveries: number): number {
    for (let end = offset; ;) {
      const run = this.#window.at(end)
      if (run?.state !== 'available' || run.deliveries !== deliveries) return end - offset
      end = run.last + 1
    }
  }

  #take(first: number, last: number, deliveries: number, isCut: boolean): void {
    const { owner, isUnseen = false } = this.#request
    const lockEndMs = lockEndOf(this.#request, this.#settings)
    this.#window.update(first, last, (run) => {
      run.state = 'acquired'
      run.deliveries = deliveries
      run.owner = owner
      run.lockEndMs = lockEndMs
      run.isUnseen = isUnseen
    })
    this.records += last - first + 1
    const range = this.ranges.at(-1)
    const continues = range?.lastOffset === first - 1 && range.deliveryCount === deliveries
    if (continues && !isCut) range.lastOffset = last
    else this.ranges.push({ firstOffset: first, lastOffset: last, deliveryCount: deliveries })
  }
}

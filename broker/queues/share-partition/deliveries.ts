// The pure core of a share partition (KIP-932): which records of a group are available, acquired or
// finished, and what must be stored. Events in, results and writes out; time is passed in. Owns the
// window (window.ts). An acknowledgement takes effect once it is stored, and is undone if that
// fails; expired locks and ended sessions change the state at once. A record that gets a dead
// letter (KIP-1191) is first stored as archiving, and is finished once the letter is written.

import type { SharePartitionState, StateWrite } from '../../coordinator/share/persister.ts'
import {
  type AckError,
  type AcknowledgementBatch,
  type AckStep,
  refusalOf,
  stepsOf,
} from './acknowledgements.ts'
import {
  type Acquired,
  type AcquireRequest,
  acquire,
  firstFree,
  hasRoom,
  lockEndOf,
} from './acquire.ts'
import { DeliveryMark } from './delivery-mark.ts'
import {
  cancel,
  dropOldest,
  finishDeleted,
  free,
  giveUp,
  giveUpAvailable,
  purge,
} from './give-up.ts'
import { Holders } from './holders.ts'
import { KeyOrder } from './key-order.ts'
import { requestedMsMax } from './limits.ts'
import {
  claim,
  expireLocks,
  type Lock,
  lockOwners,
  releaseLocks,
  reserve,
  settleLocks,
  shortenReservation,
  suspendLocks,
  timeOf,
} from './locks.ts'
import { beginAcknowledgement, endAcknowledgement } from './pending.ts'
import { RateLimit } from './rate-limit.ts'
import { retryDueMs } from './release-backoff.ts'
import {
  changeStoredLock,
  type LockChange,
  type LockedRecord,
  type StoredLock,
  storeLocks,
} from './stored-locks.ts'
import { restore, stateWrite, unwritten } from './stored-state.ts'
import type {
  DeliverySettings,
  FoundRecords,
  GiveUpReason,
  OffsetRange,
  Settlement,
} from './types.ts'
import { type BufferStep, takeStep } from './unseen.ts'
import { noOwner, type Run, sizeOf, Window } from './window.ts'
import { WindowView } from './window-view.ts'

export type WindowWrite = Omit<StateWrite, 'stateEpoch' | 'leaderEpoch'>

export interface Acknowledged {
  readonly error: AckError | null
  /** Number of the write to wait for, counted from 1; 0 if there is none. */
  readonly write: number
}

/** What a new leader knows besides the stored state. */
export interface Takeover {
  readonly nowMs: number
  readonly logEnd: number
  readonly settings: Partial<DeliverySettings>
  /** The longest stored lock (stored-locks.ts). */
  readonly lockMsMax?: number | undefined
  readonly storesHolders?: (() => boolean) | undefined
}

const writeOf = ({ write }: Readonly<Run>) => write || Infinity

export class Deliveries extends WindowView {
  readonly #window: Window
  /** Number of writes started so far. */
  #writes = 0
  #isWriting = false
  #isWriteDue = false
  /** The last write failed, so the next one contains the whole state. */
  #isStoreStale = false
  /** No lock expires, and no delay of a released record ends, before this time. */
  #nextLockEndMs = Infinity
  /** The log start offset. The window may start earlier, while dead letters are pending. */
  #logStart = 0
  #mark = new DeliveryMark()
  #holders = new Holders()
  #rate = new RateLimit()
  #maybeWrittenEnd = 0
  #order: KeyOrder | null = null

  constructor(startOffset: number) {
    const window = new Window(startOffset)
    super(window)
    this.#window = window
  }

  /**
   * Restores the state that the previous leader stored. Offsets between stored batches were either
   * delivered and never finished, or had no record: both must be read again.
   */
  static load(
    state: Pick<
      SharePartitionState,
      'startOffset' | 'batches' | 'deliveryMark' | 'holders' | 'recentDeliveries'
    >,
    takeover: Takeover = { nowMs: 0, logEnd: 0, settings: {} },
  ): Deliveries {
    const { nowMs, logEnd, settings, lockMsMax = 0 } = takeover
    const deliveries = new Deliveries(state.startOffset)
    const window = deliveries.#window
    // Bounds the effect of a wrong clock.
    const dueMsMax =
      nowMs + 2 * Math.max(lockMsMax, requestedMsMax, ...(settings.retryDelaysMs ?? []))
    for (const batch of state.batches) restore(window, batch, { nowMs, dueMsMax })
    window.advance()
    deliveries.#mark = new DeliveryMark(state.deliveryMark)
    deliveries.#rate = new RateLimit(state.recentDeliveries, nowMs)
    deliveries.#rate.expire(nowMs, settings.limits?.rate)
    deliveries.#maybeWrittenEnd = Math.min(state.deliveryMark ?? 0, logEnd)
    const lockEndMs = nowMs + (settings.recordLockDurationMs ?? 0)
    if (settings.hasHandover && state.holders?.length !== 0) {
      reserve(window, { last: deliveries.#maybeWrittenEnd - 1, lockEndMs })
    }
    deliveries.#holders = new Holders(takeover.storesHolders)
    if (window.counts.reserved > 0) deliveries.#holders.await(state.holders, lockEndMs)
    else deliveries.#holders.discard(state.holders)
    deliveries.#nextLockEndMs = window.lowest(timeOf)
    deliveries.#orderFor(settings)
    return deliveries
  }

  /** An earlier leader may have delivered the records before this offset. */
  get maybeWrittenEnd(): number {
    return this.#maybeWrittenEnd
  }

  /** The offset from which an ordered group needs the keys of a read. */
  get keysFrom(): number {
    return this.#order?.end ?? 0
  }

  /** Runs, and stretches of ordered records, which take as much memory. */
  get size(): number {
    return this.#window.runCount + (this.#order?.size ?? 0)
  }

  set runsMax(count: number) {
    this.#window.runsMax = count
  }

  get nextLockEndMs(): number {
    return Math.min(this.#nextLockEndMs, this.#rate.nextExpiryMs, this.#holders.awaitedUntilMs)
  }

  /** How many more records the group's limits let out now. */
  allowance({ limits }: DeliverySettings): number {
    if (!limits) return Infinity
    const room = limits.isPaused ? 0 : limits.concurrencyMax - this.locked - this.storedLocks
    return Math.max(0, limits.rate === null ? room : Math.min(room, this.#rate.left(limits.rate)))
  }

  /** The first offset that can be acquired; null if the group must finish some records first. */
  fetchOffset(settings: DeliverySettings): number | null {
    const window = this.#window
    const order = this.#orderFor(settings)
    const offset = firstFree(window, settings)
    if (order === null || (offset !== null && offset < order.end)) return offset
    const next = order.nextOffset(this.#logStart)
    return next !== null && (next < window.end || hasRoom(window, settings)) ? next : null
  }

  /** Whether records before `endOffset` wait while the window takes no more locks. */
  isAtLimit(endOffset: number, settings: DeliverySettings): boolean {
    const window = this.#window
    return !hasRoom(window, settings) && (window.counts.available > 0 || window.end < endOffset)
  }

  #orderFor({ isOrdered = false, keyConcurrency = 1 }: Partial<DeliverySettings>): KeyOrder | null {
    if (isOrdered && this.#order?.concurrency === keyConcurrency) return this.#order
    this.#order?.close()
    this.#order = isOrdered ? new KeyOrder(this.#window, keyConcurrency) : null
    return this.#order
  }

  /** Nothing can be acquired until the next write is stored. */
  get awaitsMark(): boolean {
    return this.#mark.isBehind || this.#holders.isBehind || this.#rate.isBehind
  }

  get hasMark(): boolean {
    return this.#mark.isSet
  }

  /** Call when the last member has left, so that the next one need not wait for a handover. */
  clearMark(): void {
    if (this.locked === 0) this.#mark.clear()
  }

  acquire(found: FoundRecords, request: AcquireRequest, settings: DeliverySettings): Acquired {
    const [before, archiving] = [this.#window.start, this.#window.counts.archiving]
    const order = this.#orderFor(settings)
    const known = order?.admit(found, this.#logStart) ?? found
    const needsMark = settings.marksDeliveries === true && request.storesLocks !== true
    if (needsMark && request.recordsMax > 0) {
      this.#mark.cover(known)
      const untilMs = request.nowMs + settings.recordLockDurationMs
      if (settings.hasHandover) this.#holders.cover(request.owner, request.holderId, untilMs)
    }
    const limited = settings.limits ? this.#limited(known, request, settings) : request
    if (this.awaitsMark) return { ranges: [], records: 0 }
    const take = () => acquire(this.#window, known, limited, settings)
    const isBatched = order !== null && request.takesBatches === true
    const acquired = isBatched ? order.inBatches(known, limited.recordsMax, take) : take()
    if (settings.limits?.rate) this.#rate.onDelivered(acquired.records, request.nowMs)
    this.#window.advance()
    if (acquired.records > 0) this.#lockUntil(lockEndOf(request, settings))
    // Archived offsets are stored with the next acknowledgements; if none will come, store now.
    else if (this.#window.start > before) this.#isWriteDue = true
    if (this.#window.counts.archiving > archiving) this.#isWriteDue = true
    return acquired
  }

  #limited({ batches }: FoundRecords, request: AcquireRequest, settings: DeliverySettings) {
    const there = batches.reduce((sum, range) => sum + sizeOf(range), 0)
    const count = Math.min(request.recordsMax, there, this.allowance(settings))
    const rate = settings.limits?.rate
    const recordsMax = rate ? this.#rate.allow(count, request.nowMs, rate) : count
    return { ...request, recordsMax, isRecordLimited: true }
  }

  /** All or nothing, except that locks that were renewed or claimed stay so. */
  acknowledge(
    owner: number,
    batches: readonly AcknowledgementBatch[],
    nowMs: number,
    settings: DeliverySettings,
  ): Acknowledged {
    const lockEndMs = lockEndOf({ owner, nowMs }, settings)
    if (this.#window.counts.reserved > 0) this.#claimReserved(batches, { owner, lockEndMs })
    const steps: AckStep[] = []
    let error: AckError | null = null
    for (const requested of stepsOf(batches)) {
      const isRefused = requested.type === 'renew' && !settings.mayRenew
      // Deleted records are finished, also those that are still in the window.
      if (!isRefused && requested.last < this.#logStart) continue
      const step = { ...requested, first: Math.max(requested.first, this.#logStart) }
      error = isRefused ? 'INVALID_RECORD_STATE' : refusalOf(this.#window, owner, step)
      if (error !== null) break
      if (step.type === 'renew') this.#renew(step, lockEndMs)
      else steps.push(step)
    }
    if (error !== null) return { error, write: 0 }
    const write = this.#writes + 1
    let changed = false
    for (const { first, last, type, delayMs } of steps) {
      if (type === 'renew' || last < this.#window.start) continue
      changed = true
      this.#window.update(first, last, (run) => {
        beginAcknowledgement(run, { type, delayMs, write, nowMs }, settings)
      })
    }
    this.#isWriteDue ||= changed
    return { error: null, write: changed ? write : 0 }
  }

  #claimReserved(batches: readonly AcknowledgementBatch[], lock: Lock): void {
    for (const { firstOffset: first, lastOffset: last, deliveryCount } of batches) {
      // A delivery whose count is stored has ended.
      claim(this.#window, { first, last }, lock, ({ state, deliveries }) => {
        return state === 'reserved' && deliveries < (deliveryCount || Infinity)
      })
    }
    this.#lockUntil(lock.lockEndMs)
  }

  /** The member has claimed all that it has from earlier leaders. The last one ends the wait. */
  endClaims(owner: number, memberId: string, nowMs: number, settings: DeliverySettings): void {
    if (!this.#holders.onClaimed(owner, memberId, nowMs)) return
    shortenReservation(this.#window, nowMs)
    this.expireLocks(nowMs, settings)
  }

  /** Gives the owner's lock on a record to `next`. Returns false if it has no such lock. */
  passLock(owner: number, { offset, deliveryCount }: LockedRecord, next: Lock): boolean {
    const batch = { firstOffset: offset, lastOffset: offset, deliveryCount, acknowledgeTypes: [] }
    if (this.#window.counts.reserved > 0) this.#claimReserved([batch], { ...next, owner })
    if (!this.isLockedBy(owner, offset)) return false
    this.#window.update(offset, offset, (run) => {
      run.owner = next.owner
      run.lockEndMs = next.lockEndMs
      run.isUnseen = false
    })
    this.#lockUntil(next.lockEndMs)
    return true
  }

  /** Ends the pause before a record's retry. Returns false if it has none. */
  endPause(offset: number): boolean {
    const run = this.runAt(offset)
    if (run?.state !== 'waiting' || run.owner !== noOwner) return false
    this.#window.update(offset, offset, (one) => {
      free(one, { state: 'available', reason: null })
      // The store replaces a due time only by another one (merge-batches.ts).
      one.dueMs = 1
    })
    return this.#changed(1) > 0
  }

  /** Locks records that an earlier leader has delivered. Returns those that were free. */
  claim(owner: number, ranges: readonly OffsetRange[], lockEndMs: number): OffsetRange[] {
    const isFree = ({ state }: Readonly<Run>) => state === 'available' || state === 'reserved'
    this.#lockUntil(lockEndMs)
    return ranges.flatMap((range) => {
      if (range.last >= this.#window.end) this.#window.extendTo(range.last)
      return claim(this.#window, range, { owner, lockEndMs }, isFree)
    })
  }

  /**
   * Unlike an acknowledgement, this takes effect at once and is never undone. Only retry delays
   * need `nowMs`.
   */
  settle(
    owner: number,
    ranges: readonly OffsetRange[],
    how: Settlement,
    settings: DeliverySettings,
    nowMs = 0,
  ): number {
    const { retryDelaysMs } = settings
    if (how === 'requeue' && retryDelaysMs) this.#lockUntil(nowMs + Math.min(...retryDelaysMs))
    return this.#changed(settleLocks(this.#window, ranges, { owner, how, nowMs }, settings))
  }

  /** Returns the offsets that may go out once the next write is stored. */
  storeLocks(
    owner: number,
    ranges: readonly OffsetRange[],
    lock: StoredLock,
    settings: DeliverySettings,
  ): Set<number> {
    const offsets = storeLocks(this.#window, ranges, { owner, lock }, settings)
    this.#lockUntil(lock.endMs)
    this.#changed(ranges.length)
    return offsets
  }

  /** Takes effect at once, and is never undone. Returns false if the lock has ended. */
  changeStoredLock(record: LockedRecord, change: LockChange, settings: DeliverySettings): boolean {
    const wasHeld = changeStoredLock(this.#window, record, change, settings)
    if (typeof change === 'object') this.#lockUntil(change.endMs)
    this.#changed(Number(wasHeld))
    return wasHeld
  }

  /** Returns false if a start is refused. Only a delay needs a write: a lock is not stored. */
  takeStep(step: BufferStep, nowMs: number, settings: DeliverySettings): boolean {
    const lockEndMs = lockEndOf({ owner: step.owner, nowMs }, settings)
    if (step.type === 'start') this.#lockUntil(lockEndMs)
    // A paused group starts nothing of what its members have buffered.
    const isRefused = step.type === 'start' && settings.limits?.isPaused === true
    const dueMs = step.delayMs ? retryDueMs({ deliveries: 0, delayMs: step.delayMs }, [], nowMs) : 0
    if (dueMs > 0) this.#lockUntil(dueMs)
    this.#isWriteDue ||= dueMs > 0
    const taken = isRefused ? ({ ...step, type: 'return' } as const) : step
    return takeStep(this.#window, taken, { lockEndMs, dueMs }) && !isRefused
  }

  #renew({ first, last }: AckStep, lockEndMs: number): void {
    this.#window.update(first, last, (run) => {
      run.lockEndMs = lockEndMs
      run.isUnseen = false
    })
    this.#lockUntil(lockEndMs)
  }

  #lockUntil(lockEndMs: number): void {
    this.#nextLockEndMs = Math.min(this.#nextLockEndMs, lockEndMs)
  }

  /** Releases the records whose locks have expired, and returns their number. */
  expireLocks(nowMs: number, settings: DeliverySettings): number {
    const count = expireLocks(this.#window, nowMs, settings)
    this.#rate.expire(nowMs, settings.limits?.rate)
    this.#holders.expire(nowMs)
    this.#nextLockEndMs = this.#window.lowest(timeOf)
    return this.#changed(count)
  }

  /** Releases the records of an ended session. Its pending acknowledgements are still stored. */
  release(owner: number, nowMs: number, settings: DeliverySettings): void {
    this.#changed(releaseLocks(this.#window, { owner, lockEndMs: nowMs }, settings))
    this.#holders.remove(owner)
  }

  /** For a member that may come back: what it does not renew by `lockEndMs` is released. */
  suspend(lock: Lock): void {
    suspendLocks(this.#window, lock)
    this.#lockUntil(lock.lockEndMs)
    this.#changed(0)
  }

  #changed(count: number): number {
    if (count > 0) this.#isWriteDue = true
    this.#window.advance()
    return count
  }

  /**
   * Finishes all records before the new log start offset, including acquired ones. Only records
   * that wait for their dead letters are kept until those are written. Returns whether the offset
   * is new.
   */
  logStartsAt(offset: number): boolean {
    if (offset <= Math.max(this.#window.start, this.#logStart)) return false
    this.#logStart = offset
    this.#finishDeleted()
    return true
  }

  #finishDeleted(): void {
    if (this.#logStart <= this.#window.start) return
    finishDeleted(this.#window, this.#logStart)
    this.#isWriteDue = true
    this.#window.advance()
  }

  /** Returns the number of records that were given up. */
  giveUp(range: OffsetRange, reason: GiveUpReason, settings: DeliverySettings): number {
    return this.#changed(giveUp(this.#window, range, reason, settings))
  }

  dropOldest(count: number, logEnd: number, settings: DeliverySettings): number {
    return this.#changed(dropOldest(this.#window, { count, end: logEnd }, settings))
  }

  purge(logEnd: number, onPurged?: (range: OffsetRange) => void): number {
    return this.#changed(purge(this.#window, logEnd, onPurged))
  }

  /**
   * Finishes those of the records that no application has, and returns their number. Changes
   * nothing if a member may have one from an earlier leader, or if the window has no room.
   */
  cancel(offsets: readonly number[]): number | 'reserved' | 'full' {
    const window = this.#window
    const open = offsets.filter((offset) => offset >= window.start)
    if (open.some((offset) => window.at(offset)?.state === 'reserved')) return 'reserved'
    if (open.length > 0 && !this.hasRoomAhead(open.length)) return 'full'
    return this.#changed(open.filter((offset) => cancel(window, offset)).length)
  }

  /** Gives up expired records anywhere in the log. Returns false if some must stay for now. */
  finishExpired(ranges: readonly OffsetRange[], settings: DeliverySettings): boolean {
    const window = this.#window
    const before = window.done + this.archiving
    let isAll = true
    for (const range of ranges) {
      isAll = this.mayExpireAhead && giveUpAvailable(window, range, 'expired', settings) && isAll
    }
    this.#changed(window.done + this.archiving - before)
    return isAll
  }

  /**
   * Archives records whose dead letters are written or dropped. Returns the write that must be
   * stored before more letters are written: a new leader recognises only the last batch of them.
   */
  endLetters(ranges: readonly OffsetRange[]): number {
    for (const { first, last } of ranges) {
      this.#window.update(Math.max(first, this.#window.start), last, (run) => {
        if (run.state === 'archiving') free(run, { state: 'archived', reason: null })
      })
    }
    this.#isWriteDue = true
    this.#window.advance()
    return this.#writes + 1
  }

  get isWriteDue(): boolean {
    if (this.#isWriteDue || this.#rate.isBehind || this.#holders.awaitsWrite) return true
    return this.#mark.awaitsWrite || this.#order?.awaitsWrite === true
  }

  /** Starts the next write; returns null if none is due or one is in progress. */
  beginWrite(): WindowWrite | null {
    if (this.#isWriting || !this.isWriteDue) return null
    this.#isWriting = true
    this.#isWriteDue = false
    this.#writes++
    const write = stateWrite(this.#window, { isWhole: this.#isStoreStale })
    this.#window.updateEach(this.#window.select(unwritten), (run) => {
      run.isUnwritten = false
      if (run.state === 'archiving') run.write = this.#writes
    })
    this.#order?.onWriteBegun()
    const [deliveryMark, recentDeliveries] = [this.#mark.onWriteBegun(), this.#rate.onWriteBegun()]
    const holders = this.#holders.onWriteBegun()
    if (holders !== undefined) Object.assign(write, { holders })
    if (recentDeliveries !== undefined) Object.assign(write, { recentDeliveries })
    return deliveryMark === undefined ? write : { ...write, deliveryMark }
  }

  /** Applies the write's acknowledgements, or undoes them and expires the overdue locks. */
  endWrite(isStored: boolean, nowMs: number, settings: DeliverySettings): void {
    this.#isWriting = false
    this.#isStoreStale = !isStored
    if (!isStored) this.#isWriteDue = true
    this.#window.updateEach(this.#window.select(writeOf, this.#writes), (run) => {
      if (run.state === 'archiving') {
        run.write = 0
        run.isUnwritten = !isStored
      } else endAcknowledgement(run, isStored, nowMs, settings)
      this.#lockUntil(timeOf(run))
    })
    if (isStored) {
      this.#mark.onStored()
      this.#holders.onStored()
      const untilMs = nowMs + settings.recordLockDurationMs
      this.#holders.prune(nowMs, () => lockOwners(this.#window), untilMs)
      this.#rate.onStored()
      this.#order?.onStored()
      return this.#window.advance()
    }
    // An undone rejection must not bring back a record that the log has deleted meanwhile.
    this.#finishDeleted()
    this.expireLocks(nowMs, settings)
  }
}

// The pure core of a share partition (KIP-932): which records of a group are available, acquired or
// finished, and what must be stored. Events in, results and writes out; time is passed in. Owns the
// window (window.ts). An acknowledgement takes effect once it is stored, and is undone if that
// fails; expired locks and ended sessions change the state at once. A record that gets a dead
// letter (KIP-1191) is first stored as archiving, and is finished once the letter is written.

import type {
  SharePartitionState,
  StateBatch,
  StateWrite,
} from '../../coordinator/share/persister.ts'
import {
  type AckError,
  type AcknowledgementBatch,
  type AckStep,
  freed,
  outcomeOf,
  refusalOf,
  stepsOf,
} from './acknowledgements.ts'
import {
  type Acquired,
  type AcquireRequest,
  acquire,
  hasRoom,
  lastNewOffset,
  locksLeft,
} from './acquire.ts'
import { free, giveUp, giveUpAvailable } from './give-up.ts'
import { runsMax } from './limits.ts'
import { releaseDelayMs } from './release-backoff.ts'
import type { Standing } from './select/urgent-records.ts'
import { stateWrite } from './stored-state.ts'
import type { DeliverySettings, FoundRecords, GiveUpReason, OffsetRange } from './terms.ts'
import { deadLetterReasons, isFinal, type Run, type RunWatcher, Window } from './window.ts'

export type WindowWrite = Omit<StateWrite, 'stateEpoch' | 'leaderEpoch'>

export interface Acknowledged {
  readonly error: AckError | null
  /** Number of the write to wait for, counted from 1; 0 if there is none. */
  readonly write: number
}

const never = Number.POSITIVE_INFINITY

export class Deliveries {
  readonly #window: Window
  /** Number of writes started so far. */
  #writes = 0
  #isWriting = false
  #isWriteDue = false
  /** The last write failed, so the next one contains the whole state. */
  #isStoreStale = false
  /** No lock expires, and no delay of a released record ends, before this time. */
  #nextLockEndMs = never
  /** The log start offset. The window may start earlier, while dead letters are pending. */
  #logStart = 0

  constructor(startOffset: number) {
    this.#window = new Window(startOffset)
  }

  /**
   * Restores the state that the previous leader stored. Offsets between stored batches were either
   * delivered and never finished, or had no record: both must be read again.
   */
  static load({ startOffset, batches }: Pick<SharePartitionState, 'startOffset' | 'batches'>) {
    const deliveries = new Deliveries(startOffset)
    for (const batch of batches) deliveries.#restore(batch)
    deliveries.#advance()
    return deliveries
  }

  #restore({ firstOffset, lastOffset, deliveryState, deliveryCount, reason }: StateBatch): void {
    const window = this.#window
    if (lastOffset < window.start) return
    if (lastOffset >= window.end) window.extendTo(lastOffset)
    window.update(Math.max(firstOffset, window.start), lastOffset, (run) => {
      run.deliveries = deliveryCount
      if (deliveryState === 2) run.state = 'acknowledged'
      else if (deliveryState === 4) run.state = 'archived'
      else if (deliveryState === 3) {
        run.state = 'archiving'
        run.reason = deadLetterReasons[(reason ?? 0) - 1] ?? null
      }
    })
  }

  /** Sets the watcher of state changes; null removes it. */
  watch(watcher: RunWatcher | null): void {
    this.#window.watcher = watcher
  }

  get startOffset(): number {
    return this.#window.start
  }

  /** Exclusive. */
  get endOffset(): number {
    return this.#window.end
  }

  get runs(): readonly Readonly<Run>[] {
    return this.#window.runs
  }

  /** Unfinished records that were delivered at least once or wait for their dead letters. */
  get locks(): number {
    return this.#window.locks
  }

  /** Records that wait for their dead letters. */
  get archiving(): number {
    return this.#window.archiving
  }

  /** Released records that wait for the end of their backoff. */
  get delayed(): number {
    return this.#window.waiting
  }

  get nextLockEndMs(): number {
    return this.#nextLockEndMs
  }

  /** The first offset that can be acquired; null if the group must finish some records first. */
  fetchOffset(settings: DeliverySettings): number | null {
    const mayLock = locksLeft(this.#window, settings) > 0
    if (this.#window.available > 0) {
      for (const { first, state, deliveries } of this.#window.runs) {
        if (state === 'available' && (deliveries > 0 || mayLock)) return first
      }
    }
    return hasRoom(this.#window, settings) ? this.#window.end : null
  }

  /**
   * Whether a record with a priority (select/urgent-records.ts) can be delivered now, ahead of
   * older records.
   */
  standingOf(offset: number, settings: DeliverySettings): Standing {
    const window = this.#window
    if (offset < window.start) return 'done'
    const run = window.at(window.indexAt(offset))
    if (run !== undefined && isFinal(run.state)) return 'done'
    if (run !== undefined && run.state !== 'available') return 'held'
    if (run !== undefined && run.deliveries > 0) return 'free'
    // Each early delivery splits a run in three. Half of the runs are kept for the oldest records.
    return hasRoom(window, settings) && window.runs.length < runsMax / 2 ? 'free' : 'held'
  }

  lastNewOffset(request: Omit<AcquireRequest, 'nowMs'>, settings: DeliverySettings): number | null {
    return lastNewOffset(this.#window, request, settings)
  }

  acquire(found: FoundRecords, request: AcquireRequest, settings: DeliverySettings): Acquired {
    const [before, archiving] = [this.#window.start, this.#window.archiving]
    const acquired = acquire(this.#window, found, request, settings)
    this.#advance()
    if (acquired.records > 0) this.#lockUntil(request.nowMs + settings.recordLockDurationMs)
    // Archived offsets are stored with the next acknowledgements; if none will come, store now.
    else if (this.#window.start > before) this.#isWriteDue = true
    if (this.#window.archiving > archiving) this.#isWriteDue = true
    return acquired
  }

  /** All or nothing, except that locks renewed before a refused step stay renewed. */
  acknowledge(
    owner: number,
    batches: readonly AcknowledgementBatch[],
    nowMs: number,
    settings: DeliverySettings,
  ): Acknowledged {
    const steps: AckStep[] = []
    let error: AckError | null = null
    for (const asked of stepsOf(batches)) {
      const isRefused = asked.type === 'renew' && !settings.mayRenew
      // Deleted records are finished, also those that are still in the window.
      if (!isRefused && asked.last < this.#logStart) continue
      const step = { ...asked, first: Math.max(asked.first, this.#logStart) }
      error = isRefused ? 'INVALID_RECORD_STATE' : refusalOf(this.#window, owner, step)
      if (error !== null) break
      if (step.type === 'renew') this.#renew(step, nowMs + settings.recordLockDurationMs)
      else steps.push(step)
    }
    if (error !== null) return { error, write: 0 }
    const write = this.#writes + 1
    let changed = false
    for (const { first, last, type, delayMs } of steps) {
      if (type === 'renew' || last < this.#window.start) continue
      changed = true
      this.#window.update(first, last, (run) => {
        const { state, reason } = outcomeOf(type, run.deliveries, settings)
        run.next = state === 'available' && delayMs > 0 ? 'waiting' : state
        run.delayMs = delayMs
        run.reason = reason
        run.write = write
        run.isUnwritten = true
      })
    }
    this.#isWriteDue ||= changed
    return { error: null, write: changed ? write : 0 }
  }

  #renew({ first, last }: AckStep, lockEndMs: number): void {
    this.#window.update(first, last, (run) => {
      run.lockEndMs = lockEndMs
    })
    this.#lockUntil(lockEndMs)
  }

  #lockUntil(lockEndMs: number): void {
    this.#nextLockEndMs = Math.min(this.#nextLockEndMs, lockEndMs)
  }

  /**
   * Releases the records whose locks have expired, and returns their number. Waiting records whose
   * delay has passed become available; that needs no write, as they are stored as available.
   */
  expireLocks(nowMs: number, settings: DeliverySettings): number {
    this.#window.updateEach(
      ({ state, lockEndMs }) => state === 'waiting' && lockEndMs <= nowMs,
      (run) => {
        run.state = 'available'
        run.lockEndMs = 0
      },
    )
    const count = this.#giveBack((run) => run.lockEndMs <= nowMs, settings)
    this.#findNextLockEnd()
    return count
  }

  /** Releases the records of an ended session. Its pending acknowledgements are still stored. */
  release(owner: number, nowMs: number, settings: DeliverySettings): void {
    this.#window.updateEach(
      (run) => run.owner === owner && run.next !== null,
      (run) => {
        run.lockEndMs = nowMs
      },
    )
    this.#giveBack((run) => run.owner === owner, settings)
  }

  #giveBack(applies: (run: Readonly<Run>) => boolean, settings: DeliverySettings): number {
    let count = 0
    this.#window.updateEach(
      (run) => run.state === 'acquired' && run.next === null && applies(run),
      (run) => {
        count += run.last - run.first + 1
        free(run, freed(run.deliveries, settings))
      },
    )
    if (count === 0) return 0
    this.#isWriteDue = true
    this.#advance()
    return count
  }

  /** Skips runs with a pending acknowledgement: endWrite checks their locks if the write fails. */
  #findNextLockEnd(): void {
    this.#nextLockEndMs = never
    for (const { state, next, lockEndMs } of this.#window.runs) {
      const isTimed = state === 'waiting' || (state === 'acquired' && next === null)
      if (isTimed) this.#lockUntil(lockEndMs)
    }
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
    const offset = this.#logStart
    if (offset <= this.#window.start) return
    const isAwaited = this.#window.runs.some((run) => run.first < offset && isGivenUp(run))
    if (isAwaited) this.#archiveBefore(offset)
    else this.#window.startAt(offset)
    this.#isWriteDue = true
    this.#advance()
  }

  #archiveBefore(offset: number): void {
    if (offset > this.#window.end) this.#window.extendTo(offset - 1)
    this.#window.update(this.#window.start, offset - 1, (run) => {
      if (isGivenUp(run) || isFinal(run.state)) return
      free(run, { state: 'archived', reason: null })
      run.next = null
      run.write = 0
    })
  }

  /** Returns the number of records that were given up. */
  giveUp(range: OffsetRange, reason: GiveUpReason, settings: DeliverySettings): number {
    const count = giveUp(this.#window, range, reason, settings)
    if (count > 0) this.#isWriteDue = true
    this.#advance()
    return count
  }

  /** Each range splits a run in three; most runs are kept for deliveries. */
  get mayExpireAhead(): boolean {
    return this.#window.runs.length < runsMax / 4
  }

  /** Gives up expired records anywhere in the log. Returns false if some must stay for now. */
  finishExpired(ranges: readonly OffsetRange[], settings: DeliverySettings): boolean {
    const window = this.#window
    const before = window.end - window.available
    let isAll = true
    for (const range of ranges) {
      isAll = this.mayExpireAhead && giveUpAvailable(window, range, 'expired', settings) && isAll
    }
    if (window.end - window.available > before) this.#isWriteDue = true
    this.#advance()
    return isAll
  }

  #advance(): void {
    let start = this.#window.start
    for (const { state, last } of this.#window.runs) {
      if (!isFinal(state)) break
      start = last + 1
    }
    if (start > this.#window.start) this.#window.startAt(start)
  }

  /** The records whose dead letters can be written now, in the order of their offsets. */
  dueLetters(): Readonly<Run>[] {
    if (this.#window.archiving === 0) return []
    return this.#window.runs.filter(({ state, write, isUnwritten }) => {
      return state === 'archiving' && write === 0 && !isUnwritten
    })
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
    this.#advance()
    return this.#writes + 1
  }

  /** Starts the next write; returns null if none is due or one is in progress. */
  beginWrite(): WindowWrite | null {
    if (this.#isWriting || !this.#isWriteDue) return null
    this.#isWriting = true
    this.#isWriteDue = false
    this.#writes++
    const write = stateWrite(this.#window, { isWhole: this.#isStoreStale })
    this.#window.updateEach(
      (run) => run.isUnwritten,
      (run) => {
        run.isUnwritten = false
        if (run.state === 'archiving') run.write = this.#writes
      },
    )
    return write
  }

  /** Applies the write's acknowledgements, or undoes them and expires the overdue locks. */
  endWrite(isStored: boolean, nowMs: number, settings: DeliverySettings): void {
    this.#isWriting = false
    this.#isStoreStale = !isStored
    if (!isStored) this.#isWriteDue = true
    this.#window.updateEach(
      ({ write }) => write > 0 && write === this.#writes,
      (run) => {
        run.write = 0
        if (run.state === 'archiving') run.isUnwritten = !isStored
        else this.#endAcknowledgement(run, isStored, nowMs, settings)
      },
    )
    if (isStored) return this.#advance()
    // An undone rejection must not bring back a record that the log has deleted meanwhile.
    this.#finishDeleted()
    this.expireLocks(nowMs, settings)
  }

  #endAcknowledgement(
    run: Run,
    isStored: boolean,
    nowMs: number,
    { releaseBackoff = null }: DeliverySettings,
  ): void {
    const { next, reason, delayMs } = run
    run.next = null
    run.delayMs = 0
    if (!isStored || next === null) {
      run.reason = null
      return
    }
    free(run, { state: next, reason })
    run.isUnwritten = false
    if (next !== 'waiting') return
    const backoffMs = releaseBackoff === null ? 0 : releaseDelayMs(run, releaseBackoff)
    run.lockEndMs = nowMs + (delayMs > 0 ? delayMs : backoffMs)
    this.#lockUntil(run.lockEndMs)
  }
}

function isGivenUp({ state, next }: Readonly<Run>): boolean {
  return (next ?? state) === 'archiving'
}

// What others may ask of a share partition's window. Pure; deliveries.ts adds all that changes it.

import { type AcquireRequest, lastNewOffset, recordStatusOf } from './acquire.ts'
import { ready } from './give-up.ts'
import type { RecordStatus } from './select/urgent-records.ts'
import type { DeliverySettings, OffsetRange } from './types.ts'
import { isFinal, type Run, type RunWatcher, type Window, where } from './window.ts'

const withLetterDue = where(
  (run) => run.state === 'archiving' && run.write === 0 && !run.isUnwritten,
)

const undelivered = where((run) => run.state === 'available' && run.deliveries === 0)

export class WindowView {
  readonly #window: Window

  constructor(window: Window) {
    this.#window = window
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

  /** Copies the whole list. */
  get runs(): readonly Readonly<Run>[] {
    return this.#window.runs
  }

  /** Offsets before `logEnd` that wait for a consumer; some may have no record. */
  ready(logEnd: number): number {
    const { counts, end } = this.#window
    return counts.available + counts.blocked + Math.max(0, logEnd - end)
  }

  /** Those of them that lie before `endOffset`. */
  readyRuns(): Iterable<OffsetRange> {
    return this.#window.select(ready)
  }

  /** Those of them that were never delivered, and so may have no record. */
  undeliveredRuns(): Iterable<OffsetRange> {
    return this.#window.counts.available === 0 ? [] : this.#window.select(undelivered)
  }

  /** Records that consumers have, or may have. */
  get locked(): number {
    return this.#window.counts.acquired + this.#window.counts.reserved
  }

  /** Unfinished records that were delivered at least once or wait for their dead letters. */
  get locks(): number {
    return this.#window.locks
  }

  /** Records that wait for their dead letters. */
  get archiving(): number {
    return this.#window.counts.archiving
  }

  /** Released records that wait for the end of their backoff. */
  get delayed(): number {
    return this.#window.counts.waiting
  }

  /** Those of them whose pause is a consumer's lock (stored-locks.ts). */
  get storedLocks(): number {
    return this.#window.storedLocks
  }

  /** Undefined outside of the window. It changes with the window. */
  runAt(offset: number): Readonly<Run> | undefined {
    return offset < this.startOffset ? undefined : this.#window.at(offset)
  }

  /** And no acknowledgement is being stored. */
  isLockedBy(owner: number, offset: number): boolean {
    const run = this.runAt(offset)
    return run?.state === 'acquired' && run.owner === owner && run.next === null
  }

  isFinished(offset: number): boolean {
    return offset < this.startOffset || isFinal(this.#window.at(offset)?.state ?? 'available')
  }

  /** How many deliveries of an unfinished record have ended without an acknowledgement. */
  interruptionsAt(offset: number): number {
    return this.#window.at(offset)?.interruptions ?? 0
  }

  recordStatusOf(offset: number, settings: DeliverySettings): RecordStatus {
    return recordStatusOf(this.#window, offset, settings)
  }

  lastNewOffset(request: Omit<AcquireRequest, 'nowMs'>, settings: DeliverySettings): number | null {
    return lastNewOffset(this.#window, request, settings)
  }

  get mayExpireAhead(): boolean {
    return this.hasRoomAhead(1)
  }

  /** Each range that is finished early splits a run in three; most runs are kept for deliveries. */
  hasRoomAhead(ranges: number): boolean {
    return this.#window.runCount + 2 * (ranges - 1) < this.#window.runsMax / 4
  }

  /** The records whose dead letters can be written now, in the order of their offsets. */
  dueLetters(): Readonly<Run>[] {
    return this.archiving === 0 ? [] : [...this.#window.select(withLetterDue)]
  }
}

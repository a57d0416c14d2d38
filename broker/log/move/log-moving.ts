// The move of a log to another directory, on the log's side: copies it, and switches to the
// complete copy. Its users notice nothing. Writing pauses for the last step, so that every
// acknowledged record is in the copy.

import type { Timers } from '../../runtime/clock.ts'
import type { LogWriter } from '../append/log-writer.ts'
import type { CurrentEnvironment } from '../current-environment.ts'
import { writePauseMsMax } from '../limits.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import { type CopyPace, LogCopy, onTarget } from './log-copy.ts'

/** The parts of LogMaintenance that a move uses. */
export interface MovingMaintenance {
  /** Flushes all segments but the active one to the device. */
  flushClosed(): Promise<void>
  /** Runs alone among the changes of the log's files. */
  runExclusively<T>(work: () => Promise<T>): Promise<T>
}

/** The log directory that a log moves to. */
export interface MoveTarget {
  readonly environment: LogEnvironment
  /** Writes the log's entries to the target's checkpoints. */
  prepare(): Promise<void>
  /** Gives the copy its final name; resolves with its path. */
  install(): Promise<string>
  /** Removes the old files after the switch. Never rejects. */
  leave(): Promise<void>
}

/** `too slow`: writes were paused for the longest allowed time without success. */
export type SwapOutcome = 'moved' | 'not ready' | 'too slow'

export class LogMoving {
  readonly #state: LogState
  readonly #environment: CurrentEnvironment
  readonly #maintenance: MovingMaintenance
  readonly #writer: LogWriter

  constructor(
    state: LogState,
    environment: CurrentEnvironment,
    maintenance: MovingMaintenance,
    writer: LogWriter,
  ) {
    this.#state = state
    this.#environment = environment
    this.#maintenance = maintenance
    this.#writer = writer
  }

  copyTo(folder: string): LogCopy {
    return new LogCopy(this.#state, this.#environment.context.files, folder)
  }

  /** One step of the copy; true once little is missing. */
  step(copy: LogCopy, pace: CopyPace): Promise<boolean> {
    return copy.step(pace, () => this.#maintenance.flushClosed())
  }

  /** Switches to the copy, if the log is ready and the disks are fast enough. */
  async swap(copy: LogCopy, target: MoveTarget): Promise<SwapOutcome> {
    this.#environment.prepare(target.environment)
    let isMoved = false
    let writePause: WritePause | null = null
    try {
      await onTarget(() => target.prepare())
      // Wait for file changes in progress first, since they may take long, and pause the writer
      // only then.
      await this.#maintenance.runExclusively(() => Promise.resolve())
      await this.#writer.hold()
      const held = new WritePause(this.#environment.timers, () => this.#writer.release())
      writePause = held
      isMoved = await this.#maintenance.runExclusively(() => this.#swap(copy, target, held))
    } finally {
      writePause?.end()
      if (!isMoved) this.#environment.stay()
      this.#writer.release()
    }
    if (isMoved) return 'moved'
    return writePause.aborted ? 'too slow' : 'not ready'
  }

  async #swap(copy: LogCopy, target: MoveTarget, writePause: WritePause): Promise<boolean> {
    if (this.#state.blocked !== null || !this.#environment.online || writePause.aborted)
      return false
    const isWhole = await Promise.race([copy.complete(writePause), writePause.tooLong])
    if (!isWhole || !this.#environment.isPreparedFor(target.environment)) return false
    // From here on the switch cannot be undone.
    writePause.end()
    const directory = await onTarget(() => target.install())
    // New segments are created there from now on.
    this.#state.relocated(directory)
    this.#environment.moveTo(target.environment)
    await Promise.all(this.#state.segments.all.map((segment) => segment.relocate(directory)))
    await target.leave()
    return true
  }
}

/** The pause of writing, with a time limit in case a disk hangs. */
class WritePause implements CopyPace {
  aborted = false
  readonly tooLong: Promise<false>
  readonly #timer: { cancel(): void }

  constructor(timers: Timers, onTooLong: () => void) {
    const { promise, resolve } = Promise.withResolvers<false>()
    this.tooLong = promise
    this.#timer = timers.schedule(writePauseMsMax, () => {
      this.aborted = true
      onTooLong()
      resolve(false)
    })
  }

  end(): void {
    this.#timer.cancel()
  }

  pieceBytes(): number {
    return Number.MAX_SAFE_INTEGER
  }

  async onCopied(): Promise<void> {
    await Promise.resolve()
  }
}

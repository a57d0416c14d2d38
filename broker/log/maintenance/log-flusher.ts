// Forces a log's segments, indexes, epochs and folder to the device, and then advances its recovery
// point. The writer does so for flush.messages, and may overlap with a flush by LogMaintenance.

import { join } from 'node:path'
import { SerialTasks } from '@samsa/base/limited-tasks'
import { replaceFile } from '../../disk/atomic-file.ts'
import type { WriteCycle } from '../append/log-writer.ts'
import { leaderEpochFile } from '../file-names.ts'
import { largeSyncBytes } from '../limits.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

export class LogFlusher {
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #epochWrites = new SerialTasks()
  #unflushedRecords = 0
  /** The folder may have entries that are not on the device, also from a process that was killed. */
  #hasNewFiles = true
  /** The latest sync of the folder's entries; it may still be in progress. */
  #folderSync: Promise<void> = Promise.resolve()

  constructor(state: LogState, environment: LogEnvironment) {
    this.#state = state
    this.#environment = environment
  }

  get hasUnflushed(): boolean {
    return this.#unflushedRecords > 0
  }

  syncAfter(cycle: WriteCycle): Promise<void> | undefined {
    if (cycle.position === 0) this.#hasNewFiles = true
    this.#unflushedRecords += cycle.records
    if (this.#unflushedRecords < this.#state.config.flushMessages) return undefined
    return this.#syncSegment(cycle)
  }

  async #syncSegment(cycle: WriteCycle): Promise<void> {
    // Earlier segments are synced when they are closed, which may still be pending for one of them.
    const { segments, recoveryPoint } = this.#state
    const unflushed = segments.all
      .slice(segments.indexFor(recoveryPoint))
      .filter(({ baseOffset }) => baseOffset <= cycle.segment.baseOffset)
    for (const segment of unflushed) if (segment !== cycle.segment) await segment.sync()
    // `syncedBytes` stays, so a roll, a recovery snapshot and a shutdown sync the file itself: what
    // a start does not scan never depends on a journal.
    await cycle.segment.file.use((file) => file.commit?.() ?? file.sync())
    await this.saveEpochsBelow(cycle.endOffset)
    await this.#syncNewFiles()
    this.#unflushedRecords = 0
    // Beyond a closed segment, the recovery point advances with its indexes, in flushTo.
    if (unflushed.length === 1) this.#flushed(cycle.segment, cycle.endOffset)
  }

  /**
   * A restart trusts the segments before the recovery point with their indexes, and scans the one
   * that contains it. So it advances beyond a segment only after that is closed and its indexes are
   * synced.
   */
  #flushed({ baseOffset }: Segment, endOffset: number): void {
    this.#state.flushed(Math.max(baseOffset, endOffset - 1))
  }

  /**
   * Syncs the folder if it has new files. The writer and a flush may both call this, and each must
   * wait for a sync that the other began.
   */
  #syncNewFiles(): Promise<void> {
    if (!this.#hasNewFiles) return this.#folderSync
    this.#hasNewFiles = false
    const { disk } = this.#environment.context.files
    this.#folderSync = disk
      .syncDirectory(this.#state.identity.directory)
      .catch((error: unknown) => {
        this.#hasNewFiles = true
        throw error
      })
    return this.#folderSync
  }

  /**
   * A restart or a truncation may leave the recovery point at the log's end. A roll then puts a
   * segment with unsaved indexes before it, which must be sealed before the next one is written.
   */
  get segmentToSeal(): Segment | null {
    const { segments, recoveryPoint } = this.#state
    const before = segments.all[segments.indexFor(recoveryPoint) - 1]
    return before === undefined || before.isSealed ? null : before
  }

  /** Must not overlap with another change of the log's files. */
  async flushTo(endOffset: number): Promise<void> {
    await this.segmentToSeal?.seal()
    const { segments, recoveryPoint } = this.#state
    if (endOffset <= recoveryPoint) return
    // The segment whose indexes stay in memory. An append may close it before this flush ends.
    let open: Segment | null = null
    for (const segment of segments.all.slice(segments.indexFor(recoveryPoint))) {
      if (segment.baseOffset >= endOffset) break
      await this.#syncInTurn(segment)
      if (segment === segments.active) {
        open = segment
        break
      }
      await segment.seal()
    }
    await this.saveEpochsBelow(endOffset)
    // Indexes and snapshots may have been created.
    this.#hasNewFiles = true
    await this.#syncNewFiles()
    if (endOffset >= this.#state.logEndOffset) this.#unflushedRecords = 0
    if (open !== null) this.#flushed(open, endOffset)
    else this.#state.flushed(endOffset)
  }

  /** The active segment does not wait: flush.ms or a shutdown asks for its sync. */
  #syncInTurn(segment: Segment): Promise<void> {
    const isLarge = segment.writtenBytes - segment.syncedBytes >= largeSyncBytes
    if (!isLarge || segment === this.#state.segments.active) return segment.sync()
    return this.#environment.largeSyncs.run(() => segment.sync())
  }

  /** Call before the recovery point moves to `offset`. The writer and a flush may do so at once. */
  async saveEpochsBelow(offset: number): Promise<void> {
    const { epochs } = this.#state
    if (epochs.isSavedBelow(offset)) return
    await this.#epochWrites.run(async () => {
      if (epochs.isSavedBelow(offset)) return
      const { disk } = this.#environment.context.files
      const path = join(this.#state.identity.directory, leaderEpochFile)
      await epochs.save(this.#state.nextOffset, (content) =>
        replaceFile(disk, path, content, 'durable'),
      )
    })
  }
}

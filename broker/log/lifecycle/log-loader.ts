// Opens the log in a partition's folder. After a clean shutdown the files are trusted. After a
// crash the log is scanned from the recovery point: an incomplete end is truncated, indexes, epochs
// and producers are rebuilt, and a log with damage in the middle is refused.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import { baseOffset, lastOffset, leaderEpoch } from '@samsa/proto/record/batch'
import { readFileIfExists } from '../../disk/atomic-file.ts'
import { isDiskFull } from '../../disk/disk-errors.ts'
import { CheckpointDamagedError } from '../checkpoint/checkpoint-text.ts'
import { LeaderEpochs } from '../checkpoint/leader-epochs.ts'
import { isCleanerFile, recoverSwaps } from '../cleaner/swap-recovery.ts'
import { leaderEpochFile, recoverySnapshotFile } from '../file-names.ts'
import type { LogConfig } from '../log-config.ts'
import { LogDamagedError } from '../log-errors.ts'
import { encodeSnapshot } from '../producer/producer-snapshot.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { reloadProducers } from '../producer/reload.ts'
import { SnapshotFiles } from '../producer/snapshot-files.ts'
import { type RecoveryStart, readRecoveryStart } from '../recovery/read-snapshot.ts'
import { Segment } from '../segment/segment.ts'
import type { SegmentContext } from '../segment/segment-files.ts'
import { SegmentList } from '../segment/segment-list.ts'
import { type ScanResult, scanBatches } from '../segment/segment-scan.ts'
import { truncateLateWrites } from '../segment/shared-segments.ts'
import { examineDamage } from './damage.ts'
import { type LogListing, listLog } from './log-listing.ts'

export interface LoadOptions {
  readonly context: SegmentContext
  readonly directory: string
  /** The files in the folder, in any order; left out if it was just made. */
  readonly names?: readonly string[]
  readonly config: LogConfig
  /** The node was shut down cleanly, so the files can be trusted. */
  readonly clean: boolean
  /** Everything below it is on the device. */
  readonly recoveryPoint: number
  readonly logStartOffset: number
  /** The log was compacted up to here: the cleaner's checkpoint. */
  readonly cleanedTo: number
  /** Base offsets of the segments that another process may still write to (shared-segments.ts). */
  readonly shared?: ReadonlySet<number> | undefined
  readonly producerIdExpirationMs: number
  readonly nowMs: number
  readonly jitterMs: () => number
  readonly logger: Logger
}

export interface LoadedLog {
  readonly segments: SegmentList
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly snapshots: SnapshotFiles
  readonly logStartOffset: number
  /** The log begins below the start that the checkpoint has. */
  readonly isStartLowered: boolean
  readonly endOffset: number
  readonly recoveryPoint: number
  readonly cleanedTo: number
}

export async function loadLog(options: LoadOptions): Promise<LoadedLog> {
  const loader = new LogLoader(options)
  try {
    return await loader.load()
  } catch (error) {
    // Open files would keep their space when the damaged log is replaced.
    await Promise.allSettled(loader.created.map((segment) => segment.retire()))
    throw error
  }
}

class LogLoader {
  /** All segments so far. */
  readonly created: Segment[] = []
  readonly #options: LoadOptions
  readonly #producers = new ProducerState()
  #epochs = new LeaderEpochs()
  #areEpochsValid = true
  /** Index of the first segment to scan; the number of segments if there is none. */
  #firstUnsafe = 0

  constructor(options: LoadOptions) {
    this.#options = options
  }

  async load(): Promise<LoadedLog> {
    const { directory, context } = this.#options
    const listed = this.#options.names?.toSorted() ?? []
    const wasCleaning = listed.some(isCleanerFile)
    const names = wasCleaning ? await recoverSwaps(context.files, directory, listed) : listed
    const listing = listLog(names)
    for (const name of listing.leftovers) await context.files.disk.remove(join(directory, name))
    let segments = await this.#openSegments(listing)
    const snapshots = new SnapshotFiles(context.files.disk, directory, listing.snapshotOffsets)
    if (names.includes(leaderEpochFile)) await this.#readEpochs()
    const trustedEnd = await this.#findTrusted(segments, listing)
    const start = names.includes(recoverySnapshotFile) ? await this.#findStart(segments) : null
    const { endOffset, cutAt } = await this.#replay(segments, trustedEnd, snapshots, start)
    if (cutAt !== null) segments = await this.#removeFrom(segments, cutAt)
    const { logStartOffset } = this.#options
    // An empty log starts at its segment's offset: the log was restarted there, and the checkpoint
    // is older.
    const isEmpty = endOffset === segments[0]?.baseOffset
    // A tiered log learns from its leader or the bucket where to go on, with the producers there.
    const mayBeShort = isEmpty || this.#options.config.tiering !== null
    if (logStartOffset <= endOffset || mayBeShort) {
      return this.#finish(segments, snapshots, endOffset)
    }
    // The log ends below its checkpointed start: a crash lost records that had been deleted anyway.
    // Their offsets may be known to readers, so they are not reused.
    await this.#removeFrom(segments, 0)
    const empty = this.#newSegment(logStartOffset)
    await empty.make()
    await context.files.disk.syncDirectory(directory)
    this.#firstUnsafe = 0
    this.#producers.clear(logStartOffset)
    return this.#finish([empty], snapshots, logStartOffset)
  }

  async #openSegments(listing: LogListing): Promise<Segment[]> {
    const segments: Segment[] = []
    for (const names of listing.segments) {
      const segment = this.#newSegment(names.baseOffset)
      await segment.loadKnown(names)
      segments.push(segment)
    }
    if (segments.length === 0) {
      const first = this.#newSegment(this.#options.logStartOffset)
      await first.make()
      segments.push(first)
    }
    if (this.#options.shared !== undefined) await this.#settleShared(segments, this.#options.shared)
    return segments
  }

  async #settleShared(segments: readonly Segment[], shared: ReadonlySet<number>): Promise<void> {
    for (const [index, segment] of segments.entries()) {
      if (!shared.has(segment.baseOffset)) continue
      const next = segments[index + 1]
      segment.isShared = true
      if (next !== undefined) await truncateLateWrites(segment, next)
      else if (segment.sizeBytes === 0) await segment.recreate()
    }
  }

  #newSegment(base: number): Segment {
    const { context, directory, nowMs, jitterMs } = this.#options
    const segment = new Segment(context, directory, base, {
      createdMs: nowMs,
      jitterMs: jitterMs(),
    })
    this.created.push(segment)
    return segment
  }

  async #readEpochs(): Promise<void> {
    const { directory, context, logger } = this.#options
    const path = `${directory}/${leaderEpochFile}`
    const content = await readFileIfExists(context.files.disk, path)
    if (content === null) return
    try {
      this.#epochs = LeaderEpochs.decode(content, path)
    } catch (error) {
      if (!(error instanceof CheckpointDamagedError)) throw error
      logger.warn({ path, error }, 'leader epochs are read again from the log')
      this.#areEpochsValid = false
      this.#epochs.markFileStale()
    }
  }

  /** Determines which segments to scan; returns the offset up to which the log is trusted. */
  async #findTrusted(segments: readonly Segment[], listing: LogListing): Promise<number> {
    this.#firstUnsafe = this.#areEpochsValid ? this.#firstToScan(segments, listing) : 0
    const trustedEnd = this.#firstUnsafe < segments.length ? null : await this.#endOf(segments)
    if (trustedEnd !== null) return trustedEnd
    this.#firstUnsafe = Math.min(this.#firstUnsafe, segments.length - 1)
    return segments[this.#firstUnsafe]?.baseOffset ?? 0
  }

  #firstToScan(segments: readonly Segment[], listing: LogListing): number {
    const incomplete = listing.segments.findIndex(
      ({ offsetIndex, timeIndex }, index) =>
        (offsetIndex === null || timeIndex === null) && segments[index]?.sizeBytes !== 0,
    )
    const unflushed = this.#firstUnflushed(segments)
    return incomplete < 0 ? unflushed : Math.min(incomplete, unflushed)
  }

  /** Index of the segment with the recovery point; the number of segments after a clean shutdown. */
  #firstUnflushed(segments: readonly Segment[]): number {
    const { clean, recoveryPoint } = this.#options
    if (clean) return segments.length
    const index = segments.findLastIndex(({ baseOffset: base }) => base <= recoveryPoint)
    return Math.max(0, index)
  }

  /** Where the scan may begin within the first untrusted segment. */
  async #findStart(segments: readonly Segment[]): Promise<RecoveryStart | null> {
    const { context, directory, recoveryPoint } = this.#options
    const segment = segments[this.#firstUnsafe]
    if (segment === undefined || !this.#areEpochsValid) return null
    const log = { directory, segment, recoveryPoint, epochs: this.#epochs }
    return readRecoveryStart(context.files.disk, log)
  }

  /** Restores the producers up to the log's end, and rebuilds the untrusted segments. */
  async #replay(
    segments: readonly Segment[],
    trustedEnd: number,
    snapshots: SnapshotFiles,
    start: RecoveryStart | null,
  ): Promise<{ endOffset: number; cutAt: number | null }> {
    await reloadProducers({
      producers: this.#producers,
      snapshots,
      segments,
      known: start,
      endOffset: start?.offset ?? trustedEnd,
      nowMs: this.#options.nowMs,
      expirationMs: this.#options.producerIdExpirationMs,
    })
    let endOffset = trustedEnd
    for (const [index, segment] of segments.entries()) {
      if (index < this.#firstUnsafe) continue
      if (index > this.#firstUnsafe) {
        if (this.#isApart(segment, endOffset)) {
          this.#warnOfTruncation(
            segment,
            0,
            endOffset,
            `the segment before it ends at ${endOffset}`,
          )
          return { endOffset, cutAt: index }
        }
        await this.#takeSnapshot(snapshots, segment.baseOffset)
      }
      const from = index === this.#firstUnsafe ? start : null
      const recovered = await this.#recover(segment, segments.slice(index + 1), from)
      endOffset = recovered.nextOffset
      if (recovered.isCut) return { endOffset, cutAt: index + 1 }
    }
    return { endOffset, cutAt: null }
  }

  /**
   * Whether a segment overlaps the previous one, or batches are missing before it. Below the
   * recovery point, gaps are left by compaction.
   */
  #isApart({ baseOffset: base }: Segment, endOffset: number): boolean {
    return base < endOffset || (base > endOffset && base > this.#options.recoveryPoint)
  }

  /** The end offset of a log whose files are trusted; null if its end proves to be invalid. */
  async #endOf(segments: readonly Segment[]): Promise<number | null> {
    const active = segments.at(-1)
    if (active === undefined) return null
    const { position } = await active.offsetIndex.lookup(Number.MAX_SAFE_INTEGER)
    const scan = await scanBatches({
      file: active.file,
      from: position,
      to: active.sizeBytes,
      nextOffset: active.baseOffset,
      checkCrc: false,
      onBatch: () => undefined,
    })
    return scan.damage === null ? scan.nextOffset : null
  }

  async #recover(
    segment: Segment,
    later: readonly Segment[],
    start: RecoveryStart | null,
  ): Promise<{ nextOffset: number; isCut: boolean }> {
    const fileBytes = segment.sizeBytes
    await (start === null ? segment.reset() : segment.resetTo(start.prefix))
    const scan = await scanBatches({
      file: segment.file,
      from: segment.sizeBytes,
      to: fileBytes,
      nextOffset: start?.offset ?? segment.baseOffset,
      checkCrc: true,
      onBatch: (buffer, at, _position, size) => this.#take(segment, buffer, at, size),
    })
    segment.writtenBytes = segment.sizeBytes
    segment.syncedBytes = 0
    if (scan.damage === null) return { nextOffset: scan.nextOffset, isCut: false }
    await this.#requireTornTail(segment, scan, fileBytes, later)
    await segment.file.truncate(scan.position)
    this.#warnOfTruncation(segment, scan.position, scan.nextOffset, scan.damage.reason)
    return { nextOffset: scan.nextOffset, isCut: true }
  }

  #take(segment: Segment, buffer: Buffer, at: number, size: number): void {
    const batch = buffer.subarray(at, at + size)
    segment.add(batch, 0, size, this.#options.config.indexIntervalBytes)
    const epoch = leaderEpoch(buffer, at)
    // After an unclean election, deleted batches may have a higher epoch than those behind them.
    const isKept = lastOffset(buffer, at) >= this.#options.logStartOffset
    if (isKept && epoch > this.#epochs.latest) this.#epochs.assign(epoch, baseOffset(buffer, at))
    const aborted = this.#producers.apply(buffer, at, this.#options.nowMs)
    if (aborted !== null) segment.transactionIndex.append(aborted)
  }

  /**
   * Throws a LogDamagedError if data follows the invalid bytes, unless a crash explains them: a
   * page never reached the device, or the file ends within a batch.
   */
  async #requireTornTail(
    segment: Segment,
    scan: ScanResult,
    fileBytes: number,
    later: readonly Segment[],
  ): Promise<void> {
    const damage = await examineDamage({
      file: segment.file,
      from: scan.position,
      to: fileBytes,
    })
    const isFollowed = damage.validBatchAt >= 0 || later.some((next) => next.sizeBytes > 0)
    if (!isFollowed || damage.hasMissingPage) return
    if (damage.validBatchAt < 0 && scan.damage?.isIncomplete === true) return
    const reason = scan.damage?.reason ?? 'unsound bytes'
    throw new LogDamagedError(segment.file.path, scan.position, scan.nextOffset, reason)
  }

  #warnOfTruncation(segment: Segment, position: number, offset: number, reason: string): void {
    const fields = { path: segment.file.path, position, offset, reason }
    this.#options.logger.warn(fields, 'the log is cut where a crash left it torn')
  }

  async #takeSnapshot(snapshots: SnapshotFiles, offset: number): Promise<void> {
    const content = encodeSnapshot(this.#producers.entries())
    await unlessFull(snapshots.write(offset, content, 'rebuildable'))
  }

  /** Durable, or another power loss could bring old batches back behind new ones. */
  async #removeFrom(segments: readonly Segment[], index: number): Promise<Segment[]> {
    const { context, directory } = this.#options
    for (const segment of segments.slice(index).toReversed()) await segment.remove()
    if (index < segments.length) await context.files.disk.syncDirectory(directory)
    return segments.slice(0, index)
  }

  async #finish(
    segments: readonly Segment[],
    snapshots: SnapshotFiles,
    endOffset: number,
  ): Promise<LoadedLog> {
    const list = new SegmentList(segments)
    const firstUnsafe = this.#firstUnsafe
    const firstUnflushed = this.#firstUnflushed(segments)
    // Backwards: while the first one lacks an index, the next start scans them all again.
    for (let index = segments.length - 2; index >= firstUnsafe; index--) {
      const segment = list.at(index)
      // A full disk is tolerated only for the indexes that the next flush writes.
      await (index >= firstUnflushed ? unlessFull(segment.freeze()) : segment.seal())
    }
    if (firstUnsafe >= segments.length) await list.active.activate()
    await snapshots.removeAbove(endOffset)
    const logStartOffset = Math.min(
      Math.max(this.#options.logStartOffset, list.first.baseOffset),
      endOffset,
    )
    // In this order an emptied log has no epoch, rather than the last one of its file.
    this.#epochs.truncateFromStart(logStartOffset)
    this.#epochs.truncateFromEnd(endOffset)
    this.#producers.endOffset = endOffset
    return {
      segments: list,
      epochs: this.#epochs,
      producers: this.#producers,
      snapshots,
      logStartOffset,
      isStartLowered: logStartOffset < this.#options.logStartOffset,
      endOffset,
      recoveryPoint: this.#options.clean
        ? endOffset
        : Math.min(this.#options.recoveryPoint, endOffset),
      cleanedTo: Math.min(this.#options.cleanedTo, endOffset),
    }
  }
}

/** Ignores a full disk: the node must start anyway, as only retention or a deletion makes room. */
async function unlessFull(write: Promise<void>): Promise<void> {
  try {
    await write
  } catch (error) {
    if (!isDiskFull(error)) throw error
  }
}

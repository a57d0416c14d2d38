// Copies a log into a folder of another log directory while the log is in use, by the steps of
// copy-plan.ts. The copy is identical byte for byte, so that the log's state in memory is valid for
// it, too.

import { join } from 'node:path'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import { writePartitionMetadata } from '../checkpoint/partition-metadata.ts'
import {
  fileSuffix,
  leaderEpochFile,
  offsetFileName,
  partitionMetadataFile,
} from '../file-names.ts'
import type { LogState } from '../log-state.ts'
import { LogFile, type OpenFiles } from '../segment/open-files.ts'
import type { Segment } from '../segment/segment.ts'
import { type CopiedSegment, type CopyStep, nextCopyStep, type SourceSegment } from './copy-plan.ts'

/** The target disk failed or is full; the log itself is not affected. */
export class TargetDiskError extends Error {
  override readonly name = 'TargetDiskError'

  constructor(cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause })
  }
}

/** The speed of a copy, and whether to continue. */
export interface CopyPace {
  /** Whether the copy was cancelled. */
  readonly aborted: boolean
  /** Bytes of the next piece. */
  pieceBytes(): number
  /** Called for each piece; waits as long as the rate limit requires. */
  onCopied(bytes: number): Promise<void>
}

interface Source extends SourceSegment {
  readonly segment: Segment
}

interface Copied extends CopiedSegment {
  readonly baseOffset: number
  readonly file: LogFile
  sizeBytes: number
  isWhole: boolean
}

/** The most to copy while writing is paused: some milliseconds. */
const restMax = { bytes: 1024 * 1024, segments: 4 }
/** Bytes between two syncs: a longer sync would delay others. */
const syncEveryBytes = 32 * 1024 * 1024
const pieceBytesMax = 1024 * 1024

export class LogCopy {
  readonly #state: LogState
  readonly #files: OpenFiles
  readonly #folder: string
  readonly #copies = new Map<object, Copied>()
  /** Copied producer snapshots, each with the segment that begins at its offset. */
  readonly #snapshots = new Map<number, Segment | undefined>()
  #completing: Promise<boolean> = Promise.resolve(false)

  constructor(state: LogState, files: OpenFiles, folder: string) {
    this.#state = state
    this.#files = files
    this.#folder = folder
  }

  /** Empties the folder, except for partition.metadata. */
  async clear(): Promise<void> {
    await onTarget(() => this.#keepOnly(new Set([partitionMetadataFile])))
  }

  get sizeBytes(): number {
    let sum = 0
    for (const { sizeBytes } of this.#copies.values()) sum += sizeBytes
    return sum
  }

  /** The log is copied up to this offset; within a segment it is estimated from the bytes. */
  get endOffset(): number {
    const { segments, logStartOffset, logEndOffset } = this.#state
    for (const [index, segment] of segments.all.entries()) {
      const copied = this.#copies.get(segment.content)?.sizeBytes ?? 0
      if (copied >= segment.writtenBytes) continue
      const end = segments.all[index + 1]?.baseOffset ?? logEndOffset
      const share = copied / segment.writtenBytes
      const offset = segment.baseOffset + Math.floor((end - segment.baseOffset) * share)
      return Math.min(Math.max(offset, logStartOffset), logEndOffset)
    }
    return logEndOffset
  }

  /**
   * Runs one step; true if the rest is small enough to copy at once. `settle` flushes the log's
   * closed segments.
   */
  async step(pace: CopyPace, settle: () => Promise<void>): Promise<boolean> {
    // An earlier `complete` that was abandoned for taking too long may still be running.
    await this.#completing
    const step = this.#nextStep(pace)
    if (step.kind === 'discard') await this.#discard(step.copied)
    else if (step.kind === 'settle') await settle()
    else if (step.kind !== 'swap') {
      const { source } = step
      const isCopy = step.kind === 'copy'
      try {
        await (isCopy ? this.#copyRecords(source, pace) : this.#finish(source))
      } catch (error) {
        // The segment was deleted meanwhile; the next step discards its copy.
        if (error instanceof TargetDiskError || this.#isThere(source)) throw error
      }
    }
    return step.kind === 'swap'
  }

  #isThere({ segment, content }: Source): boolean {
    return segment.content === content && this.#state.segments.all.includes(segment)
  }

  #nextStep(pace: CopyPace): CopyStep<Source, Copied> {
    const { all } = this.#state.segments
    const sources = all.map((segment, index) => this.#sourceOf(segment, all[index + 1]))
    // The rest is copied without the rate limit, so it must not exceed the next piece.
    const bytes = Math.min(restMax.bytes, pace.pieceBytes())
    return nextCopyStep(sources, this.#copies, { ...restMax, bytes })
  }

  #sourceOf(segment: Segment, next: Segment | undefined): Source {
    const isClosed = next !== undefined
    return {
      segment,
      content: segment.content,
      sizeBytes: segment.writtenBytes,
      isSettled: isClosed && segment.isSealed && next.baseOffset <= this.#state.recoveryPoint,
      indexBytes: isClosed ? segment.indexBytes : 0,
    }
  }

  async #discard({ baseOffset, content, file }: Copied): Promise<void> {
    this.#copies.delete(content)
    const { offsetIndex, timeIndex, transactionIndex } = fileSuffix
    await onTarget(async () => {
      await file.remove()
      for (const suffix of [offsetIndex, timeIndex, transactionIndex]) {
        await this.#disk.remove(this.#path(baseOffset, suffix))
      }
    })
  }

  async #copyRecords(source: Source, pace: CopyPace): Promise<void> {
    const { segment, content } = source
    const copied = this.#copies.get(content) ?? this.#begin(segment)
    let unsynced = 0
    while (this.#isThere(source) && copied.sizeBytes < segment.writtenBytes) {
      if (pace.aborted) return
      const missing = segment.writtenBytes - copied.sizeBytes
      const length = Math.max(1, Math.min(missing, pieceBytesMax, pace.pieceBytes()))
      const piece = await readPiece(segment.file, copied.sizeBytes, length)
      // Bytes read during a truncation are undefined.
      if (segment.content !== content) return
      if (piece.length === 0) throw new Error(`${segment.file.path} is shorter than it was`)
      await onTarget(() => write(copied.file, piece, copied.sizeBytes))
      copied.sizeBytes += piece.length
      unsynced += piece.length
      if (unsynced >= syncEveryBytes) {
        unsynced = 0
        await onTarget(() => copied.file.use((file) => file.sync()))
      }
      await pace.onCopied(piece.length)
    }
    // Synced now, to shorten the pause of writing.
    if (unsynced > restMax.bytes) await onTarget(() => copied.file.use((file) => file.sync()))
  }

  #begin({ baseOffset, content }: Segment): Copied {
    const file = new LogFile(this.#files, this.#path(baseOffset, fileSuffix.log))
    const copied = { baseOffset, content, file, sizeBytes: 0, isWhole: false }
    this.#copies.set(content, copied)
    return copied
  }

  async #finish({ segment, content }: Source): Promise<void> {
    const copied = this.#copies.get(content) ?? this.#begin(segment)
    await this.#copyIndexes(segment)
    await this.#copySnapshots()
    await syncAndClose(copied.file)
    copied.isWhole = true
  }

  /** Copies the complete indexes, because the end of a growing index changes. */
  async #copyIndexes(segment: Segment): Promise<void> {
    const { offsetIndex, timeIndex, transactionIndex, baseOffset } = segment
    const indexes = [
      { from: offsetIndex.entries.file, suffix: fileSuffix.offsetIndex },
      { from: timeIndex.entries.file, suffix: fileSuffix.timeIndex },
      { from: transactionIndex.file, suffix: fileSuffix.transactionIndex },
    ]
    for (const { from, suffix } of indexes) {
      const to = new LogFile(this.#files, this.#path(baseOffset, suffix))
      if (await from.exists()) await copyFile(from, to)
      else await onTarget(() => to.remove())
    }
  }

  /** A snapshot never changes once written, and is deleted when the log is truncated below it. */
  async #copySnapshots(): Promise<void> {
    const { snapshots, segments, identity } = this.#state
    for (const offset of snapshots.offsets) {
      const segment = segments.at(segments.indexFor(offset))
      if (this.#snapshots.has(offset) && this.#snapshots.get(offset) === segment) continue
      const name = offsetFileName(offset, fileSuffix.producerSnapshot)
      const content = await readFileIfExists(this.#disk, join(identity.directory, name))
      if (content === null) continue
      await onTarget(() => replaceFile(this.#disk, join(this.#folder, name), content, 'durable'))
      this.#snapshots.set(offset, segment)
    }
  }

  /**
   * Copies the rest and flushes it. Writing must be paused, and the log's files must not change.
   * False if too much is missing, or the copy was aborted.
   */
  complete(pace: CopyPace): Promise<boolean> {
    const completing = this.#complete(pace)
    this.#completing = completing.catch(() => false)
    return completing
  }

  async #complete(pace: CopyPace): Promise<boolean> {
    if (this.#nextStep(pace).kind !== 'swap') return false
    const { segments, epochs, identity } = this.#state
    // Appends in memory may have started another segment, which is still empty.
    for (const segment of segments.all) {
      const copied = this.#copies.get(segment.content) ?? this.#begin(segment)
      if (copied.isWhole) continue
      await this.#copyRecords(this.#sourceOf(segment, undefined), pace)
      await this.#copyIndexes(segment)
      await syncAndClose(copied.file)
    }
    await this.#copySnapshots()
    await onTarget(async () => {
      const path = join(this.#folder, leaderEpochFile)
      await replaceFile(this.#disk, path, epochs.encode(), 'durable')
      await writePartitionMetadata(this.#disk, this.#folder, identity)
      await this.#keepOnly(this.#names())
      await this.#disk.syncDirectory(this.#folder)
    })
    return !pace.aborted
  }

  /** The names of all files that the log may have now. */
  #names(): ReadonlySet<string> {
    const { segments, snapshots } = this.#state
    const bases = segments.all.map(({ baseOffset }) => baseOffset)
    const names = new Set<string>([partitionMetadataFile, leaderEpochFile])
    for (const suffix of Object.values(fileSuffix)) {
      const offsets = suffix === fileSuffix.producerSnapshot ? snapshots.offsets : bases
      for (const offset of offsets) names.add(offsetFileName(offset, suffix))
    }
    return names
  }

  async #keepOnly(names: ReadonlySet<string>): Promise<void> {
    for (const name of await this.#disk.list(this.#folder)) {
      if (!names.has(name)) await this.#disk.remove(join(this.#folder, name))
    }
  }

  /** Closes the files without deleting them. */
  async close(): Promise<void> {
    await this.#completing
    for (const { file } of this.#copies.values()) await file.retire().catch(() => undefined)
  }

  get #disk(): Disk {
    return this.#files.disk
  }

  #path(offset: number, suffix: (typeof fileSuffix)[keyof typeof fileSuffix]): string {
    return join(this.#folder, offsetFileName(offset, suffix))
  }
}

/** Marks errors of the target disk, to distinguish them from those of the source. */
export async function onTarget<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw new TargetDiskError(error)
  }
}

async function readPiece(from: LogFile, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(length)
  const count = await from.use((file) => file.read(buffer, 0, length, position))
  return buffer.subarray(0, count)
}

async function write(to: LogFile, bytes: Buffer, position: number): Promise<void> {
  await to.useOrMake((file) => file.write([bytes], position))
}

async function syncAndClose(copy: LogFile): Promise<void> {
  await onTarget(async () => {
    await copy.useOrMake((file) => file.sync())
    await copy.close()
  })
}

async function copyFile(from: LogFile, to: LogFile): Promise<void> {
  await onTarget(() => to.truncate(0))
  for (let position = 0; ;) {
    const piece = await readPiece(from, position, pieceBytesMax)
    if (piece.length === 0) break
    await onTarget(() => write(to, piece, position))
    position += piece.length
  }
  await syncAndClose(to)
}

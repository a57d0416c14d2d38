// The four files of a segment, which are created, renamed, moved and removed together. What they
// hold is tracked in segment.ts.

import { join } from 'node:path'
import type { Disk } from '../../disk/disk.ts'
import {
  deletedSuffix,
  type FileSuffix,
  fileSuffix,
  offsetFileName,
  offsetFileStem,
} from '../file-names.ts'
import type { IndexPages } from '../index/index-pages.ts'
import { OffsetIndex } from '../index/offset-index.ts'
import { TimeIndex } from '../index/time-index.ts'
import { TransactionIndex } from '../index/transaction-index.ts'
import { LogFile, type OpenFiles } from './open-files.ts'

/** Shared by all segments. */
export interface SegmentContext {
  readonly files: OpenFiles
  readonly pages: IndexPages
}

export class SegmentFiles {
  readonly baseOffset: number
  readonly file: LogFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  readonly transactionIndex: TransactionIndex
  protected readonly disk: Disk

  /** `directory` has no slash at its end. */
  constructor(context: SegmentContext, directory: string, firstOffset: number, nameEnd: string) {
    // Not by `path.join`, whose result is a dozen linked strings: 400 bytes for each file.
    const stem = `${directory}/${offsetFileStem(firstOffset)}`
    const file = (suffix: FileSuffix) => new LogFile(context.files, stem + suffix + nameEnd)
    this.disk = context.files.disk
    this.baseOffset = firstOffset
    this.file = file(fileSuffix.log)
    this.offsetIndex = new OffsetIndex(file(fileSuffix.offsetIndex), context.pages, firstOffset)
    this.timeIndex = new TimeIndex(file(fileSuffix.timeIndex), context.pages, firstOffset)
    this.transactionIndex = new TransactionIndex(file(fileSuffix.transactionIndex))
  }

  /** Creates the file of a new segment. */
  async make(): Promise<void> {
    await this.file.useOrMake(async () => undefined)
  }

  /** Size of the offset and time indexes. */
  get indexBytes(): number {
    return this.offsetIndex.entries.sizeBytes + this.timeIndex.entries.sizeBytes
  }

  get hasLongIndexTail(): boolean {
    return this.offsetIndex.entries.tailIsLong || this.timeIndex.entries.tailIsLong
  }

  async writeFullIndexPages(): Promise<void> {
    await this.offsetIndex.entries.writeFullPages()
    await this.timeIndex.entries.writeFullPages()
  }

  /** Writes the entries so far, and forces them to the device. */
  async syncIndexes(): Promise<void> {
    await this.offsetIndex.entries.sync()
    await this.timeIndex.entries.sync()
    await this.transactionIndex.sync()
  }

  get #all(): LogFile[] {
    return [
      this.file,
      this.offsetIndex.entries.file,
      this.timeIndex.entries.file,
      this.transactionIndex.file,
    ]
  }

  /** Renames the files, so that a restart ignores them; they remain readable until `remove`. */
  async markDeleted(): Promise<void> {
    for (const file of this.#all) await file.rename(file.path + deletedSuffix)
  }

  /**
   * Changes the ending of all file names. The log file is renamed last: once it has the new name,
   * so have the others.
   */
  async renameAll(from: string, to: string): Promise<void> {
    for (const file of this.#all.toReversed()) {
      await file.rename(file.path.slice(0, file.path.length - from.length) + to)
    }
  }

  /** Continues with copies of the files in another folder. */
  async relocate(directory: string): Promise<void> {
    const { log, offsetIndex, timeIndex, transactionIndex } = fileSuffix
    const suffixes = [log, offsetIndex, timeIndex, transactionIndex]
    await Promise.all(
      this.#all.map((file, index) => {
        const suffix = suffixes[index] ?? log
        return file.relocate(join(directory, offsetFileName(this.baseOffset, suffix)))
      }),
    )
  }

  async remove(): Promise<void> {
    this.#release()
    for (const file of this.#all) await file.remove()
  }

  /** Removes the files of a segment that was not finished. */
  async discard(): Promise<void> {
    for (const file of this.#all) {
      await file.close()
      await this.disk.remove(file.path)
    }
  }

  async close(): Promise<void> {
    this.#release()
    for (const file of this.#all) await file.close()
  }

  /** Closes the files for good. */
  async retire(): Promise<void> {
    this.#release()
    for (const file of this.#all) await file.retire()
  }

  #release(): void {
    this.offsetIndex.entries.release()
    this.timeIndex.entries.release()
  }
}

// The start offset of each leader epoch in a log (KIP-101, KIP-279), used to find where two logs
// diverge. Epochs and offsets both increase. Stored in `leader-epoch-checkpoint`, in Kafka's
// format. That file may lack the latest epochs, because recovery adds those that it finds in the
// batches. It must not have one that was removed, which recovery would keep.

import { assert } from '../../runtime/assert.ts'
import type { EpochEndOffset } from '../partition-log.ts'
import { formatCheckpoint, parseCheckpoint, parseCheckpointNumber } from './checkpoint-text.ts'

interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

export class LeaderEpochs {
  #starts: EpochStart[] = []
  /** Incremented by each change. */
  #version = 0
  /** The latest epoch in the file; null if that may have epochs that were removed since. */
  #latestInFile: number | null = -1

  get version(): number {
    return this.#version
  }

  get latest(): number {
    return this.#starts.at(-1)?.epoch ?? -1
  }

  get starts(): readonly EpochStart[] {
    return this.#starts
  }

  /** Records that `epoch` began at `startOffset`; removes entries that contradict it. */
  assign(epoch: number, startOffset: number): void {
    assert(epoch >= 0 && startOffset >= 0, `epoch ${epoch} at offset ${startOffset}`)
    const last = this.#starts.at(-1)
    if (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset) return
    this.#keep(
      this.#starts.filter((start) => start.epoch < epoch && start.startOffset < startOffset),
    )
    this.#starts = this.#starts.concat({ epoch, startOffset })
    this.#version++
  }

  endOffset(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch < 0) return { epoch: -1, endOffset: -1 }
    // The latest epoch ends at the log's end.
    if (epoch === this.latest) return { epoch, endOffset: logEndOffset }
    const above = this.#starts.findIndex((start) => start.epoch > epoch)
    const higher = this.#starts[above]
    if (higher === undefined) return { epoch: -1, endOffset: -1 }
    // No `floor` means that the data below the first known epoch was deleted: the logs then agree
    // up to where the known part begins.
    const floor = this.#starts[above - 1]
    return { epoch: floor?.epoch ?? epoch, endOffset: higher.startOffset }
  }

  epochFor(offset: number): number {
    const after = this.#starts.findIndex((start) => start.startOffset > offset)
    const index = after < 0 ? this.#starts.length - 1 : after - 1
    return this.#starts[index]?.epoch ?? -1
  }

  /** Removes epochs that began at `endOffset` or later. */
  truncateFromEnd(endOffset: number): void {
    const kept = this.#below(endOffset)
    if (kept.length === this.#starts.length) return
    this.#keep(kept)
    this.#version++
  }

  /**
   * Removes epochs that ended at or before `startOffset`; the remaining first one begins there now.
   */
  truncateFromStart(startOffset: number): void {
    const above = this.#starts.findIndex((start) => start.startOffset > startOffset)
    const index = (above < 0 ? this.#starts.length : above) - 1
    const holding = this.#starts[index]
    if (holding === undefined || (index === 0 && holding.startOffset === startOffset)) return
    this.#starts = [{ epoch: holding.epoch, startOffset }, ...this.#starts.slice(index + 1)]
    this.#version++
  }

  clear(): void {
    if (this.#starts.length === 0) return
    this.#keep([])
    this.#version++
  }

  #below(endOffset: number): EpochStart[] {
    return this.#starts.filter((start) => start.startOffset < endOffset)
  }

  #keep(first: EpochStart[]): void {
    if (first.length === this.#starts.length) return
    this.#starts = first
    if (this.#latestInFile !== null && this.latest < this.#latestInFile) this.markFileStale()
  }

  /** Whether the file has the epochs of all offsets below `offset`, and no removed one. */
  isSavedBelow(offset: number): boolean {
    return this.#latestInFile !== null && this.epochFor(offset - 1) <= this.#latestInFile
  }

  markFileStale(): void {
    this.#latestInFile = null
  }

  /**
   * Leaves out an epoch without batches, which the next election would remove again. `write` must
   * be durable, and calls must not overlap.
   */
  async save(endOffset: number, write: (content: Buffer) => Promise<void>): Promise<void> {
    const version = this.#version
    this.markFileStale()
    await write(this.encode(endOffset))
    if (version === this.#version) this.#latestInFile = this.epochFor(endOffset - 1)
  }

  encode(endOffset = Number.POSITIVE_INFINITY): Buffer {
    return formatCheckpoint(
      this.#below(endOffset).map((start) => `${start.epoch} ${start.startOffset}`),
    )
  }

  /** Throws a CheckpointDamagedError. */
  static decode(content: Buffer, path: string): LeaderEpochs {
    const epochs = new LeaderEpochs()
    for (const [epoch, offset] of parseCheckpoint(content, path, 2)) {
      epochs.assign(parseCheckpointNumber(epoch, path), parseCheckpointNumber(offset, path))
    }
    epochs.#latestInFile = epochs.latest
    return epochs
  }
}

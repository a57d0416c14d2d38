// Checks a log for damage, segment by segment, in pieces read at the caller's pace: each batch's
// checksum, and the fields it does not cover (size, offsets, leader epoch). A batch that fails is
// read a second time before it counts as damaged. Changes nothing.

import {
  baseOffset,
  batchField,
  batchHeaderBytes,
  batchMagic,
  batchSize,
  lastOffset,
  leaderEpoch,
  magic,
  storedCrc,
} from '@samsa/proto/record/batch'
import { crc32c } from '@samsa/proto/record/crc32c'
import { isUnreadable } from '../../disk/disk-errors.ts'
import { BatchDamagedError } from '../log-errors.ts'
import type { LogState } from '../log-state.ts'
import type { CheckedPiece, LogCheck } from '../partition-log.ts'
import type { Segment } from '../segment/segment.ts'

const unlikeChecksum = 'a batch does not have its checksum'

/** A batch that is partly read. */
interface OpenBatch {
  readonly position: number
  readonly nextOffset: number
  readonly storedCrc: number
  crc: number
  leftBytes: number
}

export class DiskLogCheck implements LogCheck {
  readonly #state: LogState
  #segment: Segment | null = null
  /** Position of the next read. */
  #position = 0
  /** The next batch must not begin below this offset. */
  #nextOffset = 0
  #open: OpenBatch | null = null
  /** Position of a batch that failed its first check; -1 for none. */
  #doubtAt = -1
  #truncations: number
  /** Reused: a new buffer for each piece costs more in page faults and collections than its check. */
  #buffer = Buffer.alloc(0)

  constructor(state: LogState) {
    this.#state = state
    this.#truncations = state.truncations
  }

  async next(maxBytes: number): Promise<CheckedPiece> {
    const state = this.#state
    // A log that is being truncated or closed is not checked.
    if (state.blocked !== null) return { bytes: 0, isLast: true, damage: null }
    if (this.#truncations !== state.truncations || this.#isGone) this.#findPosition()
    const segment = this.#segment
    if (segment === null) return { bytes: 0, isLast: true, damage: null }
    const to = segment.writtenBytes
    const length = Math.min(Math.max(maxBytes, batchHeaderBytes), to - this.#position)
    if (length <= 0) return this.#finish(segment)
    if (this.#buffer.length < length) this.#buffer = Buffer.allocUnsafe(length)
    const read = await this.#read(segment, this.#buffer.subarray(0, length))
    // The log was truncated during the read, so the result may be wrong.
    if (this.#isStale) return { bytes: length, isLast: false, damage: null }
    const reason = typeof read === 'string' ? read : this.#take(segment, read, to)
    return this.#evaluate(segment, length, reason)
  }

  /** Unreadable sectors count as damage, like wrong bytes. */
  async #read(segment: Segment, piece: Buffer): Promise<Buffer | string> {
    const [size, position] = [piece.length, this.#position]
    try {
      const count = await segment.file.use((file) => file.read(piece, 0, size, position))
      return piece.subarray(0, count)
    } catch (error) {
      if (error instanceof Error && (this.#isStale || isUnreadable(error))) return error.message
      throw error
    }
  }

  get #isStale(): boolean {
    return (
      this.#state.blocked !== null || this.#truncations !== this.#state.truncations || this.#isGone
    )
  }

  /** Whether the segment was deleted, by retention, compaction or a truncation. */
  get #isGone(): boolean {
    return this.#segment === null || !this.#state.segments.all.includes(this.#segment)
  }

  /** Finds the segment to continue with after the log changed, and starts at its beginning. */
  #findPosition(): void {
    const { segments, truncations } = this.#state
    this.#truncations = truncations
    const known = this.#segment
    const from = known === null ? 0 : Math.min(known.baseOffset, segments.active.baseOffset)
    this.#enter(segments.all.find(({ baseOffset: base }) => base >= from) ?? null)
  }

  #enter(segment: Segment | null): void {
    this.#segment = segment
    this.#position = 0
    this.#open = null
    this.#doubtAt = -1
    if (segment !== null) this.#nextOffset = segment.baseOffset
  }

  #finish(segment: Segment): CheckedPiece {
    const following = this.#following(segment)
    this.#enter(following)
    return { bytes: 0, isLast: following === null, damage: null }
  }

  #following(segment: Segment): Segment | null {
    const { all } = this.#state.segments
    return all[all.indexOf(segment) + 1] ?? null
  }

  /** Reports damage if the batch has failed twice; otherwise reads it again. */
  #evaluate(segment: Segment, bytes: number, reason: string | null): CheckedPiece {
    if (reason === null) return { bytes, isLast: false, damage: null }
    const position = this.#open?.position ?? this.#position
    if (this.#doubtAt === position) {
      const { path } = segment.file
      const damage = new BatchDamagedError(path, position, this.#nextOffset, reason)
      return { bytes, isLast: true, damage }
    }
    this.#doubtAt = position
    this.#position = position
    this.#open = null
    return { bytes, isLast: false, damage: null }
  }

  /**
   * Checks the batches in a piece; returns the first problem. A batch may continue in the next
   * piece.
   */
  #take(segment: Segment, piece: Buffer, to: number): string | null {
    const leastBytes = this.#open === null ? Math.min(batchHeaderBytes, to - this.#position) : 1
    if (piece.length < leastBytes) return 'the file is shorter than it was'
    let at = this.#proceed(piece)
    this.#position += at
    if (!this.#close()) return unlikeChecksum
    while (at < piece.length) {
      const restBytes = to - this.#position
      if (restBytes < batchHeaderBytes) return 'the file ends within the header of a batch'
      if (piece.length - at < batchHeaderBytes) break
      const reason = this.#reasonAgainst(segment, piece, at, restBytes)
      if (reason !== null) return reason
      const end = Math.min(at + batchSize(piece, at), piece.length)
      this.#open = {
        position: this.#position,
        nextOffset: lastOffset(piece, at) + 1,
        storedCrc: storedCrc(piece, at),
        crc: crc32c(piece, at + batchField.attributes, end),
        leftBytes: at + batchSize(piece, at) - end,
      }
      this.#position += end - at
      at = end
      if (!this.#close()) return unlikeChecksum
    }
    return null
  }

  /** Continues with the batch that the previous piece began; returns where it ends in this one. */
  #proceed(piece: Buffer): number {
    const open = this.#open
    if (open === null) return 0
    const count = Math.min(open.leftBytes, piece.length)
    open.crc = crc32c(piece, 0, count, open.crc)
    open.leftBytes -= count
    return count
  }

  /** Completes a batch once all of it was read; false if its checksum is wrong. */
  #close(): boolean {
    const open = this.#open
    if (open === null || open.leftBytes > 0) return true
    if (open.crc !== open.storedCrc) return false
    this.#open = null
    this.#nextOffset = open.nextOffset
    return true
  }

  /** The problem with a batch header; null if it is plausible. */
  #reasonAgainst(segment: Segment, piece: Buffer, at: number, restBytes: number): string | null {
    const size = batchSize(piece, at)
    if (magic(piece, at) !== batchMagic) return `a batch has magic ${magic(piece, at)}`
    if (size < batchHeaderBytes || size > restBytes) return `a batch has a size of ${size} bytes`
    const [first, last] = [baseOffset(piece, at), lastOffset(piece, at)]
    const end = this.#following(segment)?.baseOffset ?? this.#state.nextOffset
    if (first < this.#nextOffset || last < first || last >= end) {
      const range = `${this.#nextOffset} to ${end}`
      return `a batch has offsets ${first} to ${last}, which are not within ${range}`
    }
    const [epoch, known] = [leaderEpoch(piece, at), this.#state.epochs.epochFor(first)]
    const isOther = known >= 0 && epoch !== known
    return isOther ? `a batch of leader epoch ${known} says that it is of ${epoch}` : null
  }
}

// Finds frames in an encrypted file and decrypts them. Reads from the nearest known frame to the
// end of a block, and searches for a position that has no known frame nearby.

import type { DiskFile } from '../disk.ts'
import { fileHeaderBytes } from './file-header.ts'
import type { FrameCipher } from './frame-cipher.ts'
import {
  blockBytes,
  blockStart,
  decryptFrame,
  type Frame,
  type FramePosition,
  framesIn,
} from './frames.ts'
import { type ScratchMemory, scratchBytes } from './scratch-memory.ts'

/** Number of readers at different positions of one file that need no search. */
const positionsMax = 16
const firstFrame: FramePosition = { position: 0, at: fileHeaderBytes }

interface Piece {
  readonly at: number
  readonly stored: Buffer
  /** The scratch buffer that contains `stored`. */
  readonly memory: Buffer
  readonly frames: readonly Frame[]
}

export class FrameReader {
  readonly #file: DiskFile
  readonly #cipher: FrameCipher
  readonly #memory: ScratchMemory
  readonly #positions = new KnownPositions()
  #truncations = 0

  constructor(file: DiskFile, cipher: FrameCipher, memory: ScratchMemory) {
    this.#file = file
    this.#cipher = cipher
    this.#memory = memory
  }

  /** Call on truncation: known frames may be gone. */
  forget(): void {
    this.#truncations++
    this.#positions.clear()
  }

  /** Fills `target` with the plain bytes from `position` on, all of which lie before `end`. */
  async read(target: Buffer, position: number, end: FramePosition): Promise<void> {
    const truncations = this.#truncations
    let from = await this.#positionNear(position, end)
    let filled = 0
    while (filled < target.length && from.at < end.at) {
      const piece = await this.#pieceAt(from.at, end.at, position + target.length - from.position)
      for (const frame of piece.frames) {
        if (frame.end <= position + filled) continue
        filled = this.#take(piece, frame, { target, position, filled })
        from = frame.end > position + filled ? frame : { position: frame.end, at: frame.endAt }
        if (filled === target.length) break
      }
      if (filled < target.length) from = { position: position + filled, at: pieceEnd(piece) }
      this.#memory.release(piece.memory)
    }
    target.fill(0, filled)
    if (truncations === this.#truncations && filled > 0) this.#positions.add(from)
  }

  /** Copies a frame's bytes to the target, with zeros for a gap before it. Returns bytes filled. */
  #take({ stored, at }: Piece, frame: Frame, { target, position, filled }: Filling): number {
    const start = Math.min(Math.max(frame.position - position, filled), target.length)
    const end = Math.min(frame.end - position, target.length)
    target.fill(0, filled, start)
    if (start >= end) return start
    const plain = decryptFrame(this.#cipher, stored, frame.at - at)
    const skipped = position - frame.position
    if (plain === null) target.fill(0, start, end)
    else plain.copy(target, start, start + skipped, end + skipped)
    return end
  }

  /** The last frame that begins at or before `position`; undefined if there is none. */
  async frameBefore(position: number, end: FramePosition): Promise<Frame | undefined> {
    const near = await this.#positionNear(position, end)
    let found: Frame | undefined
    for (let at = near.at; at < end.at; at = blockStart(at) + blockBytes) {
      const frames = await this.#framesOfBlock(at, end.at)
      const before = frames.filter((frame) => frame.position <= position)
      found = before.findLast((frame) => frame.sizeBytes > 0) ?? found
      if (before.length < frames.length) break
    }
    // Damage may begin at the place itself.
    return found ?? this.lastFrame(near.at)
  }

  /** The last frame that ends at or before `endAt`. */
  async lastFrame(endAt: number): Promise<Frame | undefined> {
    for (let to = endAt; to > fileHeaderBytes; to = blockStart(to - 1)) {
      const at = Math.max(blockStart(to - 1), fileHeaderBytes)
      const last = (await this.#framesOfBlock(at, to)).at(-1)
      if (last !== undefined) return last
    }
    return undefined
  }

  /** A frame at or before `position`, no more than a few blocks away. */
  async #positionNear(position: number, end: FramePosition): Promise<FramePosition> {
    let { low, high } = this.#positions.around(position, firstFrame, end)
    for (let round = 0; position - low.position >= blockBytes; round++) {
      const [lowBlock, highBlock] = [blockOf(low), blockOf(high)]
      if (highBlock - lowBlock <= 1) break
      // Interpolation search; every second round bisects, in case frame sizes are uneven.
      const share = (position - low.position) / (high.position - low.position)
      const guess = lowBlock + Math.floor((round % 2 === 0 ? share : 0.5) * (highBlock - lowBlock))
      const at = Math.min(Math.max(guess, lowBlock + 1), highBlock - 1) * blockBytes
      const [first] = await this.#framesOfBlock(at, end.at)
      if (first !== undefined && first.position <= position) low = first
      else high = { position: first?.position ?? high.position, at }
    }
    return low
  }

  /** The frames from `at` to the end of its block. */
  async #framesOfBlock(at: number, endAt: number): Promise<readonly Frame[]> {
    const piece = await this.#pieceAt(at, endAt, 1)
    this.#memory.release(piece.memory)
    return piece.frames
  }

  /**
   * Reads about `plainBytes` from `at`, up to a block's end or `endAt`: one scratch buffer at most.
   */
  async #pieceAt(at: number, endAt: number, plainBytes: number): Promise<Piece> {
    const length = Math.min(at + plainBytes, blockStart(at) + scratchBytes - 1)
    const to = Math.min(blockStart(length) + blockBytes, endAt)
    const memory = this.#memory.take()
    const stored = memory.subarray(0, to - at)
    const count = await this.#file.read(stored, 0, stored.length, at)
    // The file was truncated meanwhile; the log handles reads that overlap a truncation.
    stored.fill(0, count)
    return { at, stored, memory, frames: framesIn(stored, at) }
  }
}

interface Filling {
  readonly target: Buffer
  /** Position of the target's first byte in the plain file. */
  readonly position: number
  readonly filled: number
}

function pieceEnd({ at, stored }: Piece): number {
  return at + stored.length
}

function blockOf({ at }: FramePosition): number {
  return Math.floor(at / blockBytes)
}

/**
 * Caches the positions of the frames at which the latest reads of a file ended, so that sequential
 * readers need not search.
 */
class KnownPositions {
  readonly #positions: FramePosition[] = []
  #oldest = 0

  add(position: FramePosition): void {
    if (this.#positions.some(({ at }) => at === position.at)) return
    this.#positions[this.#oldest] = position
    this.#oldest = (this.#oldest + 1) % positionsMax
  }

  /** The nearest known places around a position; `first` and `end` are the file's. */
  around(
    position: number,
    first: FramePosition,
    end: FramePosition,
  ): { low: FramePosition; high: FramePosition } {
    let [low, high] = [first, end]
    for (const place of this.#positions) {
      if (place.position > position) {
        if (place.at < high.at) high = place
      } else if (place.at > low.at) {
        low = place
      }
    }
    return { low, high }
  }

  clear(): void {
    this.#positions.length = 0
    this.#oldest = 0
  }
}

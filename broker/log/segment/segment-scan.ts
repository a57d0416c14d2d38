// Reads a segment's batches in order, in large pieces, for recovery, producer replay, and look-ups
// by offset or time. Stops at the first invalid batch and reports why. Changes nothing.

import {
  baseOffset,
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchMagic,
  computedCrc,
  lastOffset,
  lastOffsetDelta,
  storedCrc,
} from '@samsa/proto/record/batch'
import { scanChunkBytes } from '../limits.ts'
import type { LogFile } from './open-files.ts'

export interface ScanOptions {
  readonly file: Pick<LogFile, 'use'>
  /** Start position; a batch must begin there. */
  readonly from: number
  /** End of the segment. */
  readonly to: number
  /** Lowest valid offset of the first batch; offsets must increase from there. */
  readonly nextOffset: number
  readonly checkCrc: boolean
  /** Bytes per read, unless a batch is larger; `scanChunkBytes` by default. */
  readonly chunkBytes?: number
  /** The view is reused afterwards. Return false to end the scan before this batch. */
  readonly onBatch: (buffer: Buffer, at: number, position: number, size: number) => boolean | void
}

export interface ScanResult {
  /** Position after the last valid batch. */
  readonly position: number
  /** Offset after the last valid batch. */
  readonly nextOffset: number
  /** Why the scan ended before `to`; null if it reached it, or if `onBatch` ended the scan. */
  readonly damage: ScanDamage | null
}

export interface ScanDamage {
  readonly reason: string
  /** The file ends within a batch, as after an interrupted write. */
  readonly isIncomplete: boolean
}

export async function scanBatches(options: ScanOptions): Promise<ScanResult> {
  const scan = new Scan(options)
  if (scan.nextReadBytes <= 0) return scan.result()
  return options.file.use(async (file) => {
    while (scan.nextReadBytes > 0) {
      const buffer = scan.buffer()
      const count = await file.read(buffer, 0, scan.nextReadBytes, scan.position)
      if (!scan.take(buffer.subarray(0, count))) break
    }
    return scan.result()
  })
}

const noBytes = Buffer.alloc(0)

class Scan {
  readonly #options: ScanOptions
  position: number
  #nextOffset: number
  #buffer = noBytes
  #damage: ScanDamage | null = null
  #chunkBytes: number

  constructor(options: ScanOptions) {
    this.#options = options
    this.position = options.from
    this.#nextOffset = options.nextOffset
    this.#chunkBytes = this.#usualBytes
  }

  get #usualBytes(): number {
    return this.#options.chunkBytes ?? scanChunkBytes
  }

  get nextReadBytes(): number {
    return Math.min(this.#chunkBytes, this.#options.to - this.position)
  }

  buffer(): Buffer {
    if (this.#buffer.length < this.nextReadBytes)
      this.#buffer = Buffer.allocUnsafe(this.nextReadBytes)
    return this.#buffer
  }

  result(): ScanResult {
    return { position: this.position, nextOffset: this.#nextOffset, damage: this.#damage }
  }

  /** Passes the complete batches of a piece to `onBatch`; false when the scan has ended. */
  take(piece: Buffer): boolean {
    const isLast =
      this.position + piece.length >= this.#options.to || piece.length < this.nextReadBytes
    let at = 0
    while (at < piece.length) {
      const size = this.#validSize(piece, at, isLast)
      if (size <= 0) break
      if (this.#options.onBatch(piece, at, this.position + at, size) === false) {
        this.position += at
        return false
      }
      this.#nextOffset = lastOffset(piece, at) + 1
      at += size
    }
    this.position += at
    if (this.#damage !== null || isLast) return false
    // If a batch is larger than the piece, the next read covers all of it.
    this.#chunkBytes = Math.max(this.#usualBytes, at === 0 ? this.#claimedSize(piece) : 0)
    return true
  }

  #claimedSize(piece: Buffer): number {
    return piece.readInt32BE(batchField.batchLength) + batchLengthOverheadBytes
  }

  /** The size of the batch at `at`; 0 if the piece ends within it, -1 if it is invalid. */
  #validSize(piece: Buffer, at: number, isLast: boolean): number {
    const rest = piece.length - at
    if (rest < batchHeaderBytes)
      return isLast ? this.#fail('the file ends within a batch header', true) : 0
    const length = piece.readInt32BE(at + batchField.batchLength)
    const size = length + batchLengthOverheadBytes
    if (size < batchHeaderBytes) return this.#fail(`a batch has length ${length}`)
    if (piece.readInt8(at + batchField.magic) !== batchMagic)
      return this.#fail('a batch has no magic 2')
    if (this.position + at + size > this.#options.to) {
      return this.#fail('the file ends within a batch', true)
    }
    const first = baseOffset(piece, at)
    if (first < this.#nextOffset || lastOffsetDelta(piece, at) < 0) {
      return this.#fail(`a batch at offset ${first} follows offset ${this.#nextOffset - 1}`)
    }
    if (size > rest) return isLast ? this.#fail('the file ends within a batch', true) : 0
    if (this.#options.checkCrc && storedCrc(piece, at) !== computedCrc(piece, at)) {
      return this.#fail(`the batch at offset ${first} does not have its checksum`)
    }
    return size
  }

  #fail(reason: string, isIncomplete = false): -1 {
    this.#damage = { reason, isIncomplete }
    return -1
  }
}

// Distinguishes an incomplete end of a log from damage. A crash may leave the unflushed end
// incomplete, or with missing pages: truncating there loses no flushed records. But valid batches
// after wrong bytes that did reach the device mean that those bytes changed later: truncating would
// lose acknowledged records.

import {
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchMagic,
  computedCrc,
  storedCrc,
} from '@samsa/proto/record/batch'
import { scanChunkBytes } from '../limits.ts'
import type { LogFile } from '../segment/open-files.ts'

export interface DamageSearch {
  readonly file: LogFile
  /** Position of the first invalid byte. */
  readonly from: number
  readonly to: number
}

export interface Damage {
  /** Position of the first valid batch after the damage; -1 if there is none. */
  readonly validBatchAt: number
  /** Whether a page in between never reached the device. */
  readonly hasMissingPage: boolean
}

/** Examines everything from the damage to the segment's end. */
export async function examineDamage(search: DamageSearch): Promise<Damage> {
  const validBatchAt = await findValidBatch(search)
  const gapEnd = validBatchAt < 0 ? search.to : validBatchAt
  const hasMissingPage = await search.file.use((file) => file.hasMissingPage(search.from, gapEnd))
  return { validBatchAt, hasMissingPage }
}

/**
 * Tries every byte, because the sizes in damaged headers cannot be trusted. Offsets are not
 * checked: the checksum does not cover them, so they may be what is damaged.
 */
async function findValidBatch(search: DamageSearch): Promise<number> {
  for (let start = search.from; start < search.to; start += scanChunkBytes) {
    const end = Math.min(start + scanChunkBytes, search.to)
    const size = Math.min(end + batchHeaderBytes, search.to) - start
    const piece = await readPiece(search.file, start, size)
    for (let at = 0; at < end - start; at++) {
      if (piece[at + batchField.magic] !== batchMagic) continue
      if (await isValidBatch(search, piece, at, start + at)) return start + at
    }
  }
  return -1
}

async function readPiece(file: LogFile, position: number, size: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(size)
  const count = await file.use((open) => open.read(buffer, 0, size, position))
  return buffer.subarray(0, count)
}

async function isValidBatch(
  search: DamageSearch,
  piece: Buffer,
  at: number,
  position: number,
): Promise<boolean> {
  if (at + batchHeaderBytes > piece.length) return false
  const size = piece.readInt32BE(at + batchField.batchLength) + batchLengthOverheadBytes
  if (size < batchHeaderBytes || position + size > search.to) return false
  const whole = await readPiece(search.file, position, size)
  return whole.length === size && storedCrc(whole, 0) === computedCrc(whole, 0)
}

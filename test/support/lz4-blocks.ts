// Batches with a single LZ4 block and various block endings, each with whether all of Java's
// decompressors accept it. test/conformance/java/lz4-blocks.test.ts verifies that.

import { batchField, batchHeaderBytes, updateCrc } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { compressionIds } from '@samsa/proto/record/compression/codecs'

export interface BlockEnd {
  readonly content: 'small' | 'as large as a block may be'
  /** Bytes of the last match. */
  readonly match: number
  /** Literals after the last match; null if the block ends with the match. */
  readonly literals: number | null
  readonly isTaken: boolean
}

const small = { content: 'small' } as const
const full = { content: 'as large as a block may be' } as const

export const blockEnds: readonly BlockEnd[] = [
  { ...small, match: 4, literals: null, isTaken: false },
  { ...small, match: 4, literals: 0, isTaken: false },
  { ...small, match: 4, literals: 4, isTaken: false },
  { ...small, match: 4, literals: 5, isTaken: true },
  // This match length needs an extra byte.
  { ...small, match: 20, literals: 3, isTaken: false },
  { ...small, match: 20, literals: 4, isTaken: true },
  { ...full, match: 4, literals: 7, isTaken: false },
  { ...full, match: 4, literals: 8, isTaken: true },
  { ...full, match: 20, literals: 4, isTaken: false },
  { ...full, match: 20, literals: 5, isTaken: true },
]

/** Independent blocks of 64 KiB, without checksums. */
const frameHeader = Buffer.from('04224d18604082', 'hex')
const blockBytesMax = 65_536
const literalsBefore = 14

/** Bytes of a large batch's single record besides its value: sizes and other fields. */
const otherBytes = 11

function plainBatch({ content }: BlockEnd): Buffer {
  const valueBytes = content === 'small' ? 100 : blockBytesMax - otherBytes
  return encodeBatch([{ key: null, value: Buffer.alloc(valueBytes) }])
}

/** The records end in zeros, so they can be split into matches and literals anywhere. */
export function recordsOf(end: BlockEnd): Buffer {
  return plainBatch(end).subarray(batchHeaderBytes)
}

export function blockOf(end: BlockEnd): Buffer {
  const content = recordsOf(end)
  const { match, literals } = end
  const rest = content.length - 2 * literalsBefore - match - (literals ?? 0)
  const zeros = Buffer.alloc(literalsBefore)
  const parts = [sequence(content.subarray(0, literalsBefore), rest), sequence(zeros, match)]
  if (literals !== null) parts.push(Buffer.from([literals << 4]), Buffer.alloc(literals))
  return Buffer.concat(parts)
}

/** An LZ4 sequence: fewer than 15 literals, then a match that repeats the previous byte. */
function sequence(literals: Buffer, match: number): Buffer {
  const more = match - 19
  const matchEnd = more < 0 ? [] : [...Buffer.alloc(Math.floor(more / 255), 255), more % 255]
  const token = (literals.length << 4) | Math.min(match - 4, 15)
  return Buffer.concat([Buffer.from([token]), literals, Buffer.from([1, 0, ...matchEnd])])
}

export function batchOf(end: BlockEnd): Buffer {
  const block = blockOf(end)
  const size = Buffer.alloc(4)
  size.writeUInt32LE(block.length)
  const header = plainBatch(end).subarray(0, batchHeaderBytes)
  const batch = Buffer.concat([header, frameHeader, size, block, Buffer.alloc(4)])
  batch.writeInt16BE(compressionIds.lz4, batchField.attributes)
  batch.writeInt32BE(batch.length - batchField.leaderEpoch, batchField.batchLength)
  updateCrc(batch, 0)
  return batch
}

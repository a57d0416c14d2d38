// Compression of record batches by the codec id in their attributes. Each codec lives in its own
// file and its native module is loaded when first used, because most brokers see one codec or none.
// Input is untrusted: decompress neither returns nor tries to allocate more than its limit.

import { DecompressedSizeError, DecompressionLimitError, RecordError } from '../record-error.ts'
import type { Codec } from './codec.ts'
import { gzip } from './gzip.ts'
import { lz4 } from './lz4.ts'
import { snappy } from './snappy.ts'
import { zstd } from './zstd.ts'

/** Kafka's names, as `compression.type` has them. */
export type CompressionType = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

export const compressionIds = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const

const codecs: readonly (Codec | undefined)[] = [undefined, gzip, snappy, lz4, zstd]
const types: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

/** The name of a codec id; undefined for one that Kafka does not define. */
export function compressionType(id: number): CompressionType | undefined {
  return types[id]
}

/**
 * Throws only RecordError: for damaged bytes, an unknown codec, or more than `outputBytesMax` of
 * output.
 */
export function decompress(id: number, bytes: Buffer, outputBytesMax: number): Buffer {
  if (id === compressionIds.none) return bytes
  const codec = codecs[id]
  if (codec === undefined) {
    throw new RecordError('UNSUPPORTED_COMPRESSION_TYPE', `there is no compression with id ${id}`)
  }
  try {
    return codec.decompress(bytes, outputBytesMax)
  } catch (error) {
    const text = `cannot decompress as ${types[id]}: ${reason(error)}`
    if (isLimit(error)) throw new DecompressionLimitError(text, error)
    throw new RecordError('CORRUPT_MESSAGE', text, { cause: error })
  }
}

/** Throws RecordError for input that `decompress` accepts but consumers may be unable to read. */
export function checkForReaders(id: number, bytes: Buffer): void {
  try {
    codecs[id]?.checkForReaders?.(bytes)
  } catch (error) {
    const text = `not all clients can decompress this as ${types[id]}: ${reason(error)}`
    throw new RecordError('CORRUPT_MESSAGE', text, { cause: error })
  }
}

/** `level` is the codec's own (gzip 1-9, zstd negative to 22); snappy and lz4 have none here. */
export function compress(type: CompressionType, bytes: Buffer, level?: number): Buffer {
  const codec = codecs[compressionIds[type]]
  return codec === undefined ? bytes : codec.compress(bytes, level)
}

/** Whether the output limit was exceeded; node:zlib reports that by an error code. */
function isLimit(error: unknown): boolean {
  if (error instanceof DecompressedSizeError) return true
  return error instanceof Error && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE'
}

function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

// Recompresses a batch with another codec.

import {
  attributes,
  batchAttribute,
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  updateCrc,
} from './batch.ts'
import { type CompressionType, compress, compressionIds } from './compression/codecs.ts'

export interface CompressionOptions {
  readonly compression: CompressionType
  /** The codec's compression level; undefined for its default. */
  readonly level: number | undefined
}

/** Returns the batch with its decompressed records compressed again, and otherwise unchanged. */
export function recompressed(
  batch: Buffer,
  decompressed: Buffer,
  packing: CompressionOptions,
): Buffer {
  const { compression, level } = packing
  const content = compress(compression, decompressed, level)
  const built = Buffer.concat([batch.subarray(0, batchHeaderBytes), content])
  const others = attributes(batch, 0) & ~batchAttribute.compressionMask
  built.writeInt16BE(others | compressionIds[compression], batchField.attributes)
  built.writeInt32BE(built.length - batchLengthOverheadBytes, batchField.batchLength)
  updateCrc(built, 0)
  return built
}

// The compression in which a topic stores batches (compression.type). Pure.

import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import type { CompressionOptions } from '@samsa/proto/record/repack'
import type { LogConfig } from '../log-config.ts'

/** Null if the topic stores a batch with this compression as it is. */
export function compressionFor(
  provided: CompressionType | undefined,
  config: LogConfig,
): CompressionOptions | null {
  if (config.compressionType === 'producer') return null
  const compression = config.compressionType === 'uncompressed' ? 'none' : config.compressionType
  return compression === provided ? null : { compression, level: levelOf(compression, config) }
}

function levelOf(compression: CompressionType, config: LogConfig): number | undefined {
  if (compression === 'gzip') return config.compressionGzipLevel
  if (compression === 'lz4') return config.compressionLz4Level
  return compression === 'zstd' ? config.compressionZstdLevel : undefined
}

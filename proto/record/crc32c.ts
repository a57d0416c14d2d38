// CRC-32C (Castagnoli) of record batches. Uses the CPU instruction if proto/native was built and
// supports it, otherwise a package that only this file imports. bench/crc32c.bench.ts measures
// the one in use.

import { lazyModule } from './compression/lazy-module.ts'
import { native } from './native.ts'

const crcPackage = lazyModule('@node-rs/crc32')

/**
 * The checksum of the bytes of `buffer` from `start` to `end`. To cover several buffers, pass the
 * previous result as `before`.
 */
export function crc32c(buffer: Buffer, start = 0, end = buffer.length, before = 0): number {
  return (native.crc32c ?? packaged)(buffer, start, end, before)
}

function packaged(buffer: Buffer, start: number, end: number, before: number): number {
  const { crc32c: whole } = crcPackage()
  const isWhole = start === 0 && end === buffer.length
  const bytes = isWhole ? buffer : buffer.subarray(start, end)
  // The package requires a second argument to be a number, and is slower when given one.
  return before === 0 ? whole(bytes) : whole(bytes, before)
}

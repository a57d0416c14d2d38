// CRC-32C (Castagnoli) of record batches. Uses the CPU instruction if proto/native was built and
// supports it, otherwise a package that only this file imports. docs/PERFORMANCE.md has the cost
// of both.

import { createRequire } from 'node:module'
import type * as Packaged from '@node-rs/crc32'
import { native } from './native.ts'

const checksum = native.crc32c ?? packaged()

/**
 * The checksum of the bytes of `buffer` from `start` to `end`. To cover several buffers, pass the
 * previous result as `before`.
 */
export function crc32c(buffer: Buffer, start = 0, end = buffer.length, before = 0): number {
  return checksum(buffer, start, end, before)
}

function packaged(): NonNullable<typeof native.crc32c> {
  const { crc32c: whole } = createRequire(import.meta.url)('@node-rs/crc32') as typeof Packaged
  return (buffer, start, end, before) => {
    const isWhole = start === 0 && end === buffer.length
    const bytes = isWhole ? buffer : buffer.subarray(start, end)
    // The package requires a second argument to be a number, and is slower when given one.
    return before === 0 ? whole(bytes) : whole(bytes, before)
  }
}

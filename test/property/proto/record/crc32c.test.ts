// CRC-32C: our C version, the package's and the one in use, compared with the bitwise definition.

import { crc32c as packaged } from '@node-rs/crc32'
import { crc32c } from '@samsa/proto/record/crc32c'
import { native } from '@samsa/proto/record/native'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

type Checksum = NonNullable<typeof native.crc32c>

const known: [string, Checksum][] = [
  ['the one in use', crc32c],
  ['the package', (buffer, start, end, before) => packaged(buffer.subarray(start, end), before)],
]
// Without a compiler there is no native version to test.
if (native.crc32c !== undefined) known.push(['ours', native.crc32c])

/** Bitwise reference implementation. */
function slowly(bytes: Buffer, before: number): number {
  let crc = ~before
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0)
  }
  return ~crc >>> 0
}

const content = Buffer.from(Array.from({ length: 60_000 }, (_, at) => (at * at * 31 + at) >>> 3))
// Sizes around the block lengths processed at once: 8 bytes, 3 x 256, 3 x 8192.
const size = fc.oneof(
  fc.integer({ min: 0, max: 40 }),
  fc.integer({ min: 700, max: 1700 }),
  fc.integer({ min: 24_500, max: 50_000 }),
)

describe.each(known)('a checksum by %s', (_, checksum) => {
  it('matches the test vectors of RFC 3720', () => {
    expect(checksum(Buffer.from('123456789'), 0, 9, 0)).toBe(0xe3069283)
    expect(checksum(Buffer.alloc(32), 0, 32, 0)).toBe(0x8a9136aa)
  })

  it('matches the bitwise reference for any range and initial CRC', async () => {
    const start = fc.integer({ min: 0, max: 9000 })
    const before = fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 0xffffffff }))
    await fc.assert(
      fc.property(start, size, before, (from, length, crc) => {
        const bytes = content.subarray(from, from + length)
        expect(checksum(content, from, from + length, crc)).toBe(slowly(bytes, crc))
      }),
      { numRuns: 200 },
    )
  })

  it('clamps the range to the buffer', () => {
    const bytes = Buffer.from('123456789')
    expect(checksum(bytes, 0, 100, 0)).toBe(0xe3069283)
    expect(checksum(bytes, 10, 100, 5)).toBe(5)
    expect(checksum(bytes, 7, 3, 0)).toBe(0)
  })
})

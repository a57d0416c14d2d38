// The bytes after the last complete frame of a log.

import { crc32 } from 'node:zlib'
import {
  encodeHeader,
  encodeMark,
  headerBytes,
  wasDurable,
} from '@samsa/raft/driver/storage/frames'
import { expect, it, vi } from 'vitest'

vi.mock('node:zlib', async (original) => {
  const zlib = await original<{ crc32: typeof crc32 }>()
  return { ...zlib, crc32: vi.fn(zlib.crc32) }
})

const header = encodeHeader({ sequence: 1, base: { index: 0, term: 0 }, resets: false })
const mark = (durableBytes: number) =>
  Buffer.concat(encodeMark({ index: 1, term: 1 }, 0, durableBytes))

it('a bad tail counts as durable if a later frame says so, and as torn otherwise', () => {
  const torn = Buffer.alloc(100, 'x')
  expect(wasDurable(Buffer.concat([header, torn, mark(60)]), headerBytes)).toBe(true)
  expect(wasDurable(Buffer.concat([header, torn, mark(30)]), headerBytes)).toBe(false)
  expect(wasDurable(Buffer.concat([header, torn]), headerBytes)).toBe(false)
})

it('a tail with 100,000 frame starts counts as damage, without checksumming them all', () => {
  const beginning = Buffer.alloc(12)
  beginning.write('SRF1')
  beginning.writeUInt32BE(500_000, 4)
  const file = Buffer.concat([header, ...Array.from({ length: 100_000 }, () => beginning)])
  vi.mocked(crc32).mockClear()
  expect(wasDurable(file, headerBytes)).toBe(true)
  const { calls } = vi.mocked(crc32).mock
  const checkedBytes = calls.reduce((sum, [bytes]) => sum + Buffer.byteLength(bytes), 0)
  expect(checkedBytes).toBeGreaterThan(0)
  // Checking every candidate frame would mean checksumming 35 GB.
  expect(checkedBytes).toBeLessThan(20 * file.length)
})

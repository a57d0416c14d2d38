// The bytes after the last complete frame of a log.

import {
  encodeHeader,
  encodeMark,
  headerBytes,
  wasDurable,
} from '@samsa/raft/driver/storage/frames'
import { expect, it } from 'vitest'

const header = encodeHeader({ sequence: 1, base: { index: 0, term: 0 }, resets: false })
const mark = (durableBytes: number) =>
  Buffer.concat(encodeMark({ index: 1, term: 1 }, 0, durableBytes))

it('was durable where a later frame says so, and torn otherwise', () => {
  const torn = Buffer.alloc(100, 'x')
  expect(wasDurable(Buffer.concat([header, torn, mark(60)]), headerBytes)).toBe(true)
  expect(wasDurable(Buffer.concat([header, torn, mark(30)]), headerBytes)).toBe(false)
  expect(wasDurable(Buffer.concat([header, torn]), headerBytes)).toBe(false)
})

it('is damage where it begins a hundred thousand frames, which are not all looked at', () => {
  const beginning = Buffer.alloc(12)
  beginning.write('SRF1')
  beginning.writeUInt32BE(500_000, 4)
  const file = Buffer.concat([header, ...Array.from({ length: 100_000 }, () => beginning)])
  const startMs = process.cpuUsage().user / 1_000
  expect(wasDurable(file, headerBytes)).toBe(true)
  // Checking every candidate frame would mean checksumming 35 GB.
  expect(process.cpuUsage().user / 1_000 - startMs).toBeLessThan(2_000)
})

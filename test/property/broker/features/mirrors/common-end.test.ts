// Where a failing back cuts: it keeps no record that the source lacks, and little is copied.

import { type ComparedLog, divergenceOf } from '@samsa/broker/features/mirrors/common-end'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { keylessBatch } from '../../../../support/batches.ts'

const sizes = fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 60 })
const sum = (counts: readonly number[]) => counts.reduce((all, count) => all + count, 0)

/** The source has the common batches as a mirror stores them. */
function logOf(common: number[], own: number[], side: 'ours' | 'theirs', start: number) {
  let end = 0
  const batches = [...common, ...own].map((count, index) => {
    const values = Array.from({ length: count }, () => (index < common.length ? 'both' : side))
    const producerId = side === 'theirs' && index < common.length ? 2 ** 52 + 7 : 7
    const producer = { producerId, producerEpoch: 0, baseSequence: end }
    const bytes = keylessBatch(values, { timestampMs: 1, baseOffset: end, ...producer })
    end += count
    return { bytes, end }
  })
  const log = {
    reads: 0,
    start: Math.min(start, end),
    end,
    async read(offset: number) {
      log.reads++
      expect(offset >= log.start && offset < end).toBe(true)
      return Buffer.from(batches.find((one) => one.end > offset)?.bytes ?? [])
    },
  }
  return log satisfies ComparedLog
}

it('cuts where the logs part, or copies all if that cannot be seen', async () => {
  const start = fc.oneof(fc.constant(0), fc.nat(300))
  const given = fc.record({
    common: sizes,
    a: sizes,
    b: sizes,
    starts: fc.tuple(start, start),
    isCompacted: fc.boolean(),
  })
  await fc.assert(
    fc.property(given, async ({ common, a, b, starts, isCompacted }) => {
      const [ours, theirs] = [
        logOf(common, a, 'ours', starts[0]),
        logOf(common, b, 'theirs', starts[1]),
      ]
      const isSeen = Math.max(ours.start, theirs.start) < sum(common)
      const anew = Math.min(ours.start, theirs.start)
      expect(await divergenceOf(ours, theirs, { isCompacted })).toEqual({
        commonEnd: isSeen ? sum(common) : anew,
        cutOffset: isSeen && !(isCompacted && a.length > 0) ? sum(common) : anew,
      })
      expect(theirs.reads).toBeLessThan(25)
    }),
  )
})

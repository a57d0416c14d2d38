// A backlog with gaps against the plain list of a session's offsets.

import {
  append,
  type Backlog,
  readEnd,
  recordCount,
  skipGaps,
  trimmed,
} from '@samsa/broker/features/mqtt/session/backlog'
import { gapRecordsMin, gapsMax } from '@samsa/broker/features/mqtt/session/limits'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

/** The spans that a session reads, until its backlog is empty. */
function* reads(backlog: Backlog) {
  for (let [range] = backlog; range?.kind === 'range'; [range] = backlog) {
    skipGaps(range)
    const span = { from: range.from, to: Math.min(range.to, readEnd(backlog, range)) }
    if (span.to <= span.from) expect.fail('a read is empty')
    range.from = span.to
    if (range.from >= range.to) backlog.shift()
    yield span
  }
}

function appendAll(backlog: Backlog, from: number, distances: readonly number[]): number[] {
  let next = from
  return distances.map((distance) => {
    next += distance + 1
    append(backlog, 'a', next - 1, 1)
    return next - 1
  })
}

const distances = fc.array(fc.nat(3 * gapRecordsMin), { minLength: 70, maxLength: 150 })

it('reads each offset of the session and no long run of others, also after a truncation', async () => {
  await fc.assert(
    fc.property(distances, fc.nat(100 * gapRecordsMin), distances, (before, lost, after) => {
      const whole: Backlog = []
      const first = appendAll(whole, 0, before)
      const end = Math.max(0, (first.at(-1) ?? 0) - lost)
      const backlog = trimmed(whole, { source: 'a', from: 0, to: end })
      const own = [...first.filter((one) => one < end), ...appendAll(backlog, end, after)]
      const count = recordCount(backlog)
      const spans = [...reads(backlog)]
      expect(spans.flatMap(({ from, to }) => own.filter((one) => from <= one && one < to))).toEqual(
        own,
      )
      expect(spans.reduce((sum, { from, to }) => sum + to - from, 0)).toBe(count)
      expect(count).toBeLessThanOrEqual(own.length * gapRecordsMin)
    }),
    { numRuns: 30 },
  )
})

it('keeps the longest gaps when there are too many', () => {
  const backlog: Backlog = []
  const lengths = Array.from({ length: 2 * gapsMax }, (_, at) => (at % 20 ? gapRecordsMin : 1e6))
  const own = appendAll(backlog, 0, lengths)
  expect(JSON.stringify(backlog).length).toBeLessThan(14 * gapsMax)
  expect(recordCount(backlog)).toBeLessThan(own.length * gapRecordsMin)
  const spans = [...reads(backlog)]
  expect(own.every((one) => spans.some(({ from, to }) => from <= one && one < to))).toBe(true)
})

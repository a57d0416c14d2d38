// Where `lastNewOffset` says so, new records can be acquired without knowing their batches.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { shareSettings } from '../../../../support/share-partition.ts'

const request = fc.record({
  owner: fc.integer({ min: 1, max: 2 }),
  recordsMax: fc.integer({ min: 0, max: 60 }),
  batchSize: fc.oneof(fc.constant(60), fc.integer({ min: 1, max: 60 })),
  isRecordLimited: fc.constantFrom(false, false, true),
})
/** `type`: what the member answers to the acquired records; null keeps them locked. */
const step = fc.record({ request, type: fc.constantFrom(null, 1, 1, 2, 3) })
const sizes = fc.array(fc.integer({ min: 1, max: 25 }), { minLength: 1, maxLength: 5 })

function batchesOf(pattern: readonly number[]) {
  let next = 0
  return Array.from({ length: 2000 }, (_, index) => {
    const first = next
    next += pattern[index % pattern.length] ?? 1
    return { first, last: next - 1 }
  })
}

it('one range through the last new offset acquires the same as its batches', async () => {
  let ranges = 0
  const locksMax = fc.integer({ min: 20, max: 200 })
  const history = fc.array(step, { maxLength: 20, size: 'max' })
  const property = fc.property(sizes, locksMax, history, (pattern, recordLocksMax, steps) => {
    const settings = { ...shareSettings, recordLocksMax }
    const log = batchesOf(pattern)
    const [byBatches, byRanges] = [new Deliveries(0), new Deliveries(0)]
    for (const { request, type } of steps) {
      const from = byBatches.fetchOffset(settings)
      if (from === null) break
      const asked = { ...request, nowMs: 0 }
      const batches = log.filter(({ last }) => last >= from).slice(0, 100)
      const read = { from, end: (batches.at(-1)?.last ?? 0) + 1, batches }
      const through = byRanges.lastNewOffset(asked, settings)
      const last = batches.find((batch) => batch.last >= (through ?? 0))?.last ?? -1
      const range = { from, end: last + 1, batches: [{ first: from, last }] }
      if (through !== null) ranges++
      const acquired = byBatches.acquire(read, asked, settings).ranges
      const found = through === null ? read : range
      expect(byRanges.acquire(found, asked, settings).ranges).toEqual(acquired)
      for (const deliveries of type === null ? [] : [byBatches, byRanges]) {
        const responses = acquired.map((one) => ({ ...one, acknowledgeTypes: [type ?? 0] }))
        deliveries.acknowledge(asked.owner, responses, 0, settings)
        if (deliveries.beginWrite() !== null) deliveries.endWrite(true, 0, settings)
      }
      expect(byRanges.runs).toEqual(byBatches.runs)
    }
  })
  await fc.assert(property, { numRuns: 300 })
  expect(ranges).toBeGreaterThan(100)
})

// Collected acknowledgements give each offset the type that was added for it.

import { ShareAcknowledgements } from '@samsa/kafka-client/queues/share-acknowledgements'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const said = fc.array(fc.tuple(fc.nat({ max: 2 }), fc.nat({ max: 30 }), fc.nat({ max: 3 })))

describe('ShareAcknowledgements', () => {
  it('keeps the last type added for each offset, in ascending, non-adjacent batches', async () => {
    await fc.assert(
      fc.property(said, (all) => {
        const collected = new ShareAcknowledgements()
        const expected = new Map<string, number>()
        for (const [partition, offset, type] of all) {
          collected.add({ topicId: 't', partition }, offset, type)
          expected.set(`${partition}/${offset}`, type)
        }
        const found = new Map<string, number>()
        for (const { partition, batches } of collected.take()) {
          let end = -1
          for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
            expect(firstOffset).toBeGreaterThan(end)
            end = lastOffset + 1
            const count = lastOffset - firstOffset + 1
            expect([1, count]).toContain(types.length)
            for (let index = 0; index < count; index++) {
              const type = types[types.length === 1 ? 0 : index] ?? -1
              found.set(`${partition}/${firstOffset + index}`, type)
            }
          }
        }
        expect(found).toEqual(expected)
        expect(collected.isEmpty).toBe(true)
      }),
    )
  })
})

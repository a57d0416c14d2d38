// PartitionMap against a plain map.

import { PartitionMap } from '@samsa/broker/queues/share-partition/partition-map'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

const step = fc.record({
  isSet: fc.boolean(),
  topicId: fc.constantFrom('a', 'b', 'c'),
  index: fc.nat(3),
})

test('a partition map behaves like a map with joined keys', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const map = new PartitionMap<number>()
      const model = new Map<string, number>()
      for (const [value, { isSet, topicId, index }] of steps.entries()) {
        const key = `${topicId}:${index}`
        expect(map.get(topicId, index)).toBe(model.get(key))
        if (isSet) {
          map.set(topicId, index, value)
          model.set(key, value)
        } else {
          expect(map.delete(topicId, index)).toBe(model.delete(key))
        }
        expect(map.size).toBe(model.size)
        expect(new Set(map.values())).toEqual(new Set(model.values()))
      }
    }),
  )
})

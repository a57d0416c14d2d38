// Whatever is finished, and in any order, exactly the first unfinished record of each key is free.

import { free } from '@samsa/broker/queues/share-partition/give-up'
import { KeyOrder } from '@samsa/broker/queues/share-partition/key-order'
import { Window } from '@samsa/broker/queues/share-partition/window'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const step = fc.oneof(
  fc.record({ key: fc.constantFrom('a', 'b', 'c'), count: fc.integer({ min: 1, max: 5 }) }),
  fc.record({ finish: fc.array(fc.tuple(fc.nat(), fc.nat(3)), { minLength: 1, maxLength: 3 }) }),
)

it('blocks the records behind an unfinished one of their key, and no others', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const window = new Window(0)
      const order = new KeyOrder(window)
      const unfinished = new Map<number, string>()
      let end = 0
      for (const one of steps) {
        if ('key' in one) {
          const from = end
          const byOffset = new Map(Array.from({ length: one.count }, () => [end++, one.key]))
          for (const entry of byOffset) unfinished.set(...entry)
          window.extendTo(end - 1)
          order.admit({ from, end, batches: [], keys: { byOffset, end } }, 0)
        } else if (end > 0) {
          for (const [at, more] of one.finish) {
            const [first, last] = [at % end, Math.min((at % end) + more, end - 1)]
            window.update(first, last, (run) => free(run, { state: 'archived', reason: null }))
            for (let offset = first; offset <= last; offset++) unfinished.delete(offset)
          }
          order.onWriteBegun()
          order.onStored()
        }
        const keys = [...unfinished.values()]
        expect([...unfinished.keys()].map((offset) => window.at(offset)?.state)).toEqual(
          keys.map((key, at) => (keys.indexOf(key) === at ? 'available' : 'blocked')),
        )
        expect(order.size).toBeLessThanOrEqual(unfinished.size)
      }
    }),
  )
})

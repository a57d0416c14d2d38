// Confirms as a client reads them, for outcomes in any order.

import { Confirms } from '@samsa/broker/features/rabbitmq/amqp/confirms'
import type { MethodInput } from '@samsa/proto/amqp/methods'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { turns } from '../../../../../support/turns.ts'

describe('confirms', () => {
  it('gathers those of one iteration in one frame', async () => {
    const sent: MethodInput[] = []
    const confirms = new Confirms((method) => sent.push(method))
    for (let count = 0; count < 100; count++) confirms.expect()(true)
    await turns(1)
    expect(sent).toEqual([{ name: 'basic.ack', deliveryTag: 100, multiple: true }])
  })

  it('tells each outcome once, and none before it is known', async () => {
    const step = fc.record({ rank: fc.nat(), isStored: fc.boolean(), isFlushed: fc.boolean() })
    await fc.assert(
      fc.property(fc.array(step, { minLength: 12 }), (steps) => {
        const [known, told] = [new Map<number, boolean>(), new Map<number, boolean>()]
        const confirms = new Confirms((method) => {
          const { deliveryTag = 0, multiple } = method as MethodInput & { name: 'basic.ack' }
          expect(told.has(deliveryTag)).toBe(false)
          for (let tag = multiple ? 1 : deliveryTag; tag <= deliveryTag; tag++) {
            if (!told.has(tag)) told.set(tag, method.name === 'basic.ack')
          }
        })
        const all = steps.map((each, index) => ({
          ...each,
          tag: index + 1,
          end: confirms.expect(),
        }))
        for (const { tag, end, isStored, isFlushed } of all.sort((a, b) => a.rank - b.rank)) {
          known.set(tag, isStored)
          end(isStored)
          if (!isFlushed && known.size < all.length) continue
          confirms.flush()
          expect(told).toEqual(known)
        }
      }),
    )
  })
})

// All brokers and releases choose the same destination, and few keys move when bindings change.

import { HashIndex } from '@samsa/broker/features/rabbitmq/routing/hash-index'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const keys = Array.from({ length: 2_000 }, (_, number) => `user-${number}`)

function winners(bindings: readonly (readonly [string, number])[]) {
  const index = new HashIndex()
  for (const [destination, weight] of bindings) {
    index.add(String(weight), { destination, destinationKind: 'queue' })
  }
  return keys.map((key) => index.match(key)[0]?.destination)
}

it('shares keys by weight in any order, and moves only those of a binding that goes', async () => {
  const binding = fc.tuple(fc.string(), fc.integer({ min: 1, max: 10 }))
  const bindings = fc.uniqueArray(binding, {
    minLength: 2,
    maxLength: 6,
    selector: ([name]) => name,
  })
  const property = fc.property(bindings, (all) => {
    const [before, after] = [winners(all), winners(all.slice(1))]
    expect(winners(all.toReversed())).toEqual(before)
    expect(before.filter((name, at) => name !== after[at] && name !== all[0]?.[0])).toEqual([])
    const total = all.reduce((sum, [, weight]) => sum + weight, 0)
    for (const [name, weight] of all) {
      const share = before.filter((one) => one === name).length / keys.length
      expect(Math.abs(share - weight / total)).toBeLessThan(0.07)
    }
  })
  await fc.assert(property, { numRuns: 30 })
})

it('chooses as every release does', () => {
  const chosen = winners([
    ['a', 1],
    ['b', 1],
    ['c', 2],
  ])
  expect(chosen.slice(0, 24).join('')).toBe('cbcccccacccaacbccbacaacc')
})

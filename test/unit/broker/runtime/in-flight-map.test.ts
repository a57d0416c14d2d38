// The map and the set for messages in flight, against a plain Map.

import { InFlightMap, InFlightSet } from '@samsa/broker/runtime/in-flight-map'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

it('is a map and a set in the order of arrival, also across its copies', async () => {
  const steps = fc.array(fc.tuple(fc.boolean(), fc.nat(40)), { minLength: 1500, maxLength: 2000 })
  const property = fc.property(steps, (all) => {
    const [map, set, model] = [new InFlightMap(), new InFlightSet(), new Map()]
    for (const [index, [isSet, key]] of all.entries()) {
      if (isSet) {
        for (const each of [map, model]) each.set(key, index)
        set.add(key)
      } else {
        const had = model.delete(key)
        expect([map.get(key) !== undefined, map.delete(key), set.delete(key)]).toEqual([
          had,
          had,
          had,
        ])
      }
    }
    expect([...map.entries()]).toEqual([...model])
    expect([...set]).toEqual([...model.keys()])
    expect([map.size, set.size]).toEqual([model.size, model.size])
  })
  await fc.assert(property, { numRuns: 10 })
})

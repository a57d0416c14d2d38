// The notes that record which dead letters were redriven round-trip.

import { rangesIn, rangesText } from '@samsa/proto/record/dead-letter'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

it('round-trips any set of offsets as ranges', async () => {
  const offsets = fc.uniqueArray(fc.integer({ min: 0, max: 60 }), { maxLength: 40 })
  await fc.assert(
    fc.property(offsets, (given) => {
      const sorted = given.toSorted((a, b) => a - b)
      const read = rangesIn(rangesText(sorted)).flatMap(([first, last]) => {
        return Array.from({ length: last - first + 1 }, (_, index) => first + index)
      })
      expect(read).toEqual(sorted)
    }),
  )
})

it('skips malformed ranges', () => {
  expect(rangesIn('4-7,x,,9,-3,1e9,12')).toEqual([
    [4, 7],
    [9, 9],
    [12, 12],
  ])
})

// Running totals of the sizes of values: gaps, failed writes, and long queues.

import { exactSizesMax, ValueSizes } from '@samsa/broker/queues/backlog/value-sizes'
import { expect, it } from 'vitest'

it('counts gaps as empty, and replaces the records of a failed write', () => {
  const sizes = new ValueSizes()
  sizes.add(1, [1, 2], () => 0)
  sizes.add(5, [4, 100, 100], () => 0)
  sizes.add(6, [8], () => 0)
  const each = Array.from({ length: 8 }, (_, offset) => sizes.within(offset, offset + 1))
  expect(each).toEqual([0, 1, 2, 0, 0, 4, 8, 0])
})

it.each([
  ['exact for a short queue', exactSizesMax / 2, 0],
  ['close for a long queue', exactSizesMax * 5, 100],
])('stays %s', (_, length, errorMax) => {
  const sizes = new ValueSizes()
  const batch = Array.from({ length: 100 }, (__, index) => (index % 2) * 100)
  let worst = 0
  for (let offset = 0; offset < exactSizesMax * 10; offset += 100) {
    const head = Math.max(0, offset - length)
    sizes.add(offset, batch, () => head)
    worst = Math.max(
      worst,
      Math.abs(sizes.within(head + 1, offset + 100) - (offset + 100 - head) * 50),
    )
  }
  expect(worst).toBeLessThanOrEqual(errorMax)
})

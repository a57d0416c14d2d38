// The index and its search, which skips names, against a scan of all names.

import { NameIndex } from '@samsa/broker/features/mqtt/retained/name-index'
import { matches } from '@samsa/proto/mqtt/names'
import { overlaps } from '@samsa/proto/mqtt/rules'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

// Around '/' in the order of characters.
const levels = ['', 'a', 'a.', 'a0', '$']
const pathOf = (...parts: string[]) =>
  fc
    .array(fc.constantFrom(...parts), { minLength: 1, maxLength: 4 })
    .map((path) => path.join('/').replace(/#.*/, '#') || 'a')
const [names, filters] = [pathOf(...levels), pathOf(...levels, '+', '+', '+', '#')]
const below = (parents: string[]) =>
  parents.flatMap((one) => levels.map((last) => `${one}/${last}`))
const all = [...levels.slice(1), ...below([...levels, ...below([...levels, ...below(levels)])])]

it('finds the matches after a name, in order', async () => {
  await fc.assert(
    fc.property(
      fc.array(names),
      filters,
      fc.option(names, { nil: '', freq: 2 }),
      (gone, filter, after) => {
        const index = new NameIndex()
        for (const name of all) index.set(name, { name })
        for (const name of gone) index.set(name, null)
        const isMatch = (name: string) => matches(filter, name)
        const found = Array.from(index.candidates(filter, after), ({ name }) => name)
        const left = all.filter((name) => name > after && !gone.includes(name))
        expect(found.filter(isMatch)).toEqual(left.filter(isMatch).sort())
      },
    ),
  )
})

it("looks at few names for one device's filter, and can be emptied", () => {
  const index = new NameIndex()
  const fleet = Array.from({ length: 2000 }, (_, id) => `site${id % 2}/${id}/config`)
  for (const name of fleet) index.set(name, { name })
  expect([...index.candidates('+/777/config', '')].length).toBeLessThan(10)
  expect(fleet.map((name) => index.set(name, null)?.name)).toEqual(fleet)
  expect([...index.candidates('#', '')]).toEqual([])
})

it('filters overlap if a name matches both', async () => {
  await fc.assert(
    fc.property(filters, filters, (one, other) => {
      const isShared = ['', ...all].some((name) => matches(one, name) && matches(other, name))
      expect(overlaps(one, other)).toBe(isShared)
    }),
  )
})

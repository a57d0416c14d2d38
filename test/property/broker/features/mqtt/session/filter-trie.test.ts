// The trie finds the same filters as matching each of them does.

import { matches } from '@samsa/proto/mqtt/names'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { FilterTrie } from '../../../../../../broker/features/mqtt/session/filter-trie.ts'

const path = (...levels: string[]) =>
  fc.array(fc.constantFrom(...levels), { minLength: 1, maxLength: 3 }).map((all) => all.join('/'))
const filters = fc.uniqueArray(path('a', '', '$s', '+', '#').filter((one) => !/#.|^$/.test(one)))

it('matches like single filters, also after deletions', async () => {
  const property = fc.property(filters, filters, path('a', '', '$s'), (added, deleted, name) => {
    const trie = new FilterTrie<string, { filter: string }>()
    for (const filter of added) trie.set(filter, filter, { filter })
    for (const filter of deleted) trie.delete(filter, filter)
    const expected = added.filter((filter) => !deleted.includes(filter) && matches(filter, name))
    expect(
      trie
        .match(name)
        .flatMap((found) => found.values().map(({ filter }) => filter))
        .sort(),
    ).toEqual(expected.sort())
  })
  await fc.assert(property, { numRuns: 500 })
})

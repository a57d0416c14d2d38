// Topic names with wildcards.

import { matchesPattern, matchingNames } from '@samsa/kafka-client/topics/topic-names'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

describe('a topic pattern', () => {
  it('matches like the equivalent regular expression', async () => {
    const letters = fc.string({ unit: fc.constantFrom('a', 'b', '.'), maxLength: 12 })
    const patterns = fc.string({ unit: fc.constantFrom('a', 'b', '.', '*', '?'), maxLength: 8 })
    await fc.assert(
      fc.property(letters, patterns, (name, pattern) => {
        const source = pattern.replaceAll('.', '\\.').replaceAll('?', '.').replaceAll('*', '.*')
        expect(matchesPattern(name, pattern)).toBe(new RegExp(`^${source}$`).test(name))
      }),
    )
  })

  it('expands to sorted, distinct topics, and to internal ones only if asked for', () => {
    const all = ['b-2', 'b-1', 'a', '__consumer_offsets']
    expect(matchingNames(['b-1', 'b-*', '*'], all)).toEqual(['b-1', 'b-2', 'a'])
    expect(matchingNames(['__*'], all)).toEqual(['__consumer_offsets'])
    expect(() => matchingNames(['c*'], all)).toThrow("no topic matches 'c*'")
    expect(matchingNames(['not-there'], all)).toEqual(['not-there'])
  })
})

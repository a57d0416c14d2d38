// The trie matches as the patterns do one by one, with work that is linear in their size.

import { TopicTrie } from '@samsa/broker/features/rabbitmq/routing/topic-trie'
import { fits, topicWildcards, wordsOf } from '@samsa/broker/queues/filter/wildcards'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const text = fc
  .array(fc.constantFrom('a', 'b', '', '*', '#'), { maxLength: 5 })
  .map((words) => words.join('.'))

describe('the patterns of a topic exchange', () => {
  it('match as those of filters do, each once, also after others were deleted', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(text, { maxLength: 20 }),
        fc.nat(5),
        text,
        (patterns, cut, key) => {
          const trie = new TopicTrie<string>()
          for (const pattern of patterns) trie.add(pattern, pattern)
          for (const pattern of patterns.slice(0, cut)) trie.delete(pattern, pattern)
          const found: string[] = []
          trie.match(key, found)
          const expected = patterns
            .slice(cut)
            .filter((one) => fits(topicWildcards(one), wordsOf(key)))
          expect(found.sort()).toEqual(expected.sort())
        },
      ),
      { numRuns: 1_000 },
    )
  })

  it('take one step for each word, however many ways there are to match', () => {
    const trie = new TopicTrie<number>()
    trie.add(`${'#.a.'.repeat(63)}b`, 1)
    expect(trie.match(`${'a.'.repeat(127)}c`, [])).toBeLessThan(140)
  })
})

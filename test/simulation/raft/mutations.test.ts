// The simulator detects each injected safety bug within 2,000 seeds; most need only a few.

import { describe, expect, it } from 'vitest'
import { mutations, type NumberedMutation } from './mutations.ts'
import { runSeed } from './run-seed.ts'

const seedsMax = 2_000

describe('the list of injected bugs', () => {
  it('has a label for each of the invariants 1 to 11', () => {
    const labels = new Set(Object.values(mutations).map(({ breaks }) => breaks))
    expect([...labels].toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11])
  })
})

describe('the simulator detects an injected bug by the expected check:', () => {
  it.each(Object.entries<NumberedMutation>(mutations))('%s', (_, mutation) => {
    const check = mutation.reportedAs ?? mutation.breaks
    const report = typeof check === 'number' ? `invariant ${check}:` : `broken invariant: ${check}`
    for (let seed = 1; seed <= seedsMax; seed++) {
      const outcome = runSeed({ seed, mutation })
      if (outcome.type === 'held') continue
      if (outcome.error.message.includes(report)) return
      // With some seeds another check fails first; any other error is a bug in the simulator.
      expect(outcome.error.message).toMatch(/invariant/)
    }
    expect.unreachable(`none of ${seedsMax} seeds reported "${report}"`)
  })
})

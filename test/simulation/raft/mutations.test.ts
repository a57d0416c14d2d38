// The simulator detects each injected safety bug within 2,000 seeds; most need only a few.

import { describe, expect, it } from 'vitest'
import { mutations } from './mutations.ts'
import { runSeed } from './run-seed.ts'

const seedsMax = 2_000

describe('the simulator detects an injected bug:', () => {
  it('at least one is listed for each of the invariants 1 to 11', () => {
    const broken = new Set(Object.values(mutations).map(({ breaks }) => breaks))
    expect([...broken].toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11])
  })

  it.each(Object.entries(mutations))('%s', (_, mutation) => {
    for (let seed = 1; seed <= seedsMax; seed++) {
      const outcome = runSeed({ seed, mutation })
      if (outcome.type === 'held') continue
      expect(outcome.error.message).toMatch(/invariant/)
      return
    }
    expect.unreachable(`${seedsMax} seeds did not show it`)
  })
})

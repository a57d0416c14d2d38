// The simulator detects each injected replication bug within 2,000 seeds; most need only a few.

import { describe, expect, it } from 'vitest'
import { type Mutation, mutations } from './mutations.ts'
import { runSeed } from './run-seed.ts'

const seedsMax = 2_000
/** Most take a second, but the machine may be busy. */
const timeoutMs = 120_000

describe('the simulator detects an injected bug:', () => {
  it.each(Object.entries(mutations))(
    '%s',
    async (_, mutation: Mutation) => {
      const { firstSeed = 1 } = mutation
      for (let seed = firstSeed; seed < firstSeed + seedsMax; seed++) {
        const outcome = await runSeed({ seed, mutation })
        if (outcome.type === 'held') continue
        expect(outcome.error.message).toMatch(/invariant/)
        return
      }
      expect.unreachable(`${seedsMax} seeds did not show it`)
    },
    timeoutMs,
  )
})

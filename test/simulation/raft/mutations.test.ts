// The simulator detects each injected safety bug within 2,000 seeds; most need only a few.

import { describe, expect, it } from 'vitest'
import { mutations, type NumberedMutation } from './mutations.ts'
import { runSeed } from './run-seed.ts'

const seedsMax = 2_000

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

it('finds a lease by the clock only if clocks go wrong', () => {
  const mutation = mutations['a leader serves reads on a lease by its own clock']
  for (let seed = 1; seed <= 10; seed++) {
    const outcome = runSeed({ seed, mutation, faults: { clockJumpEveryMs: 0 } })
    if (outcome.type === 'broken') throw outcome.error
  }
})

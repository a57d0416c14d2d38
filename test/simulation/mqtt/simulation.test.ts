// MQTT's sessions keep their promises under faults. Runs fixed and fresh seeds, and verifies that
// planted bugs are detected.

import { afterEach, describe, expect, it, vi } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { mistakes } from './mistakes.ts'
import { runSeed } from './run-seed.ts'

afterEach(() => void vi.restoreAllMocks())

describe("MQTT's sessions", { timeout: 300_000 }, () => {
  it.each([1, freshSeed])('keep their promises with 6 seeds from %i', async (first) => {
    for (let seed = first; seed < first + 6; seed++) {
      const outcome = await runSeed({ seed })
      if (outcome.type === 'broken') throw outcome.error
      expect(outcome.report.deliveries).toBeGreaterThan(50)
    }
  })

  it.each(Object.entries(mistakes))('fail the checks if a node %s', async (_, plant) => {
    plant()
    for (let seed = 1; seed < 40; seed++) {
      const outcome = await runSeed({ seed })
      if (outcome.type === 'broken') return expect(outcome.error.message).toMatch(/invariant \d/)
    }
    expect.unreachable('40 seeds did not show it')
  })
})

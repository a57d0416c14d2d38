// Under faults, held records arrive once, in order and never early. Runs fixed and fresh seeds, and
// verifies that injected bugs are detected.

import { describe, expect, it } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { mistakes } from './mistakes.ts'
import { HeldSimulation } from './simulation.ts'

const timeoutMs = 120_000
const seeds = 10

describe('held records', () => {
  it.each([1, 1_000, freshSeed])(
    'arrive exactly once and never early with 10 seeds from %i',
    async (first) => {
      let [carried, deleted] = [0, 0]
      for (let seed = first; seed < first + seeds; seed++) {
        const report = await new HeldSimulation(seed).run().catch((error: unknown) => {
          throw new Error(`seed ${seed}: ${String(error)}`, { cause: error })
        })
        expect(report.delivered).toBeGreaterThan(30)
        expect(report.elections).toBeGreaterThan(3)
        carried += report.carried
        deleted += report.deleted
      }
      expect(Math.min(carried, deleted)).toBeGreaterThan(100)
    },
    timeoutMs,
  )

  it.each(mistakes)(
    'fail the checks if a leader %s',
    async (mistake) => {
      for (let seed = 1; seed < 100; seed++) {
        const outcome = await new HeldSimulation(seed, mistake).run().catch((error: Error) => error)
        if (!(outcome instanceof Error)) continue
        expect(outcome.name).toBe('Violation')
        return
      }
      expect.unreachable('100 seeds did not show it')
    },
    timeoutMs,
  )
})

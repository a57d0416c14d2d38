// Under faults, a log with a bucket equals a plain one. Runs fixed and fresh seeds, and verifies
// that planted bugs are found.

import { afterEach, describe, expect, it, vi } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { mistakes } from './mistakes.ts'
import { runSeed } from './run-seed.ts'
import { type Report, TieredSimulation } from './simulation.ts'

const timeoutMs = 300_000

async function reportOf(seed: number): Promise<Report> {
  const outcome = await runSeed({ seed })
  if (outcome.type === 'broken') throw outcome.error
  return outcome.report
}

afterEach(() => {
  vi.restoreAllMocks()
})

describe('a log with a bucket', { timeout: timeoutMs }, () => {
  it.each([1, freshSeed])('equals a plain log with 10 seeds from %i', async (first) => {
    const reports: Report[] = []
    for (let seed = first; seed < first + 10; seed++) reports.push(await reportOf(seed))
    for (const field of ['remoteReads', 'lookUps', 'losses', 'restores'] as const) {
      expect(
        reports.reduce((sum, report) => sum + report[field], 0),
        field,
      ).toBeGreaterThan(10)
    }
    expect(await reportOf(first), 'a seed can be replayed').toEqual(reports[0])
  })

  it.each(mistakes)('fails the checks if %s', async (_, first, plant) => {
    plant()
    for (let seed = first; seed < first + 30; seed++) {
      const outcome = await new TieredSimulation(seed).run().catch((error: Error) => error)
      if (!(outcome instanceof Error)) continue
      expect(outcome.name).toBe('Violation')
      return
    }
    expect.unreachable('30 seeds did not show it')
  })
})

// Under faults and stale leaders, a table gets each record once. Runs fixed and fresh seeds, and
// verifies that planted bugs are found.

import { IcebergTable } from '@samsa/broker/features/tables/writer/table'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { runSeed } from './run-seed.ts'
import { type Report, TableSimulation } from './simulation.ts'
import { Controller, Log } from './world.ts'

const commit = Reflect.get(IcebergTable.prototype, 'commit')

/** With the first seed that shows each. */
const mistakes: [string, number, () => unknown][] = [
  [
    'the controller swaps from any version',
    1,
    () => vi.spyOn(Controller.prototype, 'isCurrent').mockReturnValue(true),
  ],
  [
    'a leader ignores that its log has lost records',
    1,
    () => vi.spyOn(Log.prototype, 'endOfEpoch').mockReturnValue(Number.POSITIVE_INFINITY),
  ],
  [
    'a commit adds files that the sweep has barred',
    1,
    () => vi.spyOn(IcebergTable.prototype, 'isTooLateFor').mockReturnValue(false),
  ],
  [
    'a commit is repeated after a conflict without a new decision',
    1,
    () =>
      vi.spyOn(IcebergTable.prototype, 'commit').mockImplementation(function (
        this: IcebergTable,
        decide,
      ) {
        let first: ReturnType<typeof decide> | undefined
        return commit.call(this, (manifests) => (first ??= decide(manifests)))
      }),
  ],
]

async function reportOf(seed: number): Promise<Report> {
  const outcome = await runSeed({ seed })
  if (outcome.type === 'broken') throw outcome.error
  return outcome.report
}

afterEach(() => {
  vi.restoreAllMocks()
})

describe('a table', { timeout: 300_000 }, () => {
  it.each([1, freshSeed])('gets each record once with 3 seeds from %i', async (first) => {
    const reports: Report[] = []
    for (let seed = first; seed < first + 3; seed++) reports.push(await reportOf(seed))
    for (const field of ['rows', 'errors', 'faults', 'elections', 'merges', 'deleted'] as const) {
      expect(Math.max(...reports.map((report) => report[field])), field).toBeGreaterThan(0)
    }
  })

  it.each(mistakes)('fails the checks if %s', async (_, first, plant) => {
    plant()
    for (let seed = first; seed < first + 30; seed++) {
      const outcome = await new TableSimulation(seed).run().catch((error: Error) => error)
      if (outcome instanceof Error && outcome.name === 'Violation') return
    }
    expect.unreachable('30 seeds did not show it')
  })
})

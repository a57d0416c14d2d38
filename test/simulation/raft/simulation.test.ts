// Quorums keep their invariants under faults and converge afterwards. Runs fixed and fresh seeds;
// for thousands more, use `npm run sim -- --seeds 5000`.

import { describe, expect, it } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { runSeed } from './run-seed.ts'

const fixedSeeds = Array.from({ length: 20 }, (_, index) => index + 1)
const freshSeeds = Array.from({ length: 5 }, (_, index) => freshSeed + index)

describe('a simulated quorum', () => {
  it.each([...fixedSeeds, ...freshSeeds])('keeps every invariant with seed %i', (seed) => {
    const outcome = runSeed({ seed })
    if (outcome.type === 'broken') throw outcome.error
    expect(outcome.report.committed).toBeGreaterThan(0)
  })

  it('produces the same trace for the same seed', () => {
    const lines: [string[], string[]] = [[], []]
    for (const run of lines) runSeed({ seed: 4, log: (line) => run.push(line) })
    expect(lines[0].length).toBeGreaterThan(100)
    expect(lines[1]).toEqual(lines[0])
  })

  it('covers elections, reads, snapshot installs, membership changes and disk repairs', () => {
    const total = { elections: 0, reads: 0, snapshotsInstalled: 0, quorumChanges: 0, repairs: 0 }
    for (const seed of fixedSeeds) {
      const outcome = runSeed({ seed })
      if (outcome.type === 'broken') throw outcome.error
      for (const name of Object.keys(total) as (keyof typeof total)[]) {
        total[name] += outcome.report[name]
      }
    }
    for (const [name, count] of Object.entries(total)) expect(count, name).toBeGreaterThan(3)
  })
})

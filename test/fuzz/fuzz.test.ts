// Runs each fuzz target for a few seconds from a fixed seed; `npm run fuzz` runs them for any
// duration from other seeds. A failure is printed with the command that replays it.

import { describe, expect, it } from 'vitest'
import { describeFinding, describePeaks, runTarget } from './engine/run-target.ts'
import { targets } from './targets.ts'

const seed = 20_261_122
const timeMaxMs = 20_000
const testTimeoutMs = 90_000

describe('hostile input is answered or refused:', () => {
  it.each(targets.map((target) => [target.name, target] as const))(
    '%s',
    async (name, target) => {
      const runsMax = target.shortRuns
      const report = await runTarget(target, { seed, runsMax, timeMaxMs, findingsMax: 1 })
      console.log(`${name}: ${describePeaks(report)}`)
      expect(report.findings.map(describeFinding).join('\n')).toBe('')
      expect(report.runs).toBeGreaterThan(0)
    },
    testTimeoutMs,
  )
})

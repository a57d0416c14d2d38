// A share partition keeps its guarantees under random faults, and injected bugs are detected. For
// thousands of seeds, use `npm run sim -- --what share --seeds 5000`.

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { events, type Mistake, mistakes, simulate } from './simulation.ts'

function guarantees(mistake: Mistake | null) {
  return fc.property(events, (happening) => void simulate(happening, mistake))
}

it('never loses a record, gives it to two members at once, or redelivers it once accepted', () => {
  fc.assert(guarantees(null), { numRuns: 200 })
})

it.each(Object.keys(mistakes) as Mistake[])('detects a leader that %s', (mistake) => {
  const run = fc.check(guarantees(mistake), { numRuns: 1_000, seed: 1, endOnFailure: true })
  expect(String(run.errorInstance)).toContain(mistakes[mistake])
})

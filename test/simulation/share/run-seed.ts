// Runs one seed and, on failure, reports how to reproduce it.

import * as fc from 'fast-check'
import { broken, type Outcome } from '../shared/outcome.ts'
import { simulateOrdered } from './ordered.ts'
import { events, type Report, simulate } from './simulation.ts'

export async function runSeed(setup: {
  readonly seed: number
  readonly log?: (line: string) => void
}): Promise<Outcome<Report>> {
  const { seed, log } = setup
  const [happening = []] = await fc.sample(fc.noBias(events), { seed, numRuns: 1 })
  for (const { kind, owner, size } of happening) log?.(`${kind}: member ${owner}, size ${size}`)
  try {
    simulateOrdered(happening)
    return { type: 'held', report: simulate(happening) }
  } catch (cause) {
    return broken(seed, `npm run sim -- --what share --seed ${seed} --seeds 1 --trace`, cause)
  }
}

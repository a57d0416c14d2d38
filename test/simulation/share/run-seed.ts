// Runs one seed and, on failure, reports how to reproduce it.

import * as fc from 'fast-check'
import { broken, type Outcome } from '../shared/outcome.ts'
import { simulateOrdered } from './ordered.ts'
import { events, type Report, simulate } from './simulation.ts'

export function runSeed(setup: {
  readonly seed: number
  readonly log?: (line: string) => void
}): Outcome<Report> {
  const { seed, log } = setup
  const [happening = []] = fc.sample(events, { seed, numRuns: 1, unbiased: true })
  for (const { kind, owner, size } of happening) log?.(`${kind}: member ${owner}, size ${size}`)
  try {
    simulateOrdered(happening)
    return { type: 'held', report: simulate(happening) }
  } catch (cause) {
    return broken(seed, `npm run sim -- --what share --seed ${seed} --seeds 1 --trace`, cause)
  }
}

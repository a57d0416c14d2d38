// Runs one seed and, on failure, reports how to reproduce it.

import { broken, type Outcome } from '../shared/outcome.ts'
import { type Report, TableSimulation } from './simulation.ts'

export async function runSeed({
  seed,
  log,
}: {
  readonly seed: number
  readonly log?: (line: string) => void
}): Promise<Outcome<Report>> {
  try {
    return { type: 'held', report: await new TableSimulation(seed, log).run() }
  } catch (cause) {
    return broken(seed, `npm run sim -- --what tables --seed ${seed} --seeds 1`, cause)
  }
}

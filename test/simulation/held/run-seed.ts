// Runs one seed and, on failure, reports how to reproduce it.

import { broken, type Outcome } from '../shared/outcome.ts'
import { HeldSimulation, type Report } from './simulation.ts'

export async function runSeed({ seed }: { readonly seed: number }): Promise<Outcome<Report>> {
  try {
    return { type: 'held', report: await new HeldSimulation(seed).run() }
  } catch (cause) {
    return broken(seed, `npm run sim -- --what held --seed ${seed} --seeds 1`, cause)
  }
}

// Runs one seed and, on failure, reports how to reproduce it.

import { broken, type Outcome } from '../shared/outcome.ts'
import { MqttSimulation, type Report } from './simulation.ts'

export async function runSeed({ seed }: { readonly seed: number }): Promise<Outcome<Report>> {
  try {
    return { type: 'held', report: await new MqttSimulation(seed).run() }
  } catch (cause) {
    return broken(seed, `npm run sim -- --what mqtt --seed ${seed} --seeds 1`, cause)
  }
}

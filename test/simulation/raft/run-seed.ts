// Runs one seed and, on failure, reports how to reproduce it.

import { type Report, Simulation, type SimulationSetup } from './simulation.ts'

export type Outcome =
  | { readonly type: 'held'; readonly report: Report }
  | { readonly type: 'broken'; readonly error: Error; readonly replay: string }

export function runSeed(setup: SimulationSetup): Outcome {
  try {
    return { type: 'held', report: new Simulation(setup).run() }
  } catch (cause) {
    const replay = `npm run sim -- --seed ${setup.seed} --seeds 1 --trace`
    const error = new Error(`seed ${setup.seed}: ${String(cause)}\nreplay: ${replay}`, { cause })
    return { type: 'broken', error, replay }
  }
}

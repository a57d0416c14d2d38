// Runs one seed and, on failure, reports how to reproduce it.

import { broken, type Outcome } from '../shared/outcome.ts'
import { type Report, Simulation, type SimulationSetup } from './simulation.ts'

export function runSeed(setup: SimulationSetup): Outcome<Report> {
  try {
    return { type: 'held', report: new Simulation(setup).run() }
  } catch (cause) {
    const replay = `npm run sim -- --what raft --seed ${setup.seed} --seeds 1 --trace`
    return broken(setup.seed, replay, cause)
  }
}

// Runs one seed and, on failure, reports how to reproduce it.

import { broken, type Outcome } from '../shared/outcome.ts'
import { type Report, Simulation, type SimulationSetup } from './simulation.ts'

export async function runSeed(setup: SimulationSetup): Promise<Outcome<Report>> {
  // Handlers yield after running for a while. Freeze their clock so that a seed replays the same
  // way however busy the machine is.
  performance.now = () => 0
  try {
    return { type: 'held', report: await new Simulation(setup).run() }
  } catch (cause) {
    const replay = `npm run sim -- --what replica --seed ${setup.seed} --seeds 1 --trace`
    return broken(setup.seed, replay, cause)
  } finally {
    // Restores the prototype's method.
    Reflect.deleteProperty(performance, 'now')
  }
}

// Runs one seed and, on failure, reports how to reproduce it.

import { type Report, Simulation, type SimulationSetup } from './simulation.ts'

export type Outcome =
  | { readonly type: 'held'; readonly report: Report }
  | { readonly type: 'broken'; readonly error: Error; readonly replay: string }

export async function runSeed(setup: SimulationSetup): Promise<Outcome> {
  // Handlers yield after running for a while. Freeze their clock so that a seed replays the same
  // way however busy the machine is.
  performance.now = () => 0
  try {
    return { type: 'held', report: await new Simulation(setup).run() }
  } catch (cause) {
    const replay = `npm run sim -- --what replica --seed ${setup.seed} --seeds 1 --trace`
    const error = new Error(`seed ${setup.seed}: ${String(cause)}\nreplay: ${replay}`, { cause })
    return { type: 'broken', error, replay }
  } finally {
    // Restores the prototype's method.
    Reflect.deleteProperty(performance, 'now')
  }
}

// Measures a row with a steady load: the CPU time of the nodes, and the latency from producer to
// consumer.

import type { BenchOptions } from './options.ts'
import { warmPageCache } from './page-cache.ts'
import { compilerSeconds, machineTicks } from './process-stats.ts'
import type { Run } from './results.ts'
import { steadyRecordBytes as recordBytes, type SteadyRowName, steadyRows } from './rows.ts'
import { cpuFigures, type RunningSystem, startCpuMeter } from './running-system.ts'
import type { SteadyLoad } from './steady-load.ts'
import { createTopic } from './topics.ts'

const measuredSeconds = 8
/** For clients to connect, and for the partitions to get their first records. */
const leadInSeconds = { oneProducer: 2, many: 5 }
/** For the JIT compilers; those of three nodes share the cores and the load. */
const warmUpSeconds = { oneNode: 25, cluster: 40 }
/** More than a run writes. */
const pageCacheBytesMax = 512e6

export interface SteadyContext {
  options: BenchOptions
  load: SteadyLoad
  /** The systems that have had a steady load; this adds to them. */
  warm: Set<RunningSystem>
}

export async function* measureSteady(
  name: SteadyRowName,
  running: readonly RunningSystem[],
  { options, load, warm }: SteadyContext,
): AsyncGenerator<Run, void> {
  const { partitions, recordsPerSecond, producers } = steadyRows[name]
  const shape = { topic: name, recordsPerSecond, recordBytes, producers }
  const scaled = (seconds: number) => Math.ceil(seconds * options.scale)
  for (const system of running) {
    const replicas = system.servers.length
    await createTopic(system.port, name, { partitions, replicas })
    if (warm.has(system)) continue
    const seconds = scaled(replicas === 1 ? warmUpSeconds.oneNode : warmUpSeconds.cluster)
    await load.run({ ...shape, ...system.access, leadInSeconds: 0, seconds }, () => () => null)
    warm.add(system)
  }
  const times = {
    leadInSeconds: producers === 1 ? leadInSeconds.oneProducer : leadInSeconds.many,
    seconds: scaled(measuredSeconds),
  }
  for (let round = 1; round <= options.rounds; round++) {
    for (const system of running) {
      await warmPageCache(options.dataDir, Math.min(options.pageCacheBytes, pageCacheBytesMax))
      const run = { ...shape, ...system.access, ...times }
      const { records, latencyMs, used } = await load.run(run, () => startMeter(system))
      const { cpu, compiling, cpuBusyPercent } = used
      const figures = {
        ...cpuFigures(cpu, { records, recordBytes }, 'record'),
        ...(system.name === 'kafka'
          ? { cpuCompilerPercent: (100 * compiling) / (cpu.userSeconds + cpu.systemSeconds) }
          : {}),
        cpuBusyPercent,
        ...latencyMs,
      }
      yield { system: system.name, round, workload: name, figures }
    }
  }
}

function startMeter(system: RunningSystem) {
  const compilers = () => system.servers.reduce((sum, { pid }) => sum + compilerSeconds(pid), 0)
  const before = { compiling: compilers(), ...machineTicks() }
  const readCpu = startCpuMeter(system)
  return () => {
    const cpu = readCpu()
    const { busy, all } = machineTicks()
    return {
      cpu,
      // The JVM ends compiler threads that have nothing to do.
      compiling: Math.max(0, compilers() - before.compiling),
      cpuBusyPercent: (100 * (busy - before.busy)) / (all - before.all),
    }
  }
}

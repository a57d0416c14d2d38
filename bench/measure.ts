// Measures the workloads ("rows", see rows.ts) on all systems, which run side by side while only
// one has load: warm-ups first, then alternating runs, so that changes on the machine affect all.
// Rows with the same setup share their nodes.

import { setTimeout as delay } from 'node:timers/promises'
import { besideBystander } from './bystander.ts'
import { killGap } from './kill-gap.ts'
import { measureSteady, type SteadyContext } from './measure-steady.ts'
import type { BenchOptions } from './options.ts'
import { cacheTopic, warmPageCache } from './page-cache.ts'
import type { Load } from './perf-tools.ts'
import { memory } from './process-stats.ts'
import type { Figures, Run } from './results.ts'
import {
  type Group,
  groupsOf,
  isRunBy,
  isSteady,
  type LoadRowName,
  type Row,
  type RowName,
  rows,
} from './rows.ts'
import {
  cpuFigures,
  type RunningSystem,
  startCpuMeter,
  startSystem,
  stopSystem,
} from './running-system.ts'
import { SteadyLoad } from './steady-load.ts'
import { createTopic, deleteTopic } from './topics.ts'

/** An idle node has settled by then. */
const settleMs = 5_000
const idleMs = 10_000
/** Files of a deleted topic are gone by then. */
const deletionMs = 2_000

/** With less, Java spends half of its CPU time on JIT compilation. */
const warmUpScaleMin = 0.5
/** Keeps the warm-up short at scales that only try the bench out. */
const warmUpRunsMax = 5

export interface Failure {
  row: RowName
  error: unknown
}

/** A row that fails does not end the bench, which would lose the time of all others. */
export async function* measureAll(options: BenchOptions): AsyncGenerator<Run | Failure, void> {
  const load = new SteadyLoad()
  try {
    for (const group of groupsOf(options.rows)) {
      yield* measureGroup(group, { options, load, warm: new Set() })
    }
  } finally {
    load.close()
  }
}

async function* measureGroup(
  { setup, names }: Group,
  context: SteadyContext,
): AsyncGenerator<Run | Failure, void> {
  const { options } = context
  const running: RunningSystem[] = []
  try {
    for (const system of options.systems) {
      const isNeeded = names.some((name) => isRunBy(name, system))
      if (isNeeded) running.push(await startSystem(system, setup, options))
    }
    for (const row of names) {
      const able = running.filter(({ name }) => isRunBy(row, name))
      try {
        yield* measureRow(row, able, context)
      } catch (error) {
        yield { row, error }
      }
    }
    if (!setup.hasTls) yield* running.map(memoryAfterRows)
  } finally {
    for (const system of running) await stopSystem(system)
  }
}

async function* measureRow(
  name: RowName,
  running: readonly RunningSystem[],
  context: SteadyContext,
): AsyncGenerator<Run, void> {
  if (name === 'idle') yield* measureIdle(running, context.options)
  else if (name === 'cluster-kill') yield* measureKill(running)
  else {
    if (isSteady(name)) yield* measureSteady(name, running, context)
    else yield* measureFlatOut(name, running, context.options)
    for (const { port } of running) await deleteTopic(port, name)
    await delay(deletionMs)
  }
}

function memoryAfterRows({ name: system, servers, startMs }: RunningSystem): Run {
  const used = servers.filter(({ isRunning }) => isRunning()).map(({ pid }) => memory(pid))
  const figures = {
    startMs,
    residentAfterMb: Math.max(0, ...used.map(({ residentMb }) => residentMb)),
    residentPeakMb: Math.max(0, ...used.map(({ peakMb }) => peakMb)),
  }
  return { system, round: 1, workload: servers.length === 1 ? 'node' : 'cluster', figures }
}

async function* measureIdle(
  running: readonly RunningSystem[],
  { rounds }: BenchOptions,
): AsyncGenerator<Run, void> {
  await delay(settleMs)
  for (let round = 1; round <= rounds; round++) {
    const meters = running.map((system) => ({ ...system, readCpu: startCpuMeter(system) }))
    const fromMs = performance.now()
    await delay(idleMs)
    const seconds = (performance.now() - fromMs) / 1000
    for (const { name: system, servers, startMs, readCpu } of meters) {
      const { userSeconds, systemSeconds } = readCpu()
      const figures = {
        startMs,
        idleCpuMsPerSecond: ((userSeconds + systemSeconds) * 1000) / seconds,
        residentIdleMb: memory(servers[0].pid).residentMb,
      }
      yield { system, round, workload: 'idle', figures }
    }
  }
}

async function* measureKill(running: readonly RunningSystem[]): AsyncGenerator<Run, void> {
  for (const { name: system, servers, port } of running) {
    const figures = { killGapMs: await killGap(servers, port) }
    yield { system, round: 1, workload: 'cluster-kill', figures }
  }
}

async function* measureFlatOut(
  name: LoadRowName,
  running: readonly RunningSystem[],
  options: BenchOptions,
): AsyncGenerator<Run, void> {
  const row = rows[name]
  const { partitions, recordBytes, configs = {} } = row
  const { scale } = options
  const recordsOf = (share: number) => Math.ceil(row.records * share)
  const warmUpScale = Math.min(Math.max(scale, warmUpScaleMin), scale * warmUpRunsMax)
  const prepared = []
  for (const system of running) {
    const { port, dir, access } = system
    const replicas = system.servers.length
    const place = await createTopic(port, name, { partitions, replicas, configs })
    const bystander = await createTopic(port, `${name}-bystander`, { partitions: 1, replicas })
    const load = { ...access, topic: name, place, recordBytes, dir }
    await row.warmUp({ ...load, records: recordsOf(warmUpScale) })
    const warmUpRecords = recordsOf(scale * options.producerWarmUp)
    const measured = { ...load, records: recordsOf(scale), warmUpRecords }
    prepared.push({ system, bystander, load: measured })
  }
  for (let round = 1; round <= options.rounds; round++) {
    for (const { system, bystander, load } of prepared) {
      await warmPageCache(options.dataDir, options.pageCacheBytes)
      if (row.reads === true) cacheTopic(load.dir, name)
      const measured = await measureRun(row, load, system)
      const beside = options.hasBystander
        ? await besideBystander(bystander, () => row.measure(load))
        : {}
      yield { system: system.name, round, workload: name, figures: { ...measured, ...beside } }
    }
  }
  for (const { port } of running) await deleteTopic(port, `${name}-bystander`)
}

async function measureRun(row: Row, load: Load, system: RunningSystem): Promise<Figures> {
  const readCpu = startCpuMeter(system)
  const { recordsPerSecond, latencyMs, warmUpRecords = 0 } = await row.measure(load)
  return {
    ...(recordsPerSecond === undefined ? {} : { recordsPerSecond }),
    ...(latencyMs === undefined ? {} : { p50Ms: latencyMs.p50, p99Ms: latencyMs.p99 }),
    // The broker's time includes the producer's warm-up, so its records count, too.
    ...cpuFigures(readCpu(), { ...load, records: warmUpRecords + load.records }, row.per),
  }
}

// Measures the workloads ("rows", see rows.ts) on all systems, which run side by side while only
// one has load: warm-ups first, then alternating runs, so that changes on the machine affect all.

import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { besideBystander } from './bystander.ts'
import { firstAnswer } from './first-answer.ts'
import { killGap } from './kill-gap.ts'
import { type BenchOptions, isBaseline, type SystemName } from './options.ts'
import { cacheTopic, warmPageCache } from './page-cache.ts'
import type { Load } from './perf-tools.ts'
import { type CpuTime, cpuSince, cpuTime, memory, sumCpu } from './process-stats.ts'
import type { Server } from './processes.ts'
import type { Figures, Run } from './results.ts'
import {
  clusterNodes,
  isOnCluster,
  type LoadRowName,
  type Row,
  type RowName,
  rows,
} from './rows.ts'
import { systems } from './systems.ts'
import { createTopic, deleteTopic } from './topics.ts'

/** An idle node has settled by then. */
const settleMs = 5_000
const idleMs = 10_000
/** Files of a deleted topic are gone by then. */
const deletionMs = 2_000
/** Distance between the first ports of two systems. */
const portStep = 10

/** With less, Java spends half of its CPU time on JIT compilation. */
const warmUpScaleMin = 0.5

interface RunningSystem {
  name: SystemName
  port: number
  dir: string
  servers: readonly [Server, ...Server[]]
  startMs: number
}

/** Rows of one node, then those of clusters. */
export async function* measureAll(options: BenchOptions): AsyncGenerator<Run, void> {
  const ofCluster = options.rows.filter(isOnCluster)
  const ofNode = options.rows.filter((name) => !isOnCluster(name))
  if (ofNode.length > 0) yield* measureGroup(ofNode, 1, options)
  if (ofCluster.length > 0) yield* measureGroup(ofCluster, clusterNodes, options)
}

async function* measureGroup(
  names: readonly RowName[],
  nodes: number,
  options: BenchOptions,
): AsyncGenerator<Run, void> {
  const running: RunningSystem[] = []
  try {
    for (const [index, name] of options.systems.entries()) {
      running.push(await startSystem(name, options.port + index * portStep, nodes, options))
    }
    // Idle figures are taken before any load.
    if (names.includes('idle')) yield* measureIdle(running, options)
    for (const name of names) {
      if (name !== 'idle' && name !== 'cluster-kill') yield* measureRow(name, running, options)
    }
    // Last, because it kills a node and the other rows need all of them.
    if (names.includes('cluster-kill')) yield* measureKill(running)
    for (const { name: system, servers, startMs } of running) {
      const used = servers.filter(({ isRunning }) => isRunning()).map(({ pid }) => memory(pid))
      const figures = {
        startMs,
        residentAfterMb: Math.max(...used.map(({ residentMb }) => residentMb)),
        residentPeakMb: Math.max(...used.map(({ peakMb }) => peakMb)),
      }
      yield { system, round: 1, workload: nodes === 1 ? 'node' : 'cluster', figures }
    }
  } finally {
    for (const { servers, dir } of running) {
      // Cluster nodes are killed: a clean stop would wait for another node to take over.
      for (const server of servers) await (nodes === 1 ? server.stop() : server.kill())
      rmSync(dir, { recursive: true, force: true })
    }
  }
}

async function startSystem(
  name: SystemName,
  port: number,
  nodes: number,
  { dataDir, nodeFlags, baselineMain }: BenchOptions,
): Promise<RunningSystem> {
  const dir = join(dataDir, nodes === 1 ? name : `${name}-cluster`)
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const paths = { port, dir, nodeFlags, nodes, main: isBaseline(name) ? baselineMain : undefined }
  await systems[name].prepare(paths)
  const servers = systems[name].start(paths)
  await Promise.all(servers.map(({ assertRuns }, index) => firstAnswer(port + index, assertRuns)))
  return { name, port, dir, servers, startMs: performance.now() - servers[0].startedAtMs }
}

async function* measureIdle(
  running: readonly RunningSystem[],
  { rounds }: BenchOptions,
): AsyncGenerator<Run, void> {
  await delay(settleMs)
  for (let round = 1; round <= rounds; round++) {
    const before = running.map(({ servers }) => cpuOf(servers))
    const fromMs = performance.now()
    await delay(idleMs)
    const seconds = (performance.now() - fromMs) / 1000
    for (const [index, { name: system, servers, startMs }] of running.entries()) {
      const { userSeconds, systemSeconds } = usedSince(servers, before[index] ?? [])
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

async function* measureRow(
  name: LoadRowName,
  running: readonly RunningSystem[],
  options: BenchOptions,
): AsyncGenerator<Run, void> {
  const row = rows[name]
  const loads: Load[] = []
  const bystanders = []
  for (const { port, dir, servers } of running) {
    const replicas = servers.length
    const place = await createTopic(port, name, { partitions: row.partitions, replicas })
    bystanders.push(await createTopic(port, `${name}-bystander`, { partitions: 1, replicas }))
    const load = { port, topic: name, place, recordBytes: row.recordBytes, dir }
    const recordsOf = (scale: number) => Math.ceil(row.records * scale)
    await row.warmUp({ ...load, records: recordsOf(Math.max(options.scale, warmUpScaleMin)) })
    const warmUpRecords = recordsOf(options.scale * options.producerWarmUp)
    loads.push({ ...load, records: recordsOf(options.scale), warmUpRecords })
  }
  for (let round = 1; round <= options.rounds; round++) {
    for (const [index, { name: system, servers }] of running.entries()) {
      const [load, bystander] = [loads[index], bystanders[index]]
      if (load === undefined || bystander === undefined) continue
      await warmPageCache(options.dataDir, options.pageCacheBytes)
      if (row.reads === true) cacheTopic(load.dir, name)
      const measured = await measureRun(row, load, servers)
      const beside = options.hasBystander
        ? await besideBystander(bystander, () => row.measure(load))
        : {}
      yield { system, round, workload: name, figures: { ...measured, ...beside } }
    }
  }
  for (const { port } of running) {
    await deleteTopic(port, name)
    await deleteTopic(port, `${name}-bystander`)
  }
  await delay(deletionMs)
}

async function measureRun(row: Row, load: Load, servers: readonly Server[]): Promise<Figures> {
  const before = cpuOf(servers)
  const { recordsPerSecond, latencyMs, warmUpRecords = 0 } = await row.measure(load)
  const used = usedSince(servers, before)
  for (const { assertRuns } of servers) assertRuns()
  return {
    ...(recordsPerSecond === undefined ? {} : { recordsPerSecond }),
    ...(latencyMs === undefined ? {} : { p50Ms: latencyMs.p50, p99Ms: latencyMs.p99 }),
    // The broker's time includes the producer's warm-up, so its records count, too.
    ...cpuFigures(used, { ...load, records: warmUpRecords + load.records }, row.per),
  }
}

function cpuOf(servers: readonly Server[]): CpuTime[] {
  return servers.map(({ pid }) => cpuTime(pid))
}

/** Summed over all nodes. */
function usedSince(servers: readonly Server[], before: readonly CpuTime[]): CpuTime {
  return sumCpu(servers.map(({ pid }, index) => cpuSince(pid, before[index] ?? cpuTime(pid))))
}

function cpuFigures(cpu: CpuTime, { records, recordBytes }: Load, per: Row['per']): Figures {
  const { userSeconds, systemSeconds } = cpu
  if (per === 'record') {
    const microseconds = 1e6 / records
    return {
      cpuMicrosecondsPerRecord: (userSeconds + systemSeconds) * microseconds,
      cpuUserMicrosecondsPerRecord: userSeconds * microseconds,
      cpuSystemMicrosecondsPerRecord: systemSeconds * microseconds,
    }
  }
  const gigabytes = (records * recordBytes) / 1e9
  return {
    cpuSecondsPerGb: (userSeconds + systemSeconds) / gigabytes,
    cpuUserSecondsPerGb: userSeconds / gigabytes,
    cpuSystemSecondsPerGb: systemSeconds / gigabytes,
  }
}

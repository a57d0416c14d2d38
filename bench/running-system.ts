// A system under test while it runs: its start, its end, and the CPU time that its nodes use.

import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { firstResponse } from './first-response.ts'
import { type BenchOptions, isBaseline, type SystemName } from './options.ts'
import { type CpuTime, cpuSince, cpuTime, sumCpu } from './process-stats.ts'
import type { Server } from './processes.ts'
import type { Figures } from './results.ts'
import type { Row, Setup } from './rows.ts'
import { systems } from './systems.ts'
import { type ClientAccess, clientAccess } from './tls-setup.ts'

/** Distance between the first ports of two systems. */
const portStep = 10

export interface RunningSystem {
  name: SystemName
  /** The first node's plaintext port, by which the bench manages topics. */
  port: number
  /** How the load connects. */
  access: ClientAccess
  dir: string
  servers: readonly [Server, ...Server[]]
  startMs: number
}

export async function startSystem(
  name: SystemName,
  { nodes, hasTls }: Setup,
  options: BenchOptions,
): Promise<RunningSystem> {
  const port = options.port + options.systems.indexOf(name) * portStep
  const dir = join(options.dataDir, nodes === 1 ? name : `${name}-cluster`)
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const main = isBaseline(name) ? options.baselineMain : undefined
  const paths = { port, dir, nodeFlags: options.nodeFlags, nodes, hasTls, main }
  await systems[name].prepare(paths)
  const servers = systems[name].start(paths)
  await Promise.all(servers.map(({ assertRuns }, index) => firstResponse(port + index, assertRuns)))
  const startMs = performance.now() - servers[0].startedAtMs
  return { name, port, access: clientAccess(port, hasTls), dir, servers, startMs }
}

export async function stopSystem({ servers, dir }: RunningSystem): Promise<void> {
  // Cluster nodes are killed: a clean stop would wait for another node to take over.
  for (const server of servers) await (servers.length === 1 ? server.stop() : server.kill())
  rmSync(dir, { recursive: true, force: true })
}

/** Returns a function that gives the CPU time of all nodes since this call. */
export function startCpuMeter({ servers }: RunningSystem): () => CpuTime {
  const before = servers.map(({ pid }) => ({ pid, cpu: cpuTime(pid) }))
  return () => {
    for (const { assertRuns } of servers) assertRuns()
    return sumCpu(before.map(({ pid, cpu }) => cpuSince(pid, cpu)))
  }
}

export function cpuFigures(
  { userSeconds, systemSeconds }: CpuTime,
  { records, recordBytes }: { records: number; recordBytes: number },
  per: Row['per'],
): Figures {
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

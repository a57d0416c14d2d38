// The results of a bench run, their medians, and the results file.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { BenchOptions, SystemName } from './options.ts'
import { type Spread, spread } from './rounds.ts'
import type { RowName } from './rows.ts'

/** Figures by name; the names say the unit. A figure that a row does not have is absent. */
export interface Figures {
  recordsPerSecond?: number
  p50Ms?: number
  p99Ms?: number
  p999Ms?: number
  /** CPU time of the broker alone, per 10^9 bytes of records. */
  cpuSecondsPerGb?: number
  cpuUserSecondsPerGb?: number
  cpuSystemSecondsPerGb?: number
  /** CPU time of the broker alone, for rows in which bytes do not matter. */
  cpuMicrosecondsPerRecord?: number
  cpuUserMicrosecondsPerRecord?: number
  cpuSystemMicrosecondsPerRecord?: number
  /** The part of a JVM's CPU time that its JIT compilers took. */
  cpuCompilerPercent?: number
  /** How busy the machine's cores were, with the clients and the systems that had no load. */
  cpuBusyPercent?: number
  /** Latency of a separate producer that sends one small record every 2 ms during the load. */
  bystanderP999Ms?: number
  bystanderLongestMs?: number
  idleCpuMsPerSecond?: number
  startMs?: number
  residentIdleMb?: number
  residentAfterMb?: number
  residentPeakMb?: number
  /** A producer's longest silence on any partition after a kill -9 of the active controller. */
  killGapMs?: number
}

export interface Run {
  system: SystemName
  round: number
  /** `node` and `cluster`: the memory of the node, or of the largest of three, after all rows. */
  workload: RowName | 'node' | 'cluster'
  figures: Figures
}

export type FigureName = keyof Figures

export interface Results {
  machine: readonly string[]
  /** The command line as typed. */
  command: string
  options: BenchOptions
  runs: readonly Run[]
}

/** Over the rounds of one system; undefined if none has the figure. */
export function spreadOf(
  runs: readonly Run[],
  system: SystemName,
  figure: FigureName,
): Spread | undefined {
  const own = runs.filter((run) => run.system === system)
  const values = own.flatMap(({ figures }) => figures[figure] ?? [])
  return values.length === 0 ? undefined : spread(values)
}

const resultsDir = fileURLToPath(new URL('./results/', import.meta.url))

/** Returns the path of the results file for a new bench. */
export function resultsFile(): string {
  mkdirSync(resultsDir, { recursive: true })
  return `${resultsDir}${new Date().toISOString().replaceAll(':', '-')}.json`
}

export function saveResults(file: string, results: Results): void {
  writeFileSync(file, `${JSON.stringify(results, undefined, 2)}\n`)
}

export function readResults(file: string): Results {
  return JSON.parse(readFileSync(file, 'utf8')) as Results
}

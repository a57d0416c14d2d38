// The limits that the figures must meet, and which of them the runs miss. Pure.

import { type FigureName, type Run, spreadOf } from './results.ts'
import { idleLimits, isSteady, rows, steadyRows } from './rows.ts'

export interface Requirement {
  readonly bound: '<=' | '>='
  /** Whether the limits are for Samsa's figure divided by Kafka's, not for the figure itself. */
  readonly isRatio: boolean
  readonly required: number | undefined
  readonly goal: number | undefined
}

export function requirementOf(workload: Run['workload'], figure: FigureName): Requirement | null {
  if (workload === 'cluster-kill' || workload === 'node' || workload === 'cluster') return null
  if (workload === 'idle') {
    if (figure !== 'residentIdleMb' && figure !== 'idleCpuMsPerSecond') return null
    const name = figure === 'residentIdleMb' ? 'residentMb' : 'cpuMsPerSecond'
    const { required, goal } = idleLimits
    return { bound: '<=', isRatio: false, required: required[name], goal: goal[name] }
  }
  const { required, goal } = isSteady(workload) ? steadyRows[workload] : rows[workload]
  if (figure === 'p99Ms') {
    return { bound: '<=', isRatio: true, required: required?.p99, goal: goal?.p99 }
  }
  if (figure === 'recordsPerSecond') {
    return { bound: '>=', isRatio: true, required: required?.rate, goal: goal?.rate }
  }
  if (figure !== 'cpuSecondsPerGb' && figure !== 'cpuMicrosecondsPerRecord') return null
  return { bound: '<=', isRatio: true, required: required?.cost, goal: goal?.cost }
}

/** A line for each required limit that Samsa's median misses, or that lacks Kafka's figure. */
export function misses(runs: readonly Run[]): string[] {
  const lines: string[] = []
  for (const [workload, ofRow] of Map.groupBy(runs, (run) => run.workload)) {
    const { samsa = [] } = Object.groupBy(ofRow, (run) => run.system)
    const figures = new Set(samsa.flatMap((run) => Object.keys(run.figures) as FigureName[]))
    for (const figure of figures) {
      const limit = requirementOf(workload, figure)
      if (limit?.required === undefined) continue
      const { bound, isRatio, required } = limit
      const divisor = isRatio ? (spreadOf(ofRow, 'kafka', figure)?.median ?? Number.NaN) : 1
      const value = (spreadOf(ofRow, 'samsa', figure)?.median ?? Number.NaN) / divisor
      if (bound === '<=' ? value <= required : value >= required) continue
      const found = Number.isNaN(value) ? 'not measured beside Kafka' : value.toFixed(3)
      lines.push(`${workload}, ${figure}: ${found}; required ${bound} ${required}`)
    }
  }
  return lines
}

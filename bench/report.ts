// Prints the runs and the comparison.

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { cpus, release, totalmem } from 'node:os'
import type { SystemName } from './options.ts'
import { requirementOf } from './requirements.ts'
import { type FigureName, type Run, spreadOf } from './results.ts'
import { rowNames, titleOf } from './rows.ts'
import { systems } from './systems.ts'

interface ShownFigure {
  figure: FigureName
  title: string
  digits: number
}

const shownFigures: readonly ShownFigure[] = [
  { figure: 'cpuSecondsPerGb', title: 'CPU-s per GB', digits: 2 },
  { figure: 'cpuUserSecondsPerGb', title: '  user', digits: 2 },
  { figure: 'cpuSystemSecondsPerGb', title: '  system', digits: 2 },
  { figure: 'cpuMicrosecondsPerRecord', title: 'CPU us per record', digits: 1 },
  { figure: 'cpuUserMicrosecondsPerRecord', title: '  user', digits: 1 },
  { figure: 'cpuSystemMicrosecondsPerRecord', title: '  system', digits: 1 },
  { figure: 'cpuCompilerPercent', title: '  JIT compiler, %', digits: 0 },
  { figure: 'cpuBusyPercent', title: 'cores busy, %', digits: 0 },
  { figure: 'recordsPerSecond', title: 'records/s', digits: 0 },
  { figure: 'p50Ms', title: 'p50 ms', digits: 1 },
  { figure: 'p99Ms', title: 'p99 ms', digits: 1 },
  { figure: 'p999Ms', title: 'p99.9 ms', digits: 1 },
  { figure: 'bystanderP999Ms', title: 'bystander p99.9 ms', digits: 1 },
  { figure: 'bystanderLongestMs', title: 'bystander longest ms', digits: 0 },
  { figure: 'idleCpuMsPerSecond', title: 'CPU ms a second', digits: 1 },
  { figure: 'startMs', title: 'start to first answer, ms', digits: 0 },
  { figure: 'residentIdleMb', title: 'resident idle, MB', digits: 0 },
  { figure: 'residentAfterMb', title: 'resident after the runs, MB', digits: 0 },
  { figure: 'residentPeakMb', title: 'resident at most, MB', digits: 0 },
  { figure: 'killGapMs', title: 'kill -9: longest silence, ms', digits: 0 },
]

export function machineLines(): string[] {
  const manifest = readFileSync(new URL('../package.json', import.meta.url), 'utf8')
  const { version } = JSON.parse(manifest) as { version: string }
  const processors = cpus()
  const gibibytes = Math.round(totalmem() / 2 ** 30)
  const javaVersion = execFileSync('java', ['--version'], { encoding: 'utf8' }).split('\n')[0]
  // BBR paces packets with timers, which changes the system time of large responses.
  const tcp = readFileSync('/proc/sys/net/ipv4/tcp_congestion_control', 'utf8').trim()
  return [
    `Samsa:   ${version}`,
    `machine: ${processors.length} x ${processors[0]?.model}, ${gibibytes} GiB`,
    `kernel:  ${release().split('-')[0]}, TCP with ${tcp}`,
    `Node:    ${process.version}`,
    `Java:    ${javaVersion}`,
  ]
}

export function printRun({ system, round, workload, figures }: Run): void {
  const parts = shownFigures.flatMap(({ figure, title, digits }) => {
    const value = figures[figure]
    return value === undefined ? [] : `${title.trim()} ${format(value, digits)}`
  })
  console.log(`  round ${round} ${system.padEnd(18)} ${workload.padEnd(24)} ${parts.join(', ')}`)
}

/**
 * The medians of each system side by side, with the ratio of the first to the second and the
 * limits for that ratio.
 */
export function printComparison(runs: readonly Run[], names: readonly SystemName[]): void {
  const titles = names.map((name) => systems[name].title.padStart(20)).join('')
  const asked = `${'ratio'.padStart(8)}${'required'.padStart(11)}${'goal'.padStart(9)}`
  console.log(`\n${'medians of all rounds'.padEnd(32)}${titles}${asked}`)
  for (const workload of [...rowNames, 'node', 'cluster'] as const) {
    const ofRow = runs.filter((run) => run.workload === workload)
    if (ofRow.length === 0) continue
    console.log(headingOf(workload))
    for (const { figure, title, digits } of shownFigures) {
      const values = names.map((name) => spreadOf(ofRow, name, figure)?.median)
      if (values.every((value) => value === undefined)) continue
      const cells = values.map((value) => format(value, digits).padStart(20)).join('')
      const [required, goal] = limitsOf(workload, figure)
      const limits = `${required.padStart(11)}${goal.padStart(9)}`
      console.log(`  ${title.padEnd(30)}${cells}${ratio(values).padStart(8)}${limits}`.trimEnd())
    }
  }
}

export function headingOf(workload: Run['workload']): string {
  if (workload === 'node') return 'one node, after all rows'
  if (workload === 'cluster') return 'the largest of three nodes, after all rows'
  return titleOf(workload)
}

/** The required and the target value of a figure, if it has any. */
function limitsOf(workload: Run['workload'], figure: FigureName): readonly [string, string] {
  const limit = requirementOf(workload, figure)
  if (limit === null) return ['', '']
  const { bound, required, goal } = limit
  const unit = limit.isRatio ? 'x' : ''
  return [
    required === undefined ? '' : `${bound} ${required}${unit}`,
    goal === undefined ? '' : `${goal}${unit}`,
  ]
}

function ratio([first, second]: (number | undefined)[]): string {
  if (first === undefined || second === undefined || second === 0) return ''
  return `${(first / second).toFixed(2)}x`
}

export function format(value: number | undefined, digits: number): string {
  if (value === undefined) return '-'
  return value.toLocaleString('en', {
    maximumFractionDigits: digits,
    minimumFractionDigits: digits,
  })
}

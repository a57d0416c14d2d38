// docs/PERFORMANCE.md: the tables between its two marks are made from results; the rest of the page
// is written by hand and stays.

import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { SystemName } from './options.ts'
import { format } from './report.ts'
import { best, type FigureName, type Results, type Run } from './results.ts'
import { rows } from './rows.ts'

const pageFile = 'docs/PERFORMANCE.md'
const begin = '<!-- figures: made by npm run bench -- --page -->'
const end = '<!-- end of figures -->'
const compared = ['samsa', 'kafka'] as const

interface Column {
  title: string
  figure: FigureName
  digits: number
  hasRatio?: boolean
}

/** Updates the page's tables; returns its path. */
export function writePage(results: Results): string {
  const file = fileURLToPath(new URL(`../${pageFile}`, import.meta.url))
  const text = readFileSync(file, 'utf8')
  const [from, to] = [text.indexOf(begin), text.indexOf(end)]
  if (from < 0 || to < from) throw new Error(`${pageFile} has lost the marks of its figures`)
  const made = `${begin}\n\n${figuresOf(results)}\n\n`
  writeFileSync(file, text.slice(0, from) + made + text.slice(to))
  return pageFile
}

export function figuresOf({ runs, machine, command, options }: Results): string {
  const best = options.rounds === 1 ? 'one round' : `the best of ${options.rounds} rounds`
  const scale = options.scale === 1 ? '' : `, ${options.scale} of the full number of records`
  return [
    `\`\`\`text\n${command}\n\n${machine.join('\n')}\n\`\`\``,
    `Shown is ${best}${scale}. Ratios are Samsa's figure divided by Kafka's.`,
    ...section('Processor time of the broker', runs, [
      { title: 'CPU-s per GB', figure: 'cpuSecondsPerGb', digits: 2, hasRatio: true },
      { title: 'CPU-µs per record', figure: 'cpuMicrosecondsPerRecord', digits: 1, hasRatio: true },
    ]),
    ...section('Rate and latency, as the client sees them', runs, [
      { title: 'records/s', figure: 'recordsPerSecond', digits: 0, hasRatio: true },
      { title: 'p99, ms', figure: 'p99Ms', digits: 1 },
    ]),
    ...section('What others notice of the load: one small record every 2 ms', runs, [
      { title: 'p99.9, ms', figure: 'bystanderP999Ms', digits: 1 },
      { title: 'longest, ms', figure: 'bystanderLongestMs', digits: 0 },
    ]),
    ...idleSection(runs),
  ].join('\n\n')
}

function section(title: string, runs: readonly Run[], columns: readonly Column[]): string[] {
  const lines = Object.entries(rows).flatMap(([name, row]) => {
    const ofRow = runs.filter(({ workload }) => workload === name)
    return columns.flatMap(({ title: unit, figure, digits, hasRatio }) => {
      const [samsa, kafka] = compared.map((system) => bestOf(ofRow, system, figure))
      if (samsa === undefined && kafka === undefined) return []
      const known = hasRatio && samsa !== undefined && kafka !== undefined
      const ratio = known ? (samsa / kafka).toFixed(2) : ''
      const cells = compared.map((system) => cell(ofRow, system, figure, digits))
      return `| ${row.title} | ${unit} | ${cells.join(' | ')} | ${ratio} |`
    })
  })
  if (lines.length === 0) return []
  return [
    `### ${title}`,
    ['| | | Samsa | Kafka | ratio |', '|--|--|--|--|--|', ...lines].join('\n'),
  ]
}

/** Formats a table cell; a CPU time is followed by its user and system parts. */
function cell(
  runs: readonly Run[],
  system: SystemName,
  figure: FigureName,
  digits: number,
): string {
  const value = format(bestOf(runs, system, figure), digits)
  const parts =
    figure === 'cpuSecondsPerGb'
      ? (['cpuUserSecondsPerGb', 'cpuSystemSecondsPerGb'] as const)
      : (['cpuUserMicrosecondsPerRecord', 'cpuSystemMicrosecondsPerRecord'] as const)
  if (!figure.startsWith('cpu') || value === '-') return value
  return `${value} (${parts.map((part) => format(bestOf(runs, system, part), digits)).join(' + ')})`
}

function idleSection(runs: readonly Run[]): string[] {
  const ofRow = runs.filter(({ workload }) => workload === 'idle')
  if (ofRow.length === 0) return []
  const columns: readonly Column[] = [
    { title: 'resident memory, MB', figure: 'residentIdleMb', digits: 0 },
    { title: 'processor time, ms a second', figure: 'idleCpuMsPerSecond', digits: 1 },
    { title: 'from start to first answer, ms', figure: 'startMs', digits: 0 },
  ]
  const lines = columns.map(({ title, figure, digits }) => {
    const cells = compared.map((system) => format(bestOf(ofRow, system, figure), digits))
    return `| ${title} | ${cells.join(' | ')} |`
  })
  return ['### An idle node', ['| | Samsa | Kafka |', '|--|--|--|', ...lines].join('\n')]
}

function bestOf(runs: readonly Run[], system: SystemName, figure: FigureName): number | undefined {
  return best(
    runs.filter((run) => run.system === system),
    figure,
  )
}

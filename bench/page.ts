// The figures of docs/reference/PERFORMANCE.md and README.md: what stands between the marks of each
// page is made from results; the rest is written by hand and stays.

import { readFileSync, writeFileSync } from 'node:fs'
import { format, headingOf } from './report.ts'
import { requirementOf } from './requirements.ts'
import { type FigureName, type Results, type Run, spreadOf } from './results.ts'
import { spreadText } from './rounds.ts'
import { rowNames } from './rows.ts'

const begin = '<!-- figures: made by npm run bench -- --page -->'
const end = '<!-- end of figures -->'
const compared = ['samsa', 'kafka'] as const
const headlineCount = 3

type Workload = Run['workload']

interface Column {
  title: string
  figure: FigureName
  digits: number
}

/** Updates both pages, or neither; returns their paths. */
export function writePages(results: Results): string[] {
  const blocks = {
    'docs/reference/PERFORMANCE.md': figuresOf(results),
    'README.md': headlinesOf(results),
  }
  const pages = Object.entries(blocks).map(([path, block]) => {
    const file = new URL(`../${path}`, import.meta.url)
    return { file, text: withBlock(readFileSync(file, 'utf8'), block) }
  })
  for (const { file, text } of pages) writeFileSync(file, text)
  return Object.keys(blocks)
}

export function withBlock(page: string, block: string): string {
  const [from, to] = [page.indexOf(begin), page.indexOf(end)]
  if (from < 0 || to < from) throw new Error(`a page has lost its marks: ${begin} ${end}`)
  return `${page.slice(0, from)}${begin}\n\n${block}\n\n${page.slice(to)}`
}

const columns: readonly Column[] = [
  { title: 'records/s', figure: 'recordsPerSecond', digits: 0 },
  { title: 'CPU seconds per GB', figure: 'cpuSecondsPerGb', digits: 2 },
  { title: 'CPU time per record, µs', figure: 'cpuMicrosecondsPerRecord', digits: 0 },
  { title: 'p99, ms', figure: 'p99Ms', digits: 1 },
  { title: 'resident memory, MB', figure: 'residentIdleMb', digits: 0 },
  { title: 'CPU time per second, ms', figure: 'idleCpuMsPerSecond', digits: 1 },
  { title: 'time from start to first response, ms', figure: 'startMs', digits: 0 },
  { title: 'peak resident memory, MB', figure: 'residentPeakMb', digits: 0 },
  { title: 'longest interruption, ms', figure: 'killGapMs', digits: 0 },
]

export function figuresOf({ runs, machine, command, options }: Results): string {
  const scale = options.scale === 1 ? '' : `, with ${options.scale} of the full number of records`
  const lines = ([...rowNames, 'node', 'cluster'] as const).flatMap((name) =>
    columns.flatMap((column) => linesOf(name, ofRow(runs, name), column)),
  )
  const compiling = spreadOf(runs, 'kafka', 'cpuCompilerPercent')
  return [
    `\`\`\`text\n${command}\n\n${machine.join('\n')}\n\`\`\``,
    `Each cell has the median of ${options.rounds} rounds${scale}, and then the least and the most.`,
    table(['Load', 'Measurement', 'Samsa', 'Kafka', 'Ratio', 'Goal'], lines),
    ...(compiling === undefined
      ? []
      : [
          `Under steady loads, Java's JIT compiler took ${spreadText(compiling, 0)} % of Kafka's time.`,
        ]),
  ].join('\n\n')
}

function linesOf(name: Workload, runs: readonly Run[], { title, figure, digits }: Column) {
  // The nodes' first start says nothing about their state after all rows.
  if (figure === 'startMs' && name !== 'idle') return []
  // At full speed, a record waits mostly in its producer's queue.
  if (figure === 'p99Ms' && runs.some(({ figures }) => figures.recordsPerSecond)) return []
  const [ours, theirs] = compared.map((system) => spreadOf(runs, system, figure))
  if (ours === undefined || theirs === undefined) return []
  const limit = requirementOf(name, figure)
  const hasGoal = limit?.goal !== undefined && limit.isRatio
  const goal = hasGoal ? `${limit.bound === '<=' ? '≤' : '≥'} ${limit.goal}` : ''
  const ratio = (ours.median / theirs.median).toFixed(2)
  return [
    [headingOf(name), title, spreadText(ours, digits), spreadText(theirs, digits), ratio, goal],
  ]
}

/** The candidates for the README; it shows the first that both systems have. */
const headlines: readonly (Column & { row: Workload })[] = [
  {
    row: 'cluster-steady-1000-tls',
    title: 'CPU time per record, µs',
    figure: 'cpuMicrosecondsPerRecord',
    digits: 0,
  },
  {
    row: 'cluster-produce-1k',
    title: 'records/s at full speed',
    figure: 'recordsPerSecond',
    digits: 0,
  },
  { row: 'idle', title: 'resident memory, MB', figure: 'residentIdleMb', digits: 0 },
  { row: 'idle', title: 'time from start to first response, ms', figure: 'startMs', digits: 0 },
]

export function headlinesOf({ runs, machine }: Results): string {
  const lines = headlines.flatMap(({ row, title, figure, digits }) => {
    const values = compared.map((system) => spreadOf(ofRow(runs, row), system, figure)?.median)
    if (values.includes(undefined)) return []
    return [[headingOf(row), title, ...values.map((value) => format(value, digits))]]
  })
  if (lines.length === 0) {
    const needed = [...new Set(headlines.map(({ row }) => row))].join(', ')
    throw new Error(`--page needs figures of samsa and kafka in one of these rows: ${needed}`)
  }
  const said = (name: string) =>
    machine.find((line) => line.startsWith(`${name}:`))?.replace(/^\w+: +/, '')
  const head = ['Load', 'Measurement', `Samsa ${said('Samsa') ?? ''}`.trim(), 'Kafka 4.3.1']
  const link = '[all figures and the method](docs/reference/PERFORMANCE.md)'
  const source = `Measured on ${said('machine')}: ${link}.`
  return `${table(head, lines.slice(0, headlineCount))}\n\n${source}`
}

function ofRow(runs: readonly Run[], name: Workload): Run[] {
  return runs.filter(({ workload }) => workload === name)
}

function table(head: readonly string[], lines: readonly string[][]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`.replaceAll('  ', ' ')
  return [line(head), `|${'--|'.repeat(head.length)}`, ...lines.map(line)].join('\n')
}

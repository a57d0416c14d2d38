// The figures of docs/reference/PERFORMANCE.md and README.md: what stands between the marks of each
// page is made from results; the rest is written by hand and stays.

import { readFileSync, writeFileSync } from 'node:fs'
import { format, headingOf } from './report.ts'
import { requirementOf } from './requirements.ts'
import { bestOf, type FigureName, type Results, type Run } from './results.ts'
import { isSteady, relayRatioGoal, rowNames } from './rows.ts'

const begin = '<!-- figures: made by npm run bench -- --page -->'
const end = '<!-- end of figures -->'
const compared = ['samsa', 'kafka'] as const
const headlineCount = 3

type Workload = Run['workload']

interface Column {
  title: string
  figure: FigureName
  digits: number
  hasRatio?: boolean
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

export function figuresOf({ runs, machine, command, options }: Results): string {
  const best = options.rounds === 1 ? 'one round' : `the best of ${options.rounds} rounds`
  const scale = options.scale === 1 ? '' : `, ${options.scale} of the full number of records`
  const { steady = [], others = [] } = Object.groupBy(runs, ({ workload }) =>
    isSteady(workload) ? 'steady' : 'others',
  )
  return [
    `\`\`\`text\n${command}\n\n${machine.join('\n')}\n\`\`\``,
    `The tables show ${best}${scale}. A ratio is Samsa's figure divided by Kafka's.`,
    ...steadyCost(steady),
    ...steadyLatency(steady),
    ...section('Full speed: CPU time of the brokers (user + system)', others, [
      { title: 'CPU seconds per GB', figure: 'cpuSecondsPerGb', digits: 2, hasRatio: true },
      {
        title: 'CPU time per record, µs',
        figure: 'cpuMicrosecondsPerRecord',
        digits: 1,
        hasRatio: true,
      },
    ]),
    ...section('Full speed: throughput and latency at the client', others, [
      { title: 'records/s', figure: 'recordsPerSecond', digits: 0, hasRatio: true },
      { title: 'p99, ms', figure: 'p99Ms', digits: 1 },
    ]),
    ...section('Latency of another client that sends a small record every 2 ms', others, [
      { title: 'p99.9, ms', figure: 'bystanderP999Ms', digits: 1 },
      { title: 'longest, ms', figure: 'bystanderLongestMs', digits: 0 },
    ]),
    ...section('Memory and startup time', others, [
      { title: 'resident memory, MB', figure: 'residentIdleMb', digits: 0, hasRatio: true },
      { title: 'CPU time per second, ms', figure: 'idleCpuMsPerSecond', digits: 1, hasRatio: true },
      {
        title: 'time from start to first response, ms',
        figure: 'startMs',
        digits: 0,
        hasRatio: true,
      },
      { title: 'peak resident memory, MB', figure: 'residentPeakMb', digits: 0, hasRatio: true },
      { title: 'longest interruption, ms', figure: 'killGapMs', digits: 0, hasRatio: true },
    ]),
  ].join('\n\n')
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
    const values = compared.map((system) => bestOf(ofRow(runs, row), system, figure))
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

function steadyCost(runs: readonly Run[]): string[] {
  const figure = 'cpuMicrosecondsPerRecord'
  const lines = rowsIn(runs).map(([name, own]) => [
    headingOf(name),
    ...compared.map((system) => format(bestOf(own, system, figure), 0)),
    ratio(own, figure, 'kafka'),
    format(bestOf(own, 'relay', figure), 0),
    ratio(own, figure, 'relay'),
    format(bestOf(own, 'kafka', 'cpuCompilerPercent'), 0),
  ])
  const head = ['Load', 'Samsa, µs', 'Kafka, µs', 'Ratio', 'Minimal relay, µs']
  return titled(
    'Steady load: CPU time of the brokers per record',
    [...head, `Ratio to the relay (goal ≤ ${relayRatioGoal})`, "Kafka's JIT compiler, %"],
    lines,
  )
}

function steadyLatency(runs: readonly Run[]): string[] {
  const lines = rowsIn(runs).map(([name, own]) => [
    headingOf(name),
    ...compared.map((system) =>
      (['p50Ms', 'p99Ms', 'p999Ms'] as const)
        .map((figure) => format(bestOf(own, system, figure), 1))
        .join(' / '),
    ),
    ...ratioAndGoal(name, own, 'p99Ms'),
    compared.map((system) => format(bestOf(own, system, 'cpuBusyPercent'), 0)).join(' / '),
  ])
  const head = ['Load', 'Samsa, p50 / p99 / p99.9 in ms', 'Kafka, the same', 'Ratio of p99', 'Goal']
  const busy = 'CPU use with Samsa / Kafka, %'
  return titled('Steady load: latency from producer to consumer', [...head, busy], lines)
}

function section(title: string, runs: readonly Run[], columns: readonly Column[]): string[] {
  const lines = rowsIn(runs).flatMap(([name, own]) =>
    columns.flatMap(({ title: unit, figure, digits, hasRatio }) => {
      // The nodes' first start says nothing about their state after all rows.
      if (figure === 'startMs' && name !== 'idle') return []
      const cells = compared.map((system) => cell(own, system, { figure, digits }))
      if (cells.every((text) => text === '-')) return []
      const ratio = hasRatio === true ? ratioAndGoal(name, own, figure) : ['', '']
      return [[headingOf(name), unit, ...cells, ...ratio]]
    }),
  )
  return titled(title, ['Load', 'Measurement', 'Samsa', 'Kafka', 'Ratio', 'Goal'], lines)
}

/** Formats a table cell; a CPU time is followed by its user and system parts. */
function cell(
  runs: readonly Run[],
  system: Run['system'],
  { figure, digits }: Pick<Column, 'figure' | 'digits'>,
): string {
  const value = format(bestOf(runs, system, figure), digits)
  const parts =
    figure === 'cpuSecondsPerGb'
      ? (['cpuUserSecondsPerGb', 'cpuSystemSecondsPerGb'] as const)
      : (['cpuUserMicrosecondsPerRecord', 'cpuSystemMicrosecondsPerRecord'] as const)
  if (!figure.startsWith('cpu') || value === '-') return value
  return `${value} (${parts.map((part) => format(bestOf(runs, system, part), digits)).join(' + ')})`
}

function ratio(runs: readonly Run[], figure: FigureName, peer: Run['system']): string {
  const [ours, theirs] = [bestOf(runs, 'samsa', figure), bestOf(runs, peer, figure)]
  return ours === undefined || theirs === undefined ? '' : (ours / theirs).toFixed(2)
}

function ratioAndGoal(name: Workload, runs: readonly Run[], figure: FigureName): string[] {
  const limit = requirementOf(name, figure)
  const hasGoal = limit?.goal !== undefined && limit.isRatio
  return [
    ratio(runs, figure, 'kafka'),
    hasGoal ? `${limit.bound === '<=' ? '≤' : '≥'} ${limit.goal}` : '',
  ]
}

function ofRow(runs: readonly Run[], name: Workload): Run[] {
  return runs.filter(({ workload }) => workload === name)
}

/** The rows that have runs, in the order of the page. */
function rowsIn(runs: readonly Run[]): (readonly [Workload, Run[]])[] {
  return ([...rowNames, 'node', 'cluster'] as const)
    .map((name) => [name, ofRow(runs, name)] as const)
    .filter(([, own]) => own.length > 0)
}

function titled(title: string, head: readonly string[], lines: readonly string[][]): string[] {
  return lines.length === 0 ? [] : [`### ${title}`, table(head, lines)]
}

function table(head: readonly string[], lines: readonly string[][]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`.replaceAll('  ', ' ')
  return [line(head), `|${'--|'.repeat(head.length)}`, ...lines.map(line)].join('\n')
}

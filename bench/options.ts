// The command line of the bench.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { mainRowNames, otherRowNames, type RowName, rowNames } from './rows.ts'

const systemNames = [
  'samsa',
  'kafka',
  'samsa-encrypted',
  'baseline',
  'baseline-encrypted',
  'relay',
] as const
export type SystemName = (typeof systemNames)[number]

export interface BenchOptions {
  systems: readonly SystemName[]
  rows: readonly RowName[]
  rounds: number
  /** Share of the full number of records. */
  scale: number
  /** Records with which each Java producer warms up, as a share of those of the run. */
  producerWarmUp: number
  /** Whether each run is repeated beside a producer that measures latency (bystander.ts). */
  hasBystander: boolean
  /** Size of the file that is written and deleted before each measured run. */
  pageCacheBytes: number
  dataDir: string
  port: number
  /** Flags of Node for Samsa, such as --cpu-prof. */
  nodeFlags: readonly string[]
  /** The main file of another build of Samsa, for the `baseline` systems. */
  baselineMain: string | undefined
  /** Whether the figures in docs/reference/PERFORMANCE.md and README.md are written. */
  writesPage: boolean
  /** Whether a missed requirement makes the bench fail. */
  checks: boolean
  /** Files of saved results, which are shown instead of measuring. */
  from: readonly string[]
}

export const help = `Samsa and Apache Kafka 4.3.1 side by side on this machine.

Usage: npm run bench -- [kafka] [options]

  --rows NAME,...       what is measured, or all (also --only); by default
                        ${wrapped(mainRowNames)}
                        Only by name:
                        ${wrapped(otherRowNames)}
  --rounds N            runs of each row, the systems in turn; the median counts (default 3)
  --scale X             share of the full number of records, or of a steady load's time (default 1).
                        Below 0.1 it is only for trying the bench out: nothing gets warm
  --producer-warm-up X  more records, as a share of the run's, that each Java producer sends first.
                        Its JIT compiler takes a third of two cores meanwhile. They count for
                        processor time, but not for rate and latency (default 0.5; 0: none)
  --quick               one round, a fifth of the records, a file of 512 MB
  --bystander           repeats each run that is not steady beside a client that sends one small
                        record every 2 ms, and shows its latency (default: --no-bystander)
  --systems NAME,...    samsa, kafka (the default is both), relay, baseline (see --baseline);
                        samsa-encrypted and baseline-encrypted have encrypted segments. Ratios are
                        of the first two. The naive relay (bench/relay.ts) does the least that a
                        record needs, in the steady rows with one producer and no TLS
  --baseline DIR        another checkout of Samsa, built: compares a change with it in one run
  --page                writes the figures of docs/reference/PERFORMANCE.md and README.md
  --check               exits with 1 if a figure misses what is required
  --from FILE,...       shows kept results, of several files together, and measures nothing
  --page-cache-mb N     file written and deleted before each measured run (default 3000; 0: none)
  --data-dir DIR        where the systems keep their data (default bench/data); needs 20 GB
  --port P              first of the ports used, which are all below P + 400 (default 22000)
  --node-flags="..."    flags of Node for Samsa, such as "--cpu-prof --cpu-prof-dir=/tmp"
  --help                this text

The page of figures, on a machine that does nothing else (under 30 minutes on two recent cores):
  npm run bench -- --page
One row, quickly, while working on it:
  npm run bench -- --rows cluster-steady-1000 --systems samsa,relay

docs/reference/PERFORMANCE.md has the method. The ratio is Samsa's figure divided by Kafka's;
beside it stand what is required and the goal. Nothing fails by its figures without --check.

Needs Java and \`npm run setup -- java\`. Samsa is built first if its source has changed.
Every run is printed, and kept as JSON in bench/results.`

function wrapped(names: readonly string[]): string {
  const lines = ['']
  for (const name of names) {
    if ((lines.at(-1) ?? '').length + name.length > 70) lines.push('')
    lines.push(`${lines.pop() ?? ''}${name}, `)
  }
  return lines
    .join(`\n${' '.repeat(24)}`)
    .replace(/, $/, '')
    .replaceAll(' \n', '\n')
}

/** Undefined if help was requested. Throws on invalid options. */
export function parseOptions(args: readonly string[]): BenchOptions | undefined {
  const { values } = parseArgs({
    args: [...args],
    allowNegative: true,
    options: {
      quick: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      rows: { type: 'string' },
      only: { type: 'string' },
      systems: { type: 'string' },
      baseline: { type: 'string' },
      scale: { type: 'string' },
      'producer-warm-up': { type: 'string', default: '0.5' },
      bystander: { type: 'boolean', default: false },
      'page-cache-mb': { type: 'string' },
      'data-dir': { type: 'string' },
      port: { type: 'string', default: '22000' },
      'node-flags': { type: 'string', default: '' },
      page: { type: 'boolean', default: false },
      check: { type: 'boolean', default: false },
      from: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return undefined
  const quick = values.quick
  const rows = values.rows ?? values.only ?? mainRowNames.join()
  const { baseline } = values
  const usual = baseline === undefined ? 'samsa,kafka' : 'samsa,baseline'
  const systems = chosen(values.systems ?? usual, systemNames)
  const runsBaseline = values.from === undefined && systems.some(isBaseline)
  return {
    systems,
    rows: rows === 'all' ? rowNames : chosen(rows, rowNames),
    rounds: number('rounds', values.rounds ?? (quick ? '1' : '3')),
    scale: number('scale', values.scale ?? (quick ? '0.2' : '1')),
    producerWarmUp: number('producer-warm-up', values['producer-warm-up']),
    hasBystander: values.bystander,
    pageCacheBytes:
      number('page-cache-mb', values['page-cache-mb'] ?? (quick ? '512' : '3000')) * 1e6,
    dataDir: values['data-dir'] ?? new URL('./data', import.meta.url).pathname,
    port: number('port', values.port),
    nodeFlags: values['node-flags'].split(' ').filter((flag) => flag !== ''),
    baselineMain: runsBaseline ? builtMain(baseline) : undefined,
    writesPage: values.page,
    checks: values.check,
    from: values.from === undefined ? [] : values.from.split(','),
  }
}

export function isBaseline(name: SystemName): boolean {
  return name.startsWith('baseline')
}

/** The main file of another checkout's build. */
export function builtMain(checkout: string | undefined): string {
  if (checkout === undefined) throw new Error('the baseline systems need --baseline DIR')
  const main = resolve(checkout, 'dist/cli/main.js')
  if (!existsSync(main)) throw new Error(`${main} is missing: run npm run build in ${checkout}`)
  return main
}

function chosen<Name extends string>(text: string, all: readonly Name[]): Name[] {
  return text.split(',').map((name) => {
    const found = all.find((each) => each === name)
    if (found === undefined) throw new Error(`'${name}' is none of ${all.join(', ')}`)
    return found
  })
}

function number(name: string, text: string): number {
  const value = Number(text)
  if (!Number.isFinite(value) || value < 0) throw new Error(`--${name} ${text} is not a number`)
  return value
}

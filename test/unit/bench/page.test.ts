// What `npm run bench -- --page` writes.

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parseOptions } from '../../../bench/options.ts'
import { figuresOf, headlinesOf, withBlock } from '../../../bench/page.ts'
import type { Figures, Results, Run } from '../../../bench/results.ts'

function pair(workload: Run['workload'], samsa: Figures, kafka: Figures): Run[] {
  return [
    { system: 'samsa', round: 1, workload, figures: samsa },
    { system: 'kafka', round: 1, workload, figures: kafka },
  ]
}

function resultsOf(runs: readonly Run[]): Results {
  const options = parseOptions([])
  if (options === undefined) throw new Error('no options')
  return { machine: ['Samsa:   1.2.3', 'machine: 2 x Abacus'], command: 'bench', options, runs }
}

const latency = { p50Ms: 1, p999Ms: 30 }
const runs: Run[] = [
  ...pair('idle', { residentIdleMb: 80, startMs: 400 }, { residentIdleMb: 320, startMs: 3000 }),
  ...pair('cluster-produce-1k', { recordsPerSecond: 9000 }, { recordsPerSecond: 3000 }),
  ...pair(
    'cluster-steady-1000',
    { cpuMicrosecondsPerRecord: 400, p99Ms: 5, cpuBusyPercent: 50, ...latency },
    {
      cpuMicrosecondsPerRecord: 1000,
      p99Ms: 20,
      cpuBusyPercent: 90,
      cpuCompilerPercent: 7,
      ...latency,
    },
  ),
  ...pair('cluster-produce-1k', { recordsPerSecond: 12_000 }, { recordsPerSecond: 3000 }),
  ...pair('cluster-produce-1k', { recordsPerSecond: 8000 }, { recordsPerSecond: 3000 }),
  ...pair(
    'cluster-steady-1000-tls',
    { cpuMicrosecondsPerRecord: 500 },
    { cpuMicrosecondsPerRecord: 1200 },
  ),
]

it('has medians with their spread, and the goals beside the ratios', () => {
  const lines = figuresOf(resultsOf(runs)).split('\n')
  expect(lines).toContain('Samsa:   1.2.3')
  expect(lines.filter((line) => line.startsWith('| three nodes: '))).toEqual([
    '| three nodes: produce 1 KiB, acks=all | records/s | 9,000 (8,000–12,000) | 3,000 | 3.00 | ≥ 2.2 |',
    '| three nodes: 1,000 records/s | CPU time per record, µs | 400 | 1,000 | 0.40 | |',
    '| three nodes: 1,000 records/s | p99, ms | 5.0 | 20.0 | 0.25 | ≤ 0.5 |',
  ])
})

it('gives the README three figures, with version and machine', () => {
  expect(headlinesOf(resultsOf(runs)).split('\n')).toEqual([
    '| Load | Measurement | Samsa 1.2.3 | Kafka 4.3.1 |',
    '|--|--|--|--|',
    '| three nodes, TLS: 1,000 records/s | CPU time per record, µs | 500 | 1,200 |',
    '| three nodes: produce 1 KiB, acks=all | records/s at full speed | 9,000 | 3,000 |',
    '| an idle node | resident memory, MB | 80 | 320 |',
    '',
    'Measured on 2 x Abacus: [all figures and the method](docs/reference/PERFORMANCE.md).',
  ])
})

it('refuses a README without a figure of both systems', () => {
  const own = runs.filter(({ system }) => system === 'samsa')
  expect(() => headlinesOf(resultsOf(own))).toThrow('needs figures of samsa and kafka')
})

it.each(['README.md', 'docs/reference/PERFORMANCE.md'])(
  'replaces only the figures of %s',
  (path) => {
    const page = readFileSync(path, 'utf8')
    const [, block = ''] = /<!-- figures.*\n\n([^]*)\n\n<!-- end of figures/.exec(page) ?? []
    expect(withBlock(page, 'other')).toBe(page.replace(block, 'other'))
  },
)

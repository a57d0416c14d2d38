// What `npm run bench -- --check` fails on.

import { expect, it } from 'vitest'
import { misses } from '../../../bench/requirements.ts'
import type { Run } from '../../../bench/results.ts'

function run(system: Run['system'], cpuSecondsPerGb: number, recordsPerSecond: number): Run {
  return {
    system,
    round: 1,
    workload: 'produce-1k',
    figures: { cpuSecondsPerGb, recordsPerSecond },
  }
}

it('accepts a row whose median meets the limits', () => {
  const own = [run('samsa', 3, 50), run('samsa', 1.5, 110), run('samsa', 1, 120)]
  expect(misses([...own, run('kafka', 2, 100)])).toEqual([])
})

it('names a cost that is too high and a rate that is too low', () => {
  expect(misses([run('samsa', 1.6, 105), run('kafka', 2, 100)])).toEqual([
    'produce-1k, cpuSecondsPerGb: 0.800; required <= 0.75',
    'produce-1k, recordsPerSecond: 1.050; required >= 1.1',
  ])
})

it('does not accept a ratio without a figure of Kafka', () => {
  expect(misses([run('samsa', 1, 200)])[0]).toContain('not measured beside Kafka')
})

it('compares the figures of an idle node with absolute limits', () => {
  const figures = { residentIdleMb: 95, idleCpuMsPerSecond: 4 }
  expect(misses([{ system: 'samsa', round: 1, workload: 'idle', figures }])).toEqual([
    'idle, residentIdleMb: 95.000; required <= 90',
  ])
})

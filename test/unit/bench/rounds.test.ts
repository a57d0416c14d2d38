// The medians that the benches print.

import { expect, it } from 'vitest'
import { medianLines } from '../../../bench/rounds.ts'

it('joins the rounds of a measurement, and keeps other lines apart', () => {
  const rounds = ['9000/s, 0 lost, p99 2.5 ms', 'back in 3 s', '12000/s, 0 lost, p99 1.0 ms']
  expect(medianLines([...rounds, '800/s, 0 lost, p99 10.0 ms'])).toEqual([
    '9,000 (800–12,000)/s, 0 lost, p99 2.5 (1.0–10.0) ms',
    'back in 3 s',
  ])
})

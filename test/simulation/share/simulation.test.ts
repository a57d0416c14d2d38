// A share partition keeps its guarantees under random faults, and injected bugs are detected. For
// thousands of seeds, use `npm run sim -- --what share --seeds 5000`.

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { failureOf } from '../../support/counterexample.ts'
import { type OrderMistake, orderMistakes, simulateOrdered } from './ordered.ts'
import { events, type Mistake, mistakes, simulate } from './simulation.ts'

function guarantees(mistake: Mistake | null) {
  return fc.property(events, (happening) => void simulate(happening, mistake))
}

it('never loses a record, gives it to two members at once, or redelivers it once accepted', async () => {
  await fc.assert(guarantees(null), { numRuns: 200 })
})

it.each(Object.keys(mistakes) as Mistake[])('detects a leader that %s', async (mistake) => {
  const error = await failureOf(guarantees(mistake), {
    numRuns: 1_000,
    seed: 1,
    endOnFailure: true,
  })
  expect(String(error)).toContain(mistakes[mistake])
})

function order(mistake: OrderMistake | null) {
  return fc.property(events, (happening) => void simulateOrdered(happening, mistake))
}

it('keeps the order of keys, locks and the times of retries through changes of leader', async () => {
  await fc.assert(order(null), { numRuns: 300 })
})

it.each(Object.keys(orderMistakes) as OrderMistake[])(
  'detects a leader that %s',
  async (mistake) => {
    const error = await failureOf(order(mistake), { numRuns: 3_000, seed: 1, endOnFailure: true })
    expect(String(error)).toMatch(orderMistakes[mistake])
  },
)

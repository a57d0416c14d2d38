// In which iteration of the event loop queued batches are written.

import { WriteScheduler } from '@samsa/broker/log/append/write-scheduler'
import { expect, it } from 'vitest'

const iteration = () => new Promise((resolve) => setImmediate(resolve))

function scheduled() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const scheduler = new WriteScheduler(clock)
  const started: string[] = []
  const queue = (name: string, batches: number) => {
    for (let count = 0; count < batches; count++) scheduler.noteBatch()
    scheduler.add({ run: () => started.push(name) })
  }
  /** The iterations until a writer with these batches has started. */
  const iterationsFor = async (batches: number) => {
    started.length = 0
    queue('only', batches)
    let count = 0
    for (; started.length === 0; count++) await iteration()
    return count
  }
  return { clock, scheduler, started, queue, iterationsFor }
}

it('never delays batches that come one at a time', async () => {
  const { iterationsFor } = scheduled()
  for (let count = 0; count < 3; count++) expect(await iterationsFor(1)).toBe(1)
})

it('gathers for one more iteration while several batches come at a time', async () => {
  const { iterationsFor, queue, started } = scheduled()
  expect(await iterationsFor(2)).toBe(1)
  started.length = 0
  queue('first', 1)
  await iteration()
  expect(started).toEqual([])
  queue('second', 1)
  await iteration()
  expect(started).toEqual(['first', 'second'])
  expect([await iterationsFor(1), await iterationsFor(1)]).toEqual([2, 1])
})

it('does not gather after a pause or a long iteration, nor with many bytes', async () => {
  const { clock, scheduler, iterationsFor } = scheduled()
  await iterationsFor(2)
  clock.nowMs++
  expect(await iterationsFor(2)).toBe(1)
  scheduler.pendingBytes = 16 * 1024 + 1
  expect(await iterationsFor(2)).toBe(1)
  scheduler.pendingBytes--
  expect(await iterationsFor(2)).toBe(2)
})

// Long work yields to other work, and is charged only for its own time.

import { BusyTime } from '@samsa/broker/busy-time'
import { inTimeSlices, mapInTimeSlices } from '@samsa/broker/time-slices'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

const stepMs = 3
const steps = 20

/** The clock advances only by steps of work. */
let nowMs = 0
beforeEach(() => {
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
})
afterEach(() => {
  vi.restoreAllMocks()
})

/** Advances the clock and sums up the time spent. */
class Work {
  tookMs = 0

  step(): void {
    nowMs += stepMs
    this.tookMs += stepMs
  }

  *inSteps(): Generator<void, string, void> {
    for (let step = 0; step < steps; step++) {
      this.step()
      yield
    }
    return 'done'
  }
}

/** Calls `action` in each iteration of the event loop; returns the function that stops it. */
function inEachIteration(action: () => void): () => void {
  let immediate = setImmediate(function again() {
    action()
    immediate = setImmediate(again)
  })
  return () => clearImmediate(immediate)
}

it('yields to the event loop after each step that fills a slice', async () => {
  const work = new Work()
  const seenMs = new Set<number>()
  const stop = inEachIteration(() => seenMs.add(work.tookMs))
  expect(await inTimeSlices(work.inSteps())).toBe('done')
  stop()
  expect([...seenMs]).toEqual(Array.from({ length: steps }, (_, step) => (step + 1) * stepMs))
})

it('charges a request for all its slices, once, and not for other work in between', async () => {
  const others = new Work()
  const stop = inEachIteration(() => others.step())
  const work = new Work()
  const busyTime = new BusyTime()
  await busyTime.ofAll(async () => {
    await inTimeSlices(work.inSteps())
    const groups = Array.from({ length: 4 }, () => Array.from({ length: 50 }, () => 0))
    await mapInTimeSlices(groups, (group) => mapInTimeSlices(group, () => work.step()))
  })
  stop()
  expect(others.tookMs).toBeGreaterThan(steps * stepMs)
  expect(busyTime.ms).toBe(work.tookMs)
})

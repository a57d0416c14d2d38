// Long work yields to other work, and is charged only for its own time.

import { BusyTime } from '@samsa/broker/runtime/busy-time'
import { inTimeSlices, mapInTimeSlices } from '@samsa/broker/runtime/time-slices'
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

/** The time that all jobs together get in each iteration, while other work takes `othersMs`. */
async function sharesMs(jobs: number, othersMs: (iteration: number) => number): Promise<number[]> {
  const shares: number[] = []
  let sinceMs = nowMs
  const stop = inEachIteration(() => {
    shares.push(nowMs - sinceMs)
    nowMs += othersMs(shares.length)
    sinceMs = nowMs
  })
  function* job(): Generator<void, void, void> {
    while (shares.length < 40) {
      nowMs += 1 / 32
      yield
    }
  }
  await Promise.all(Array.from({ length: jobs }, () => inTimeSlices(job())))
  stop()
  return shares
}

it.each([1, 5])('gives %i jobs together about a fifth of a saturated node', async (jobs) => {
  const shares = await sharesMs(jobs, () => 12)
  const meanMs = shares.reduce((sum, ms) => sum + ms) / shares.length
  expect(meanMs).toBeGreaterThan(2)
  expect(meanMs).toBeLessThan(4.5)
})

it.each([1, 50])('keeps the slices of %i jobs short while nothing else runs', async (jobs) => {
  expect(Math.max(...(await sharesMs(jobs, () => 0)))).toBeLessThan(jobs * 0.25)
})

it('does not follow a single stall with a long slice', async () => {
  const shares = await sharesMs(1, (iteration) => (iteration === 7 ? 1_000 : 0))
  expect(Math.max(...shares)).toBeLessThan(0.25)
})

it('bounds a slice however busy the node is', async () => {
  expect(Math.max(...(await sharesMs(1, () => 1_000)))).toBe(10)
})

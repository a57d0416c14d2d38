// Long work yields to other work, and is charged only for its own time.

import { BusyTime } from '@samsa/broker/busy-time'
import { inTimeSlices, mapInTimeSlices } from '@samsa/broker/time-slices'
import { expect, it } from 'vitest'

const stepMs = 3
const steps = 20

/** Blocks the thread and sums up the time spent. */
class Work {
  tookMs = 0

  step(): void {
    const beganMs = performance.now()
    while (performance.now() < beganMs + stepMs);
    this.tookMs += performance.now() - beganMs
  }

  *inSteps(): Generator<void, string, void> {
    for (let step = 0; step < steps; step++) {
      this.step()
      yield
    }
    return 'done'
  }
}

it('goes on after others have had theirs', async () => {
  let othersTurns = 0
  const other = setInterval(() => othersTurns++, 0)
  expect(await inTimeSlices(new Work().inSteps())).toBe('done')
  clearInterval(other)
  expect(othersTurns).toBeGreaterThan(5)
})

it('costs a request all of its turns, once, and nothing of what others do in between', async () => {
  const others = new Work()
  const other = setInterval(() => others.step(), 0)
  const work = new Work()
  const busyTime = new BusyTime()
  await busyTime.ofAll(async () => {
    await inTimeSlices(work.inSteps())
    const groups = Array.from({ length: 4 }, () => Array.from({ length: 50 }, () => 0))
    await mapInTimeSlices(groups, (group) => mapInTimeSlices(group, () => work.step()))
  })
  clearInterval(other)
  expect(others.tookMs).toBeGreaterThan(5 * stepMs)
  expect(busyTime.ms).toBeGreaterThanOrEqual(work.tookMs)
  // TimeSlices add some overhead of their own.
  expect(busyTime.ms).toBeLessThan(work.tookMs + others.tookMs / 2)
})

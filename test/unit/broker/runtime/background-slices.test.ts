// How background jobs share the event loop, measured with a clock that only the test advances.

import { setImmediate as nextIteration } from 'node:timers/promises'
import { BackgroundSlices } from '@samsa/broker/runtime/background-slices'
import { describe, expect, it } from 'vitest'

function setUp() {
  const clock = { nowMs: 0 }
  const done: string[] = []
  function* steps(name: string, count: number) {
    for (let left = count; left > 0; left--) {
      clock.nowMs += 0.25
      done.push(name)
      yield
    }
  }
  return { clock, done, steps, slices: new BackgroundSlices(() => clock.nowMs) }
}

describe('background jobs', () => {
  it('share one slice in each iteration, and run in order', async () => {
    const { done, steps, slices } = setUp()
    const jobs = ['a', 'b', 'c'].map((name) => slices.run(steps(name, 3)))
    await nextIteration()
    expect(done.join('')).toBe('aaab')
    await nextIteration()
    expect(done.join('')).toBe('aaabbbcc')
    await Promise.all(jobs)
    expect(done.join('')).toBe('aaabbbccc')
  })

  it.each([
    { othersMs: 0, sliceMs: 1 },
    { othersMs: 4, sliceMs: 4 },
    { othersMs: 500, sliceMs: 10 },
  ])('get $sliceMs ms after others took $othersMs ms', async ({ othersMs, sliceMs }) => {
    const { clock, steps, slices } = setUp()
    const job = slices.run(steps('a', 200))
    for (let round = 0; round < 3; round++) {
      const beforeMs = (clock.nowMs += othersMs)
      await nextIteration()
      expect(clock.nowMs - beforeMs).toBe(sliceMs)
    }
    await job
  })

  it('go on after one has failed, and after none was left', async () => {
    const { done, steps, slices } = setUp()
    function* failing() {
      yield
      throw new Error('unreadable')
    }
    const [failed, next] = [slices.run(failing()), slices.run(steps('a', 1))]
    await expect(failed).rejects.toThrow('unreadable')
    await next
    await slices.run(steps('b', 1))
    expect(done).toEqual(['a', 'b'])
  })
})

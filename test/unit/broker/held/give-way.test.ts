// When the index's thread yields its processor.

import { Yielder } from '@samsa/broker/held/give-way'
import { expect, it } from 'vitest'

/** Works for a second in small steps, beside a thread that takes `takenMs` at each yield. */
function work(takenMs: number) {
  let [nowMs, workedMs, sinceMs, longestMs] = [0, 0, 0, 0]
  const yielder = new Yielder(
    () => nowMs,
    () => {
      longestMs = Math.max(longestMs, nowMs - sinceMs)
      nowMs += takenMs
      sinceMs = nowMs
    },
  )
  for (; workedMs < 1000; workedMs += 0.01, nowMs += 0.01) yielder.yieldIfDue()
  return { share: workedMs / nowMs, longestMs }
}

it('keeps a thread with short work waiting only briefly', () => {
  expect(work(0.1).longestMs).toBeGreaterThan(0.1)
  expect(work(0.1).longestMs).toBeLessThan(0.2)
})

it('gives little of its time to a thread that is always busy', () => {
  expect(work(4).share).toBeGreaterThan(0.75)
})

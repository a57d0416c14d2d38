// Delays are measured by the clocks of two nodes, so that one of them may be wrong.

import { ClusterTime } from '@samsa/broker/peer/cluster-time'
import { describe, expect, it } from 'vitest'

/** The local clock is off by `offMs`; the controller's is right. Time starts at 1,000. */
function timeOf(offMs: number) {
  let trueMs = 1_000
  const clock = { nowMs: () => trueMs + offMs, monotonicMs: () => trueMs - 700 }
  const time = new ClusterTime(clock)
  const call = (thereMs: number, backMs: number) => {
    const requestedAtMs = clock.monotonicMs()
    trueMs += thereMs
    const wallMs = trueMs
    trueMs += backMs
    time.learn({ wallMs, requestedAtMs, respondedAtMs: clock.monotonicMs() })
  }
  return { time, call, trueMs: () => trueMs, pass: (ms: number) => void (trueMs += ms) }
}

describe('the time that delays are measured by', () => {
  it('is the local clock until a controller has answered', () => {
    const { time } = timeOf(5_000)
    expect([time.reachedMs(), time.latestMs()]).toEqual([6_000, 6_000])
  })

  it.each([5_000, -5_000, 0])('is never early with a clock that is off by %i ms', (offMs) => {
    const { time, call, trueMs, pass } = timeOf(offMs)
    call(40, 30)
    call(2, 1)
    call(300, 200)
    pass(1_234)
    // The quickest answer counts.
    expect(time.reachedMs()).toBe(trueMs() + Math.min(offMs, -1))
    expect(time.latestMs()).toBe(trueMs() + Math.max(offMs, 2))
  })

  it('follows a corrected controller clock, and a new controller at once', () => {
    const { time, trueMs } = timeOf(0)
    const learn = (wallMs: number) =>
      time.learn({ wallMs, requestedAtMs: trueMs() - 700, respondedAtMs: trueMs() - 700 })
    learn(trueMs() - 60_000)
    expect(time.reachedMs()).toBe(trueMs() - 60_000)
    time.forget()
    // The local clock could be wrong: the old controller's time applies until the new one answers.
    expect(time.reachedMs()).toBe(trueMs() - 60_000)
    learn(trueMs() + 60_000)
    expect(time.reachedMs()).toBe(trueMs())
    for (let responses = 0; responses < 8; responses++) learn(trueMs())
    expect(time.latestMs()).toBe(trueMs())
  })
})

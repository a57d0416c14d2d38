// The rate limit on data sent to throttled replicas.

import { isThrottledReplica, Throttle } from '@samsa/broker/peer/throttle'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../support/disk/log-fixture.ts'

describe('a throttle', () => {
  it("admits a burst of one second's rate, then calls back when it admits more", () => {
    const time = new FakeTime()
    const throttle = new Throttle(() => 1000, time, time)
    let calls = 0
    const retry = () => calls++
    expect(throttle.admits(retry)).toBe(true)
    throttle.spend(1500)
    expect(throttle.admits(retry)).toBe(false)
    expect(throttle.admits(retry)).toBe(false)
    time.advance(499)
    expect(calls).toBe(0)
    time.advance(10)
    expect(calls).toBe(1)
    expect(throttle.admits(retry)).toBe(true)
  })

  it('keeps to its rate over time', () => {
    const time = new FakeTime()
    const throttle = new Throttle(() => 1000, time, time)
    let sent = 0
    for (let step = 0; step < 1000; step++) {
      time.advance(10)
      if (!throttle.admits(() => {})) continue
      throttle.spend(100)
      sent += 100
    }
    expect(sent).toBeGreaterThan(10_000)
    expect(sent).toBeLessThan(11_500)
  })

  it('does not carry over old debt from in-sync replicas', () => {
    const time = new FakeTime()
    let rate = 1000
    const throttle = new Throttle(() => rate, time, time)
    for (let second = 0; second < 600; second++) {
      throttle.spend(4 * rate)
      time.advance(1000)
    }
    rate = 10_000
    time.advance(2000)
    expect(throttle.admits(() => {})).toBe(true)
  })

  it('admits everything if no rate is set', () => {
    const time = new FakeTime()
    const throttle = new Throttle(() => Number.MAX_SAFE_INTEGER, time, time)
    throttle.spend(1e12)
    expect(throttle.admits(() => {})).toBe(true)
    expect(time.pendingCount).toBe(0)
  })
})

it.each([
  [[], false],
  [['*'], true],
  [['3:1'], true],
  [['3:2', '1:1'], false],
])('the list %j names the replica 3:1: %s', (replicas, expected) => {
  expect(isThrottledReplica(replicas, 3, 1)).toBe(expected)
})

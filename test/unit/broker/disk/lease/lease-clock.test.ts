// The lease holder's clock, compared with one that stops while the machine sleeps.

import { HolderClock } from '@samsa/broker/disk/lease/directory-lease'
import { expect, it } from 'vitest'

it('counts the time that the machine slept, and no other change of the system clock', () => {
  let [monotonicMs, systemMs] = [500, 1_000_000]
  const clock = new HolderClock(
    () => monotonicMs,
    () => systemMs,
  )
  const pass = (ms: number, ofSystemMs = ms) => {
    monotonicMs += ms
    systemMs += ofSystemMs
    return clock.nowMs()
  }
  expect(pass(100)).toBe(600)
  // Rounded, and drifting a little.
  expect(pass(100, 103)).toBe(700)
  expect(pass(100, 97)).toBe(800)
  expect(pass(100, 60_100)).toBe(60_900)
  expect(pass(100, -3_600_000)).toBe(61_000)
  expect(pass(100)).toBe(61_100)
})

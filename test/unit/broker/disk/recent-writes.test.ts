// Which bytes of a file count as just written, on a fake clock.

import { RecentWrites } from '@samsa/broker/disk/recent-writes'
import { expect, it } from 'vitest'

function start() {
  const time = { nowMs: 0 }
  return { time, recent: new RecentWrites(() => time.nowMs) }
}

it('has consecutive writes, and nothing around them', () => {
  const { recent } = start()
  recent.add(100, 10)
  recent.add(110, 10)
  expect([recent.has(100, 20), recent.has(99, 2), recent.has(119, 2)]).toEqual([true, false, false])
})

it.each([50, 200])('forgets earlier writes after one at %i, which does not follow them', (at) => {
  const { recent } = start()
  recent.add(100, 10)
  recent.add(at, 10)
  expect([recent.has(100, 10), recent.has(at, 10)]).toEqual([false, true])
})

it('forgets a write after a second, even if others follow', () => {
  const { time, recent } = start()
  recent.add(0, 10)
  time.nowMs = 999
  recent.add(10, 10)
  expect(recent.has(0, 10)).toBe(true)
  time.nowMs = 1_000
  expect(recent.has(0, 10)).toBe(false)
  recent.add(20, 10)
  expect([recent.has(0, 10), recent.has(20, 10)]).toEqual([false, true])
})

it('has only the last mebibyte', () => {
  const { recent } = start()
  recent.add(0, 1024 * 1024 + 1)
  expect([recent.has(0, 1), recent.has(1, 1)]).toEqual([false, true])
})

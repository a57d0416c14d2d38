// Timers after a stall of their thread.

import { Stalls } from '@samsa/broker/runtime/stalls'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

function started() {
  const time = new FakeTime()
  const { prompt, tolerant } = new Stalls(time, time)
  const fired: string[] = []
  const note = (name: string) => () => void fired.push(`${name} ${time.monotonicMs()}`)
  return { time, prompt, tolerant, fired, note }
}

it('fires on time without a stall, and after a short delay', () => {
  const { time, tolerant, fired, note } = started()
  tolerant.schedule(100, note('first'))
  tolerant.schedule(300, note('second'))
  time.advance(200)
  time.stall(300)
  time.advance(0)
  expect(fired).toEqual(['first 100', 'second 500'])
})

it('leaves time to read what has arrived, and keeps the order of overdue timers', () => {
  const { time, prompt, tolerant, fired, note } = started()
  prompt.schedule(0, note('heartbeat'))
  tolerant.schedule(3_000, note('early'))
  // Neither is late enough to show the stall by itself.
  tolerant.schedule(9_000, note('at the end'))
  tolerant.schedule(9_100, note('just after'))
  const renewed = tolerant.schedule(5_000, note('renewed'))
  time.stall(9_000)
  time.advance(0)
  renewed.cancel()
  tolerant.schedule(10, note('new'))
  time.advance(1_000)
  expect(fired).toEqual([
    'heartbeat 9000',
    'new 9010',
    'early 9300',
    'at the end 9500',
    'just after 9500',
  ])
})

it('postpones a timer only once on a thread that keeps stalling', () => {
  const { time, tolerant, fired, note } = started()
  tolerant.schedule(100, note('timeout'))
  for (const _ of [1, 2]) {
    time.stall(1_000)
    time.advance(0)
  }
  expect(fired).toEqual(['timeout 2000'])
})

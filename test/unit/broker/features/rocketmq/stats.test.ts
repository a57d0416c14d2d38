// The windows of the rates that RocketMQ's tools show.

import { seriesMax } from '@samsa/broker/features/rocketmq/admin/limits'
import { Stats, statsKeys } from '@samsa/broker/features/rocketmq/admin/node/stats'
import { expect, it } from 'vitest'

const hourMs = 3_600_000
const key = statsKeys.sent('orders')

function begin() {
  let ms = 0
  const noonMs = new Date(2030, 0, 1, 12).getTime()
  const clock = { monotonicMs: () => ms, nowMs: () => noonMs + ms }
  const stats = new Stats(clock, { sent: 0, pulled: 0, retried: 0, dead_lettered: 0 })
  /** With this many messages of 10 bytes in each second. */
  const pass = (durationMs: number, perSecond = 0) => {
    for (const endMs = ms + durationMs; ms < endMs; stats.tick()) {
      const messages = 5 * perSecond
      if (messages > 0) stats.sent('orders', { messages, bytes: 10 * messages }, ms)
      ms += 5_000
    }
  }
  const rates = () => stats.figuresOf(key)?.map(({ perSecond }) => perSecond.messages)
  return { stats, pass, rates }
}

it('shows a steady rate in every window, also before the window is full', () => {
  const { stats, pass, rates } = begin()
  for (const durationMs of [15_000, 80_000, 30 * hourMs]) {
    pass(durationMs, 7)
    expect(rates()).toEqual([7, 7, 7, 7, 7])
  }
  expect(stats.figuresOf(key)?.[1]?.perSecond).toEqual({ messages: 7, bytes: 70, requests: 0.2 })
})

it('counts nothing that is older than its window, and forgets a key after a day', () => {
  const { stats, pass } = begin()
  pass(5_000, 1)
  const seen = [5_000, 50_000, 540_000, hourMs, 23 * hourMs].map((durationMs) => {
    pass(durationMs)
    return stats.figuresOf(key)?.map(({ sums }) => sums.messages)
  })
  expect(seen).toEqual([
    [0, 5, 5, 5, 5],
    [0, 0, 5, 5, 5],
    [0, 0, 0, 5, 5],
    [0, 0, 0, 0, 5],
    undefined,
  ])
})

it('notes the totals at each midnight', () => {
  const { stats, pass } = begin()
  pass(37 * hourMs, 1)
  expect(stats.sinceStart.sent).toEqual({
    yesterday: 12 * 3_600,
    today: 36 * 3_600,
    now: 37 * 3_600,
  })
})

it('says when it has no room for more keys, and keeps its totals', () => {
  const { stats } = begin()
  for (let n = 0; n < seriesMax; n++) stats.pulled('orders', `g${n}`, { messages: 1, bytes: 1 })
  expect(stats.isComplete).toBe(false)
  expect(stats.figuresOf(statsKeys.pulled('orders', `g${seriesMax - 1}`))).toBeNull()
  expect(stats.sinceStart.pulled.now).toBe(seriesMax)
})

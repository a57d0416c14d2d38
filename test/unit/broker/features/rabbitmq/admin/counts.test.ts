// Rates of queues, from the totals of their leaders.

import { Counts } from '@samsa/broker/features/rabbitmq/admin/counts'
import type { QueueSpec } from '@samsa/broker/queues/push/types'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

it('knows no rate at first, after a long pause, or when the totals start again', async () => {
  const time = new FakeTime()
  const queue = { id: 'q' } as QueueSpec
  const rest = {
    ready: 0,
    unacked: 0,
    paused: 0,
    readyBytes: 0,
    unackedBytes: 0,
    refused: 0,
    consumers: 0,
    delivered: 0,
    redelivered: 0,
    acked: 0,
    deadLettered: 0,
  }
  let published = 0
  const counts = new Counts(
    { stats: async () => ({ ...rest, published }) },
    { clock: time, timers: time },
  )
  const rateAfter = async (ms: number, total: number) => {
    time.advance(ms)
    published = total
    return (await counts.of([queue])).get(queue)?.rates?.publish_details?.rate
  }
  expect(await rateAfter(0, 100)).toBeUndefined()
  expect(await rateAfter(2_000, 120)).toBe(10)
  expect(await rateAfter(1, 120)).toBe(10)
  expect(await rateAfter(2_000, 5)).toBeUndefined()
  expect(await rateAfter(1_000, 5)).toBe(0)
  expect(await rateAfter(600_000, 6)).toBeUndefined()
})

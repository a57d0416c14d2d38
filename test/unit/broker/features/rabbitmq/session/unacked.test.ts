// Delivery tags, and the time limit for acknowledgements.

import { Unacked } from '@samsa/broker/features/rabbitmq/session/unacked'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

function delivered(...timeoutsMs: number[]) {
  const time = new FakeTime()
  const overdue: number[] = []
  const unacked = new Unacked({ clock: time, timers: time }, (ms) => overdue.push(ms))
  for (const ms of timeoutsMs) unacked.add({ settle() {} }, ms)
  return { time, overdue, unacked }
}

describe('unacknowledged deliveries', () => {
  it('are in their order again after a rollback', () => {
    const { unacked } = delivered(0, 0, 0, 0)
    const taken = unacked.take(2, false)
    expect(() => unacked.take(2, true)).toThrow('unknown delivery tag 2')
    unacked.restore(taken)
    expect(unacked.take(3, true).map(({ tag }) => tag)).toEqual([1, 2, 3])
    expect(unacked.take(0, true).map(({ tag }) => tag)).toEqual([4])
  })

  it('are overdue by the limit of their own queue, unless they were settled', () => {
    const { unacked, time, overdue } = delivered(0, 60_000, 5000, 9000)
    unacked.take(3, false)
    time.advance(8999)
    expect(overdue).toEqual([])
    time.advance(1)
    expect(overdue).toEqual([9000])
    unacked.close()
    expect(time.pending).toBe(0)
  })
})

// When the leader of a hold log carries records forward at all.

import type { Overdue } from '@samsa/broker/log/partition-log'
import { Carrier, type CarrierOptions } from '@samsa/broker/queues/held/carrier'
import { expect, it } from 'vitest'

/** The records that wait have 1,000 bytes. `check` returns what the index was asked. */
function carrier() {
  const log = { onOverdue: null as ((overdue: Overdue) => void) | null }
  const asked: string[] = []
  const feed = {
    status: { pending: 10 },
    catchUp: async () => undefined,
    call: async ({ type }: { type: string }) => {
      asked.push(type)
      return type === 'weigh' ? 1_000 : []
    },
  }
  const end = new AbortController()
  const options = { leading: { log }, feed }
  void new Carrier(options as unknown as CarrierOptions, end.signal)
  const check = async (overdue: Overdue) => {
    log.onOverdue?.(overdue)
    await new Promise((next) => setImmediate(next))
    return asked.splice(0)
  }
  return { check, end }
}

it('carries only what frees twice its size, and does not weigh the same records again', async () => {
  const { check } = carrier()
  expect(await check({ offset: 5, bytes: 1_999 })).toEqual(['weigh'])
  expect(await check({ offset: 5, bytes: 1_999 })).toEqual([])
  expect(await check({ offset: 6, bytes: 2_000 })).toEqual(['weigh', 'toCarry'])
})

it('carries nothing after the leadership', async () => {
  const overdue = { offset: 5, bytes: 1e9 }
  const { check, end } = carrier()
  end.abort()
  expect(await check(overdue)).toEqual([])
})

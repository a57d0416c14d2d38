// Very many locks and retries: they hold up nobody, and their memory is bounded.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import { largeRunsMax, runsMax } from '@samsa/broker/queues/share-partition/limits'
import { RunBudget } from '@samsa/broker/queues/share-partition/run-budget'
import { expect, it } from 'vitest'

const settings = {
  recordLockDurationMs: Infinity,
  deliveryCountLimit: Infinity,
  recordLocksMax: 250_000,
  mayRenew: true,
  retryDelaysMs: [3_600_000],
}
const everySecondFails = Array.from({ length: 100 }, (_, index) => 2 - (index % 2))

/** Fetches 100 records and gives these answers. Returns their delivery count; 0 if none came. */
function work(leader: Deliveries, nowMs: number, acknowledgeTypes: number[] | null): number {
  const from = leader.fetchOffset(settings)
  if (from === null) return 0
  const found = { from, end: from + 100, batches: [{ first: from, last: from + 99 }] }
  const request = { owner: 1, nowMs, recordsMax: 100, batchSize: 100, isRecordLimited: true }
  const { ranges } = leader.acquire(found, request, settings)
  const responses = acknowledgeTypes ? ranges.map((range) => ({ ...range, acknowledgeTypes })) : []
  leader.acknowledge(1, responses, nowMs, settings)
  if (leader.beginWrite() !== null) leader.endWrite(true, nowMs, settings)
  return ranges[0]?.deliveryCount ?? 0
}

it('delivers behind 70,000 locks and 25,000 single retries', () => {
  const leader = new Deliveries(0)
  leader.runsMax = largeRunsMax
  for (let turn = 0; turn < 1_200; turn++) work(leader, turn, turn < 700 ? null : everySecondFails)
  expect([leader.locked, leader.delayed]).toEqual([70_000, 25_000])
  expect(leader.fetchOffset(settings)).toBe(120_000)
})

it('the retries of an outage take few runs, and a bounded number when some fail again', () => {
  const leader = new Deliveries(0)
  leader.runsMax = 1_000
  for (let turn = 0; turn < 3_000; turn++) work(leader, turn * 1_000, [2])
  expect(leader.delayed).toBe(300_000)
  expect(leader.size).toBeLessThan(50)
  leader.expireLocks(1e7, settings)
  for (let turn = 0; turn < 100; turn++) work(leader, 1e7, everySecondFails)
  expect(leader.size).toBeLessThan(1_700)
  leader.expireLocks(2e7, settings)
  while (leader.startOffset < 300_000) expect(work(leader, 2e7, [1])).toBeGreaterThan(1)
})

it('a delivery count stays within its 16 bits', () => {
  const batch = { firstOffset: 0, lastOffset: 99, deliveryState: 0, deliveryCount: 32_767 } as const
  expect(work(Deliveries.load({ startOffset: 0, batches: [batch] }), 0, null)).toBe(32_767)
})

it('large windows share a budget, and leave each other the usual size', () => {
  const budget = new RunBudget(() => Infinity)
  const holders = [{}, {}, {}, {}]
  const granted = holders.map((holder) => budget.grant(holder, budget.grant(holder, 0)))
  expect(granted).toEqual([largeRunsMax, largeRunsMax, 260_000, runsMax])
  for (const holder of holders) budget.release(holder)
  expect(budget.grant({}, 0)).toBe(largeRunsMax)
  expect(new RunBudget(() => 1 << 20).grant({}, 0), 'the state must fit a record').toBe(runsMax)
})

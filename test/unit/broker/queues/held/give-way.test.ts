// When the index's thread yields its processor.

import { setYielding, Yielder } from '@samsa/broker/queues/held/give-way'
import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, vi } from 'vitest'

vi.mock('@samsa/broker/queues/held/give-way', { spy: true })

/** Works for a second in small steps, beside a thread that takes `takenMs` at each yield. */
function work(takenMs: number) {
  let [nowMs, workedMs, sinceMs, longestMs] = [0, 0, 0, 0]
  const yielder = new Yielder(
    () => nowMs,
    () => {
      longestMs = Math.max(longestMs, nowMs - sinceMs)
      nowMs += takenMs
      sinceMs = nowMs
    },
  )
  for (; workedMs < 1000; workedMs += 0.01, nowMs += 0.01) yielder.yieldIfDue()
  return { share: workedMs / nowMs, longestMs }
}

it('keeps a thread with short work waiting only briefly', () => {
  expect(work(0.1).longestMs).toBeGreaterThan(0.1)
  expect(work(0.1).longestMs).toBeLessThan(0.2)
})

it('gives little of its time to a thread that is always busy', () => {
  expect(work(4).share).toBeGreaterThan(0.75)
})

it('does not yield while it is disabled', () => {
  const yieldThread = vi.fn()
  const yielder = new Yielder(() => 1, yieldThread)
  yielder.isEnabled = false
  yielder.yieldIfDue()
  expect(yieldThread).not.toHaveBeenCalled()
})

it('gives way while it indexes in bulk or has a backlog, and not while it keeps up', () => {
  const path = ':memory:'
  const indexes = new HoldIndexes()
  const givesWay = () => vi.mocked(setYielding).mock.lastCall?.[0]
  indexes.respond({ type: 'open', path, isNew: false })
  const records = Array.from({ length: 100 }, () => ({ key: null, value: Buffer.alloc(1_000) }))
  const how = { isOwn: false, questions: { firstMs: 1, intervalMs: 1, max: 1 }, logStartOffset: 0 }
  indexes.respond({
    type: 'fold',
    path,
    batches: encodeBatch(records, { logAppendTimeMs: 1 }),
    passed: null,
    ...how,
  })
  expect(givesWay()).toBe(true)
  const afterPlan = (bytesMax: number, busy: number[] = []) => {
    const room = { partitionCount: 2, only: 0, busy, first: 0, bytesMax, limits: new Map() }
    indexes.respond({ type: 'plan', path, nowMs: 1, isQuestion: false, ...room })
    indexes.respond({ type: 'parts', path })
    return givesWay()
  }
  expect(afterPlan(200_000)).toBe(false)
  expect(afterPlan(50_000)).toBe(true)
  expect(afterPlan(200_000, [0])).toBe(true)
  expect(afterPlan(200_000)).toBe(false)
})

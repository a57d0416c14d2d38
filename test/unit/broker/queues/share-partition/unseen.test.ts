// Records that wait in a member's buffer.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import type { BufferStep } from '@samsa/broker/queues/share-partition/unseen'
import { expect, it } from 'vitest'

const settings = {
  recordLockDurationMs: 100,
  deliveryCountLimit: 1,
  recordLocksMax: 20,
  mayRenew: false,
}

/** Owner 1 has the first ten records in its buffer. */
function buffered() {
  const core = new Deliveries(0)
  const found = { from: 0, end: 10, batches: [{ first: 0, last: 9 }] }
  const request = { owner: 1, nowMs: 0, recordsMax: 10, batchSize: 10, isRecordLimited: true }
  core.acquire(found, { ...request, isUnseen: true }, settings)
  const step = (type: BufferStep['type'], first: number, last: number, owner = 1) =>
    core.takeStep({ type, owner, first, last }, 1_000, settings)
  const states = () =>
    core.runs.map(({ first, last, state, deliveries }) => `${first}-${last} ${state} ${deliveries}`)
  return { core, step, states }
}

it('begins a lock at the start, and ends it again for deferred records', () => {
  const { core, step, states } = buffered()
  expect(core.expireLocks(1_000, settings)).toBe(0)
  expect(step('start', 2, 5)).toBe(true)
  step('defer', 4, 5)
  expect(core.nextLockEndMs).toBe(1_100)
  expect(core.expireLocks(1_100, settings)).toBe(2)
  expect(states()).toEqual(['0-1 acquired 1', '2-3 archived 1', '4-9 acquired 1'])
})

it('counts and stores only the started deliveries of a session that ends', () => {
  const { core, step, states } = buffered()
  step('start', 4, 4)
  core.release(1, 1_000, settings)
  expect(states()).toEqual(['0-3 available 0', '4-4 archived 1', '5-9 available 0'])
  expect(core.beginWrite()?.batches).toEqual([
    { firstOffset: 4, lastOffset: 4, deliveryState: 4, deliveryCount: 1 },
  ])
})

it('returns no started record, and none of another member', () => {
  const { step, states } = buffered()
  step('start', 0, 0)
  step('return', 0, 9, 2)
  step('return', 0, 4)
  expect(states()).toEqual(['0-0 acquired 1', '1-4 available 0', '5-9 acquired 1'])
})

it.each([
  ['started', 5, 9, ['0-5 acquired 1', '6-9 available 0']],
  ['deleted', 0, 3, ['1-3 available 0', '4-9 acquired 1']],
  ['never delivered', 8, 2 ** 40, ['1-7 acquired 1', '8-9 available 0']],
])('refuses a start with %s records, and takes back the others', (what, first, last, expected) => {
  const { core, step, states } = buffered()
  if (what === 'started') step('start', 0, 5)
  else core.logStartsAt(1)
  expect(step('start', first, last)).toBe(false)
  expect(states()).toEqual(expected)
})

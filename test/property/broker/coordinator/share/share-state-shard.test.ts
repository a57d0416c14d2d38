// The share coordinator's core under random requests, failing writes and pruning: a core that
// reloads the log has the same state as its predecessor.

import type { StateQuestion } from '@samsa/broker/coordinator/share/events'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { failureOf } from '../../../../support/counterexample.ts'
import { ShareStateDriver } from '../../../../support/share-state-driver.ts'

const keys = [0, 1, 2].map((partition) => ({
  groupId: 'g',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
  partition,
}))
const key = fc.constantFrom(...keys)

const batch = fc.record({
  firstOffset: fc.nat(30),
  lastOffset: fc.nat(30),
  deliveryState: fc.constantFrom(0 as const, 2 as const, 4 as const),
  deliveryCount: fc.nat(4),
})

const question: fc.Arbitrary<StateQuestion> = fc.oneof(
  fc.record({
    type: fc.constant('initialize' as const),
    key,
    stateEpoch: fc.nat(2),
    startOffset: fc.integer({ min: -1, max: 5 }),
  }),
  fc.record({ type: fc.constant('read' as const), key, leaderEpoch: fc.nat(2) }),
  fc.record({
    type: fc.constant('write' as const),
    key,
    write: fc.record({
      stateEpoch: fc.nat(2),
      leaderEpoch: fc.nat(2),
      startOffset: fc.integer({ min: -1, max: 20 }),
      deliveryCompleteCount: fc.nat(5),
      batches: fc.array(batch, { maxLength: 3 }),
    }),
  }),
  fc.record({ type: fc.constant('delete' as const), key }),
)

const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ type: fc.constant('ask' as const), question }) },
  {
    weight: 3,
    arbitrary: fc.record({ type: fc.constant('settle' as const), fails: fc.boolean() }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constantFrom('prune' as const, 'tidy' as const) }) },
)

function knownOf(driver: ShareStateDriver) {
  return keys.map((each) => driver.call({ type: 'read', key: each, leaderEpoch: -1 }))
}

/** Deliberate corruptions of the log, to verify that the check detects them. */
const mistakes: Readonly<Record<string, (driver: ShareStateDriver) => unknown>> = {
  'prunes one record too many': ({ log }) => log.shift(),
  'answers before its last record is written': ({ log }) => log.pop(),
}

function knowsItsLog(mistake?: (driver: ShareStateDriver) => unknown) {
  return fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
    const driver = new ShareStateDriver({ coldPartitionSnapshotIntervalMs: 5 })
    for (const each of steps) {
      driver.nowMs++
      if (each.type === 'ask') driver.begin(each.question)
      else if (each.type === 'settle') driver.settle(each.fails ? 'NOT_ENOUGH_REPLICAS' : null)
      else if (each.type === 'prune') driver.prune()
      else driver.feed({ type: 'tidy' })
    }
    driver.settle()
    const known = knownOf(driver)
    driver.prune()
    mistake?.(driver)
    driver.reload()
    expect(knownOf(driver), 'the next core knows the same').toEqual(known)
  })
}

it('has the same share state after reloading its log', async () => {
  await fc.assert(knowsItsLog(), { numRuns: 1_000 })
})

it.each(Object.entries(mistakes))('detects a coordinator that %s', async (_, mistake) => {
  const error = await failureOf(knowsItsLog(mistake), {
    numRuns: 1_000,
    seed: 1,
    endOnFailure: true,
  })
  expect(String(error)).toContain('the next core knows the same')
})

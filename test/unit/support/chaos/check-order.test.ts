// Each anomaly of an ordered group is planted in a history, and must be reported as that anomaly.

import { expect, it } from 'vitest'
import { checkOrder } from '../../../support/chaos/check-order.ts'
import type { HistoryEvent } from '../../../support/chaos/history.ts'

/** The work takes 50 ms. */
function worked(step: string, requestedAtMs: number, more = {}): HistoryEvent {
  const times = { requestedAtMs, acquiredAtMs: requestedAtMs, acknowledgedAtMs: requestedAtMs + 50 }
  const facts = {
    step,
    partition: 0,
    deliveryCount: 1,
    isConfirmed: true,
    atMs: requestedAtMs + 51,
  }
  return { type: 'stepWorked', acknowledgement: 'accept', ...facts, ...times, ...more }
}

const released = worked('a:1', 0, { acknowledgement: 'release' })

it.each<[string, string[], HistoryEvent[]]>([
  ['a retry in its place', [], [released, worked('a:1', 100), worked('a:2', 200)]],
  ['two keys at once', [], [worked('a:1', 0), worked('b:2', 0)]],
  ['a replaced leader', [], [worked('a:2', 0), worked('a:1', 100, { isConfirmed: false })]],
  ['two of a key at once', ['reordered'], [worked('a:1', 0), worked('a:2', 10)]],
  ['an overtaken retry', ['reordered'], [released, worked('a:2', 100), worked('a:1', 200)]],
  ['a retry that never comes', ['lost'], [released, worked('a:2', 100)]],
])('judges %s as %j', (_, kinds, works) => {
  const found = checkOrder([{ type: 'stepPromised', step: 'a:1', atMs: 0 }, ...works])
  expect(found.map(({ kind }) => kind)).toEqual(kinds)
})

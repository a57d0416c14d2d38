// When the leader of a hold log reads records before they are due.

import { ReadAhead } from '@samsa/broker/queues/held/read-ahead'
import { expect, it } from 'vitest'

const nextDueMs = 60_000
const untilDue = { wakeAtMs: nextDueMs, readUntilMs: null }

it('wakes up early after a pause, and reads the first records once', () => {
  const ahead = new ReadAhead()
  expect(ahead.waitFor({ nextDueMs, nowMs: 0 })).toEqual({ wakeAtMs: 59_400, readUntilMs: null })
  expect(ahead.waitFor({ nextDueMs, nowMs: 59_400 })).toEqual({ ...untilDue, readUntilMs: 60_200 })
  expect(ahead.waitFor({ nextDueMs, nowMs: 59_500 })).toEqual(untilDue)
})

it('reads nothing twice while records keep falling due', () => {
  const ahead = new ReadAhead()
  ahead.onDelivery(55_000)
  expect(ahead.waitFor({ nextDueMs, nowMs: 59_400 })).toEqual(untilDue)
})

it('does not begin just before the due time', () => {
  expect(new ReadAhead().waitFor({ nextDueMs, nowMs: 59_900 })).toEqual(untilDue)
})

// When batches wait for a handover, and when the leader offers to go.

import { Handover } from '@samsa/broker/partition/replica/handover'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

function begun() {
  const timers = new FakeTime()
  const log = { writes: [] as ((endOffset: number) => void)[], replicated: 0, offers: 0 }
  const handover = new Handover({
    timers,
    whenWritten: (onEnd) => void log.writes.push(onEnd),
    isReplicated: (endOffset) => log.replicated >= endOffset,
    offer: () => void log.offers++,
    isOffered: false,
  })
  handover.attempt()
  const replicate = (offset: number) => {
    log.replicated = offset
    handover.check()
    return log.offers
  }
  return { timers, log, handover, replicate }
}

it('offers only when the last write that had begun is on all in-sync replicas', () => {
  const { log, handover, replicate } = begun()
  expect(replicate(5)).toBe(0)
  log.writes[0]?.(7)
  expect([replicate(6), handover.isOffered]).toEqual([0, false])
  expect([replicate(7), handover.isOffered]).toEqual([1, true])
})

it('lets batches pass while a follower is slow, and tries again with the new end', async () => {
  const { timers, log, handover, replicate } = begun()
  log.writes[0]?.(7)
  const { pause } = handover
  timers.advance(500)
  await pause
  expect([handover.pause, replicate(7)]).toEqual([null, 0])
  timers.advance(500)
  log.writes[1]?.(9)
  timers.advance(999)
  expect(handover.pause).not.toBeNull()
  expect([replicate(8), replicate(9)]).toEqual([0, 1])
})

it('lets batches pass if the controller is slow, and stands by its offer', () => {
  const { timers, log, handover, replicate } = begun()
  log.writes[0]?.(0)
  timers.advance(60_000)
  expect([handover.pause, handover.isOffered, replicate(0)]).toEqual([null, true, 2])
})

it('offers nothing once it is closed', async () => {
  const { log, handover, replicate } = begun()
  const { pause } = handover
  handover.close()
  await pause
  log.writes[0]?.(0)
  expect(replicate(0)).toBe(0)
})

// When a connection is read and gets deliveries: backlogs, shortages, quotas and large messages.

import { ClientQuotas } from '@samsa/broker/access/quota/client-quotas'
import { Flow } from '@samsa/broker/features/rabbitmq/session/flow'
import {
  arrivingFreeBytes,
  blockCheckMs,
  messageBytesMax,
  unstoredBytesMax,
} from '@samsa/broker/features/rabbitmq/session/limits'
import { Arrivals } from '@samsa/broker/network/arrivals'
import { arrivalMaxMs } from '@samsa/broker/network/limits'
import { quotaEntityKey } from '@samsa/controller/client-quotas'
import { describe, expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

const MiB = 2 ** 20

function nodeWith(quota: Record<string, number> = {}) {
  const time = new FakeTime()
  const windows = { samples: 11, sampleSeconds: 1 }
  const quotas = new ClientQuotas({ clientWindows: windows, controllerWindows: windows })
  const entity = [{ type: 'user', name: 'ada' }]
  const values = new Map(Object.entries(quota))
  quotas.update(new Map([[quotaEntityKey(entity), { entity, values }]]), 0)
  const publishing = {
    publish: () => true,
    hasRoom: true,
    isOverfull: false,
    whenRoom: vi.fn<(action: () => void) => void>(),
  }
  const isDiskFull = vi.fn(() => false)
  const arrivals = new Arrivals(
    { bytesMax: 10 * MiB, freeBytes: arrivingFreeBytes, messageBytesMax },
    time,
  )
  const services = {
    publishing,
    arrivals,
    youngMemory: null,
    quotas,
    clock: time,
    timers: time,
    isDiskFull,
  }
  const connect = (principal = 'User:ada') => {
    const evict = vi.fn(() => flow.close())
    const events = {
      roomBytes: () => 100,
      onFlow: vi.fn(),
      onRoom: vi.fn(),
      onLargeMessage() {},
      evict,
    }
    const flow: Flow = new Flow(services, { principal, properties: {} }, events)
    return { flow, ...events }
  }
  return { time, publishing, isDiskFull, connect, ...connect() }
}

describe('the flow of a connection', () => {
  it("reads a user's large message while another's fill the node's memory", () => {
    const { connect } = nodeWith()
    const flows = [connect(), connect(), connect('User:bob')].map(({ flow }) => flow)
    for (const [at, size] of [6, 5, 1].entries()) flows[at]?.setArriving(size * MiB)
    expect(flows.map(({ isPaused }) => isPaused)).toEqual([false, true, false])
  })

  it('pauses a publisher until its queues have caught up', async () => {
    const { flow, onFlow } = nodeWith()
    flow.onPublished(unstoredBytesMax)
    expect(flow).toMatchObject({ isPaused: true, blockedBy: null })
    const resumed = flow.resumed()
    flow.onOutcome(unstoredBytesMax)
    await resumed
    expect(onFlow).toHaveBeenCalledTimes(2)
  })

  it('blocks only publishers while the disk is full, and goes on delivering', () => {
    const { flow, time, isDiskFull, connect } = nodeWith()
    isDiskFull.mockReturnValue(true)
    const consumer = connect().flow
    expect(flow.untilRoom()).not.toBeNull()
    time.advance(3 * blockCheckMs)
    expect(flow).toMatchObject({ isPaused: true, blockedBy: 'low on disk' })
    expect([consumer.isPaused, flow.roomBytes()]).toEqual([false, 100])
    isDiskFull.mockReturnValue(false)
    time.advance(blockCheckMs)
    expect(flow).toMatchObject({ isPaused: false, blockedBy: null })
  })

  it('announces a lack of memory only if it lasts, and resumes at once', () => {
    const { flow, time, publishing } = nodeWith()
    publishing.hasRoom = false
    expect(flow.untilRoom()).not.toBeNull()
    expect(flow).toMatchObject({ isPaused: true, blockedBy: null })
    time.advance(blockCheckMs)
    expect(flow.blockedBy).toBe('low on memory')
    publishing.hasRoom = true
    publishing.whenRoom.mock.lastCall?.[0]()
    expect(flow).toMatchObject({ isPaused: false, blockedBy: null })
    expect(time.pending).toBe(0)
  })

  it('lets the last messages of a client that has left pass, up to a limit', async () => {
    const { flow, publishing, evict } = nodeWith()
    publishing.hasRoom = false
    const room = flow.untilRoom()
    flow.onLeft()
    await room
    expect(flow.untilRoom()).toBeNull()
    publishing.isOverfull = true
    await flow.untilRoom()
    expect(evict).toHaveBeenCalledOnce()
  })

  it('does not blame a large message for the time that it waits for room', () => {
    const { flow, publishing, time, evict } = nodeWith()
    publishing.hasRoom = false
    flow.setArriving(12 * MiB)
    expect(flow.untilRoom()).not.toBeNull()
    time.advance(3 * arrivalMaxMs)
    expect(evict).not.toHaveBeenCalled()
  })

  it('holds publishes and deliveries each to their quota', () => {
    const { flow, time } = nodeWith({ producer_byte_rate: 1000, consumer_byte_rate: 2000 })
    let [published, delivered] = [0, 0]
    for (let step = 0; step < 1000; step++) {
      for (; !flow.isPaused; published++) flow.onPublished(100)
      for (; flow.roomBytes() > 0; delivered++) flow.onDelivered(100)
      time.advance(10)
    }
    expect([published, delivered]).toEqual([100, 200])
  })

  it('turns deliveries back while it owes its quota much', () => {
    const { flow, time, onRoom } = nodeWith({ consumer_byte_rate: 1000 })
    flow.onDelivered(100)
    expect(flow.roomBytes()).toBe(0)
    flow.onDelivered(4900)
    time.advance(4999)
    expect(flow.roomBytes()).toBe(Number.NEGATIVE_INFINITY)
    time.advance(1)
    expect(onRoom).toHaveBeenCalledOnce()
  })

  it('lets large messages arrive in turn when they fill the budget, and small ones pass', () => {
    const { connect, time } = nodeWith()
    const all = [connect(), connect(), connect(), connect()] as const
    const [first, second, third, small] = all
    const paused = () => all.map(({ flow }) => flow.isPaused)
    for (const { flow } of [first, second, third]) flow.setArriving(6 * MiB)
    small.flow.setArriving(1000)
    expect(paused()).toEqual([false, true, true, false])
    first.flow.setArriving(0)
    expect(paused()).toEqual([false, false, true, false])
    time.advance(2 * arrivalMaxMs)
    expect(all.map(({ evict }) => evict.mock.calls.length)).toEqual([0, 1, 0, 0])
    expect(third.flow.isPaused).toBe(false)
    third.flow.setArriving(17 * MiB)
    expect(third.evict).toHaveBeenCalledOnce()
  })
})

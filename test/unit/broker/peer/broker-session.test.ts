// A broker's session: its controlled shutdown, when it gives up a stream, and when work waits.

import { EventEmitter } from 'node:events'
import { BrokerSession, type BrokerSessionOptions } from '@samsa/broker/peer/broker-session'
import { ClusterTime } from '@samsa/broker/peer/cluster-time'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

class Stream extends EventEmitter {
  lastHeartbeatId = 0
  isCancelled = false
  readonly registers: object[] = []
  write({ heartbeat, register }: { heartbeat?: { id: number }; register?: object }): void {
    if (register !== undefined) this.registers.push(register)
    if (heartbeat !== undefined) this.lastHeartbeatId = heartbeat.id
  }
  end(): void {
    this.emit('status')
  }
  cancel(): void {
    this.isCancelled = true
  }
}

function registered() {
  const stream = new Stream()
  const time = new FakeTime()
  const address = { host: '127.0.0.1', port: 14_000 }
  const warned: object[] = []
  const session = new BrokerSession({
    addresses: { caller: () => ({ session: () => stream }), renew: () => {} },
    follower: {
      onLeader: () => () => {},
      subscribe: () => () => {},
      leader: () => ({ address }),
      image: () => ({ offset: 0 }),
      committed: () => {},
    },
    registration: () => ({}),
    heartbeatMs: 100,
    sessionTimeoutMs: 1_000,
    clock: time,
    time: new ClusterTime(time),
    timers: time,
    logger: { debug: () => {}, info: () => {}, warn: (fields: object) => warned.push(fields) },
  } as unknown as BrokerSessionOptions)
  session.start()
  const state = { epoch: 1, fenced: false, mayStop: false, heartbeatId: 0, committedOffset: 0 }
  stream.emit('data', { answer: 'state', state })
  const respond = (heartbeatId: number) =>
    stream.emit('data', { answer: 'state', state: { ...state, heartbeatId, nowMs: 0 } })
  return { session, stream, state, time, respond, warned }
}

it('completes a controlled shutdown when the controller approves it', async () => {
  const { session, stream, state } = registered()
  const stopped = session.shutDown(5_000)
  stream.emit('data', { answer: 'state', state: { ...state, mayStop: true } })
  expect(await stopped).toBe(true)
})

it('ends a controlled shutdown unapproved when a new controller rejects the broker', async () => {
  const { session, stream } = registered()
  const stopped = session.shutDown(5_000)
  const refusal = { error: errorCodes.UNSUPPORTED_VERSION, message: 'too old', leader: null }
  stream.emit('data', { answer: 'refusal', refusal })
  expect(await stopped).toBe(false)
  await session.close()
})

it('gives up the stream to a controller that is silent for the session timeout', () => {
  const { stream, time } = registered()
  time.advance(900)
  expect(stream.isCancelled).toBe(false)
  time.advance(200)
  expect(stream.isCancelled).toBe(true)
})

it('keeps the stream through its own stalls, though late answers do not renew the session', () => {
  const { session, stream, time, respond } = registered()
  for (let stalls = 0; stalls < 20; stalls++) {
    const sentBefore = stream.lastHeartbeatId
    time.stall(1_500)
    // Timers run before the socket is read.
    time.advance(0)
    respond(sentBefore)
    expect([stream.isCancelled, session.isFencedFromCluster()]).toEqual([false, true])
  }
  respond(stream.lastHeartbeatId)
  expect(session.isFencedFromCluster()).toBe(false)
})

it('warns when the controller stays silent', () => {
  const { time, warned } = registered()
  time.advance(30_000)
  expect(warned).toMatchObject([{ address: '127.0.0.1:14000', reason: 'it does not answer' }])
})

it('trusts half of a grown timeout, and passes that on when it registers', () => {
  const { session, stream, state, time, respond } = registered()
  respond(stream.lastHeartbeatId)
  stream.emit('data', { answer: 'state', state: { ...state, allowedSilenceMs: 6_000 } })
  time.advance(2_900)
  expect([stream.isCancelled, session.isFencedFromCluster()]).toEqual([false, false])
  time.advance(200)
  expect([stream.isCancelled, session.isFencedFromCluster()]).toEqual([true, true])
  expect(stream.registers).toEqual([{ allowedSilenceMs: 0 }, { allowedSilenceMs: 6_000 }])
})

describe('a broker whose session timeout has passed', () => {
  function silent(timeouts = {}) {
    const setup = registered()
    const { session, stream, state, time } = setup
    const heartbeatId = stream.lastHeartbeatId
    stream.emit('data', {
      answer: 'state',
      state: { ...state, heartbeatId, nowMs: 0, ...timeouts },
    })
    expect(session.untilSure()).toBeNull()
    time.stall(20_000)
    time.advance(0)
    const unsure = session.untilSure()
    expect(unsure).not.toBeNull()
    return { ...setup, unsure }
  }

  it('is unsure until a new heartbeat is answered, however long it has stalled', async () => {
    const { session, stream, time, respond, unsure } = silent()
    time.stall(20_000)
    time.advance(0)
    respond(stream.lastHeartbeatId - 1)
    expect(session.untilSure()).toBe(unsure)
    respond(stream.lastHeartbeatId)
    await unsure
    expect([session.untilSure(), session.isFencedFromCluster()]).toEqual([null, false])
    time.stall(1_100)
    expect(session.untilSure()).not.toBeNull()
  })

  it('is sure as soon as it learns that it is fenced', async () => {
    const { session, stream, state, unsure } = silent()
    stream.emit('data', { answer: 'state', state: { ...state, fenced: true } })
    await unsure
    expect([session.untilSure(), session.isFencedFromCluster()]).toEqual([null, true])
  })

  it.each([
    [{}, 1_000],
    [{ allowedSilenceMs: 6_000 }, 4_000],
    [{ electionTimeoutMs: 4_000 }, 4_000],
  ])('gives up after what the cluster tolerates: %o', async (timeouts, toleratedMs) => {
    const { session, time, unsure } = silent(timeouts)
    time.advance(toleratedMs - 100)
    expect(session.untilSure()).toBe(unsure)
    time.advance(100)
    await unsure
    expect([session.untilSure(), session.isFencedFromCluster()]).toEqual([null, true])
  })

  it('lets work go on when it closes', async () => {
    const { session, unsure } = silent()
    await Promise.all([session.close(), unsure])
    expect(session.untilSure()).toBeNull()
  })
})

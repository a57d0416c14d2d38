// Broker streams to a controller that gains and loses the active role.

import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import { type BrokerImage, grpcListenerName, type MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import type { QuorumLeader } from '@samsa/controller/metadata-log'
import { BrokerSessions, type BrokerStream } from '@samsa/controller/service/broker-sessions'
import { defaultSessionOptions } from '@samsa/controller/sessions/events'
import type { BrokerAnswerInit, Heartbeat, Register } from '@samsa/proto/grpc/gen/controller'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'

const ids = [1, 2, 3]

class Host {
  readonly logged: string[] = []
  readonly warned: string[] = []
  readonly sessions: BrokerSessions
  canCommit = true
  nowMs = 1_000
  /** Delay until the next tick. */
  tickMs = 0
  #tick: () => void = () => undefined
  readonly confirmation = Promise.withResolvers<boolean>()

  constructor(
    first: QuorumLeader = { leaderId: 1, epoch: 7 },
    { brokerIds = ids, refuse = true } = {},
  ) {
    const image = imageOf(brokerIds)
    const controller = {
      image: () => image,
      subscribe: () => () => undefined,
      registerBroker: ({ brokerId }: { brokerId: number }) => Promise.resolve({ epoch: brokerId }),
      fenceBroker: () =>
        this.canCommit
          ? Promise.resolve()
          : Promise.reject(new ControllerError('NOT_CONTROLLER', 'Leadership is handed over.')),
      unfenceBroker: () => Promise.resolve(),
    }
    const log = (_: object, message: string) => void this.logged.push(message)
    const warn = (fields: object, message: string) => {
      log(fields, message)
      this.warned.push(message)
    }
    this.sessions = new BrokerSessions({
      nodeId: 1,
      controller: controller as unknown as Controller,
      session: defaultSessionOptions,
      clock: {
        nowMs: () => this.nowMs,
        wallMs: () => this.nowMs,
        after: (delayMs, call) => {
          this.tickMs = delayMs
          this.#tick = call
          return () => undefined
        },
      },
      isRefused: () => Promise.resolve(refuse),
      leader: () => ({ leaderId: 2, epoch: 8, host: '', port: 0, committedOffset: 0 }),
      quorum: { electionTimeoutMs: 400, isStillLeader: () => this.confirmation.promise },
      logger: { debug: log, info: log, warn, error: log },
    })
    this.sessions.leaderChanged(first)
  }

  async connect(brokerId: number) {
    const responses: BrokerAnswerInit[] = []
    const stream: BrokerStream = {
      send: (response) => responses.push(response),
      end: () => undefined,
    }
    const register = {
      brokerId,
      incarnationId: `process ${brokerId}`,
      endpoints: [],
      features: [],
      logDefaults: [],
    }
    const session = await this.sessions.register(stream, register as unknown as Register)
    if (session === null) throw new Error(`broker ${brokerId} was refused`)
    return { responses, stream, session }
  }

  run(ms: number): void {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += defaultSessionOptions.tickMs
      this.#tick()
    }
  }
}

function imageOf(brokerIds: readonly number[]): MetadataImage {
  const brokers = brokerIds.map((id) => ({
    id,
    epoch: id,
    incarnationId: `process ${id}`,
    fenced: false,
    endpoints: [{ listener: grpcListenerName, host: 'h', port: 1, securityProtocol: 'PLAINTEXT' }],
  }))
  const byId = new Map(brokers.map((broker) => [broker.id, broker as unknown as BrokerImage]))
  return { ...emptyImage, offset: 100, brokers: byId }
}

it('a controller that is no longer active sends each broker one NOT_CONTROLLER', async () => {
  const host = new Host()
  const brokers = await Promise.all(ids.map((id) => host.connect(id)))
  host.sessions.leaderChanged({ leaderId: 2, epoch: 8 })
  for (const { responses } of brokers) {
    const refusals = responses.flatMap(({ refusal }) => (refusal ? [refusal] : []))
    expect(refusals.map(({ error }) => error)).toEqual([errorCodes.NOT_CONTROLLER])
  }
})

it('logs the fencing of a broker once, however often it is retried', async () => {
  const host = new Host()
  const [first] = await Promise.all(ids.map((id) => host.connect(id)))
  if (first === undefined) throw new Error('no broker')
  const heartbeat = { id: 1, appliedOffset: 100, wantsShutdown: false } as Heartbeat
  host.sessions.heartbeat(first.session, first.stream, heartbeat)
  host.canCommit = false
  for (let round = 0; round < 40; round++) {
    host.run(100)
    await Promise.resolve()
    await Promise.resolve()
  }
  const fencings = host.logged.filter((message) => message === 'fencing a broker')
  expect(fencings.length).toBeGreaterThan(0)
  expect(fencings.length).toBeLessThanOrEqual(ids.length)
})

it('warns when it fences a broker after a failover, but not at cluster start', async () => {
  const atStart = new Host()
  await atStart.connect(1)
  await expect.poll(() => atStart.logged).toContain('fencing a broker')
  expect(atStart.warned).toEqual([])
  const afterAnother = new Host({ leaderId: 1, epoch: 7, predecessor: { nodeId: 2, silentMs: 9 } })
  await expect.poll(() => afterAnother.warned).toContain('fencing a broker')
})

it('ticks slowly while the only broker is connected, and fast after it disconnects', async () => {
  const { tickMs, restMs } = defaultSessionOptions
  const host = new Host({ leaderId: 1, epoch: 7 }, { brokerIds: [1], refuse: false })
  expect(host.tickMs).toBe(tickMs)
  const { session, stream } = await host.connect(1)
  host.run(tickMs)
  expect(host.tickMs).toBe(restMs)
  host.sessions.closed(session, stream)
  expect(host.tickMs).toBe(tickMs)
})

describe('a heartbeat', () => {
  async function connected() {
    const host = new Host(undefined, { refuse: false })
    const brokers = await Promise.all(ids.map((id) => host.connect(id)))
    const beat = (id: number, some = brokers) => {
      const heartbeat = { id, appliedOffset: 100, wantsShutdown: false } as Heartbeat
      for (const { session, stream } of some) host.sessions.heartbeat(session, stream, heartbeat)
    }
    const confirmed = () => brokers[0]?.responses.flatMap(({ state }) => state?.heartbeatId || [])
    return { host, brokers, beat, confirmed }
  }

  it.each([
    [true, [1, 2, 3]],
    [false, [1]],
  ])('after a stall waits for the quorum, whose verdict is %s', async (isLeader, expected) => {
    const { host, beat, confirmed } = await connected()
    beat(1)
    host.nowMs += 2_000
    beat(2)
    expect(confirmed()).toEqual([1])
    host.confirmation.resolve(isLeader)
    await host.confirmation.promise
    beat(3)
    expect(confirmed()).toEqual(expected)
  })

  it('is not confirmed while the fencing of its broker is being committed', async () => {
    const { host, brokers, beat, confirmed } = await connected()
    for (let id = 1; !host.logged.includes('fencing a broker'); id++) {
      beat(id, brokers.slice(1))
      host.run(100)
    }
    beat(1_000)
    expect(confirmed()).toEqual([])
  })
})

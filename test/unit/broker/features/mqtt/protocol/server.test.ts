// MQTT's connections on streams in memory. The test decides when the log and the session answer.

import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { Admissions } from '@samsa/broker/access/security/admissions'
import { unlimited } from '@samsa/broker/config/memory-budgets'
import type { MqttOptions } from '@samsa/broker/features/mqtt/protocol/context'
import { MqttServer } from '@samsa/broker/features/mqtt/protocol/server'
import type { ClientSession, ClientSocket } from '@samsa/broker/features/mqtt/session/types'
import { unreadStalledMs } from '@samsa/broker/network/limits'
import type { Peer } from '@samsa/broker/network/protocol-server'
import { UnreadBudget } from '@samsa/broker/network/unread'
import { Registry } from '@samsa/broker/runtime/prometheus'
import { emptyImage } from '@samsa/controller/image/draft'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { generate, type Packet, parser } from 'mqtt-packet'
import { beforeEach, expect, it, vi } from 'vitest'
import { brokerWith } from '../../../../../support/broker-config.ts'
import { FakeTime } from '../../../../../support/fake-time.ts'
import { turns } from '../../../../../support/turns.ts'

const budgetBytes = 50_000
const network = { ...unlimited.network, largeFrameBytes: budgetBytes }
const memory = { ...unlimited, network, queuedRequestBytes: budgetBytes }

const config = brokerWith({})
// No connection's turn ends because the machine is slow.
beforeEach(() => void vi.spyOn(performance, 'now').mockReturnValue(0))

function setUp(expiresAfterMs = Number.POSITIVE_INFINITY) {
  const time = new FakeTime()
  const admission = { proof: 'other', expiresAtMs: time.nowMs() + expiresAfterMs }
  const appends: ((error: MqttError | null) => void)[] = []
  const sockets: ClientSocket[] = []
  const session = {
    subscribe: vi.fn<ClientSession['subscribe']>(),
    publishOnce: vi.fn<ClientSession['publishOnce']>(),
    onRoom: vi.fn(),
    close: vi.fn(),
  }
  const [info, warn] = [vi.fn(), vi.fn()]
  const ready = vi.fn(() => Promise.resolve())
  const quotas = { enforced: false, enterProduce: () => 0, spend: () => 1000, leave() {} }
  const server = new MqttServer({
    logger: {
      info,
      warn,
      debug() {},
      error: ({ error }: { error: Error }) => expect.fail(error.stack),
    },
    services: {
      clock: time,
      timers: time,
      quotas,
      unread: new UnreadBudget(1.5 * budgetBytes, time),
      admissions: new Admissions({
        config: () => config,
        metadata: () => emptyImage,
        clock: time,
        timers: time,
      }),
      config: () => ({
        memory,
        socketRequestMaxBytes: 1e6,
        of: () => ({ anonymousListeners: [] }),
      }),
      passwordLogIn: {
        takesCertificate: () => false,
        anonymously: () => ({ type: 'accepted', principal: 'User:a', admission }),
      },
    },
    mqtt: {
      registry: new Registry(),
      ready,
      sysStats: { add() {} },
      owners: { hasRights: () => true },
      rights: {
        mayPublish: () => true,
        isDenied: () => false,
        maySubscribe: (_: unknown, one: string) => one !== 'no',
      },
      sessions: { connect: (_: unknown, socket: ClientSocket) => sockets.push(socket) && session },
      retainedAdmission: { check: () => null },
      publisher: {
        packetBytesMax: 1e6,
        topicOf: () => 'mqtt',
        topicsOf: () => ['mqtt'],
        publish: (_: unknown, __: string, onDone: () => void) => appends.push(onDone),
      },
    },
  } as unknown as MqttOptions)

  async function connect({
    protocolVersion = 5,
    keepalive = 0,
    isAccepted = true,
    bridgeMode = false,
  } = {}) {
    const got: Packet[] = []
    const reader = parser({ protocolVersion }).on('packet', (packet) => got.push(packet))
    const stream = new Duplex({
      read() {},
      write(bytes, _, done) {
        reader.parse(bytes)
        done()
      },
    })
    const send = (...packets: Packet[]) => {
      stream.push(Buffer.concat(packets.map((one) => generate(one, { protocolVersion }))))
      return turns(2)
    }
    const take = () => turns(2).then(() => got.splice(0))
    server.accept(stream as Socket, {} as Peer)
    await send({ cmd: 'connect', protocolVersion, clientId: 'c', keepalive, bridgeMode } as Packet)
    const socket = sockets.at(-1) as ClientSocket
    if (isAccepted) socket.accept(false)
    await take()
    return { stream, socket, send, take }
  }
  const settle = (index: number, error: MqttError | null = null) => {
    appends[index]?.(error)
    return turns(2)
  }
  return { ready, info, warn, time, server, session, quotas, appends, settle, connect }
}

function publish(qos: 0 | 1 | 2, messageId = 1, bytes = 1): Packet {
  const payload = Buffer.alloc(bytes)
  return { cmd: 'publish', topic: 'a', payload, qos, messageId, dup: false, retain: false }
}

function deliver(socket: ClientSocket, bytes: number): void {
  const form = { qos: 0, retain: false, dup: false, packetId: 0, identifiers: [] } as const
  socket.deliver({ ...form, name: 'a', payload: Buffer.alloc(bytes), properties: {} }, form)
}

it('acknowledges in the order of the publishes, and only what is stored', async () => {
  const { connect, settle } = setUp()
  const { send, take } = await connect()
  await send(publish(1, 1), publish(1, 2), publish(1, 3), { cmd: 'pingreq' })
  await settle(1)
  expect(await take()).toMatchObject([{ cmd: 'pingresp' }])
  await settle(0)
  expect(await take()).toMatchObject([{ messageId: 1 }, { messageId: 2 }])
})

it.each([
  [5, reasons.quotaExceeded, ['puback', 'puback']],
  [5, reasons.unspecifiedError, ['disconnect']],
  [5, reasons.packetTooLarge, ['puback', 'puback']],
  [4, reasons.quotaExceeded, []],
  [4, reasons.topicNameInvalid, []],
  [4, reasons.packetTooLarge, []],
  [4, reasons.notAuthorized, []],
] as const)(
  'version %i answers the failure %i by %j',
  async (protocolVersion, reason, responses) => {
    const { connect, settle } = setUp()
    const { send, take, stream } = await connect({ protocolVersion })
    await send(publish(1, 1), publish(1, 2))
    await settle(1)
    await settle(0, new MqttError(reason, 'no'))
    expect((await take()).map(({ cmd }) => cmd)).toEqual(responses)
    expect(stream.writableEnded).toBe(responses.length < 2)
  },
)

it('acknowledges what came before a refused publish, and stores nothing that follows it', async () => {
  const { connect, settle, appends } = setUp()
  const { send, take, stream } = await connect({ protocolVersion: 4 })
  await send(publish(1, 1), Object.assign(publish(1, 2), { topic: '$SYS/a' }), publish(1, 3))
  expect(appends).toHaveLength(1)
  await settle(0)
  expect(await take()).toMatchObject([{ messageId: 1 }])
  expect([stream.writableEnded, appends.length]).toEqual([true, 1])
})

it('lets neither QoS 2 nor SUBSCRIBE overtake a publish', async () => {
  const { connect, settle, session } = setUp()
  const { send, take } = await connect()
  const subscriptions = ['$share/g/no', 'a'].map((topic) => ({ topic, qos: 1 as const }))
  await send(publish(0), publish(2), { cmd: 'subscribe', messageId: 2, subscriptions })
  expect(session.publishOnce).not.toHaveBeenCalled()
  await settle(0)
  expect(session.subscribe).not.toHaveBeenCalled()
  session.publishOnce.mock.lastCall?.[2]([0])
  expect(await take()).toMatchObject([{ cmd: 'pubrec' }])
  session.subscribe.mock.lastCall?.[1]([1])
  expect(await take()).toMatchObject([{ granted: [reasons.notAuthorized, 1] }])
})

it.each([
  [['a', '$share/g/a', 'b'], 3],
  [['a', 'b', 'a'], 2],
  [['$share/g/a', '$share/g/b'], 1],
])('starts SUBSCRIBEs together unless their order matters: %j', async (filters, startedCount) => {
  const { connect, session } = setUp()
  const { send, take } = await connect()
  for (const [index, topic] of filters.entries()) {
    await send({ cmd: 'subscribe', messageId: index + 1, subscriptions: [{ topic, qos: 1 }] })
  }
  expect(session.subscribe).toHaveBeenCalledTimes(startedCount)
  for (const [, onResponse] of session.subscribe.mock.calls.toReversed()) onResponse([1])
  expect((await take()).map(({ messageId }) => messageId)).toEqual([1, 2, 3].slice(0, startedCount))
  expect(session.subscribe).toHaveBeenCalledTimes(filters.length)
})

it.each([true, false])('stores what a client has left behind; will: %s', async (sendsWill) => {
  const { connect, settle, session } = setUp()
  const { send, stream, socket } = await connect({ isAccepted: false })
  await send(publish(0), { cmd: sendsWill ? 'pingreq' : 'disconnect' })
  stream.destroy()
  await turns(2)
  socket.accept(false)
  await turns(2)
  expect(session.close).not.toHaveBeenCalled()
  await settle(0)
  expect(session.close.mock.calls).toEqual([[{ sendsWill }]])
})

const takenOver = new MqttError(reasons.sessionTakenOver, 'taken over')

it('reads a connection that is taken over until nothing more comes', async () => {
  const { connect, settle, session, appends, time } = setUp()
  const { send, take, socket, stream } = await connect()
  // The second waits for the first, and is so large that the socket is not read meanwhile.
  await send(publish(2), publish(1, 2, 20_000))
  const last = generate(publish(1, 3), { protocolVersion: 5 })
  stream.push(last.subarray(0, 3))
  socket.handOver(takenOver)
  time.advance(3_000)
  session.publishOnce.mock.lastCall?.[2]([0])
  await take()
  time.advance(300)
  stream.push(last.subarray(3))
  await take()
  time.advance(100)
  expect(await take()).toMatchObject([{ reasonCode: reasons.sessionTakenOver }])
  expect(appends).toHaveLength(2)
  for (const index of [0, 1]) await settle(index)
  expect(session.close).toHaveBeenCalledOnce()
})

it('ends a connection that is taken over and never falls silent', async () => {
  const { connect, time } = setUp()
  const { send, socket, stream } = await connect()
  socket.handOver(takenOver)
  for (let count = 0; count < 500 && !stream.writableEnded; count++) {
    await send({ cmd: 'pingreq' })
    time.advance(10)
  }
  expect(stream.writableEnded).toBe(true)
})

it('goes on with the packets of a client that has left, however long quotas take', async () => {
  const { connect, time, quotas, appends } = setUp()
  const { send, stream } = await connect()
  quotas.enforced = true
  await send(...Array.from({ length: 40 }, () => publish(0)))
  stream.destroy()
  for (let count = 0; count < 40; count++) await turns(2).then(() => time.advance(1000))
  expect(appends).toHaveLength(40)
})

it('holds publishers back while memory is short, and does not take them for silent', async () => {
  const { connect, settle, appends, time } = setUp()
  const [first, second] = [await connect(), await connect({ keepalive: 1 })]
  await first.send(publish(0, 0, budgetBytes))
  await second.send(publish(0, 0, 20_000))
  time.advance(10_000)
  expect([appends.length, second.stream.isPaused()]).toEqual([1, true])
  await settle(0)
  expect([appends.length, second.stream.isPaused()]).toEqual([2, false])
})

it('closes a client whose unfinished packet keeps others waiting', async () => {
  const { connect, time } = setUp()
  const [first, second] = [await connect(), await connect()]
  for (const { stream } of [first, second]) {
    stream.push(generate(publish(0, 0, budgetBytes)).subarray(0, -1))
  }
  await turns(2)
  expect(second.stream.isPaused()).toBe(true)
  time.advance(30_000)
  expect(await first.take()).toMatchObject([{ reasonCode: reasons.serverBusy }])
  expect(second.stream.isPaused()).toBe(false)
})

it('stops and then closes a client that does not read while memory is short', async () => {
  const { connect, time, session } = setUp()
  const [slow, other] = [await connect(), await connect()]
  slow.stream.cork()
  deliver(slow.socket, budgetBytes)
  await turns(2)
  time.advance(1000)
  expect([slow.socket.hasRoom, other.socket.hasRoom]).toEqual([false, true])
  time.advance(unreadStalledMs)
  await turns(2)
  expect(session.close).toHaveBeenCalledOnce()
})

it('delays publishes and deliveries by quotas', async () => {
  const { connect, time, quotas, appends, session } = setUp()
  const { send, socket } = await connect()
  quotas.enforced = true
  await send(publish(0), publish(0))
  deliver(socket, 1)
  expect([appends.length, socket.hasRoom]).toEqual([1, false])
  time.advance(1000)
  await turns(2)
  expect([appends.length, session.onRoom.mock.calls.length]).toEqual([2, 1])
})

it('closes after one and a half keep-alives, not counting a stall of the node', async () => {
  const { connect, time } = setUp()
  const { send, take } = await connect({ keepalive: 10 })
  time.stall(60_000)
  time.advance(1000)
  await send(publish(0))
  time.advance(15_000)
  expect(await take()).toEqual([])
  time.advance(500)
  expect(await take()).toMatchObject([{ reasonCode: reasons.keepAliveTimeout }])
})

it('gives up waiting for a session, and ends a connection with its token', async () => {
  const { connect, time, session } = setUp(40_000)
  const [waiting, connected] = [await connect({ isAccepted: false }), await connect()]
  time.advance(31_000)
  expect(await waiting.take()).toMatchObject([{ reasonCode: reasons.serverUnavailable }])
  expect(session.close).toHaveBeenCalledOnce()
  time.advance(9000)
  expect(await connected.take()).toMatchObject([{ reasonCode: reasons.maximumConnectTime }])
})

it('acknowledges what is under way before the node stops, and starts nothing more', async () => {
  const { connect, server, settle } = setUp()
  const { send, take } = await connect()
  await send(publish(1))
  server.drain()
  await send(publish(1, 2))
  await settle(0)
  expect(await take()).toMatchObject([
    { cmd: 'puback' },
    { reasonCode: reasons.serverShuttingDown },
  ])
})

it("sends Mosquitto's bridges no echo, and lets them write only their state to $SYS", async () => {
  const { connect, session, appends, settle, warn } = setUp()
  const { send, stream } = await connect({ protocolVersion: 4, bridgeMode: true })
  await send({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: '#', qos: 0 }] })
  const [asked, onResponse] = session.subscribe.mock.lastCall ?? []
  expect(asked).toMatchObject([{ noLocal: true, retainAsPublished: true }])
  onResponse?.([0])
  const names = ['$SYS/broker/connection/c/state', '$SYS/broker/uptime']
  await send(...names.map((topic) => ({ ...publish(0), topic })))
  await settle(0)
  expect([appends.length, stream.writableEnded]).toEqual([1, false])
  expect(warn.mock.calls).toMatchObject([[{ clientId: 'c', name: names[1] }, expect.any(String)]])
})

it('logs why it closes clients, ten times a minute', async () => {
  const { connect, info, time } = setUp()
  const refuse = async () => (await connect()).socket.end(new MqttError(0x87, 'no'))
  for (let count = 0; count < 12; count++) await refuse()
  time.advance(60_000)
  await refuse()
  expect(info).toHaveBeenCalledTimes(11)
  expect(info.mock.lastCall?.[0]).toEqual({ clientId: 'c', reason: 'no' })
})

it('lets a log-in wait behind a fleet, but not for ever', async () => {
  const { connect, ready, time } = setUp()
  ready.mockReturnValue(new Promise(() => {}))
  const { take } = await connect({ isAccepted: false })
  time.advance(100_000)
  expect(await take()).toEqual([])
  time.advance(30_000)
  expect(await take()).toMatchObject([{ reasonCode: reasons.serverUnavailable }])
})

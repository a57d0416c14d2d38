// Connections over real loopback sockets, with a service that answers when the test says so.

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { connect as connectTls, TLSSocket } from 'node:tls'
import { systemTimers } from '@samsa/base/timers'
import { unlimited } from '@samsa/broker/config/memory-budgets'
import type { Chunk } from '@samsa/broker/network/chunk-pool'
import type {
  Connection,
  ConnectionService,
  IncomingRequest,
  OutgoingResponse,
} from '@samsa/broker/network/connection'
import { ConnectionRates } from '@samsa/broker/network/connection-rates'
import {
  bytesPerIterationMax,
  frameBudgetHeldMaxMs,
  iterationMaxMs,
  pipelinedRequestsMax,
  receiveBytesMin,
  receivedHeldMaxMs,
  requestsPerIterationMax,
  responseTakenMaxMs,
} from '@samsa/broker/network/limits'
import { NetworkServer, type ServerOptions } from '@samsa/broker/network/server'
import { TlsAcceptor } from '@samsa/broker/network/tls-acceptor'
import { UnreadBudget } from '@samsa/broker/network/unread'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { freePort } from '../../../support/conformance/ports.ts'
import { rangeOf } from '../../../support/disk/file-ranges.ts'
import { certificatePath } from '../../../support/tls/certificates.ts'

const largeFrameBudgetBytesMax = unlimited.network.largeFrameBytes

interface Held {
  readonly text: string
  respond(response?: OutgoingResponse): void
  fail(error: Error): void
}

/** Requests whose text starts with 'p' overlap; each waits in `held` for its answer. */
class HoldingService implements ConnectionService {
  readonly held: Held[] = []
  holdBack: (text: string) => number = () => 0

  overlaps(frame: Buffer): boolean {
    return frame.toString().startsWith('p')
  }

  heldBackMs(frame: Buffer): number {
    return this.holdBack(frame.toString())
  }

  serve({ frame }: IncomingRequest): Promise<OutgoingResponse> {
    const text = frame.toString()
    return new Promise((resolve, reject) => {
      const respond = (response = reply(text)) => resolve(response)
      this.held.push({ text, respond, fail: reject })
    })
  }

  take(text: string): Held {
    const index = this.held.findIndex((held) => held.text === text)
    const [held] = this.held.splice(index, 1)
    if (index < 0 || held === undefined) throw new Error(`${text} was not asked`)
    return held
  }
}

function reply(text: string): OutgoingResponse {
  return { chunks: [frame(text)] }
}

function frame(text: string): Buffer {
  const buffer = Buffer.alloc(4 + text.length)
  buffer.writeInt32BE(text.length)
  buffer.write(text, 4)
  return buffer
}

/** The start of a frame that needs nearly all memory for large frames. */
function startOfHugeFrame(): Buffer {
  const start = Buffer.alloc(10_000)
  start.writeInt32BE(largeFrameBudgetBytesMax - 1_000)
  return start
}

const noRates = {
  ofNode: () => null,
  ofListener: () => null,
  ofAddress: () => null,
  burstSeconds: 1,
}

const nobody = () => 'User:ANONYMOUS'

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup()
})

function makeServer(service: HoldingService, overrides: Partial<ServerOptions>): NetworkServer {
  return new NetworkServer({
    unread: new UnreadBudget(Infinity, systemTimers),
    listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 0, tls: null, principalOf: nobody }],
    backlog: 50,
    frameBytesMax: 1_000_000,
    requestBytesMax: 10_000_000,
    budgets: unlimited.network,
    connectionsMax: () => 100,
    connectionsPerIpMax: () => 100,
    connectionsPerListenerMax: () => 100,
    rates: new ConnectionRates(noRates),
    idleMaxMs: 60_000,
    service,
    monotonicMs: () => performance.now(),
    onConnectionClosed: () => {},
    onConnectionRefused: () => {},
    ...overrides,
  })
}

async function start(overrides: Partial<ServerOptions> = {}) {
  const service = new HoldingService()
  const server = makeServer(service, overrides)
  const port = (await server.ports()).get('PLAINTEXT') ?? 0
  await server.open()
  cleanups.push(() => server.close(0))
  return { server, service, port }
}

function open(port: number) {
  const socket: Socket = connect({ port, host: '127.0.0.1', noDelay: true })
  const received: Buffer[] = []
  let closed = false
  socket.on('data', (bytes: Buffer) => received.push(bytes))
  socket.on('close', () => {
    closed = true
  })
  socket.on('error', () => {})
  cleanups.push(() => socket.destroy())
  return {
    socket,
    isClosed: () => closed,
    send: (...texts: string[]) => socket.write(Buffer.concat(texts.map(frame))),
    texts() {
      const bytes = Buffer.concat(received)
      const texts: string[] = []
      for (let at = 0; at + 4 <= bytes.length; at += 4 + bytes.readInt32BE(at)) {
        texts.push(bytes.toString('utf8', at + 4, at + 4 + bytes.readInt32BE(at)))
      }
      return texts
    },
  }
}

/**
 * The most requests of one client served in one event-loop iteration. The first of every
 * `slowEvery` requests exceeds the connection's time budget.
 */
async function mostAtOnce(
  texts: readonly string[],
  weightOf: (frame: Buffer) => number,
  slowEvery = 0,
): Promise<number> {
  let iteration = 0
  let count = 0
  // By the real clock, a busy machine would make other requests slow, too.
  let nowMs = 0
  const served = new Map<number, number>()
  const service: ConnectionService = {
    overlaps: (frame) => frame.toString('utf8', 0, 1) === 'p',
    heldBackMs: () => 0,
    serve({ frame }) {
      served.set(iteration, (served.get(iteration) ?? 0) + weightOf(frame))
      if (slowEvery > 0 && count++ % slowEvery === 0) nowMs += iterationMaxMs + 1
      return Promise.resolve(reply('done'))
    },
  }
  const { port } = await start({ service, requestBytesMax: 100_000_000, monotonicMs: () => nowMs })
  const client = open(port)
  client.send(...texts)
  while (client.texts().length < texts.length) {
    await new Promise((resolve) => setImmediate(resolve))
    iteration++
  }
  return Math.max(...served.values())
}

const eventually = (check: () => void) => vi.waitFor(check, { timeout: 5_000, interval: 2 })

describe('NetworkServer', () => {
  it('answers overlapping requests in the order they came, whichever is done first', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('p1', 'p2', 'p3')
    await eventually(() => expect(service.held).toHaveLength(3))
    service.take('p3').respond()
    service.take('p1').respond()
    await eventually(() => expect(client.texts()).toEqual(['p1']))
    service.take('p2').respond()
    await eventually(() => expect(client.texts()).toEqual(['p1', 'p2', 'p3']))
  })

  it('serves non-overlapping requests one at a time', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('p1', 'a', 'p2')
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['p1']))
    service.take('p1').respond()
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['a']))
    service.take('a').respond()
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['p2']))
    service.take('p2').respond()
    await eventually(() => expect(client.texts()).toEqual(['p1', 'a', 'p2']))
  })

  it('limits the pipelined requests of a connection, resuming as they are answered', async () => {
    const { service, port } = await start()
    const client = open(port)
    const texts = Array.from({ length: 50 }, (_, index) => `p${index}`)
    client.send(...texts)
    await eventually(() => expect(service.held).toHaveLength(pipelinedRequestsMax))
    for (const text of texts) {
      await eventually(() => service.take(text).respond())
      expect(service.held.length).toBeLessThanOrEqual(pipelinedRequestsMax)
    }
    await eventually(() => expect(client.texts()).toEqual(texts))
  })

  it('starts a limited number of requests per connection and event-loop iteration', async () => {
    const texts = Array.from({ length: 1_000 }, (_, index) => `a${index}`)
    expect(await mostAtOnce(texts, () => 1)).toBeLessThanOrEqual(2 * requestsPerIterationMax)
  })

  it.each([40, 6, 7])(
    'limits the bytes read per connection and iteration if 1 in %d requests is slow',
    async (slowEvery) => {
      const texts = Array.from({ length: 40 }, () => 'p'.repeat(400_000))
      const mostBytes = await mostAtOnce(texts, ({ length }) => length, slowEvery)
      expect(mostBytes).toBeLessThanOrEqual(2 * bytesPerIterationMax)
    },
  )

  it('does not count waiting non-overlapping requests against the byte budget', async () => {
    const { service, port } = await start({ requestBytesMax: 1000 })
    const text = 'a'.repeat(900)
    for (const client of [open(port), open(port), open(port)]) client.send(text)
    await eventually(() => expect(service.held).toHaveLength(3))
  })

  it('closes a connection stalled in a large frame when another needs the memory', async () => {
    const { server, service, port } = await start({ frameBytesMax: largeFrameBudgetBytesMax })
    const largeRoom = server.frameBudgets.of(largeFrameBudgetBytesMax)
    const half = open(port)
    half.socket.write(startOfHugeFrame())
    await eventually(() => expect(largeRoom.usedBytes).toBeGreaterThan(0))
    const [whole, ordinary] = [open(port), open(port)]
    const text = `p${'x'.repeat(300_000)}`
    whole.send(text)
    // Ordinary frames do not wait for the memory for large frames.
    ordinary.send(`p${'y'.repeat(100_000)}`)
    await eventually(() => expect(service.held.map((held) => held.text[1])).toEqual(['y']))
    await eventually(() => expect(service.held.map((held) => held.text[1])).toEqual(['y', 'x']))
    expect(half.isClosed()).toBe(true)
    expect(largeRoom.usedBytes).toBe(0)
    service.take(text).respond()
    await eventually(() => expect(whole.texts()).toEqual([text]))
  })

  it('reads a large frame after evicting a long-stalled one without waiting', async () => {
    let nowMs = 0
    const frameBytesMax = largeFrameBudgetBytesMax
    const { server, service, port } = await start({ frameBytesMax, monotonicMs: () => nowMs })
    const stalled = open(port)
    stalled.socket.write(startOfHugeFrame())
    await eventually(() => expect(server.frameBudgets.of(frameBytesMax).usedBytes).not.toBe(0))
    nowMs += 2 * frameBudgetHeldMaxMs
    open(port).send(`p${'x'.repeat(300_000)}`)
    await eventually(() => expect(stalled.isClosed()).toBe(true))
    await eventually(() => expect(service.held).toHaveLength(1))
  })

  it('keeps a producer that waits for earlier writes, and closes one that stalls', async () => {
    let nowMs = 0
    const frameBytesMax = largeFrameBudgetBytesMax
    const options = { frameBytesMax, requestBytesMax: 'p1'.length, monotonicMs: () => nowMs }
    const { server, service, port } = await start(options)
    const wait = vi.spyOn(server.budget, 'wait')
    const take = vi.spyOn(server.frameBudgets.of(frameBytesMax), 'take')
    const [waiting, stalled] = [open(port), open(port)]
    const text = `p${'x'.repeat(300_000)}`
    waiting.send('p1', text)
    await eventually(() => expect(wait).toHaveBeenCalled())
    stalled.socket.write(frame(text).subarray(0, 10_000))
    await eventually(() => expect(take).toHaveBeenCalledTimes(2))
    nowMs += 20 * frameBudgetHeldMaxMs
    open(port).socket.write(startOfHugeFrame())
    await eventually(() => expect(stalled.isClosed()).toBe(true))
    expect(waiting.isClosed()).toBe(false)
    service.take('p1').respond()
    await eventually(() => service.take(text).respond())
    await eventually(() => expect(waiting.texts()).toEqual(['p1', text]))
  })

  it('closes a producer that holds up others only because its request is so large', async () => {
    let nowMs = 0
    const frameBytesMax = largeFrameBudgetBytesMax
    const options = { frameBytesMax, requestBytesMax: 1_000, monotonicMs: () => nowMs }
    const { server, port } = await start(options)
    const wait = vi.spyOn(server.budget, 'wait')
    const large = open(port)
    large.send('p1', `p${'x'.repeat(300_000)}`)
    await eventually(() => expect(wait).toHaveBeenCalled())
    nowMs += 2 * frameBudgetHeldMaxMs
    open(port).socket.write(startOfHugeFrame())
    await eventually(() => expect(large.isClosed()).toBe(true))
  })

  it('starts requests in order when one frees the memory that a later frame awaits', async () => {
    const frameBytesMax = largeFrameBudgetBytesMax
    const { server, service, port } = await start({ frameBytesMax, monotonicMs: () => 0 })
    const take = vi.spyOn(server.frameBudgets.of(frameBytesMax), 'take')
    const client = open(port)
    client.send('a', `p1${'x'.repeat(300_000)}`, 'p2')
    client.socket.write(startOfHugeFrame())
    await eventually(() => expect(take).toHaveLastReturnedWith(false))
    service.take('a').respond()
    await eventually(() => expect(service.held).toHaveLength(2))
    expect(service.held.map(({ text }) => text.slice(0, 2))).toEqual(['p1', 'p2'])
  })

  it('sends nothing for a request that gets no response', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('p1', 'p2')
    await eventually(() => expect(service.held).toHaveLength(2))
    service.take('p1').respond({ chunks: null })
    service.take('p2').respond()
    await eventually(() => expect(client.texts()).toEqual(['p2']))
  })

  it('starts the requests that a client sent before it disconnected', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('a', ...Array.from({ length: 5 }, (_, index) => `p${index}`))
    client.socket.end()
    await vi.waitUntil(() => service.held.length === 1 && client.socket.writableFinished)
    service.take('a').respond()
    await vi.waitUntil(() => service.held.length === 5)
  })

  it('closes the connection of a request that fails, and gives its memory back', async () => {
    const { server, service, port } = await start()
    const client = open(port)
    client.send('p1')
    await eventually(() => expect(service.held).toHaveLength(1))
    service.take('p1').fail(new Error('broken'))
    await eventually(() => expect(client.isClosed()).toBe(true))
    expect(server.connectionCount).toBe(0)
    await eventually(() => expect(server.pool.usedBytes).toBe(0))
    expect(server.budget.usedBytes).toBe(0)
  })

  it('closes a connection that announces a frame past the limit', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.socket.write(Buffer.from('GET / HTTP/1.1\r\n\r\n'))
    await eventually(() => expect(client.isClosed()).toBe(true))
    expect(service.held).toHaveLength(0)
  })

  it('reserves no memory for a frame past the limit that waits behind others', async () => {
    const { server, service, port } = await start()
    const client = open(port)
    const before = Array.from({ length: pipelinedRequestsMax }, (_, index) => frame(`p${index}`))
    client.socket.write(Buffer.concat([...before, startOfHugeFrame()]))
    await eventually(() => expect(service.held).toHaveLength(pipelinedRequestsMax))
    expect(server.frameBudgets.of(largeFrameBudgetBytesMax).usedBytes).toBe(0)
    service.take('p0').respond()
    await eventually(() => expect(client.isClosed()).toBe(true))
  })

  it('limits the bytes of requests in progress across all connections', async () => {
    const { server, service, port } = await start({ requestBytesMax: 1000 })
    const [first, second] = [open(port), open(port)]
    const text = `p${'x'.repeat(699)}`
    first.send(text)
    await eventually(() => expect(service.held).toHaveLength(1))
    second.send(text)
    first.send('p1')
    await eventually(() => expect(service.held.map((held) => held.text)).toEqual([text, 'p1']))
    expect(server.budget.usedBytes).toBe(702)
    service.take(text).respond()
    await eventually(() => expect(service.held.map((held) => held.text)).toEqual(['p1', text]))
  })

  it('refuses connections past max.connections.per.ip', async () => {
    const refused: string[] = []
    const { server, port } = await start({
      connectionsPerIpMax: () => 2,
      onConnectionRefused: ({ reason }) => refused.push(reason),
    })
    const clients = [open(port), open(port), open(port)]
    await eventually(() => expect(refused).toEqual(['max.connections.per.ip']))
    // The client sees the close a little after the server has reported it.
    await eventually(() => expect(clients.filter((one) => one.isClosed())).toHaveLength(1))
    expect(server.connectionCount).toBe(2)
  })

  it('closes idle connections, but none that waits for an answer', async () => {
    const { service, port } = await start({ idleMaxMs: 100 })
    const [idle, waiting] = [open(port), open(port)]
    waiting.send('a')
    await eventually(() => expect(service.held).toHaveLength(1))
    await eventually(() => expect(idle.isClosed()).toBe(true))
    expect(waiting.isClosed()).toBe(false)
  })

  it('answers requests in progress before it closes', async () => {
    const { server, service, port } = await start()
    const client = open(port)
    client.send('p1')
    await eventually(() => expect(service.held).toHaveLength(1))
    const closing = server.close(5_000)
    service.take('p1').respond()
    await closing
    await eventually(() => expect(client.isClosed()).toBe(true))
    expect(client.texts()).toEqual(['p1'])
  })

  it('releases the buffers of a response, also if the client has disconnected', async () => {
    const { service, port } = await start()
    const [staying, leaving] = [open(port), open(port)]
    staying.send('a')
    leaving.send('b')
    await eventually(() => expect(service.held).toHaveLength(2))
    const released: string[] = []
    leaving.socket.destroy()
    await eventually(() => expect(leaving.isClosed()).toBe(true))
    for (const text of ['a', 'b']) {
      service.take(text).respond({ ...reply(text), release: () => released.push(text) })
    }
    await eventually(() => expect(released.sort()).toEqual(['a', 'b']))
  })

  it('mutes a connection for the muteMs of its response', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('a', 'b')
    await eventually(() => expect(service.held).toHaveLength(1))
    const respondedAtMs = performance.now()
    service.take('a').respond({ ...reply('a'), muteMs: 150 })
    await eventually(() => expect(client.texts()).toEqual(['a']))
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['b']))
    expect(performance.now() - respondedAtMs).toBeGreaterThanOrEqual(149)
  })

  it('mutes a connection for the longest muteMs of several responses', async () => {
    const { service, port } = await start()
    const client = open(port)
    client.send('p1', 'p2', 'a')
    await eventually(() => expect(service.held).toHaveLength(2))
    const respondedAtMs = performance.now()
    service.take('p1').respond({ ...reply('p1'), muteMs: 200 })
    service.take('p2').respond({ ...reply('p2'), muteMs: 10 })
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['a']))
    expect(performance.now() - respondedAtMs).toBeGreaterThanOrEqual(199)
  })

  it('delays a request for as long as the service holds it back', async () => {
    const { service, port } = await start()
    const arrivedAtMs = performance.now()
    service.holdBack = () => Math.max(0, arrivedAtMs + 150 - performance.now())
    const [client, other] = [open(port), open(port)]
    client.send('p1')
    await eventually(() => expect(service.held.map(({ text }) => text)).toEqual(['p1']))
    expect(performance.now() - arrivedAtMs).toBeGreaterThanOrEqual(149)
    service.take('p1').respond()
    await eventually(() => expect(client.texts()).toEqual(['p1']))
    other.send('a')
    await eventually(() => expect(service.held).toHaveLength(1))
  })

  it('starts a held-back request when it is due, even during a longer mute', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    cleanups.push(() => vi.useRealTimers())
    const { service, port } = await start()
    const iteration = () => new Promise((resolve) => setImmediate(resolve))
    const client = open(port)
    client.send('a', 'p1')
    while (service.held.length < 1) await iteration()
    let heldMs = 200
    service.holdBack = () => heldMs
    service.take('a').respond({ ...reply('a'), muteMs: 60_000 })
    while (client.texts().length < 1) await iteration()
    vi.advanceTimersByTime(receivedHeldMaxMs)
    expect(service.held).toEqual([])
    heldMs = 0
    vi.advanceTimersByTime(200)
    expect(service.held.map(({ text }) => text)).toEqual(['p1'])
  })

  it('frees all that a muted connection holds when it is closed', async () => {
    const { server, service, port } = await start()
    const client = open(port)
    client.send('p1', 'p2', 'a')
    await eventually(() => expect(service.held).toHaveLength(2))
    service.take('p1').respond({ ...reply('p1'), muteMs: 20_000 })
    service.take('p2').respond()
    await eventually(() => expect(client.texts()).toEqual(['p1', 'p2']))
    await server.close(0)
    expect(server.connectionCount).toBe(0)
    await eventually(() => expect(server.pool.usedBytes).toBe(0))
    expect(server.budget.usedBytes).toBe(0)
  })

  it("delays new connections that exceed the node's connection rate", async () => {
    const rates = new ConnectionRates({ ...noRates, ofNode: () => 10, burstSeconds: 0.1 })
    const { server, port } = await start({ rates })
    const startedAtMs = performance.now()
    for (let index = 0; index < 4; index++) open(port)
    await eventually(() => expect(server.connectionCount).toBe(4))
    // The burst covers one connection; the third and fourth wait for the second's and third's debt.
    expect(performance.now() - startedAtMs).toBeGreaterThanOrEqual(199)
  })

  it('refuses connections that exceed the connection rate of their address', async () => {
    const refused: string[] = []
    const rates = new ConnectionRates({ ...noRates, ofAddress: () => 5, burstSeconds: 0.2 })
    const { server, port } = await start({
      rates,
      onConnectionRefused: ({ reason }) => refused.push(reason),
    })
    const clients = [open(port), open(port), open(port), open(port)]
    await eventually(() => expect(refused).toEqual(Array(2).fill('connection_creation_rate')))
    await eventually(() => expect(clients.filter((one) => one.isClosed())).toHaveLength(2))
    expect(server.connectionCount).toBe(2)
  })

  it('refuses connections past the limit of a listener', async () => {
    const refused: string[] = []
    const { server, port } = await start({
      connectionsPerListenerMax: (listener) => (listener === 'PLAINTEXT' ? 1 : 0),
      onConnectionRefused: ({ reason }) => refused.push(reason),
    })
    open(port)
    open(port)
    await eventually(() => expect(refused).toEqual(['max.connections']))
    expect(server.connectionCount).toBe(1)
  })

  it('refuses connections until it is opened, and after it is closed', async () => {
    const host = '127.0.0.1'
    const listener = { name: 'PLAINTEXT', host, port: await freePort(), tls: null }
    const listeners = [{ ...listener, principalOf: nobody }]
    const server = makeServer(new HoldingService(), { listeners })
    const errorOf = (port: number) =>
      new Promise((resolve) => {
        const socket = connect({ port, host })
        socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code))
        socket.once('data', resolve)
      })
    const port = (await server.ports()).get('PLAINTEXT') ?? 0
    expect(port).toBe(listener.port)
    expect(await errorOf(port)).toBe('ECONNREFUSED')
    expect(server.isOpen).toBe(false)
    await server.open()
    expect(server.isOpen).toBe(true)
    open(port)
    await eventually(() => expect(server.connectionCount).toBe(1))
    await server.close(0)
    expect(server.isOpen).toBe(false)
    expect(await errorOf(port)).toBe('ECONNREFUSED')
  })

  it('closes connections to an ephemeral port until it is opened', async () => {
    const { host, port } = { host: '127.0.0.1', port: 0 }
    const listeners = [{ name: 'PLAINTEXT', host, port, tls: null, principalOf: nobody }]
    const server = makeServer(new HoldingService(), { listeners })
    cleanups.push(() => server.close(0))
    const chosen = (await server.ports()).get('PLAINTEXT') ?? 0
    const early = open(chosen)
    await eventually(() => expect(early.isClosed()).toBe(true))
    await server.open()
    open(chosen)
    await eventually(() => expect(server.connectionCount).toBe(1))
  })
})

describe('NetworkServer with TLS', () => {
  async function startEncrypted(overrides: Partial<ServerOptions>) {
    const pem = readFileSync(certificatePath('server'))
    const context = { material: { cert: pem, key: pem }, clientAuth: 'none' } as const
    const tls = new TlsAcceptor({ context, handshakeTimeoutMs: 5_000 })
    const host = '127.0.0.1'
    const listeners = [{ name: 'PLAINTEXT', host, port: 0, tls, principalOf: nobody }]
    const { server, port } = await start({ listeners, ...overrides })
    const socket = connectTls({ port, host, ca: readFileSync(certificatePath('ca')) })
    socket.on('error', () => {}).resume()
    cleanups.push(() => socket.destroy())
    await eventually(() => expect(server.connectionCount).toBe(1))
    return { server, socket }
  }

  it('passes a large response to TLS in pieces, and the next one after it', async () => {
    const service = new HoldingService()
    const tlsWriteBytes = 20_000
    const budgets = { ...unlimited.network, tlsWriteBytes }
    const { socket } = await startEncrypted({ service, budgets })
    const received: Buffer[] = []
    socket.on('data', (bytes: Buffer) => received.push(bytes))
    socket.write(Buffer.concat([frame('a'), frame('b')]))
    await eventually(() => expect(service.held).toHaveLength(1))
    const write = Reflect.get(TLSSocket.prototype, 'write')
    let pendingBytesMax = 0
    const spy = vi.spyOn(TLSSocket.prototype, 'write').mockImplementation(function (
      this: TLSSocket,
      ...args
    ) {
      pendingBytesMax = Math.max(pendingBytesMax, this.writableLength + args[0].length)
      return write.apply(this, args)
    })
    cleanups.push(() => spy.mockRestore())
    const chunks = [7, 0, 19_993, 300_001, 5, 0].map((size, at) => Buffer.alloc(size, at + 1))
    const release = vi.fn()
    service.take('a').respond({ chunks, release })
    await eventually(() => service.take('b').respond())
    const all = Buffer.concat([...chunks, frame('b')])
    await eventually(() => expect(Buffer.concat(received).equals(all)).toBe(true))
    expect([pendingBytesMax, release.mock.calls.length]).toEqual([tlsWriteBytes, 1])
  })

  it('writes nothing more to the memory that a closed connection has returned', async () => {
    const service = new HoldingService()
    service.serve = () => Promise.reject(new Error('refused'))
    const taken: Chunk[] = []
    const onConnectionClosed = () => {
      for (const times of [1, 2, 4]) taken.push(server.pool.acquire(times * receiveBytesMin))
      for (const { buffer } of taken) buffer.fill(0)
    }
    const { server, socket } = await startEncrypted({ service, onConnectionClosed })
    // One TLS record, which is passed on in several reads.
    socket.write(Buffer.concat([frame('a'), frame('x'.repeat(15_000))]))
    await eventually(() => expect(socket.closed).toBe(true))
    expect(taken.map(({ buffer }) => buffer.includes('x'))).toEqual([false, false, false])
    for (const chunk of taken) chunk.release()
    await eventually(() => expect(server.pool.usedBytes).toBe(0))
  })

  it.each([50, 5_000])('starts all %d requests sent just before a disconnect', async (count) => {
    const service = new HoldingService()
    const served: string[] = []
    const left = Promise.withResolvers<void>()
    service.serve = async ({ frame }) => {
      served.push(frame.toString())
      await left.promise
      return new Promise((resolve) => setImmediate(resolve, { chunks: null }))
    }
    const { server, socket } = await startEncrypted({ service })
    const texts = Array.from({ length: count }, (_, index) => `p${index}`)
    // These pause the connection, so that the rest is read together with the end of the stream.
    socket.write(Buffer.concat(texts.slice(0, pipelinedRequestsMax).map(frame)))
    await eventually(() => expect(served).toHaveLength(pipelinedRequestsMax))
    socket.end(Buffer.concat(texts.slice(pipelinedRequestsMax).map(frame)), () => left.resolve())
    await eventually(() => expect(server.connectionCount).toBe(0))
    expect(served).toHaveLength(count)
    expect(served).toEqual(texts)
    await eventually(() => expect(server.pool.usedBytes).toBe(0))
  })
})

it('a client that leaves ranges of files unread is stuck; closing it frees them', async () => {
  const opened: Connection[] = []
  const { service, port } = await start({
    monotonicMs: () => 0,
    onConnectionOpened: (connection) => opened.push(connection),
  })
  const client = open(port)
  client.socket.pause()
  client.send('fetch')
  await vi.waitFor(() => expect(service.held).toHaveLength(1))
  const range = rangeOf(Buffer.alloc(1024 * 1024))
  const release = vi.fn()
  service.take('fetch').respond({ chunks: Array.from({ length: 1_000 }, () => range), release })
  await vi.waitFor(() => expect(client.socket.readableLength).toBeGreaterThan(0))
  const [connection] = opened
  expect(connection?.isStuck(responseTakenMaxMs)).toBe(false)
  expect(connection?.isStuck(responseTakenMaxMs + 1)).toBe(true)
  connection?.close(null)
  await vi.waitFor(() => expect(release).toHaveBeenCalledOnce())
})

it("lets more clients of another protocol wait for a busy node than Kafka's backlog", async () => {
  const server = { accept: vi.fn(), drain() {} }
  const listener = { name: 'PLAINTEXT', host: '127.0.0.1', port: 0, tls: null, principalOf: nobody }
  const { port } = await start({ backlog: 1, listeners: [{ ...listener, server }] })
  // Nothing is accepted while this runs.
  const script = `for n in {1..20}; do exec 3<>/dev/tcp/127.0.0.1/${port}; done`
  execFileSync('bash', ['-c', script], { timeout: 20_000 })
  await eventually(() => expect(server.accept).toHaveBeenCalledTimes(20))
})

// A listener with the PROXY protocol, over real loopback sockets: whom it trusts, and for whom its
// limits count. Its service returns each request with the client's address.

import { once } from 'node:events'
import { connect } from 'node:net'
import { systemTimers } from '@samsa/base/timers'
import { unlimited } from '@samsa/broker/config/memory-budgets'
import { ConnectionRates } from '@samsa/broker/network/connection-rates'
import { proxyHeaderMaxMs } from '@samsa/broker/network/limits'
import { ProxyAcceptor } from '@samsa/broker/network/proxy-acceptor'
import { NetworkServer, type Refusal, type ServerOptions } from '@samsa/broker/network/server'
import { UnreadBudget } from '@samsa/broker/network/unread'
import { expect, it, onTestFinished } from 'vitest'
import { binaryHeader, binaryHeaderOf, textHeader } from '../../../support/balancer/headers.ts'
import { FakeTime } from '../../../support/fake-time.ts'

const [ann, bob, balancer] = ['203.0.113.7', '203.0.113.8', '127.0.0.1']
const noRates = { ofNode: () => null, ofListener: () => null, ofAddress: () => null }
const patient = { timeout: 20_000, interval: 5 }

function frame(text: string): Buffer {
  const buffer = Buffer.from(`size${text}`)
  buffer.writeInt32BE(text.length)
  return buffer
}

async function start(overrides: Partial<ServerOptions> = {}, trusted = balancer) {
  const time = new FakeTime()
  const proxy = new ProxyAcceptor({ isTrusted: (host) => host === trusted, timers: time })
  const refusals: Refusal[] = []
  let socketCount = 0
  const server = new NetworkServer({
    unread: new UnreadBudget(Infinity, systemTimers),
    listeners: [{ name: 'L', host: balancer, port: 0, proxy, tls: null, principalOf: () => '' }],
    backlog: 50,
    frameBytesMax: 1_000_000,
    requestBytesMax: 10_000_000,
    budgets: unlimited.network,
    connectionsMax: () => 100,
    connectionsPerIpMax: () => 1,
    connectionsPerListenerMax: () => 100,
    rates: new ConnectionRates({ ...noRates, burstSeconds: 1 }),
    idleMaxMs: 60_000,
    service: {
      overlaps: () => false,
      heldBackMs: () => 0,
      serve: async ({ frame: request, connection }) => ({
        chunks: [frame(`${request.toString()} ${connection.remoteHost};`)],
      }),
    },
    monotonicMs: () => 0,
    onSocketCount: (count) => {
      socketCount = count
    },
    onConnectionClosed: () => {},
    onConnectionRefused: (refusal) => void refusals.push(refusal),
    ...overrides,
  })
  const port = (await server.ports()).get('L') ?? 0
  await server.open()
  onTestFinished(() => server.close(0))
  const open = (...sent: Buffer[]) => {
    const socket = connect({ host: balancer, port, noDelay: true }).on('error', () => {})
    onTestFinished(() => void socket.destroy())
    socket.write(Buffer.concat(sent))
    let received = ''
    /** Empty if the connection is closed without one. */
    const response = new Promise<string>((resolve) => {
      socket.on('close', () => resolve(''))
      socket.on('data', (bytes) => {
        received += bytes.toString('latin1')
        if (received.endsWith(';')) resolve(received.slice(4, -1))
      })
    })
    return { socket, response }
  }
  const untilSockets = (count: number) => expect.poll(() => socketCount, patient).toBe(count)
  const call = (header: Buffer) => open(header, frame('hi')).response
  return { server, proxy, time, refusals, open, call, untilSockets }
}

it('loses no byte of what arrives together with the header', async () => {
  const { open, time } = await start()
  const text = Array.from({ length: 100_000 }, (_, index) => index).join()
  expect(await open(binaryHeaderOf(ann), frame(text)).response).toBe(`${text} ${ann}`)
  expect(time.pending).toBe(0)
})

it('takes a header that arrives byte by byte', async () => {
  const { socket, response } = (await start()).open()
  for (const byte of Buffer.concat([textHeader(ann), frame('hi')])) {
    await new Promise((resolve) => socket.write(Buffer.of(byte), () => setImmediate(resolve)))
  }
  expect(await response).toBe(`hi ${ann}`)
})

it('believes no header from an address that is not trusted', async () => {
  const { call, refusals, proxy, untilSockets } = await start({}, '192.0.2.1')
  expect(await call(textHeader(ann))).toBe('')
  const reason = expect.stringContaining('is not in samsa.proxy.protocol.trusted.addresses')
  expect(refusals).toEqual([{ by: 'proxy', listener: 'L', host: balancer, reason }])
  expect(proxy.totals).toMatchObject({ untrusted: 1, client: 0 })
  await untilSockets(0)
})

it("believes only the balancer's header, and not one that its client sends", async () => {
  const { open } = await start()
  expect(await open(textHeader(ann), textHeader(bob), frame('hi')).response).toBe('')
})

it('limits the connections of each client, not those of the balancer', async () => {
  const { call, refusals, proxy } = await start()
  expect(await call(binaryHeader(0x20, 0))).toBe(`hi ${balancer}`)
  expect(await call(textHeader(ann))).toBe(`hi ${ann}`)
  expect(await call(textHeader(bob))).toBe(`hi ${bob}`)
  expect(await call(binaryHeaderOf(ann))).toBe('')
  expect(refusals).toMatchObject([{ by: 'limit', host: ann, reason: 'max.connections.per.ip' }])
  expect(proxy.totals).toMatchObject({ client: 3, local: 1 })
})

it("applies an address's rate of connections to the client", async () => {
  const ofAddress = (host: string) => (host === ann ? 10 : null)
  const rates = new ConnectionRates({ ...noRates, ofAddress, burstSeconds: 0 })
  const { call, refusals } = await start({ rates, connectionsPerIpMax: () => 9 })
  for (const host of [ann, bob, ann, bob]) await call(textHeader(host))
  expect(refusals).toMatchObject([{ host: ann, reason: 'connection_creation_rate' }])
})

it('frees the place of a client that leaves while a rate limit holds it', async () => {
  const rates = new ConnectionRates({ ...noRates, ofNode: () => 5, burstSeconds: 0 })
  const { call, open, untilSockets } = await start({ rates })
  await call(textHeader(ann))
  await once(open(textHeader(bob)).socket.end(), 'close')
  await untilSockets(1)
  expect(await call(textHeader(bob))).toBe(`hi ${bob}`)
})

it('counts a connection without a header against max.connections, until it is late', async () => {
  const { call, open, time, refusals, proxy, untilSockets } = await start({
    connectionsMax: () => 1,
  })
  const slow = open(Buffer.from('PROXY '))
  await untilSockets(1)
  expect(await open().response).toBe('')
  time.advance(proxyHeaderMaxMs)
  expect(await slow.response).toBe('')
  expect(refusals).toMatchObject([{ reason: 'max.connections' }, { by: 'proxy' }])
  expect(proxy.totals.late).toBe(1)
  expect(await call(textHeader(ann))).toBe(`hi ${ann}`)
})

it('tells of a header that is cut off, but not of a check that sends nothing', async () => {
  const { open, refusals, proxy, time, untilSockets } = await start()
  open().socket.end()
  open(Buffer.from('PROXY ')).socket.end()
  const { socket } = open()
  socket.on('connect', () => socket.resetAndDestroy())
  await expect.poll(() => proxy.totals, patient).toMatchObject({ empty: 2, invalid: 1 })
  expect(refusals).toMatchObject([{ reason: 'the connection ended within its PROXY header' }])
  expect(time.pending).toBe(0)
  await untilSockets(0)
})

it('closes connections that wait for their header when it stops', async () => {
  const { server, open, refusals, untilSockets } = await start()
  const { response } = open(Buffer.from('PROXY '))
  await untilSockets(1)
  await server.close(0)
  expect(await response).toBe('')
  await untilSockets(0)
  expect(refusals).toEqual([])
})

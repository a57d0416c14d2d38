// Replication streams on real sockets: each end of direct-grpc/ with the other, and with grpc-js,
// which samsa.replication.transport can select.

import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect, type Socket } from 'node:net'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js'
import { listen } from '@samsa/broker/network/accept'
import { clientPreface } from '@samsa/broker/peer/direct-grpc/frames'
import { IncomingCall, recognizeCall } from '@samsa/broker/peer/direct-grpc/incoming-call'
import { followerOpening, OutgoingCall } from '@samsa/broker/peer/direct-grpc/outgoing-call'
import type { FollowerCall } from '@samsa/broker/peer/follower-stream'
import { GrpcJsCall } from '@samsa/broker/peer/grpc-js-call'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import type { LeaderStream } from '@samsa/broker/peer/leader-link'
import { JoinedPieces, serializeJoined } from '@samsa/broker/peer/outbox'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import { LeaderMessage, Replication } from '@samsa/proto/grpc/gen/replication'
import { brokerServerOptions, channelOptions } from '@samsa/proto/grpc/options'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

const host = '127.0.0.1'
const within = { timeout: 20_000, interval: 5 }
const follow = { ...Replication.follow, responseSerialize: serializeJoined }
const printable = String.fromCharCode(...Array(127).keys()).slice(32)
/** With so many letters, grpc-js sends it in Huffman's code. */
const reason = 'ä is not allowed'.repeat(20) + printable
const recordsOf = (slot: number, size: number) => Buffer.alloc(size, `records of ${slot};`)

/** Answers each progress with as many bytes of records as its offset says; refuses a leave. */
function respond(call: FollowerCall): void {
  call.on('data', ({ events }) => {
    for (const event of events) {
      if (event.event === 'leave') call.emit('error', { code: 9, details: reason })
      if (event.event !== 'progress') continue
      const { slot, logEndOffset } = event.progress
      const data = { channel: slot, records: recordsOf(slot, logEndOffset) }
      const piece = Buffer.from(LeaderMessage.encode({ events: [{ data }] }).finish())
      call.write(new JoinedPieces([piece], piece.length), () => {})
    }
  })
}

/** A node's server; `calls` are those that grpc-js did not get. */
async function ownLeader(time = new FakeTime()) {
  const calls: IncomingCall[] = []
  const server = new GrpcServer()
  server.add({ follow }, { follow: respond })
  server.addDirect((socket, giveBack) => {
    recognizeCall(socket, time, (isFollower) => {
      if (!isFollower) return giveBack()
      calls.push(serve(socket, time))
    })
  })
  onTestFinished(() => server.close(0))
  return { port: await server.start({ host, port: 0 }), calls, server }
}

function serve(socket: Socket, time: FakeTime): IncomingCall {
  const call = new IncomingCall(socket, time)
  respond(call)
  call.startReading()
  return call
}

/** grpc-js pings this often, and waits for the answer however busy the machine is. */
const pinging = (everyMs: number) => ({
  'grpc.keepalive_time_ms': everyMs,
  'grpc.keepalive_timeout_ms': 600_000,
})

async function grpcJsLeader(pingsEveryMs = 20) {
  const server = new Server({ ...brokerServerOptions, ...pinging(pingsEveryMs) })
  server.addService({ follow }, { follow: respond })
  onTestFinished(() => server.forceShutdown())
  const port = await new Promise<number>((resolve) => {
    server.bindAsync(`${host}:0`, ServerCredentials.createInsecure(), (_, bound) => resolve(bound))
  })
  return { port, server }
}

async function listener(onSocket: (socket: Socket) => void) {
  const bound = await listen({
    host,
    port: 0,
    backlog: 8,
    onSocket: (socket) => {
      sockets.push(socket)
      onSocket(socket)
    },
  })
  const sockets: Socket[] = []
  onTestFinished(() => {
    bound.stop()
    for (const socket of sockets) socket.destroy()
  })
  return { port: bound.port }
}

/** Serves any client by direct-grpc/, so that another HTTP/2 judges the leader's frames. */
const undiscerningLeader = () =>
  listener((socket) => {
    socket.once('data', (bytes: Buffer) => {
      socket.pause().unshift(bytes.subarray(clientPreface.length))
      serve(socket, new FakeTime())
    })
    socket.resume()
  })

function watched(call: LeaderStream) {
  const received: { channel: number; records: Buffer }[] = []
  const errors: Error[] = []
  call.on('data', ({ events }) => {
    for (const event of events) if (event.event === 'data') received.push(event.data)
  })
  call.on('error', (error) => errors.push(error))
  onTestFinished(() => call.cancel())
  const exchange = async () => {
    const count = received.length
    call.write({ events: [{ progress: { slot: 1, logEndOffset: 1 } }] })
    await vi.waitFor(() => expect(received).toHaveLength(count + 1), within)
  }
  return { call, received, errors, exchange }
}

const ownFollower = (port: number, timers = new FakeTime()) =>
  watched(new OutgoingCall({ host, port }, { timers, secure: null }))

function grpcJsFollower(port: number) {
  const options = { ...channelOptions, ...pinging(20) }
  const client = new Client(`${host}:${port}`, credentials.createInsecure(), options)
  onTestFinished(() => client.close())
  return watched(openBidiStream(client, Replication.follow))
}

const configuredFollower = (port: number) =>
  watched(new GrpcJsCall({ host, port }, credentials.createInsecure()))

describe.each([
  ['a follower and a leader', ownFollower, () => ownLeader()],
  ['a follower and a leader on grpc-js', ownFollower, grpcJsLeader],
  ['a follower on grpc-js and a leader', grpcJsFollower, () => ownLeader()],
  ['a follower that is set to grpc-js and a leader', configuredFollower, () => ownLeader()],
  ["grpc-js and the leader's own HTTP/2", grpcJsFollower, undiscerningLeader],
])('%s', (_, follower, leader) => {
  it('exchange messages of all sizes, beyond the windows of both', async () => {
    const { call, received, errors } = follower((await leader()).port)
    const sizes = [0, 1, 16_384, 70_000, 2 ** 21, 20_000_000, ...Array<number>(500).fill(40_000)]
    const filler = { follow: { topicId: 'x'.repeat(40_000) } }
    for (const [slot, logEndOffset] of sizes.entries()) {
      call.write({ events: [filler, { progress: { slot, logEndOffset } }] })
    }
    await vi.waitFor(() => expect(received.length + errors.length).toBe(sizes.length), within)
    expect(errors).toEqual([])
    const wrong = received.filter(
      ({ channel, records }, slot) =>
        channel !== slot || !recordsOf(slot, sizes[slot] ?? 0).equals(records),
    )
    expect(wrong.map(({ channel }) => channel)).toEqual([])
  }, 60_000)

  it('end the call with the reason when the leader refuses it', async () => {
    const { call, errors } = follower((await leader()).port)
    call.write({ events: [{ leave: 1 }] })
    await vi.waitFor(() => expect(errors).toHaveLength(1), within)
    const isOwn = follower === ownFollower
    const message = `${isOwn ? 'refused with gRPC status 9' : '9 FAILED_PRECONDITION'}: ${reason}`
    expect(errors[0]?.message).toBe(message)
  })
})

describe("a node's gRPC port", () => {
  it('serves followers without grpc-js, and all others with it', async () => {
    const { port, calls } = await ownLeader()
    await grpcJsFollower(port).exchange()
    expect(calls).toHaveLength(0)
    await ownFollower(port).exchange()
    expect(calls).toHaveLength(1)
  })

  it('gives grpc-js all that a client sends before it has had an answer', async () => {
    const { port } = await ownLeader()
    // Holds the client's first bytes back, so that one read gets more than Node buffers.
    const proxy = await listener((socket) => {
      const toLeader = connect({ host, port }).on('error', () => {})
      const first: Buffer[] = []
      const gather = (bytes: Buffer) => {
        first.push(bytes)
        if (Buffer.concat(first).length < 65_536) return
        toLeader.write(Buffer.concat(first))
        socket.off('data', gather).pipe(toLeader).pipe(socket)
      }
      socket.on('error', () => {}).on('data', gather)
      socket.resume()
    })
    const session = connectHttp2(`http://${host}:${proxy.port}`).on('error', () => {})
    onTestFinished(() => session.destroy())
    const headers = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' }
    const stream = session.request({ ...headers, ':path': follow.path }).on('error', () => {})
    const filler = { follow: { topicId: 'x'.repeat(200_000) } }
    const message = follow.requestSerialize({
      events: [filler, { progress: { slot: 7, logEndOffset: 13 } }],
    })
    const header = Buffer.alloc(5)
    header.writeUInt32BE(message.length, 1)
    stream.write(Buffer.concat([header, message]))
    expect(String(await once(stream, 'data'))).toContain('records of 7;')
  })

  it('recognizes a follower whose first bytes arrive one by one', async () => {
    const { port, calls } = await ownLeader()
    const socket = connect({ host, port, noDelay: true }).resume()
    onTestFinished(() => void socket.destroy())
    for (const byte of followerOpening) {
      await new Promise((written) => socket.write(Buffer.from([byte]), written))
      await nextIteration()
    }
    await vi.waitFor(() => expect(calls).toHaveLength(1), within)
  })

  it('leaves a silent connection to grpc-js, and forgets one that closes', async () => {
    const time = new FakeTime()
    const { port } = await ownLeader(time)
    const [silent, probe] = [connect({ host, port }), connect({ host, port })]
    onTestFinished(() => void silent.destroy())
    await vi.waitFor(() => expect(time.pending).toBe(2), within)
    probe.destroy()
    await vi.waitFor(() => expect(time.pending).toBe(1), within)
    time.advance(1_000)
    const [settings] = (await once(silent, 'data')) as [Buffer]
    expect(settings[3]).toBe(4)
  })

  it("ends its followers' calls when it closes, and leaves no timer", async () => {
    const time = new FakeTime()
    const { port, server } = await ownLeader(time)
    const { exchange, errors } = ownFollower(port, time)
    await exchange()
    await server.close(0)
    await vi.waitFor(() => expect([errors.length, time.pending]).toEqual([1, 0]), within)
  })

  it('ends a call with an invalid message, and serves others', async () => {
    const { port } = await ownLeader()
    const socket = connect({ host, port })
    const invalid = Buffer.from([0, 0, 6, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0xff])
    socket.write(Buffer.concat([followerOpening, invalid]))
    expect(String(Buffer.concat(await socket.toArray()))).toContain('an%20invalid%20message')
    await ownFollower(port).exchange()
  })
})

describe('a call', () => {
  it('goes on while a leader on grpc-js shuts down gracefully', async () => {
    // It drops the connection at its next ping.
    const { port, server } = await grpcJsLeader(600_000)
    const { exchange, errors } = ownFollower(port)
    await exchange()
    server.tryShutdown(() => {})
    await exchange()
    await exchange()
    expect(errors).toEqual([])
  })

  it('fails if nothing listens', async () => {
    const { port, server } = await ownLeader()
    await server.close(0)
    const { errors } = ownFollower(port)
    await vi.waitFor(() => expect(errors).toMatchObject([{ code: 'ECONNREFUSED' }]), within)
  })

  it('fails if the leader does not answer a ping', async () => {
    const time = new FakeTime()
    const { errors } = ownFollower((await listener(() => {})).port, time)
    await vi.waitFor(() => expect(time.pending).toBe(1), within)
    time.advance(7_000)
    const silence = { message: 'no answer to a ping in 2000 ms' }
    await vi.waitFor(() => expect(errors).toMatchObject([silence]), within)
  })

  it.each([
    [Infinity, 10_000],
    [2, 6_000],
  ])('waits for a ping while the cluster tolerates the peer', async (checks, silentMs) => {
    const timers = new FakeTime()
    const { port } = await listener(() => {})
    let count = 0
    const isTolerated = () => count++ < checks
    const call = new OutgoingCall({ host, port }, { timers, isTolerated, secure: null })
    const { errors } = watched(call)
    const advanced = () => {
      timers.advance(1_000)
      return errors
    }
    const silence = { message: `no answer to a ping in ${silentMs} ms` }
    await expect.poll(advanced, { ...within, interval: 1 }).toMatchObject([silence])
  })

  it('is closed by the leader if the follower does not answer a ping', async () => {
    const time = new FakeTime()
    const { port, calls } = await ownLeader(time)
    const socket = connect({ host, port }).resume()
    socket.write(followerOpening)
    await vi.waitFor(() => expect(calls).toHaveLength(1), within)
    const closed = [socket, ...calls].map((each) => once(each, 'close'))
    time.advance(7_000)
    await Promise.all(closed)
    expect(time.pending).toBe(0)
  })

  it('stays open while it is idle and pings are answered', async () => {
    const time = new FakeTime()
    const { port } = await ownLeader()
    // A proxy, to know when the answer has been sent.
    let responses = 0
    const proxy = await listener((socket) => {
      const toLeader = connect({ host, port }).on('error', () => {})
      toLeader.on('data', (bytes) => socket.write(bytes, () => responses++))
      socket.on('error', () => {}).pipe(toLeader)
    })
    const { exchange, errors } = ownFollower(proxy.port, time)
    await exchange()
    for (let round = 0; round < 3; round++) {
      const before = responses
      time.advance(5_000)
      await vi.waitFor(() => expect(responses).toBeGreaterThan(before), within)
      time.advance(2_000)
      await vi.waitFor(() => expect(time.pending + errors.length).toBe(1), within)
    }
    expect(errors).toEqual([])
  })
})

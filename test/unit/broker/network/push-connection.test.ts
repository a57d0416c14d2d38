// A connection that pushes, on a stream whose client reads only when the test says so.

import { Duplex } from 'node:stream'
import { closeTimeoutMs, handshakeTimeoutMs, unsentBytesMax } from '@samsa/broker/network/limits'
import { PushConnection } from '@samsa/broker/network/push-connection'
import { UnreadBudget } from '@samsa/broker/network/unread'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { turns } from '../../../support/turns.ts'

function open() {
  const time = new FakeTime()
  const writes: string[] = []
  const unread: (() => void)[] = []
  const stream = new Duplex({
    read() {},
    writev(all, done) {
      writes.push(all.map(({ chunk }) => String(chunk)).join(''))
      unread.push(done)
    },
  })
  const handler = { onData: vi.fn(), onRoom: vi.fn(), onClosed: vi.fn() }
  const read = async () => {
    await turns(1)
    while (unread.length > 0) unread.shift()?.()
    await turns(1)
  }
  return {
    time,
    writes,
    stream,
    handler,
    read,
    wire: new PushConnection(stream, handler, {
      timers: time,
      unread: new UnreadBudget(1e9, time),
    }),
  }
}

const frame = Buffer.from('\n')

it('stops reading for unread answers, but not for unread deliveries', async () => {
  const { wire, stream, handler, read, writes } = open()
  wire.push(Buffer.alloc(2 * unsentBytesMax))
  wire.send(frame)
  expect([wire.isCongested, stream.isPaused()]).toEqual([true, false])
  wire.send(Buffer.alloc(unsentBytesMax))
  expect(stream.isPaused()).toBe(true)
  await read()
  expect([wire.isCongested, stream.isPaused(), writes.length]).toEqual([false, false, 1])
  expect(handler.onRoom).toHaveBeenCalledOnce()
})

it('closes a client that does not log in', () => {
  const { time, stream } = open()
  time.advance(handshakeTimeoutMs)
  expect(stream.destroyed).toBe(true)
})

it('counts silence, except while it does not read or the node stalls', async () => {
  const { wire, time, stream } = open()
  wire.keepAlive({ frame, sendMs: 0, silenceMs: 1000 })
  wire.pause()
  time.advance(2 * handshakeTimeoutMs)
  wire.resume()
  time.stall(10_000)
  time.advance(500)
  stream.push('x')
  await turns(1)
  time.advance(1000)
  expect(stream.destroyed).toBe(false)
  time.advance(250)
  expect([stream.destroyed, time.pending]).toEqual([true, 0])
})

it('writes within each interval of heartbeats', async () => {
  const { wire, time, writes, read } = open()
  wire.keepAlive({ frame, sendMs: 1000, silenceMs: 0 })
  for (const count of [1, 2, 3]) {
    time.advance(1000)
    await read()
    expect(writes).toHaveLength(count)
  }
})

it('sends the last frames, and does not wait long for the client', () => {
  const { wire, time, stream, writes } = open()
  wire.send(Buffer.from('bye'))
  wire.end()
  expect([writes, stream.destroyed]).toEqual([['bye'], false])
  time.advance(closeTimeoutMs)
  expect(stream.destroyed).toBe(true)
})

it('a fault of the protocol ends only its connection', async () => {
  const { stream, handler } = open()
  const fault = new Error('a bug')
  handler.onData.mockImplementation(() => {
    throw fault
  })
  stream.push('x')
  await turns(1)
  expect(handler.onClosed.mock.calls).toEqual([[fault]])
})

// Connections that wait while the event loop is busy are accepted together, within a bound.

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { listen } from '@samsa/broker/network/accept'
import { acceptsPerIterationMax } from '@samsa/broker/network/limits'
import { native } from '@samsa/proto/record/native'
import { describe, expect, it, onTestFinished } from 'vitest'

const host = '127.0.0.1'

/** All clients connect before the event loop's next iteration, as they do to a busy node. */
async function burst(count: number, onSocket: (stop: () => void) => void = () => {}) {
  const accepted: Socket[] = []
  const perIteration: number[] = []
  let sinceIteration = 0
  const bound = await listen({
    host,
    port: 0,
    backlog: 511,
    onSocket: (socket) => {
      accepted.push(socket)
      if (sinceIteration++ === 0) {
        setImmediate(() => {
          perIteration.push(sinceIteration)
          sinceIteration = 0
        })
      }
      onSocket(() => bound.stop())
    },
  })
  const clients = Array.from({ length: count }, () =>
    connect(bound.port, host).on('error', () => {}),
  )
  onTestFinished(() => {
    bound.stop()
    for (const socket of [...clients, ...accepted]) socket.destroy()
  })
  return { accepted, perIteration, clients }
}

describe.runIf(native.acceptWaiting)('a burst of connections', () => {
  it('is accepted in few iterations, and no iteration takes more than its share', async () => {
    const { perIteration } = await burst(2 * acceptsPerIterationMax + 3)
    await expect
      .poll(() => perIteration)
      .toEqual([acceptsPerIterationMax, acceptsPerIterationMax, 3])
  })

  it('gives sockets that know their peer, are paused, and carry bytes both ways', async () => {
    const { accepted, clients } = await burst(3)
    for (const client of clients) client.write('ping')
    await expect.poll(() => accepted.length).toBe(3)
    for (const socket of accepted) {
      const client = clients.find(({ localPort }) => localPort === socket.remotePort) as Socket
      expect([socket.remoteAddress, socket.isPaused(), socket.bytesRead]).toEqual([host, true, 0])
      expect(String(await once(socket.resume(), 'data'))).toBe('ping')
      socket.write('pong')
      expect(String(await once(client, 'data'))).toBe('pong')
      client.end()
      await once(socket, 'close')
    }
  })

  it('ends when the server stops', async () => {
    const { perIteration } = await burst(5, (stop) => stop())
    await expect.poll(() => perIteration).toEqual([1])
  })
})

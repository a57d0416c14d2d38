// Reading from a connection with a reader that pauses constantly, also without Node's internals.

import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import * as net from 'node:net'
import * as tls from 'node:tls'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'

const host = '127.0.0.1'
const pem = readFileSync(certificatePath('server'))
const ca = readFileSync(certificatePath('ca'))

/** The reader as it loads in a Node whose sockets lack this symbol. */
async function readerWithout(hidden: string) {
  const symbolsOf = Object.getOwnPropertySymbols
  const spy = vi
    .spyOn(Object, 'getOwnPropertySymbols')
    .mockImplementation((of) => symbolsOf(of).filter(({ description }) => description !== hidden))
  vi.resetModules()
  const { SocketReader } = await import('@samsa/broker/network/socket-reader')
  spy.mockRestore()
  return SocketReader
}

describe.each(['plain', 'TLS'])('a %s reader that keeps pausing', (kind) => {
  it.each(['nothing', 'kBufferGen', 'kBuffer', 'kBufferCb'])(
    'gets all bytes in order before the end event, with %s hidden',
    async (hidden) => {
      const SocketReader = await readerWithout(hidden)
      const sent = randomBytes(3_000_001)
      const hash = createHash('sha256')
      const receivedAtEnd = Promise.withResolvers<number>()
      let [received, bufferedMax, isStream] = [0, 0, false]
      const serve = (socket: net.Socket) => {
        // Smaller than a TLS record, so that every record is split.
        const space = Buffer.alloc(10_000)
        let isStopped = false
        const filled = (count: number) => {
          expect(isStopped).toBe(false)
          hash.update(space.subarray(0, count))
          received += count
          bufferedMax = Math.max(bufferedMax, socket.readableLength)
          isStopped = true
          setImmediate(() => {
            isStopped = false
            socketReader.resume()
          })
          return false
        }
        const socketReader = new SocketReader(socket, { space: () => space, filled })
        isStream = socket.listenerCount('readable') > 0
        socket.on('end', () => receivedAtEnd.resolve(received))
        socketReader.resume()
      }
      const server =
        kind === 'TLS'
          ? tls.createServer({ key: pem, cert: pem, pauseOnConnect: true }, serve)
          : net.createServer({ pauseOnConnect: true }, serve)
      await once(server.listen(0, host), 'listening')
      onTestFinished(() => void server.close())
      const { port } = server.address() as net.AddressInfo
      const client = kind === 'TLS' ? tls.connect({ port, host, ca }) : net.connect({ port, host })
      client.end(sent).resume()
      expect(await receivedAtEnd.promise).toBe(sent.length)
      expect(hash.digest('hex')).toBe(createHash('sha256').update(sent).digest('hex'))
      expect(bufferedMax).toBeLessThanOrEqual(256 * 1024)
      // Fails with a Node that has dropped the symbols, which makes every read cost more.
      expect(isStream).toBe(hidden !== 'nothing')
    },
  )
})

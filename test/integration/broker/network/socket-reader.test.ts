// Reading from a TLS connection with a reader that pauses constantly.

import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { SocketReader } from '@samsa/broker/network/socket-reader'
import { expect, it } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'

it('a TLS reader that keeps pausing gets all bytes in order before the end event', async () => {
  const pem = readFileSync(certificatePath('server'))
  const sent = randomBytes(3_000_001)
  const hash = createHash('sha256')
  let received = 0
  let receivedAtEnd = -1
  const server = createServer(
    { key: pem, cert: pem, pauseOnConnect: true },
    (socket: TLSSocket) => {
      // Smaller than a TLS record, so that every record is split.
      const space = Buffer.alloc(10_000)
      let isStopped = false
      const filled = (count: number) => {
        expect(isStopped).toBe(false)
        hash.update(space.subarray(0, count))
        received += count
        isStopped = true
        setImmediate(() => {
          isStopped = false
          socketReader.resume()
        })
        return false
      }
      const socketReader = new SocketReader(socket, { space: () => space, filled })
      socket.on('end', () => {
        receivedAtEnd = received
      })
      socketReader.resume()
    },
  )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const client = connect({ port, host: '127.0.0.1', ca: readFileSync(certificatePath('ca')) })
  client.end(sent)
  client.resume()
  await once(client, 'close')
  server.close()
  expect(receivedAtEnd).toBe(sent.length)
  expect(hash.digest('hex')).toBe(createHash('sha256').update(sent).digest('hex'))
})

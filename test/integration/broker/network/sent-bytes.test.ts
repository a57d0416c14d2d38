// `sentBytesOf` reads fields of Node's handles, so it is tried on real sockets.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import * as net from 'node:net'
import * as tls from 'node:tls'
import { sentBytesOf } from '@samsa/broker/network/socket-reader'
import { expect, it, onTestFinished } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'

it.each([false, true])('grows while a client reads a single write (TLS: %s)', async (isTls) => {
  const pem = readFileSync(certificatePath('server'))
  const server = isTls ? tls.createServer({ key: pem, cert: pem }) : net.createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port }
  const client = isTls
    ? tls.connect({ ...address, rejectUnauthorized: false })
    : net.connect(address)
  const [socket] = await once(server, isTls ? 'secureConnection' : 'connection')
  onTestFinished(() => {
    for (const one of [socket, client]) one.destroy()
    server.close()
  })
  const bytes = 32 * 1024 * 1024
  socket.write(Buffer.alloc(bytes))
  const before = sentBytesOf(socket)
  let readBytes = 0
  client.on('data', ({ length }) => (readBytes += length) > bytes / 2 && client.pause())
  await expect
    .poll(() => sentBytesOf(socket) - before, { timeout: 30_000 })
    .toBeGreaterThan(bytes / 4)
  expect([socket.writableLength, sentBytesOf(socket) < bytes]).toEqual([bytes, true])
})

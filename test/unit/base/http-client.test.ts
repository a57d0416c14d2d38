// Outgoing requests against a server on this machine: their limits, and what they send.

import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { callHttp } from '@samsa/base/http-client'
import { expect, it, onTestFinished } from 'vitest'

const limits = { timeout: 30_000, responseBytesMax: 3 }

async function serve(listener: RequestListener): Promise<URL> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
}

it('sends the body of a DELETE, and reads a response that just fits', async () => {
  const url = await serve((request, response) => void request.pipe(response))
  const { body } = await callHttp(url, { ...limits, method: 'DELETE', body: 'äb' })
  expect(String(body)).toBe('äb')
})

it('closes the connection of a response that is too large', async () => {
  const closed = Promise.withResolvers<void>()
  const url = await serve((_, response) => void response.on('close', closed.resolve).write('abcd'))
  await expect(callHttp(url, limits)).rejects.toThrow('over 3 bytes')
  await closed.promise
})

it('gives up on a body that does not end', async () => {
  const url = await serve((_, response) => void response.write('a'))
  await expect(callHttp(url, { ...limits, timeout: 200 })).rejects.toThrow('no response in 0.2 s')
})

it('does not follow a redirect', async () => {
  const url = await serve((_, response) => void response.writeHead(302, { location: '/' }).end())
  expect(await callHttp(url, limits)).toMatchObject({ status: 302 })
})

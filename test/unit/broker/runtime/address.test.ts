// Listening on all interfaces, in each notation, and the address of the caller.

import { once } from 'node:events'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { listen } from '@samsa/broker/network/accept'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { startHttpServer } from '@samsa/broker/protocols/metrics-port'
import { callerHost, isEveryAddress } from '@samsa/broker/runtime/address'
import { refuseTakenPorts } from '@samsa/cli/serve/node-ports'
import { describe, expect, it } from 'vitest'

const hasIPv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
)
const loopbacks = ['127.0.0.1', ...(hasIPv6 ? ['::1'] : [])]

async function isReached(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port })
  const isOpen = await once(socket, 'connect').then(
    () => true,
    () => false,
  )
  socket.destroy()
  return isOpen
}

const everywhere = ['0.0.0.0', '', ...(hasIPv6 ? ['::'] : [])]

describe.each(everywhere)("host '%s' binds all interfaces", (host) => {
  it('for a client listener, which reports each caller’s address in canonical form', async () => {
    const callers: string[] = []
    const onSocket = (socket: { readonly remoteAddress?: string | undefined }) =>
      void callers.push(callerHost(socket))
    const server = await listen({ host, port: 0, backlog: 10, onSocket })
    for (const one of loopbacks) expect(await isReached(one, server.port)).toBe(true)
    await expect.poll(() => callers.toSorted()).toEqual(loopbacks)
    server.stop()
  })

  it('for the HTTP and gRPC servers, and the gRPC port is detected as in use', async () => {
    const metrics = async () => ''
    const http = await startHttpServer({ host, port: 0, metrics, notReady: () => null })
    const grpc = new GrpcServer()
    const port = await grpc.start({ host, port: 0 })
    const taken = refuseTakenPorts([{ host, port, setting: 'samsa.grpc.listener' }], '')
    await expect(taken).rejects.toThrow('is in use already')
    for (const one of loopbacks) {
      expect(await isReached(one, http.port)).toBe(true)
      expect(await isReached(one, port)).toBe(true)
    }
    await http.close()
    await grpc.close(0)
  })
})

it('a listener on 127.0.0.1 accepts connections on that address only', async () => {
  expect(isEveryAddress('127.0.0.1')).toBe(false)
  const server = await listen({ host: '127.0.0.1', port: 0, backlog: 10, onSocket() {} })
  for (const one of loopbacks) {
    expect(await isReached(one, server.port)).toBe(one === '127.0.0.1')
  }
  server.stop()
})

// A port with a TLS acceptor, and clients by node:tls. All is closed at the end of the test.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { type ConnectionOptions, connect as connectTls, type SecureContextOptions } from 'node:tls'
import { principalOf } from '@samsa/broker/access/security/tls/listener-tls'
import { PrincipalRules } from '@samsa/broker/config/principal-rules'
import { listen } from '@samsa/broker/network/accept'
import type { TlsContext } from '@samsa/broker/network/client-certificates'
import { TlsAcceptor } from '@samsa/broker/network/tls-acceptor'
import { onTestFinished } from 'vitest'
import { certificatePath } from './certificates.ts'

const host = '127.0.0.1'
const ca = readFileSync(certificatePath('ca'))

export function keysOf(name: Parameters<typeof certificatePath>[0]) {
  const pem = readFileSync(certificatePath(name))
  return { key: pem, cert: pem, ca }
}

interface Options {
  readonly material?: SecureContextOptions
  readonly clientAuth?: TlsContext['clientAuth']
  readonly handshakeTimeoutMs?: number
}

export async function tlsListener(options: Options = {}) {
  const { clientAuth = 'none', handshakeTimeoutMs = 30_000 } = options
  const material = { ...keysOf('server'), ...options.material }
  const acceptor = new TlsAcceptor({ context: { material, clientAuth }, handshakeTimeoutMs })
  let next = Promise.withResolvers<{ socket: Socket; principal: string }>()
  const streams: Duplex[] = []
  const kept = <Stream extends Duplex>(stream: Stream) => {
    streams.push(stream)
    return stream.on('error', () => {})
  }
  const onSocket = (socket: Socket) => {
    const { resolve, reject } = next
    acceptor.accept(kept(socket), {
      onSecure: (secured) => {
        resolve({
          socket: kept(secured),
          principal: principalOf(secured, new PrincipalRules('DEFAULT')),
        })
      },
      onFailed: reject,
    })
  }
  const bound = await listen({ host, port: 0, backlog: 10, onSocket })
  onTestFinished(() => {
    bound.stop()
    // This may run within a handshake's callback, where Node crashes if a TLSSocket is destroyed
    // after the socket under it.
    for (const stream of streams.toReversed()) stream.destroy()
  })

  /** One at a time. `accepted` is the server's end. */
  const openRaw = () => {
    next = Promise.withResolvers()
    return { raw: kept(connect({ host, port: bound.port, noDelay: true })), accepted: next.promise }
  }

  const open = async (given: ConnectionOptions = {}) => {
    const { raw, accepted } = openRaw()
    const client = kept(connectTls({ socket: raw, host, ca, ...given }))
    const session = new Promise<Buffer>((resolve) => client.once('session', resolve))
    const connected = once(client, 'secureConnect').catch(() => {})
    const server = await accepted
    await connected
    return { ...server, client, session }
  }
  return { acceptor, openRaw, open }
}

/** Reads until the socket closes or fails. */
export async function readAll(socket: Socket) {
  const pieces: Buffer[] = []
  socket.on('data', (bytes: Buffer) => pieces.push(bytes)).resume()
  const error = await once(socket, 'close').then(
    () => null,
    (cause: Error) => cause,
  )
  return { error, bytes: Buffer.concat(pieces) }
}

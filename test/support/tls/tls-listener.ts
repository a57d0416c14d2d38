// A port with a TLS acceptor, and clients by node:tls. All is closed at the end of the test.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { type ConnectionOptions, connect as connectTls, type SecureContextOptions } from 'node:tls'
import { principalOf } from '@samsa/broker/access/security/tls/listener-tls'
import { PrincipalRules } from '@samsa/broker/access/security/tls/principal-rules'
import { listen } from '@samsa/broker/network/accept'
import type { TlsContext } from '@samsa/broker/network/tls-acceptor'
import { SocketTransport, type Transport } from '@samsa/broker/network/transport'
import { onTestFinished } from 'vitest'
import type { MakeAcceptor } from './acceptors.ts'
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

export async function tlsListener(makeAcceptor: MakeAcceptor, options: Options = {}) {
  const { clientAuth = 'none', handshakeTimeoutMs = 30_000 } = options
  const material = { ...keysOf('server'), ...options.material }
  const acceptor = makeAcceptor({ context: { material, clientAuth }, handshakeTimeoutMs })
  let next = Promise.withResolvers<{ transport: Transport; principal: string }>()
  const streams: Duplex[] = []
  const kept = <Stream extends Duplex>(stream: Stream) => {
    streams.push(stream)
    return stream.on('error', () => {})
  }
  const onSocket = (socket: Socket) => {
    const { resolve, reject } = next
    acceptor.accept(kept(socket), {
      onSecure: (secured) => {
        const transport = secured instanceof Socket ? new SocketTransport(kept(secured)) : secured
        resolve({ transport, principal: principalOf(secured, new PrincipalRules('DEFAULT')) })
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

  /** The client's encrypted bytes pass through `wire.forward`, which a test may replace. */
  const open = async (given: ConnectionOptions = {}) => {
    const { raw, accepted } = openRaw()
    const wire = { forward: (bytes: Buffer): unknown => raw.write(bytes) }
    const socket = new Duplex({
      read: () => raw.resume(),
      write: (bytes, _, done) => void Promise.resolve(wire.forward(bytes)).then(() => done()),
      final: (done) => raw.end(done),
    })
    raw
      .on('data', (bytes) => socket.push(bytes) || raw.pause())
      .on('close', () => socket.push(null))
    const client = kept(connectTls({ socket: kept(socket), host, ca, ...given }))
    const keyLog: string[] = []
    client.on('keylog', (line) => keyLog.push(line.toString().trim()))
    const session = new Promise<Buffer>((resolve) => client.once('session', resolve))
    const connected = once(client, 'secureConnect').catch(() => {})
    const server = await accepted
    await connected
    return { ...server, client, raw, wire, session, keyLog }
  }
  return { acceptor, openRaw, open }
}

/** Reads until the socket closes, into buffers of the given sizes in turn; a negative one pauses. */
export async function readAll(transport: Transport, sizes: readonly number[] = [100_000]) {
  const pieces: Buffer[] = []
  const size = () => sizes[pieces.length % sizes.length] ?? 0
  const memory = Buffer.alloc(Math.max(...sizes.map(Math.abs)))
  let isPaused = false
  const reader = transport.readInto({
    space: () => memory.subarray(0, Math.abs(size())),
    filled: (count) => {
      if (isPaused) throw new Error('a paused reader got bytes')
      isPaused = size() < 0
      pieces.push(Buffer.from(memory.subarray(0, count)))
      if (isPaused) setImmediate(resume)
      return !isPaused
    },
  })
  const resume = () => {
    isPaused = false
    reader.resume()
  }
  const closed = once(transport.socket, 'close').then(
    () => null,
    (error: Error) => error,
  )
  resume()
  const error = await closed
  return { error, bytes: Buffer.concat(pieces) }
}

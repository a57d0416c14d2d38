// One port for both protocols: the first byte of a connection tells which it speaks. The gRPC
// clients for Java and Go begin with TLS and check no certificate, so a plaintext listener also
// answers a handshake, with a certificate that it makes for itself.

import type { Socket } from 'node:net'
import { onDemandServer } from '../../network/on-demand-server.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import type { TlsAcceptor } from '../../network/tls-acceptor.ts'
import { firstByteMs } from './limits.ts'
import { RemotingServer } from './remoting/server.ts'
import type { RocketMq } from './rocketmq.ts'

/** A remoting frame begins with its length, whose first byte is 0 or 1. */
const firstBytes = { http2: 'P'.charCodeAt(0), tls: 0x16 }
const certificateMs = 10 * 365 * 86_400_000

export class Listener implements ProtocolServer {
  readonly #rocketMq: RocketMq
  readonly #remoting: ProtocolServer
  readonly #grpc: ProtocolServer
  readonly #tls: ProtocolServer
  /** The connections that have sent nothing yet. */
  readonly #silent = new Set<Socket>()
  #isDraining = false

  constructor(rocketMq: RocketMq) {
    const onDemand = (load: () => Promise<ProtocolServer>) =>
      onDemandServer({ load, ready: () => undefined, logger: rocketMq.logger })
    this.#rocketMq = rocketMq
    this.#remoting = new RemotingServer(rocketMq)
    this.#grpc = onDemand(async () => new (await import('./grpc/server.ts')).GrpcServer(rocketMq))
    this.#tls = onDemand(() => this.#ownTls())
  }

  accept(socket: Socket, peer: Peer): void {
    if (this.#isDraining) return void socket.destroy()
    const timer = this.#rocketMq.services.timers.schedule(firstByteMs, () => socket.destroy())
    const stopWaiting = () => {
      timer.cancel()
      this.#silent.delete(socket)
      socket.off('data', onData).off('end', onEnd).off('close', stopWaiting)
    }
    const onEnd = () => socket.destroy()
    const onData = (bytes: Buffer) => {
      stopWaiting()
      socket.pause().unshift(bytes)
      if (bytes[0] === firstBytes.http2) this.#grpc.accept(socket, peer)
      else if (bytes[0] === firstBytes.tls && !peer.isEncrypted) this.#tls.accept(socket, peer)
      else this.#remoting.accept(socket, peer)
    }
    this.#silent.add(socket)
    socket.on('data', onData).on('end', onEnd).on('close', stopWaiting).resume()
  }

  drain(): void {
    this.#isDraining = true
    for (const socket of this.#silent) socket.destroy()
    for (const server of [this.#tls, this.#remoting, this.#grpc]) server.drain()
  }

  async #ownTls(): Promise<ProtocolServer> {
    const acceptor = await selfSigned(this.#rocketMq.services.clock.nowMs())
    return {
      accept: (plain, peer) =>
        acceptor.accept(plain, {
          onSecure: (socket) => {
            socket.on('error', () => socket.destroy())
            this.accept(socket, { ...peer, isEncrypted: true })
          },
          onFailed: ({ message: reason }) => {
            plain.destroy()
            const text = "a RocketMQ client's TLS has failed on a listener without a certificate"
            this.#rocketMq.warn({ remoteHost: peer.host, listener: peer.listener, reason }, text)
          },
        }),
      drain: () => undefined,
    }
  }
}

async function selfSigned(fromMs: number): Promise<TlsAcceptor> {
  const { makeAuthority, makeLeaf } = await import('@samsa/proto/key-stores/issue')
  const { TlsAcceptor } = await import('../../network/tls-acceptor.ts')
  const validity = { fromMs, untilMs: fromMs + certificateMs }
  const authority = { ...(await makeAuthority('untrusted', validity)), ...validity }
  const request = { ...validity, commonName: 'samsa', hosts: ['localhost'] }
  const { certificate: cert, key } = await makeLeaf(authority, request)
  return new TlsAcceptor({
    context: { material: { cert, key }, clientAuth: 'none' },
    handshakeTimeoutMs: firstByteMs,
    applicationProtocols: ['h2'],
  })
}

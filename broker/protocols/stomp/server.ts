// The server of STOMP. One port serves it on TCP and in WebSockets: no command starts like GET.

import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { bodyBytesMax, headBytesMax } from '@samsa/proto/stomp/limits'
import { originRefusal } from '../../access/security/http/origins.ts'
import { greetingMaxMs } from '../../network/limits.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import { WebSocketAcceptor } from '../../network/web-socket.ts'
import { StompConnection, type StompOptions } from './connection.ts'

export class StompServer implements ProtocolServer {
  readonly #options: StompOptions
  readonly #webSockets = new WebSocketAcceptor({
    path: '/ws',
    protocols: ['v12.stomp', 'v11.stomp', 'v10.stomp'],
    messageBytesMax: headBytesMax + bodyBytesMax,
  })
  /** Null until the first bytes have come, or the WebSocket is open. */
  readonly #connections = new Map<Socket, StompConnection | null>()

  constructor(options: StompOptions) {
    this.#options = options
  }

  accept(socket: Socket, peer: Peer): void {
    const deadline = this.#options.services.timers.schedule(greetingMaxMs, () => socket.destroy())
    this.#connections.set(socket, null)
    socket.once('close', () => {
      deadline.cancel()
      this.#connections.delete(socket)
    })
    const onOpen = (stream: Duplex) => {
      deadline.cancel()
      this.#connections.set(socket, new StompConnection(stream, peer, this.#options))
    }
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first)
      if (first.toString('latin1', 0, 1) !== 'G') return onOpen(socket)
      this.#webSockets.accept(socket, {
        refusal: (headers) => this.#refusal(headers, peer),
        onOpen,
        onArriving: (bytes) => this.#connections.get(socket)?.onArriving(bytes),
      })
    })
    socket.resume()
  }

  #refusal(headers: Parameters<typeof originRefusal>[0], { host, listener }: Peer): string | null {
    const { services } = this.#options
    const reason = originRefusal(headers, services.config())
    // Browsers show nobody the body of the refusal.
    if (reason !== null) {
      services.audit.record({ event: 'denied', principal: '', host, listener, reason })
    }
    return reason
  }

  drain(): void {
    for (const [socket, connection] of this.#connections) {
      if (connection === null) socket.destroy()
      else connection.drain()
    }
  }
}

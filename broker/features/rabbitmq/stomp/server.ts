// The server of STOMP. One port serves it on TCP and in WebSockets: no command starts like GET.

import type { Socket } from 'node:net'
import { bodyBytesMax, headBytesMax } from '@samsa/proto/stomp/limits'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { WebSocketAcceptor } from '../../../network/web-socket.ts'
import { pageRefusal } from '../../../protocols/shared/page-refusal.ts'
import { StompConnection, type StompOptions } from './connection.ts'

export class StompServer implements ProtocolServer {
  readonly #options: StompOptions
  readonly #acceptor: WebSocketAcceptor
  readonly #connections = new Set<StompConnection>()

  constructor(options: StompOptions) {
    this.#options = options
    this.#acceptor = new WebSocketAcceptor({
      path: '/ws',
      protocols: ['v12.stomp', 'v11.stomp', 'v10.stomp'],
      messageBytesMax: headBytesMax + bodyBytesMax,
      isBinary: false,
      timers: options.services.timers,
    })
  }

  accept(socket: Socket, peer: Peer): void {
    this.#acceptor.accept(socket, {
      refusal: (headers) => pageRefusal(this.#options.services, headers, peer),
      onOpen: (stream) => {
        const connection = new StompConnection(stream, peer, this.#options)
        this.#connections.add(connection)
        socket.once('close', () => this.#connections.delete(connection))
        return connection
      },
    })
  }

  drain(): void {
    this.#acceptor.drain()
    for (const connection of this.#connections) connection.drain()
  }
}

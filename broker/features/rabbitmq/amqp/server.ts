// Serves AMQP 0-9-1 on the sockets that the network has accepted. Owns the set of connections.

import type { Socket } from 'node:net'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { shutdownError } from '../session/sessions.ts'
import { AmqpConnection, type AmqpOptions } from './connection.ts'

export class AmqpServer implements ProtocolServer {
  readonly #options: AmqpOptions
  readonly #connections = new Set<AmqpConnection>()

  constructor(options: AmqpOptions) {
    this.#options = options
  }

  accept(socket: Socket, peer: Peer): void {
    const connection = new AmqpConnection(socket, peer, this.#options)
    this.#connections.add(connection)
    socket.once('close', () => this.#connections.delete(connection))
  }

  drain(): void {
    const error = shutdownError()
    for (const connection of this.#connections) connection.fail(error)
  }
}

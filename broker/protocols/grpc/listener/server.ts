// The client listeners of the gRPC API: HTTP/2 on sockets that have passed the limits on
// connections and TLS. Logs each call in before a byte of it is read, and hands it to the
// dispatcher. Knows only the services for applications, so those for nodes cannot be reached here.

import type { ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { authorizationKey, clientIdKey } from '@samsa/proto/grpc/metadata'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { UserShares } from '../../../runtime/user-shares.ts'
import { Caller, type Identity } from '../calls/caller.ts'
import type { Dispatcher } from '../calls/dispatcher.ts'
import { kafkaErrorOf, StorageError, statusOf } from '../failure.ts'
import * as limits from '../limits.ts'
import type { Services } from '../services.ts'
import { type Http2Connection, Http2Connections } from './connections.ts'
import type { Http2Wire, Reserve } from './http2-wire.ts'
import { LogIns } from './log-ins.ts'
import { RequestMemory } from './request-memory.ts'

export interface ListenerServerOptions {
  readonly services: Services
  readonly dispatcher: Pick<Dispatcher, 'methodAt' | 'dispatch'>
  /** Ends the open streams. */
  readonly onDrain: () => void
  /** Called for internal errors. */
  readonly onFault: (error: unknown) => void
}

interface Client {
  readonly connection: Http2Connection
  readonly peer: Peer
  readonly logIns: LogIns
}

export class ListenerServer implements ProtocolServer {
  readonly #options: ListenerServerOptions
  readonly #connections: Http2Connections
  readonly #calls = new UserShares(limits.callsMax)
  readonly #memory: RequestMemory

  constructor(options: ListenerServerOptions) {
    this.#options = options
    this.#memory = new RequestMemory(options.services.config().memory.grpcAppendBytes)
    this.#connections = new Http2Connections(options.services)
  }

  accept(socket: Socket, peer: Peer): void {
    const { services, onFault } = this.#options
    const logIns = new LogIns(services, peer)
    const connection = this.#connections.accept(socket, {
      onCall: (wire, stream) => {
        this.#start({ connection, peer, logIns }, stream, wire).catch((error: unknown) => {
          if (kafkaErrorOf(error) === 'UNKNOWN_SERVER_ERROR') onFault(error)
          wire.end(statusOf(error))
        })
      },
      onClosed: () => logIns.close(),
    })
  }

  drain(): void {
    this.#options.onDrain()
    this.#connections.drain()
  }

  async #start(client: Client, stream: ServerHttp2Stream, wire: Http2Wire): Promise<void> {
    const { dispatcher } = this.#options
    const { peer, logIns, connection } = client
    const method = dispatcher.methodAt(wire.header(':path'))
    if (method === undefined) {
      throw new StorageError('UNSUPPORTED_VERSION', 'this listener has no such method')
    }
    const authorization = wire.header(authorizationKey)
    if (authorization === '' && logIns.areRequired && method.withoutLogIn !== undefined) {
      wire.write(method.responseSerialize(method.withoutLogIn()), () => {})
      return wire.end(null)
    }
    const principal = await logIns.admit(wire, authorization)
    if (wire.signal.aborted || !connection.admit()) return
    if (!this.#calls.tryTake(principal, 1)) {
      throw new StorageError('THROTTLING_QUOTA_EXCEEDED', `${principal} has too many open calls`)
    }
    stream.once('close', () => this.#calls.give(principal, 1))
    const clientId = wire.header(clientIdKey).slice(0, limits.clientIdCharsMax) || null
    const identity = { principal, host: peer.host, listener: peer.listener, clientId }
    wire.reserve = this.#reserveFor(identity)
    dispatcher.dispatch(method, wire, identity)
  }

  #reserveFor(identity: Identity): Reserve {
    return async (bytes, signal) => {
      if (!new Caller(this.#options.services, identity).hasRights()) {
        const text = `${identity.principal} has no rights: it needs an ACL`
        throw new StorageError('TOPIC_AUTHORIZATION_FAILED', text)
      }
      return await this.#memory.reserve(identity.principal, bytes, signal)
    }
  }
}

// The TLS handshakes of one listener. Owns the TLS context for new handshakes, which can be
// replaced at any time: established connections keep theirs. Reads no files and maps no user names.

import type { Socket } from 'node:net'
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls'
import {
  certificateErrorOf,
  type Ends,
  onUntrusted,
  serverOptions,
  type TlsContext,
} from './client-certificates.ts'

export interface TlsAcceptorOptions {
  readonly context: TlsContext
  readonly handshakeTimeoutMs: number
  /** Protocols offered by ALPN. */
  readonly applicationProtocols?: readonly string[]
}

interface Waiting {
  readonly onSecure: (socket: TLSSocket) => void
  readonly onFailed: (error: Error) => void
}

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions
  #server: Server
  /** By local and remote address and port, which identify an open connection. */
  readonly #waiting = new Map<string, Waiting>()

  /** Throws the error of node:tls for key material that it cannot use. */
  constructor(options: TlsAcceptorOptions) {
    this.#options = options
    this.#server = this.#serverFor(options.context)
  }

  #serverFor(context: TlsContext): Server {
    const { handshakeTimeoutMs, applicationProtocols } = this.#options
    const server = createServer({
      ...serverOptions(context),
      handshakeTimeout: handshakeTimeoutMs,
      pauseOnConnect: true,
      ...(applicationProtocols === undefined ? {} : { ALPNProtocols: [...applicationProtocols] }),
    })
    server.on('secureConnection', (socket) => this.#secured(socket))
    if (context.clientAuth === 'required') {
      onUntrusted(server, (ends, error) => this.#take(endsOf(ends))?.onFailed(error))
    }
    server.on('tlsClientError', (error, socket) => this.#failed(socket, error))
    return server
  }

  /**
   * Sets the key material for later handshakes; if it is unusable, throws and changes nothing.
   * Session tickets become invalid.
   */
  replace(material: SecureContextOptions, clientAuth = this.#options.context.clientAuth): void {
    this.#server = this.#serverFor({ material, clientAuth })
  }

  /** Performs the handshake of an accepted, unread connection; calls one of the callbacks. */
  accept(socket: Socket, waiting: Waiting): void {
    // Reset before it was accepted: it has no address, and emits no close event.
    if (socket.remoteAddress === undefined) {
      socket.destroy()
      return waiting.onFailed(new Error('the connection closed before the TLS handshake'))
    }
    const key = endsOf(socket)
    this.#waiting.set(key, waiting)
    socket.once('close', () => {
      const left = this.#take(key)
      left?.onFailed(new Error('the connection closed in the TLS handshake'))
    })
    this.#server.emit('connection', socket)
  }

  #secured(socket: TLSSocket): void {
    socket.disableRenegotiation()
    const waiting = this.#take(endsOf(socket))
    const distrust = certificateErrorOf(socket)
    if (distrust !== null) {
      socket.destroy()
      waiting?.onFailed(distrust)
    } else if (waiting === undefined) socket.destroy()
    else waiting.onSecure(socket)
  }

  #failed(socket: TLSSocket, error: Error): void {
    const waiting = this.#take(endsOf(socket))
    socket.destroy()
    waiting?.onFailed(error)
  }

  #take(key: string): Waiting | undefined {
    const waiting = this.#waiting.get(key)
    this.#waiting.delete(key)
    return waiting
  }
}

function endsOf({ remoteAddress, remotePort, localAddress, localPort }: Ends): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`
}

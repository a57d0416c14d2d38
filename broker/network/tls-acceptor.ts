// The TLS handshakes of one listener. Owns the TLS context for new handshakes, which can be
// replaced at any time: established connections keep theirs. Reads no files and maps no user names.

import type { Socket } from 'node:net'
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls'

export interface TlsContext {
  /** Keys, certificates, versions and ciphers as node:tls takes them. */
  readonly material: SecureContextOptions
  /** `requested`: a client may have no certificate, but not an untrusted one. */
  readonly clientAuth: 'none' | 'requested' | 'required'
}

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

  #serverFor({ material, clientAuth }: TlsContext): Server {
    const { handshakeTimeoutMs, applicationProtocols } = this.#options
    const server = createServer({
      ...material,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'required',
      handshakeTimeout: handshakeTimeoutMs,
      pauseOnConnect: true,
      ...(applicationProtocols === undefined ? {} : { ALPNProtocols: [...applicationProtocols] }),
    })
    server.on('secureConnection', (socket) => this.#secured(socket, clientAuth))
    server.on('tlsClientError', (error, socket) => this.#failed(socket, error))
    return server
  }

  /**
   * Sets the key material for later handshakes; if it is unusable, throws and changes nothing.
   * Session tickets become invalid, so that no client skips the certificate check by resuming.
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

  #secured(socket: TLSSocket, clientAuth: TlsContext['clientAuth']): void {
    socket.disableRenegotiation()
    const waiting = this.#take(endsOf(socket))
    const isUntrusted = !socket.authorized && socket.getPeerX509Certificate() !== undefined
    if (clientAuth === 'requested' && isUntrusted) {
      socket.destroy()
      waiting?.onFailed(new Error(`untrusted certificate: ${socket.authorizationError}`))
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

function endsOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`
}

// The TLS handshakes of one listener for clients, by proto/native. Behaves like ../tls-acceptor.ts,
// which serves where that is not built. Owns the context for new handshakes.

import type { Socket } from 'node:net'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { type NativeTls, native } from '@samsa/proto/record/native'
import { setTimeout } from '@samsa/proto/timers'
import {
  type Acceptor,
  TlsAcceptor,
  type TlsAcceptorOptions,
  type TlsContext,
  type Waiting,
} from '../tls-acceptor.ts'
import { SharedBuffers, TlsSession } from './session.ts'
import { TlsTransport } from './transport.ts'

type Options = Omit<TlsAcceptorOptions, 'applicationProtocols'>

export function clientAcceptor(options: Options): NativeTlsAcceptor | TlsAcceptor {
  const { tls } = native
  return tls === undefined ? new TlsAcceptor(options) : new NativeTlsAcceptor(tls, options)
}

export class NativeTlsAcceptor implements Acceptor<TlsTransport> {
  readonly #tls: NativeTls
  readonly #options: Options
  readonly #shared = new SharedBuffers()
  #context: SecureContext
  #clientAuth: TlsContext['clientAuth']

  /** Throws the error of node:tls for key material that it cannot use. */
  constructor(tls: NativeTls, options: Options) {
    this.#tls = tls
    this.#options = options
    this.#context = serverContext(options.context.material)
    this.#clientAuth = options.context.clientAuth
  }

  replace(material: SecureContextOptions, clientAuth = this.#options.context.clientAuth): void {
    this.#context = serverContext(material)
    this.#clientAuth = clientAuth
  }

  accept(socket: Socket, { onSecure, onFailed }: Waiting<TlsTransport>): void {
    const fail = (error: Error) => {
      stopWaiting()
      socket.destroy()
      onFailed(error)
    }
    const onClose = () => fail(new Error('the connection closed in the TLS handshake'))
    const onTimeout = () => fail(new Error('TLS handshake timeout'))
    const timer = setTimeout(onTimeout, this.#options.handshakeTimeoutMs)
    const stopWaiting = () => {
      clearTimeout(timer)
      socket.off('error', fail).off('close', onClose)
    }
    socket.on('error', fail).on('close', onClose)
    // Reset before it was accepted: it has no address, and emits no close event.
    if (socket.remoteAddress === undefined || socket.destroyed) return onClose()
    const clientAuth = this.#clientAuth
    const handle = this.#tls.open(this.#context, clientAuth !== 'none', clientAuth === 'required')
    if (handle === undefined) return fail(new Error('no memory for a TLS handshake'))
    const session = new TlsSession(socket, this.#tls, handle, this.#shared)
    const transport = new TlsTransport(session, () => {
      stopWaiting()
      onSecure(transport)
    })
  }
}

/** With what `tls.createServer` adds. Each context has its own keys for session tickets. */
function serverContext(material: SecureContextOptions): SecureContext {
  return createSecureContext({ honorCipherOrder: true, sessionIdContext: 'samsa', ...material })
}

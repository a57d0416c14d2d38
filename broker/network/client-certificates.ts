// What every TLS server of a node does about the certificates of its clients: how it asks for them,
// and how it learns why one was refused.

import { constants } from 'node:crypto'
import type { Socket } from 'node:net'
import type { SecureContextOptions, Server, TLSSocket, TlsOptions } from 'node:tls'

export interface TlsContext {
  /** Keys, certificates, versions and ciphers as node:tls takes them. */
  readonly material: SecureContextOptions
  /** `requested`: a client may have no certificate. */
  readonly clientAuth: 'none' | 'requested' | 'required'
}

/** The addresses and ports that identify an open connection. */
export type Ends = Pick<Socket, 'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort'>

export function serverOptions({ material, clientAuth }: TlsContext): TlsOptions {
  if (clientAuth === 'none') return material
  // A resumed session keeps its verdict, though the certificate or an authority may have expired.
  const secureOptions = constants.SSL_OP_NO_TICKET
  const rejectUnauthorized = clientAuth === 'required'
  return { ...material, requestCert: true, rejectUnauthorized, secureOptions }
}

const fixes: ReadonlyMap<string, string> = new Map([
  ['UNABLE_TO_GET_CRL', 'a trust store with a CRL needs one of each authority'],
  ['CRL_HAS_EXPIRED', 'put a newer CRL into the trust store'],
])

/** Null if the client of a finished handshake has shown a trusted certificate, or none. */
export function certificateErrorOf(socket: TLSSocket): Error | null {
  const isUntrusted = !socket.authorized && socket.getPeerX509Certificate() !== undefined
  return isUntrusted ? untrusted(socket) : null
}

function untrusted({ authorizationError }: TLSSocket): Error {
  const code = String(authorizationError)
  const fix = fixes.get(code)
  return new Error(`untrusted certificate: ${code}${fix === undefined ? '' : `; ${fix}`}`)
}

/**
 * For a server that requires certificates. Node closes the connection of an untrusted one, and
 * reports only a hang-up, without an address. Only `keylog` shows a socket earlier.
 */
export function onUntrusted(server: Server, report: (ends: Ends, error: Error) => void): void {
  const watched = new WeakSet<TLSSocket>()
  server.on('keylog', (_, socket) => {
    if (watched.has(socket)) return
    watched.add(socket)
    const { remoteAddress, remotePort, localAddress, localPort } = socket
    const ends = { remoteAddress, remotePort, localAddress, localPort } as Ends
    socket.once('secure', () => {
      if (!socket.authorized) report(ends, untrusted(socket))
    })
  })
}

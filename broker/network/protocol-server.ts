// What the network offers to protocols other than Kafka's: sockets that have passed the limits on
// connections and the TLS handshake.

import type { Socket } from 'node:net'

/** Where a connection comes from. With the PROXY protocol, both ends are from its header. */
export interface Peer {
  readonly listener: string
  readonly host: string
  readonly port: number
  readonly localHost: string
  readonly localPort: number
  readonly isEncrypted: boolean
  /** That of the certificate, or User:ANONYMOUS. Not a log-in: see PasswordLogIn. */
  readonly certified: string
}

export interface ProtocolServer {
  /**
   * The socket is paused, and counts against the limits until it closes. connections.max.idle.ms
   * does not apply: the protocol closes silent clients.
   */
  accept(socket: Socket, peer: Peer): void
  /** The node is stopping: ends all connections. Those that stay open are destroyed soon after. */
  drain(): void
}

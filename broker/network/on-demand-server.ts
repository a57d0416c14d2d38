// A protocol's server whose code is loaded for its first connection.

import type { Socket } from 'node:net'
import type { Logger } from '@samsa/base/logger'
import type { Peer, ProtocolServer } from './protocol-server.ts'

interface Options {
  readonly load: () => Promise<ProtocolServer>
  /** Awaited for each connection, which is closed if it rejects. */
  readonly ready: () => Promise<unknown> | undefined
  readonly logger: Logger
}

export function onDemandServer({ load, ready, logger }: Options): ProtocolServer {
  let loading: Promise<ProtocolServer> | null = null
  let server: ProtocolServer | null = null
  let isDraining = false
  const accept = async (socket: Socket, peer: Peer) => {
    loading ??= load()
    server = await loading
    await ready()
    if (isDraining || socket.destroyed) socket.destroy()
    else server.accept(socket, peer)
  }
  return {
    accept(socket, peer) {
      accept(socket, peer).catch((error: unknown) => {
        socket.destroy()
        if (!isDraining) logger.warn({ error, listener: peer.listener }, 'a client was not served')
      })
    },
    drain() {
      isDraining = true
      server?.drain()
    },
  }
}

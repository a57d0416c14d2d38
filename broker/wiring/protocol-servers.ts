// The servers of the protocols other than Kafka's. Each is loaded for its first connection.

import type { Logger } from '@samsa/proto/logger'
import type { ListenerProtocol } from '../config/listener-protocols.ts'
import type { ProtocolServer } from '../network/protocol-server.ts'

export type ProtocolServers = Partial<Record<ListenerProtocol, ProtocolServer>>

export function makeProtocolServers(): ProtocolServers {
  return {}
}

export function onDemand(events: Logger, load: () => Promise<ProtocolServer>): ProtocolServer {
  let loading: Promise<ProtocolServer> | null = null
  let server: ProtocolServer | null = null
  let isDraining = false
  return {
    accept(socket, peer) {
      loading ??= load()
      loading
        .then((loaded) => {
          server = loaded
          if (isDraining || socket.destroyed) socket.destroy()
          else loaded.accept(socket, peer)
        })
        .catch((error: unknown) => {
          socket.destroy()
          events.error({ error, listener: peer.listener }, 'a connection could not be served')
        })
    },
    drain() {
      isDraining = true
      server?.drain()
    },
  }
}

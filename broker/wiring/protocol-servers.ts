// The servers of the protocols other than Kafka's. Each is loaded for its first connection.

import type { Socket } from 'node:net'
import { version } from '@samsa/kafka-client/version'
import type { Logger } from '@samsa/proto/logger'
import type { ListenerProtocol } from '../config/listener-protocols.ts'
import type { Peer, ProtocolServer } from '../network/protocol-server.ts'
import type { NodeServices } from './services.ts'

export type ProtocolServers = Record<ListenerProtocol, ProtocolServer>

interface Row {
  load(): Promise<ProtocolServer>
  /** Awaited for each connection, which is closed if it rejects. */
  ready?(): Promise<unknown>
}

export function makeProtocolServers(services: NodeServices, logger: Logger): ProtocolServers {
  const { messaging } = services
  const ready = () => messaging.load()
  return {
    amqp: onDemand(logger, {
      ready,
      async load() {
        const { AmqpServer } = await import('../features/rabbitmq/amqp/server.ts')
        const { sessions } = await messaging.open()
        return new AmqpServer({ services, sessions, logger, version: version() })
      },
    }),
    stomp: onDemand(logger, {
      ready,
      async load() {
        const { StompServer } = await import('../features/rabbitmq/stomp/server.ts')
        return new StompServer({ services, messaging: await messaging.open(), logger })
      },
    }),
    mqtt: onDemand(logger, {
      async load() {
        const { MqttServer } = await import('../features/mqtt/protocol/server.ts')
        return new MqttServer({ services, mqtt: await services.mqtt.open(), logger })
      },
    }),
    management: onDemand(logger, {
      async load() {
        const { managementServer } = await import('../features/rabbitmq/admin/server.ts')
        return managementServer(services)
      },
    }),
    registry: onDemand(logger, {
      async load() {
        const { registryServer } = await import('../features/schemas/rest-api/server.ts')
        return registryServer(services)
      },
    }),
  }
}

function onDemand(logger: Logger, row: Row): ProtocolServer {
  let loading: Promise<ProtocolServer> | null = null
  let server: ProtocolServer | null = null
  let isDraining = false
  const accept = async (socket: Socket, peer: Peer) => {
    loading ??= row.load()
    server = await loading
    await row.ready?.()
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

// Opens a broker's gRPC port for nodes, and joins the services for applications to it and to the
// client listeners.

import { type Endpoint, grpcListenerName } from '@samsa/controller/image'
import { brokerChannelOptions } from '@samsa/proto/grpc/options'
import type { BrokerConfig } from '../config/broker-config.ts'
import { grpcProtocol } from '../config/catalog.ts'
import { onDemandServer } from '../network/on-demand-server.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { BrokerClients } from '../peer/broker-clients.ts'
import type { ApiService } from '../protocols/grpc/calls/methods.ts'
import { relayWindowBytes } from '../protocols/grpc/limits.ts'
import { PublicServices } from '../protocols/grpc/public-services.ts'
import type { Opened } from './opened.ts'
import type { BrokerParts } from './parts.ts'
import type { NodeServices } from './services.ts'

/** Short, because followers have already been told to disconnect. */
const graceMs = 100

export interface GrpcOptions {
  readonly services: NodeServices
  readonly ofFeatures: readonly ApiService[]
  readonly keys: OpenedKeys
  readonly opened: Opened
  readonly isReady: () => boolean
}

export async function openGrpc(parts: BrokerParts, options: GrpcOptions) {
  const { grpc, staticConfig, logger } = parts
  const { services, ofFeatures, keys, opened, isReady } = options
  // Connections of their own, so that clients' records do not delay the calls between brokers.
  const relays = new BrokerClients(parts.image, keys.toBrokers, {
    ...brokerChannelOptions,
    'grpc-node.flow_control_window': relayWindowBytes,
  })
  await opened.add(() => relays.close())
  const api = new PublicServices({
    services,
    ofFeatures,
    registry: parts.registry,
    clientOf: (nodeId) => relays.of(nodeId),
    isReady,
    onFault: (error) => logger.error({ error }, 'a gRPC call failed unexpectedly'),
  })
  parts.client.subscribe(() => api.onMetadata())
  let nodePort: number | null = null
  if (staticConfig.grpcListener !== null) {
    api.addRelayTo(grpc)
    if (!staticConfig.isGrpcDerived) api.addTo(grpc, isNodePortOpen(staticConfig))
    nodePort = await grpc.start(staticConfig.grpcListener, keys.ofBrokers)
    await opened.add(() => grpc.close(graceMs))
    if (!staticConfig.isOnlyController) grpc.prepare()
  }
  await opened.add(() => api.close())
  const load = () => api.listenerServer()
  const server = onDemandServer({ load, ready: () => undefined, logger })
  return { nodePort, protocolServers: new Map([[grpcProtocol.protocol, server]]) }
}

/** Its callers are User:ANONYMOUS, so where clients log in they need a certificate at least. */
function isNodePortOpen(config: BrokerConfig): boolean {
  const { isGrpcDerived, isAuthorized, hasLogIns, nodeProtocols } = config
  return !isGrpcDerived && !isAuthorized && (!hasLogIns || nodeProtocols.brokers === 'SSL')
}

/** The client listeners first; the port for nodes only if it serves applications. */
export function grpcPortsOf(
  config: BrokerConfig,
  openedPorts: ReadonlyMap<string, number>,
  advertised: readonly Endpoint[],
): Pick<Endpoint, 'port' | 'securityProtocol'>[] {
  const advertisedAs = (name: string) => advertised.filter(({ listener }) => listener === name)
  const listeners = config.listeners
    .filter(({ listener }) => config.listenerProtocols.get(listener) === grpcProtocol.protocol)
    .map((one) => advertisedAs(one.listener)[0] ?? { ...one, port: openedPorts.get(one.listener) })
  return [...listeners, ...(isNodePortOpen(config) ? advertisedAs(grpcListenerName) : [])].map(
    ({ port = 0, securityProtocol }) => ({ port, securityProtocol }),
  )
}

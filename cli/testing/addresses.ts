// The ports of a test cluster, and the addresses that its users get. The protocols are those of
// `samsa dev`.

import { listenerAddress, portOptions } from '../serve/dev-listeners.ts'
import { portMax, portsOfNodes, withSidePort } from '../serve/dev-ports.ts'
import type { DevCluster, DevListener, ListenerProtocol } from '../serve/dev-properties.ts'
import { blockPorts } from './limits.ts'
import type { PortClaims } from './port-claims.ts'
import type { Addresses, ProtocolAddresses } from './types.ts'

export const host = '127.0.0.1'

export const protocols = Object.keys(portOptions(portMax)).map(
  (option) => option.slice(0, -'Port'.length) as ListenerProtocol,
)

type PortName = `${'kafka' | 'grpc' | 'controller' | 'http' | ListenerProtocol}Port`

/** Ports of the first node that are given instead of claimed. 0 turns a protocol off. */
export type FixedPorts = Readonly<Partial<Record<PortName, number>>>

export interface ClusterPorts extends DevCluster {
  readonly listeners: readonly DevListener[]
  /** Of the listener for gRPC clients. `grpcPort` is for nodes, and takes no log-ins. */
  readonly clientGrpcPort: number
}

export async function choosePorts(
  claims: PortClaims,
  nodes: number,
  fixed: FixedPorts,
): Promise<ClusterPorts> {
  const portOf = async (name: PortName) => fixed[name] ?? (await claims.take(nodes))
  const kafkaPort = await portOf('kafkaPort')
  const clientGrpcPort = await portOf('grpcPort')
  const grpcPort = await claims.take(nodes)
  const controllerPort = await portOf('controllerPort')
  const httpPort = await portOf('httpPort')
  const listeners: DevListener[] = []
  for (const protocol of protocols) {
    const port = fixed[`${protocol}Port`]
    if (port === undefined) listeners.push(await claimListener(claims, protocol, nodes))
    else if (port !== 0) listeners.push({ protocol, port })
  }
  return { nodes, host, kafkaPort, clientGrpcPort, grpcPort, controllerPort, httpPort, listeners }
}

/** Claims the ports of all nodes, and their side ports if one block has room for them. */
async function claimListener(
  claims: PortClaims,
  protocol: ListenerProtocol,
  nodes: number,
): Promise<DevListener> {
  const atZero = { protocol, port: 0 }
  const all = portsOfNodes(atZero, [atZero], nodes).flatMap((port) => withSidePort(atZero, port))
  const lowest = Math.min(...all)
  const count = Math.max(...all) - lowest + 1
  if (count >= blockPorts) return { protocol, port: await claims.take(nodes), hasNoSidePort: true }
  return { protocol, port: (await claims.take(count)) - lowest }
}

/** Of the nodes with these ids. URLs lead to the first of them. */
export function addressesOf(
  ports: ClusterPorts,
  ids: readonly number[],
  hasUsers: boolean,
): Addresses {
  const ofAll = (port: number) => ids.map((id) => `${host}:${port + id - 1}`)
  const index = (ids[0] ?? 1) - 1
  const others = ports.listeners.map((listener) => {
    const address = listenerAddress({ ...ports, ids }, listener)
    if (listener.protocol === 'rocketmq') return ['rocketmqNameServer', address]
    // A cluster with users has no guest.
    return [`${listener.protocol}Url`, hasUsers ? address.replace(/\/\/[^/]*@/, '//') : address]
  })
  return {
    bootstrapServers: ofAll(ports.kafkaPort).join(','),
    brokers: ofAll(ports.kafkaPort),
    grpcServers: ofAll(ports.clientGrpcPort).join(','),
    ...(Object.fromEntries(others) as ProtocolAddresses),
    metricsUrl: `http://${host}:${ports.httpPort + index}/metrics`,
  }
}

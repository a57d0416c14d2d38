// The listeners in the cluster's status: bootstrap address and address of each broker. Pure.

import { addressText } from '@samsa/proto/address'
import type { Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { balancerOf, type Exposed, hostPlaceholder, isRouted, routePortOf } from './addresses.ts'
import { isSharedPort } from './listener-ports.ts'
import {
  bootstrapPortOf,
  bootstrapServiceName,
  type ClusterNode,
  hostOf,
  isRocketMq,
  type Listener,
  listenersOf,
} from './names.ts'
import { portOffset } from './node-brokers.ts'

/** The limit in the schema of the status. */
const addressesMax = 500
const bootstrapLengthMax = 1_000

type ListenerStatus = NonNullable<NonNullable<KafkaCluster['status']>['listeners']>[number]

/** `bootstrap` is the value for bootstrap.servers, or for RocketMQ's name server. */
export function listenerStatuses(
  cluster: KafkaCluster,
  brokers: readonly ClusterNode[],
  services: ReadonlyMap<string, Service>,
  exposed: Exposed,
  /** Address of the Kubernetes node that runs a broker's pod; null if it is not scheduled. */
  hostAddressOf: (nodeId: number) => string | null,
): ListenerStatus[] {
  return listenersOf(cluster).map((listener) => {
    const own = exposed.get(listener.name)
    const all = brokers.flatMap((node) => node.brokerIds.map((id) => ({ node, id })))
    const addresses = all.flatMap(({ node, id }) => {
      const offset = isSharedPort(listener) ? 0 : portOffset(node, id)
      const address =
        listener.type === 'internal' && own === undefined
          ? { host: hostOf(cluster, node), port: listener.port + offset }
          : own?.get(id)
      if (address === undefined) return []
      const isPlaced = address.host === hostPlaceholder
      const host = isPlaced ? hostAddressOf(node.id) : address.host
      return host === null ? [] : [addressText({ host, port: address.port })]
    })
    const service = services.get(bootstrapServiceName(cluster, listener))
    const bootstrap = bootstrapOf(cluster, listener, service, addresses)
    return {
      name: listener.name,
      ...(bootstrap !== null && { bootstrap }),
      addresses: addresses.slice(0, addressesMax),
    }
  })
}

function bootstrapOf(
  cluster: KafkaCluster,
  listener: Listener,
  service: Service | undefined,
  addresses: readonly string[],
): string | null {
  const { type } = listener
  const port = bootstrapPortOf(listener)
  // Report no address until the cluster has its Service: the name may belong to a foreign one.
  if (service === undefined) return null
  if (type === 'internal' || type === 'cluster-ip') {
    return `${bootstrapServiceName(cluster, listener)}.${cluster.metadata.namespace}.svc:${port}`
  }
  if (isRouted(listener)) {
    const host = listener.bootstrap?.host
    return host === undefined ? null : addressText({ host, port: routePortOf(listener) })
  }
  if (type === 'loadbalancer') {
    const host = balancerOf(service)
    return host === null ? null : addressText({ host, port })
  }
  const nodePort = service.spec?.ports?.[0]?.nodePort
  if (nodePort === undefined) return null
  const hosts = new Set(addresses.map((address) => address.slice(0, address.lastIndexOf(':'))))
  const all = [...hosts].map((host) => `${host}:${nodePort}`)
  return hosts.size === 0 ? null : joined(all, isRocketMq(listener) ? ';' : ',')
}

/** As many addresses as fit: clients learn the others from any of them. */
function joined(addresses: readonly string[], separator: string): string {
  let text = ''
  for (const address of addresses) {
    const more = text === '' ? address : text + separator + address
    if (more.length > bootstrapLengthMax) break
    text = more
  }
  return text
}

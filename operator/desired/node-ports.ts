// Chooses the node ports of Services. Pure. A port is kept even if its Service was deleted, because
// the broker advertises it: with another port, the pod would have to be replaced.

import { brokerIdsOf } from '@samsa/proto/node-brokers'
import type { Pod, Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { serviceIdsOf } from './addresses.ts'
import {
  bootstrapServiceName,
  brokerServiceName,
  type ClusterNode,
  type Listener,
  listenersOf,
} from './names.ts'
import { furtherAdvertisedKey, overrideIn } from './node-brokers.ts'

/** Node ports by Service name. */
export type NodePorts = ReadonlyMap<string, number>

export interface NodePortFacts {
  readonly cluster: KafkaCluster
  readonly nodes: readonly ClusterNode[]
  /** Existing Services by name. */
  readonly services: ReadonlyMap<string, Service>
  /** Existing pods by node id. */
  readonly pods: ReadonlyMap<number, Pod>
}

/**
 * In this order: the port in the spec, that of the Service, that in the arguments of the pod or in
 * the status. Leaves out Services without any of them; the API server chooses their port.
 */
export function nodePorts({ cluster, nodes, services, pods }: NodePortFacts): NodePorts {
  const known = new Map<string, number>()
  const named = namedPorts(cluster)
  for (const listener of listenersOf(cluster)) {
    if (listener.type !== 'nodeport') continue
    const keep = (service: string, configured: number | undefined, recall: () => number | null) => {
      const now = configured ?? services.get(service)?.spec?.ports?.[0]?.nodePort
      const port = now ?? recall()
      if (port === null || (now === undefined && named.has(port))) return
      known.set(service, port)
    }
    keep(bootstrapServiceName(cluster, listener), listener.bootstrap?.nodePort, () =>
      bootstrapPort(cluster, listener),
    )
    const brokers = nodes.flatMap((node) =>
      serviceIdsOf(listener, node).map((id) => ({ node, id })),
    )
    for (const { node, id } of brokers) {
      const configured = listener.brokers?.find(({ nodeId }) => nodeId === id)
      keep(brokerServiceName(cluster, listener, id), configured?.nodePort, () => {
        // The advertised port is not the node port then.
        if (configured?.advertisedPort !== undefined) return null
        const ofPod = reportedByPod(pods.get(node.id), listener, id === node.id ? null : id)
        return ofPod ?? reportedByStatus(cluster, listener, id)
      })
    }
  }
  return known
}

/** Node ports in the spec, which no other Service may keep. */
function namedPorts({ spec }: KafkaCluster): ReadonlySet<number> {
  const ports = spec.listeners.flatMap(({ bootstrap, brokers = [] }) => [
    bootstrap?.nodePort,
    ...brokers.map(({ nodePort }) => nodePort),
  ])
  return new Set(ports.filter((port) => port !== undefined))
}

function bootstrapPort({ status }: KafkaCluster, listener: Listener): number | null {
  const advertised = status?.listeners?.find(({ name }) => name === listener.name)?.bootstrap
  return advertised === undefined ? null : portIn(advertised, listener)
}

/** The port in the pod's `--override advertised.listeners=OUT://$(HOST_IP):30001,…`. */
function reportedByPod(
  pod: Pod | undefined,
  listener: Listener,
  furtherId: number | null,
): number | null {
  const [key, prefix] =
    furtherId === null ? ['advertised.listeners', ''] : [furtherAdvertisedKey, `${furtherId}@`]
  const scheme = `${prefix}${listener.name.toUpperCase()}://`
  const advertised = overrideIn(pod, key)
  const address = advertised?.split(',').find((one) => one.startsWith(scheme))
  return address === undefined ? null : portIn(address, listener)
}

/** The port in the status. Addresses there lack node ids, so each broker must have exactly one. */
function reportedByStatus({ status }: KafkaCluster, listener: Listener, id: number): number | null {
  const advertised = status?.listeners?.find(({ name }) => name === listener.name)?.addresses ?? []
  const brokers = (status?.nodes ?? [])
    .filter(({ roles }) => roles.includes('broker'))
    .flatMap((node) => brokerIdsOf(node.id, node.brokerCount ?? 1))
  const address = advertised[brokers.indexOf(id)]
  if (address === undefined || advertised.length !== brokers.length) return null
  return portIn(address, listener)
}

/** Null for the listener's own port and for 443, which are left over from other listener types. */
function portIn(address: string, listener: Listener): number | null {
  const port = Number(address.slice(address.lastIndexOf(':') + 1))
  return Number.isInteger(port) && port > 0 && port !== listener.port && port !== 443 ? port : null
}

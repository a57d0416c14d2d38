// The host names in a node's listener certificate: its own, those of its Services, and its external
// addresses. Pure.

import type { Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import {
  balancerOf,
  type Exposed,
  hostPlaceholder,
  routeHostOf,
  serviceIdsOf,
} from './addresses.ts'
import {
  bootstrapServiceName,
  brokerServiceName,
  type ClusterNode,
  hasRole,
  hostOf,
  listenersOf,
  nodesServiceName,
  podName,
} from './names.ts'

export const defaultClusterDomain = 'cluster.local'

export interface Outside {
  /** The DNS domain of Kubernetes. */
  readonly clusterDomain?: string | undefined
  readonly exposed: Exposed
  readonly services: ReadonlyMap<string, Service>
  /** Address of the Kubernetes node that runs a broker's pod; null if it is not scheduled. */
  readonly hostAddressOf: (nodeId: number) => string | null
}

export function nodeHosts(
  cluster: KafkaCluster,
  node: ClusterNode,
  { exposed, services, hostAddressOf, clusterDomain = defaultClusterDomain }: Outside,
): string[] {
  const { name, namespace } = cluster.metadata
  const own = `${podName(name, node)}.${nodesServiceName(cluster)}`
  const full = `.${namespace}.svc.${clusterDomain}`
  const hosts = new Set([hostOf(cluster, node), own + full])
  if (!hasRole(node.pool, 'broker')) return [...hosts]
  for (const listener of listenersOf(cluster)) {
    const bootstrap = bootstrapServiceName(cluster, listener)
    const ids = serviceIdsOf(listener, node)
    const inFront = [bootstrap, ...ids.map((id) => brokerServiceName(cluster, listener, id))]
    for (const service of inFront) {
      for (const suffix of ['', `.${namespace}`, `.${namespace}.svc`, full])
        hosts.add(service + suffix)
    }
    for (const alternative of listener.bootstrap?.alternativeNames ?? []) hosts.add(alternative)
    const balancer = balancerOf(services.get(bootstrap))
    if (balancer !== null) hosts.add(balancer)
    for (const routed of [
      listener.bootstrap?.host,
      ...ids.map((id) => routeHostOf(listener, id)),
    ]) {
      if (routed !== undefined) hosts.add(routed)
    }
    for (const [id, { host }] of exposed.get(listener.name) ?? []) {
      // A bootstrap connection to the node port of one host may reach any broker.
      if (!node.brokerIds.includes(id) && listener.type !== 'nodeport') continue
      const advertised = host === hostPlaceholder ? hostAddressOf(id) : host
      if (advertised !== null) hosts.add(advertised)
    }
  }
  return [...hosts].sort()
}

// The addresses of brokers outside their pods, and the annotations that publish them. Pure.

import type { Address } from '@samsa/proto/address'
import type { Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import {
  bootstrapPortOf,
  bootstrapServiceName,
  brokerServiceName,
  type ClusterNode,
  hasBrokerServices,
  hasRole,
  type Listener,
  listenersOf,
  needsAddresses,
} from './names.ts'
import { portOffset } from './node-brokers.ts'

/**
 * Placeholder for the address of the pod's Kubernetes node. The kubelet fills it in at the start,
 * so that the address need not be known when the pod is created.
 */
export const hostPlaceholder = '$(HOST_IP)'

/** Placeholder for the node id in host names and annotations of listeners. */
const nodeIdPlaceholder = '{nodeId}'

const namesNode = (template: string) => template.includes(nodeIdPlaceholder)
const forNode = (template: string, nodeId: number) =>
  template.replaceAll(nodeIdPlaceholder, String(nodeId))

export type Annotations = Readonly<Record<string, string>>

/** Leaves out annotations with the placeholder for a node id. */
export function bootstrapAnnotations(listener: Listener | undefined): Annotations | undefined {
  const { annotations, bootstrap } = listener ?? {}
  if (annotations === undefined && bootstrap?.annotations === undefined) return undefined
  const shared = Object.entries(annotations ?? {}).filter(([, value]) => !namesNode(value))
  return { ...Object.fromEntries(shared), ...bootstrap?.annotations }
}

export function brokerAnnotations(
  { annotations }: Listener,
  nodeId: number,
): Annotations | undefined {
  if (annotations === undefined) return undefined
  const own = Object.entries(annotations)
  return Object.fromEntries(own.map(([key, value]) => [key, forNode(value, nodeId)] as const))
}

/** On Services that an Ingress or TLSRoute leads to: the type of their listener. */
export const routeAnnotation = 'samsa.io/route'

export const isRouted = ({ type }: Listener) => type === 'ingress' || type === 'tlsroute'
export const routePortOf = (listener: Listener) => Number(listener.advertisedPortTemplate ?? 443)

export function routeHostOf({ brokers, hostTemplate }: Listener, id: number): string | undefined {
  const configured = brokers?.find(({ nodeId }) => nodeId === id)?.host
  return configured ?? (hostTemplate === undefined ? undefined : forNode(hostTemplate, id))
}

/**
 * Whether each broker has a Service of its own, as it has a node port or a route. Otherwise the
 * Service of a pod has a port for each, so that more brokers need no more load balancers.
 */
export const isPerBroker = (listener: Listener) =>
  hasBrokerServices(listener) && (listener.type === 'nodeport' || isRouted(listener))

/** The ids in the names of the node's Services. */
export function serviceIdsOf(listener: Listener, node: ClusterNode): readonly number[] {
  if (!hasBrokerServices(listener) || !hasRole(node.pool, 'broker')) return []
  return isPerBroker(listener) ? node.brokerIds : [node.id]
}

/** By listener name, then by broker id. */
export type Exposed = ReadonlyMap<string, ReadonlyMap<number, Address>>

export function exposedAddresses(
  cluster: KafkaCluster,
  brokers: readonly ClusterNode[],
  services: ReadonlyMap<string, Service>,
  /** By name, for Services that are about to be created. */
  nodePorts: ReadonlyMap<string, number>,
): Exposed {
  const exposed = new Map<string, Map<number, Address>>()
  for (const listener of listenersOf(cluster)) {
    const isShared = !hasBrokerServices(listener)
    // A shared node port is open at the host of each broker, which its certificate must name.
    // RocketMQ's routes name the shared Service: clients keep a route for 30 s, also after its pod
    // has gone.
    if (!needsAddresses(listener) && listener.type !== 'nodeport') continue
    const addresses = new Map<number, Address>()
    for (const node of brokers) {
      for (const id of node.brokerIds) {
        const serviceId = isPerBroker(listener) ? id : node.id
        const name = isShared
          ? bootstrapServiceName(cluster, listener)
          : brokerServiceName(cluster, listener, serviceId)
        const first = addressOf(listener, serviceId, services.get(name), nodePorts.get(name))
        if (first === null) continue
        const offset = isShared ? 0 : portOffset({ id: serviceId }, id)
        const { advertisedHost: host = first.host, advertisedPort: port = first.port + offset } =
          listener.brokers?.find(({ nodeId }) => nodeId === id) ?? {}
        addresses.set(id, { host, port })
      }
    }
    exposed.set(listener.name, addresses)
  }
  return exposed
}

function addressOf(
  listener: Listener,
  nodeId: number,
  service: Service | undefined,
  keptPort: number | undefined,
): Address | null {
  const configured = listener.brokers?.find((broker) => broker.nodeId === nodeId)
  const { advertisedHostTemplate: template } = listener
  const templated = template === undefined ? undefined : forNode(template, nodeId)
  const host = configured?.advertisedHost ?? templated ?? locationOf(listener, nodeId, service)
  const nodePort = service?.spec?.ports?.[0]?.nodePort ?? keptPort
  const servicePort = hasBrokerServices(listener) ? listener.port : bootstrapPortOf(listener)
  const ownPort = isRouted(listener) ? routePortOf(listener) : servicePort
  const port = configured?.advertisedPort ?? (listener.type === 'nodeport' ? nodePort : ownPort)
  return host === null || port === undefined ? null : { host, port }
}

/** Address of the Service's load balancer; null if it has none yet. */
export function balancerOf(service: Service | undefined): string | null {
  const [ingress] = service?.status?.loadBalancer?.ingress ?? []
  return ingress?.hostname ?? ingress?.ip ?? null
}

function locationOf(
  listener: Listener,
  nodeId: number,
  service: Service | undefined,
): string | null {
  switch (listener.type) {
    case 'ingress':
    case 'tlsroute':
      return routeHostOf(listener, nodeId) ?? null
    case 'nodeport':
      return hostPlaceholder
    case 'loadbalancer':
      return balancerOf(service)
    default: {
      const { name, namespace } = service?.metadata ?? {}
      return name === undefined ? null : `${name}.${namespace}.svc`
    }
  }
}

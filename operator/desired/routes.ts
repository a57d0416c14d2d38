// The Ingresses and TLSRoutes of listeners: one for bootstrap and one for each broker, named as the
// Service that it leads to. A proxy passes TLS through, and chooses by the host name (SNI). Pure.

import type { KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import {
  bootstrapAnnotations,
  brokerAnnotations,
  routeHostOf,
  routePortOf,
  serviceIdsOf,
} from './addresses.ts'
import {
  bootstrapServiceName,
  brokerServiceName,
  type ClusterNode,
  type Listener,
  listenersOf,
  ownedMetadata,
} from './names.ts'

/** By the type of their listener. */
export const routeKinds = {
  ingress: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', plural: 'ingresses' },
  tlsroute: { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'TLSRoute', plural: 'tlsroutes' },
} as const

/** Ingress has no field for it. Other controllers than these read annotations of their own. */
const passthrough = {
  'ingress.kubernetes.io/ssl-passthrough': 'true',
  'nginx.ingress.kubernetes.io/ssl-passthrough': 'true',
  'nginx.ingress.kubernetes.io/backend-protocol': 'HTTPS',
}

export interface Routes {
  readonly desired: readonly KubeObject[]
  /** Why others cannot be made. */
  readonly problems: readonly string[]
}

interface Target {
  readonly service: string
  readonly host: string | undefined
  readonly annotations: Readonly<Record<string, string>> | undefined
}

export function routes(cluster: KafkaCluster, nodes: readonly ClusterNode[]): Routes {
  const desired: KubeObject[] = []
  const problems: string[] = []
  const serviceAt = new Map<string, string>()
  for (const listener of listenersOf(cluster)) {
    const { type } = listener
    if (type !== 'ingress' && type !== 'tlsroute') continue
    for (const { service, host, annotations } of targetsOf(cluster, listener, nodes)) {
      if (host === undefined) {
        problems.push(`${service} has no host: set hostTemplate of listener ${listener.name}`)
        continue
      }
      const address = `${host}:${routePortOf(listener)}`
      const other = serviceAt.get(address)
      if (other !== undefined) {
        problems.push(`${other} and ${service} both have host ${host}: give each its own`)
        continue
      }
      serviceAt.set(address, service)
      const { apiVersion, kind } = routeKinds[type]
      const all = type === 'ingress' ? { ...passthrough, ...annotations } : annotations
      const metadata = { ...ownedMetadata(cluster, service), ...(all && { annotations: all }) }
      const spec = (type === 'ingress' ? ingressSpec : tlsRouteSpec)(listener, host, service)
      const route = { apiVersion, kind, metadata, spec }
      desired.push(route)
    }
  }
  return { desired, problems }
}

function targetsOf(
  cluster: KafkaCluster,
  listener: Listener,
  nodes: readonly ClusterNode[],
): Target[] {
  const bootstrap = {
    service: bootstrapServiceName(cluster, listener),
    host: listener.bootstrap?.host,
    annotations: bootstrapAnnotations(listener),
  }
  const ids = nodes.flatMap((node) => serviceIdsOf(listener, node))
  const own = ids.map((id) => ({
    service: brokerServiceName(cluster, listener, id),
    host: routeHostOf(listener, id),
    annotations: brokerAnnotations(listener, id),
  }))
  return [bootstrap, ...own]
}

function ingressSpec(listener: Listener, host: string, name: string): object {
  const backend = { service: { name, port: { number: listener.port } } }
  return {
    ...(listener.class !== undefined && { ingressClassName: listener.class }),
    tls: [{ hosts: [host] }],
    rules: [{ host, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
  }
}

function tlsRouteSpec({ parentRefs, port }: Listener, host: string, name: string): object {
  return { parentRefs, hostnames: [host], rules: [{ backendRefs: [{ name, port }] }] }
}

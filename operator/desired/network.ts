// The Services of a cluster, its disruption budget and its service account. Pure.

import type { V1ServicePort } from '@kubernetes/client-node'
import { vipPortsBelow } from '@samsa/proto/address'
import type { Json, KubeObject, Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import {
  type Annotations,
  bootstrapAnnotations,
  brokerAnnotations,
  isPerBroker,
  isRouted,
  routeAnnotation,
  serviceIdsOf,
} from './addresses.ts'
import { consoleService } from './console.ts'
import {
  atAllBrokers,
  furtherPortName,
  isSharedPort,
  type Listening,
  listeningOf,
  type PortFacts,
  vipPortsOf,
} from './listener-ports.ts'
import {
  bootstrapPortOf,
  bootstrapServiceName,
  brokerServiceName,
  type ClusterNode,
  isRocketMq,
  type Listener,
  labelKeys,
  listenersOf,
  nodesServiceName,
  operatorServiceName,
  ownedMetadata,
  ports,
} from './names.ts'
import { brokerIndex, portOffset } from './node-brokers.ts'
import type { NodePorts } from './node-ports.ts'
import { withTemplate } from './template.ts'

type ServicePort = Json<V1ServicePort> & { readonly name: string }

const serviceTypes = {
  internal: 'ClusterIP',
  'cluster-ip': 'ClusterIP',
  ingress: 'ClusterIP',
  tlsroute: 'ClusterIP',
  nodeport: 'NodePort',
  loadbalancer: 'LoadBalancer',
} as const

/** The API server chooses node ports that neither the spec nor `nodePorts` has. */
export function services(
  facts: PortFacts,
  nodes: readonly ClusterNode[],
  nodePorts: NodePorts,
): KubeObject[] {
  const { cluster } = facts
  return [
    nodesService(facts),
    operatorService(cluster),
    ...bootstrapServices(facts, nodePorts),
    ...(cluster.spec.console === undefined ? [] : [consoleService(cluster)]),
    ...listenersOf(cluster).flatMap((listener) =>
      nodes.flatMap((node) =>
        serviceIdsOf(listener, node).map((id) =>
          brokerService(facts, listener, node, id, nodePorts),
        ),
      ),
    ),
  ]
}

/** DNS names for all nodes, also if they are not ready: to become ready, they need each other. */
function nodesService(facts: PortFacts): KubeObject {
  const { cluster } = facts
  const ofAll = (name: string, first: number) =>
    atAllBrokers(facts, first).map((port, at) =>
      servicePort(at === 0 ? name : `${name}-b${at}`, port),
    )
  return service(cluster, nodesServiceName(cluster), {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: { [labelKeys.cluster]: cluster.metadata.name },
    ports: [
      ...ofAll('grpc', ports.grpc),
      servicePort('controller', ports.controller),
      ...listenersOf(cluster).flatMap((one) =>
        isSharedPort(one) ? servicePort(one.name, one.port) : ofAll(one.name, one.port),
      ),
    ],
  })
}

function operatorService(cluster: KafkaCluster): KubeObject {
  const { name } = cluster.metadata
  return service(cluster, operatorServiceName(cluster), {
    type: 'ClusterIP',
    selector: { [labelKeys.cluster]: name, [labelKeys.isBroker]: 'true' },
    ports: [servicePort('operator', ports.operator)],
  })
}

/** One Service for all internal listeners, and one for each other listener. */
function bootstrapServices(facts: PortFacts, nodePorts: NodePorts): KubeObject[] {
  const { cluster } = facts
  const { name } = cluster.metadata
  const byService = new Map<string, Listener[]>()
  for (const listener of listenersOf(cluster)) {
    const serviceName = bootstrapServiceName(cluster, listener)
    byService.set(serviceName, [...(byService.get(serviceName) ?? []), listener])
  }
  return [...byService].map(([serviceName, listeners]) => {
    const [first] = listeners
    const type = first === undefined ? 'ClusterIP' : serviceTypes[first.type]
    return service(
      cluster,
      serviceName,
      {
        type,
        selector: { [labelKeys.cluster]: name, [labelKeys.isBroker]: 'true' },
        ports: listeners.flatMap((one) => {
          const own = listenerPorts(one, listeningOf(facts, one), {
            port: bootstrapPortOf(one),
            nodePort: one.bootstrap?.nodePort ?? nodePorts.get(serviceName),
          })
          return [...own, ...vipPorts(facts, one, own, nodePorts)]
        }),
        ...familyFields(listeners),
        ...externalFields(first),
      },
      serviceAnnotations(first, bootstrapAnnotations(first)),
    )
  })
}

function brokerService(
  facts: PortFacts,
  listener: Listener,
  node: ClusterNode,
  id: number,
  nodePorts: NodePorts,
): KubeObject {
  const { cluster } = facts
  const { name } = cluster.metadata
  const serviceName = brokerServiceName(cluster, listener, id)
  const named = listener.brokers?.find(({ nodeId }) => nodeId === id)?.nodePort
  const nodePort = named ?? nodePorts.get(serviceName)
  const listening = listeningOf(facts, listener, node.id)
  const all = (isPerBroker(listener) ? [id] : node.brokerIds).flatMap((brokerId) => {
    const index = brokerIndex(node, brokerId)
    const offset = portOffset({ id }, brokerId)
    const port = listener.port + offset
    const own = { ...listener, port, ...(offset > 0 && { name: `${listener.name}-b${index}` }) }
    const target = index === 0 ? listening.target : furtherPortName(listener.name, index)
    const former = listening.former.map((one) => one + offset)
    return listenerPorts(own, { target, former }, { port, nodePort })
  })
  const built = service(
    cluster,
    serviceName,
    {
      type: serviceTypes[listener.type],
      // A broker must be reachable by its address before it can become ready.
      publishNotReadyAddresses: true,
      selector: { [labelKeys.cluster]: name, [labelKeys.nodeId]: String(node.id) },
      // A broker's former port may be another's new one.
      ports: all.filter((one) => all.find(({ port }) => port === one.port) === one),
      ...familyFields([listener]),
      ...externalFields(listener),
    },
    serviceAnnotations(listener, brokerAnnotations(listener, id)),
  )
  return withTemplate(built, node.pool.template?.service) as KubeObject
}

/** Those of the spec go to the route, if there is one. */
function serviceAnnotations(listener: Listener | undefined, configured: Annotations | undefined) {
  return listener !== undefined && isRouted(listener)
    ? { [routeAnnotation]: listener.type }
    : configured
}

/** Left to Kubernetes if no listener sets them. */
function familyFields(listeners: readonly Listener[]): Record<string, unknown> {
  const named = listeners.find(({ ipFamilyPolicy, ipFamilies }) => ipFamilyPolicy ?? ipFamilies)
  const { ipFamilyPolicy, ipFamilies } = named ?? {}
  return {
    ...(ipFamilyPolicy !== undefined && { ipFamilyPolicy }),
    ...(ipFamilies !== undefined && { ipFamilies }),
  }
}

function externalFields(listener: Listener | undefined): Record<string, unknown> {
  if (listener === undefined || serviceTypes[listener.type] === 'ClusterIP') return {}
  const { externalTrafficPolicy, sourceRanges, type } = listener
  return {
    ...(externalTrafficPolicy !== undefined && { externalTrafficPolicy }),
    ...(type === 'loadbalancer' &&
      sourceRanges !== undefined && { loadBalancerSourceRanges: sourceRanges }),
    ...(listener.class !== undefined && { loadBalancerClass: listener.class }),
  }
}

function servicePort(name: string, port: number): ServicePort {
  return { name, port, targetPort: port, protocol: 'TCP' }
}

/** A former port stays open while pods have it: clients know it, and those pods advertise it. */
function listenerPorts(
  { name, type, port: own }: Listener,
  { target: targetPort, former }: Listening,
  { port, nodePort }: { readonly port: number; readonly nodePort: number | undefined },
): ServicePort[] {
  const kept = type === 'nodeport' || port !== own ? [] : former
  return [
    { ...servicePort(name, port), targetPort, ...(nodePort !== undefined && { nodePort }) },
    ...kept.map((one) => ({ ...servicePort(`${name}-${one}`, one), targetPort })),
  ]
}

const vipSuffix = '-vip'

/** Clients count from the port that they connect to, which can be a node port. */
function vipPorts(
  facts: PortFacts,
  listener: Listener,
  own: readonly ServicePort[],
  nodePorts: NodePorts,
): ServicePort[] {
  const { target: targetPort, ports: ofPods } = vipPortsOf(facts, listener)
  return own.flatMap(({ name, port, nodePort }, index) => {
    const inPod = index === 0 ? listener.port : port
    if (!ofPods.includes(inPod - vipPortsBelow) || port <= vipPortsBelow) return []
    const vip = { ...servicePort(name + vipSuffix, port - vipPortsBelow), targetPort }
    if (listener.type !== 'nodeport') return vip
    // It follows in the pass after the API server has chosen the listener's own.
    if (nodePort === undefined) return []
    const below = nodePort - vipPortsBelow
    return [...nodePorts.values()].includes(below) ? [] : { ...vip, nodePort: below }
  })
}

/** For when the API server refuses the node port of a VIP channel. Null if there is none. */
export function withoutVipNodePort(built: KubeObject): KubeObject | null {
  const { spec } = built as KubeObject & { spec: { ports: readonly ServicePort[] } }
  const ports = spec.ports.filter(({ name, nodePort }) => !(nodePort && name.endsWith(vipSuffix)))
  const without = { ...built, spec: { ...spec, ports } }
  return ports.length < spec.ports.length ? without : null
}

/** A listener works without its VIP port, so the lack of one is only noted. */
export function vipNotes(cluster: KafkaCluster, applied: readonly Service[]): string[] {
  const names = applied.flatMap(({ spec }) => spec?.ports ?? []).map(({ name }) => name)
  return listenersOf(cluster)
    .filter((one) => isRocketMq(one) && !names.includes(one.name + vipSuffix))
    .map(({ name, type }) => {
      const field = type === 'nodeport' ? 'port and bootstrap.nodePort' : 'port'
      return `the listener ${name} has no VIP port: choose its ${field} 2 above a free one`
    })
}

function service(
  cluster: KafkaCluster,
  name: string,
  spec: Record<string, unknown>,
  annotations?: Annotations,
): KubeObject {
  const metadata = ownedMetadata(cluster, name)
  const built = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: annotations === undefined ? metadata : { ...metadata, annotations },
    spec,
  }
  return built
}

/** `minAvailable` is decided by rollout/disruption.ts. */
export function disruptionBudget(
  cluster: KafkaCluster,
  name: string,
  minAvailable: number,
): KubeObject {
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(cluster, name),
    // maxUnavailable needs pods with an owner that has a scale subresource.
    spec: {
      minAvailable,
      selector: { matchLabels: { [labelKeys.cluster]: cluster.metadata.name } },
    },
  }
  return budget
}

export function serviceAccount(cluster: KafkaCluster, name: string): KubeObject {
  const account = {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: ownedMetadata(cluster, name),
    automountServiceAccountToken: false,
  }
  return account
}

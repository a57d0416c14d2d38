// The NetworkPolicies of a cluster's nodes and console. Pure. Policies add up, so a port that these
// open cannot be closed by another. Outgoing connections, as to a bucket, are free.

import type { KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { consoleLabels, consoleListener, consoleName, hasLogIn } from './console.ts'
import {
  atAllBrokers,
  isSharedPort,
  listeningOf,
  type PortFacts,
  vipPortsOf,
} from './listener-ports.ts'
import {
  consolePort,
  type Listener,
  labelKeys,
  listenersOf,
  ownedMetadata,
  ports,
} from './names.ts'

type Peers = readonly object[]

interface OpenPort {
  readonly port: number
  /** The pods of Samsa that need it. */
  readonly own: Peers
  /** Those that the spec names. */
  readonly configured: Peers | undefined
}

const tcp = (port: number) => ({ port, protocol: 'TCP' })

const operator = {
  namespaceSelector: {},
  podSelector: { matchLabels: { 'app.kubernetes.io/name': 'samsa-operator' } },
}

export const hasPolicies = ({ spec }: KafkaCluster) => spec.networkPolicy?.enabled !== false

/** `isBare` leaves out the spec's peers, for when Kubernetes refuses them. */
export function nodesPolicy(facts: PortFacts, name: string, isBare = false): KubeObject {
  const { cluster } = facts
  // Not by the other labels, which a pod's template may change.
  const podSelector = { matchLabels: { [labelKeys.cluster]: cluster.metadata.name } }
  const nodes = { podSelector }
  const browsing = { podSelector: { matchLabels: consoleLabels(cluster) } }
  const ofConsole = cluster.spec.console && consoleListener(cluster)?.name
  const openPorts: OpenPort[] = [
    // The nodes are clients, too, for commands that run by `kubectl exec`.
    ...listenersOf(cluster).flatMap((listener) =>
      [listener.port, ...listeningOf(facts, listener).former, ...vipPortsOf(facts, listener).ports]
        .flatMap((port) => (isSharedPort(listener) ? port : atAllBrokers(facts, port)))
        .map((port) => ({
          port,
          own: listener.name === ofConsole ? [nodes, browsing] : [nodes],
          configured: listener.networkPolicyPeers,
        })),
    ),
    { port: ports.http, own: [operator], configured: cluster.spec.metrics?.networkPolicyPeers },
  ]
  const bare = openPorts.map((openPort) => ({ ...openPort, configured: openPort.configured && [] }))
  return policy(cluster, name, podSelector, [
    { from: [nodes], ports: [...atAllBrokers(facts, ports.grpc), ports.controller].map(tcp) },
    { from: [operator], ports: atAllBrokers(facts, ports.operator).map(tcp) },
    ...rulesOf(cluster, isBare ? bare : openPorts),
  ])
}

/** It does not affect `kubectl port-forward`. */
export function consolePolicy(cluster: KafkaCluster, listener: Listener): KubeObject {
  const openPort = {
    port: consolePort,
    own: [],
    configured: cluster.spec.console?.networkPolicyPeers,
  }
  const rules = hasLogIn(listener) ? rulesOf(cluster, [openPort]) : []
  return policy(cluster, consoleName(cluster), { matchLabels: consoleLabels(cluster) }, rules)
}

function rulesOf({ spec }: KafkaCluster, openPorts: readonly OpenPort[]): object[] {
  const isOpen = ({ configured }: OpenPort) =>
    configured === undefined && spec.networkPolicy?.defaultDeny !== true
  const open = openPorts.filter(isOpen).map(({ port }) => tcp(port))
  const guarded = openPorts
    .filter((openPort) => !isOpen(openPort))
    .map(({ port, own, configured = [] }) => ({
      from: [...own, ...configured],
      ports: [tcp(port)],
    }))
  // An empty list of peers or of ports would stand for all.
  return [
    ...guarded.filter(({ from }) => from.length > 0),
    ...(open.length > 0 ? [{ ports: open }] : []),
  ]
}

function policy(cluster: KafkaCluster, name: string, podSelector: object, ingress: object[]) {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: ownedMetadata(cluster, name),
    spec: { podSelector, policyTypes: ['Ingress'], ingress },
  }
}

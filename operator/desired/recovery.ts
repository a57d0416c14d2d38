// The pod of the controller that founds a recovered quorum: `samsa quorum recover` runs before its
// node starts, with the same volumes and keys. Pure.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { annotationKeys, type ClusterNode, hasRole, hostOf, ports } from './names.ts'
import { furtherPorts } from './node-brokers.ts'

export const recoveryContainerName = 'recover'

export interface Recovery {
  /** `force` goes on without the nodes that do not answer; `ignore-bucket` without that, too. */
  readonly request: 'true' | 'force' | 'ignore-bucket'
  /** The gRPC addresses of the other brokers. */
  readonly brokers: readonly string[]
  /** The ids of all nodes and brokers that the cluster still has. */
  readonly members: readonly number[]
}

export function requestedRecovery({ metadata }: KafkaCluster): Recovery['request'] | null {
  const value = metadata.annotations?.[annotationKeys.recover]
  return value === 'true' || value === 'force' || value === 'ignore-bucket' ? value : null
}

export function founderId(nodes: readonly ClusterNode[]): number {
  return Math.min(...nodes.filter(({ pool }) => hasRole(pool, 'controller')).map(({ id }) => id))
}

/** Null unless a recovery is requested, and this node is to found the quorum. */
export function recoveryBy(
  nodeId: number,
  cluster: KafkaCluster,
  nodes: readonly ClusterNode[],
): Recovery | null {
  const request = requestedRecovery(cluster)
  if (request === null || nodeId !== founderId(nodes)) return null
  const others = nodes.filter(({ id, pool }) => id !== nodeId && hasRole(pool, 'broker'))
  const brokers = others.flatMap((node) =>
    [ports.grpc, ...furtherPorts(ports.grpc, node.brokerCount)].map(
      (port) => `${hostOf(cluster, node)}:${port}`,
    ),
  )
  // The founder's further brokers need not answer: their copies are read from its volumes.
  const members = nodes.flatMap(({ id, brokerIds, brokerCount }) =>
    id === nodeId ? id : brokerIds.slice(0, brokerCount),
  )
  return { request, brokers, members }
}

/** Fields that an init container must not have. */
const ofServers = ['ports', 'livenessProbe', 'readinessProbe', 'startupProbe', 'lifecycle']

/** What to merge into the pod whose node runs in `container`. */
export function recoveryParts(
  { request, brokers, members }: Recovery,
  container: { readonly args?: readonly string[] },
): unknown {
  const [, ...configuration] = container.args ?? []
  const args = [
    'quorum',
    'recover',
    ...configuration,
    '--members',
    members.join(),
    '--execute',
    '--report',
    '/dev/termination-log',
    ...brokers.flatMap((address) => ['--from', address]),
    ...(request === 'true' ? [] : ['--force']),
    ...(request === 'ignore-bucket' ? ['--ignore-bucket'] : []),
  ]
  const shared = Object.entries(container).filter(([field]) => !ofServers.includes(field))
  const first = { ...Object.fromEntries(shared), name: recoveryContainerName, args }
  const annotations = { [annotationKeys.recover]: request }
  return { metadata: { annotations }, spec: { initContainers: [first] } }
}

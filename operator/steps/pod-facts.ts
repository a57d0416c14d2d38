// Facts for creating pods: their nodes, nodes being removed that are still needed, and the
// addresses that they advertise.

import {
  annotationKeys,
  type ClusterNode,
  hasRole,
  type Listener,
  listenersOf,
  needsAddresses,
} from '../desired/names.ts'
import type { Account, PodFacts } from '../desired/pods.ts'
import { recoveryBy } from '../desired/recovery.ts'
import { nodeProperties } from './node-config.ts'
import { hasLeader } from './recovery.ts'
import type { Pass } from './step.ts'

export function podFacts(pass: Pass, node: ClusterNode, account: Account): PodFacts {
  const { cluster, image, clusterId } = pass
  const properties = nodeProperties(pass, node)
  const restartAt = cluster.metadata.annotations?.[annotationKeys.restartAt]
  const recovery = hasLeader(pass) ? null : recoveryBy(node.id, cluster, pass.reached)
  return { cluster, node, image, account, properties, clusterId, restartAt, recovery }
}

/** External addresses that are not known yet. */
export function unknownAddresses(pass: Pass): string[] {
  return listenersOf(pass.cluster).flatMap((listener) => {
    const without = withoutAddress(pass, listener)
    if (without.length === 0) return []
    return [`listener ${listener.name} has no address yet for brokers ${without.join(', ')}`]
  })
}

/**
 * New nodes without known addresses: their pods would have to be replaced as soon as these are
 * known. Registered ones are not delayed, nor any while the cluster does not answer.
 */
export function unaddressedNodes(pass: Pass): ReadonlySet<number> {
  const { cluster, live } = pass
  if (live === null) return new Set()
  const known = new Set(live.brokers.map(({ id }) => id))
  const without = listenersOf(cluster).flatMap((one) => withoutAddress(pass, one))
  const waiting = pass.nodes.filter(({ brokerIds }) => brokerIds.some((id) => without.includes(id)))
  return new Set(waiting.map(({ id }) => id).filter((id) => !known.has(id)))
}

function withoutAddress({ nodes, exposed }: Pass, listener: Listener): number[] {
  if (!needsAddresses(listener)) return []
  const known = exposed.get(listener.name)
  const brokers = nodes.filter(({ pool }) => hasRole(pool, 'broker'))
  const ids = brokers.flatMap(({ brokerIds, brokerCount }) => brokerIds.slice(0, brokerCount))
  return ids.filter((id) => known?.has(id) !== true)
}

/**
 * Nodes being removed that still have replicas or a vote. While the cluster does not answer, these
 * are the voters last known, or else all controllers: it may have no majority without them.
 */
export function leavingNodes({ cluster, surplus, reached, live }: Pass): ClusterNode[] {
  const voters = live?.quorum.voters ?? cluster.status?.voters
  return surplus.flatMap(({ id, brokerIds, isController = false }) => {
    const isNeeded =
      (voters?.includes(id) ?? isController) ||
      live?.partitions.some(({ replicas }) => replicas.some((one) => brokerIds.includes(one))) ===
        true
    return isNeeded ? reached.filter((node) => node.id === id) : []
  })
}

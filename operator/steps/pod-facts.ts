// Facts for creating pods: their nodes, nodes being removed that are still needed, and the
// addresses that they advertise.

import { addressesOf } from '../desired/addresses.ts'
import { annotationKeys, type ClusterNode, hasRole, type Listener } from '../desired/names.ts'
import type { Account, PodFacts } from '../desired/pods.ts'
import { serverProperties } from '../desired/server-properties.ts'
import { isDynamicConfig } from './dynamic-config.ts'
import type { Pass } from './step.ts'

export function podFacts(pass: Pass, node: ClusterNode, account: Account): PodFacts {
  const { cluster, nodes, surplus, image, clusterId } = pass
  const former = surplus.filter(({ isController }) => isController)
  const properties = serverProperties({
    cluster,
    node,
    controllers: [
      ...nodes.filter(({ pool }) => hasRole(pool, 'controller')),
      ...former.map(({ id, pool: name }) => ({ id, pool: { name } })),
    ],
    clusterId,
    addresses: addressesOf(pass.exposed, node.id),
    isDynamic: isDynamicConfig,
  })
  const restartAt = cluster.metadata.annotations?.[annotationKeys.restartAt]
  return { cluster, node, image, account, properties, clusterId, restartAt }
}

/** External addresses that are not known yet. */
export function unknownAddresses(pass: Pass): string[] {
  return pass.cluster.spec.listeners.flatMap((listener) => {
    const without = withoutAddress(pass, listener)
    if (without.length === 0) return []
    return [`listener ${listener.name} has no address yet for brokers ${without.join(', ')}`]
  })
}

/**
 * New brokers without known addresses: their pods would have to be replaced as soon as these are
 * known. Registered brokers are not delayed, nor any while the cluster does not answer.
 */
export function unaddressedBrokers(pass: Pass): ReadonlySet<number> {
  const { cluster, live } = pass
  if (live === null) return new Set()
  const known = new Set(live.brokers.map(({ id }) => id))
  const without = cluster.spec.listeners.flatMap((one) => withoutAddress(pass, one))
  return new Set(without.filter((id) => !known.has(id)))
}

function withoutAddress({ nodes, exposed }: Pass, { name, type }: Listener): number[] {
  if (type === 'internal') return []
  const known = exposed.get(name)
  const brokers = nodes.filter(({ pool }) => hasRole(pool, 'broker'))
  return brokers.flatMap(({ id }) => (known?.has(id) === true ? [] : [id]))
}

/**
 * Nodes being removed that still have replicas or a vote. While the cluster does not answer, these
 * are the voters last known, or else all controllers: it may have no majority without them.
 */
export function leavingNodes({ cluster, surplus, reached, live }: Pass): ClusterNode[] {
  const voters = live?.quorum.voters ?? cluster.status?.voters
  return surplus.flatMap(({ id, isController = false }) => {
    const isNeeded =
      (voters?.includes(id) ?? isController) ||
      live?.partitions.some(({ replicas }) => replicas.includes(id)) === true
    return isNeeded ? reached.filter((node) => node.id === id) : []
  })
}

// Assigns node ids and zones to the pools of a cluster. Pure. A growing pool gets the lowest free
// ids, a shrinking one loses its highest. Ids stay with their pool and zone, because volumes and
// registrations depend on them. Ids of retained volumes are reused only in the same pool and zone.

import { brokerIdsOf } from '@samsa/proto/node-brokers'
import type { ClusterNode, NodePool } from './names.ts'
import { brokersPerPod } from './node-brokers.ts'

/** A node found by its pod, volumes or the status. */
export interface KnownNode {
  readonly id: number
  readonly pool: string
  readonly zone?: string
  /** Whether it was created with the controller role. */
  readonly isController?: boolean
}

export interface NodePlan {
  /** The nodes of the spec. */
  readonly desired: readonly ClusterNode[]
  /** Existing nodes to remove. */
  readonly surplus: readonly KnownNode[]
}

export function planNodes(
  pools: readonly NodePool[],
  known: readonly KnownNode[],
  released: readonly KnownNode[],
): NodePlan {
  const taken = new Set(known.map(({ id }) => id))
  const desired: ClusterNode[] = []
  const surplus = known.filter(({ pool }) => !pools.some(({ name }) => name === pool))
  for (const pool of pools) {
    const own = known.filter((node) => node.pool === pool.name).sort((a, b) => a.id - b.id)
    const zones = new Zones(pool.zones ?? [])
    for (const { zone } of own.slice(0, pool.replicas)) zones.take(zone)
    for (const [position, node] of own.entries()) {
      if (position >= pool.replicas) surplus.push(node)
      else desired.push(nodeOf(node.id, pool, node.zone ?? zones.next()))
    }
    for (let count = own.length; count < pool.replicas; count++) {
      const zone = zones.next()
      const isOther = (one: KnownNode) => one.pool !== pool.name || (one.zone ?? null) !== zone
      const kept = released.filter(isOther).map(({ id }) => id)
      const id = lowestFree(new Set([...taken, ...kept]))
      taken.add(id)
      desired.push(nodeOf(id, pool, zone))
    }
  }
  return { desired: desired.sort((a, b) => a.id - b.id), surplus }
}

function nodeOf(id: number, pool: NodePool, zone: string | null): ClusterNode {
  const brokerCount = brokersPerPod(pool)
  return { id, pool, zone, brokerCount, brokerIds: brokerIdsOf(id, brokerCount) }
}

function lowestFree(taken: ReadonlySet<number>): number {
  let id = 0
  while (taken.has(id)) id++
  return id
}

/** Chooses the zone with the fewest nodes of a pool, the first of the spec if there are several. */
class Zones {
  readonly #counts: Map<string, number>

  constructor(names: readonly string[]) {
    this.#counts = new Map(names.map((name) => [name, 0]))
  }

  take(zone: string | undefined): void {
    const count = zone === undefined ? undefined : this.#counts.get(zone)
    if (zone !== undefined && count !== undefined) this.#counts.set(zone, count + 1)
  }

  next(): string | null {
    const [least] = [...this.#counts].sort(([, a], [, b]) => a - b)
    if (least === undefined) return null
    this.take(least[0])
    return least[0]
  }
}

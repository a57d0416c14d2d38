// Plans replica moves when brokers are removed or added, and when a topic's replication factor
// changes. Pure. Uses the planner of `samsa partition`, with only the necessary moves, except in
// planBalance.

import { catalog } from '@samsa/broker/features/table'
import { type PlanBroker, PlanError } from '@samsa/kafka-client/plan/model'
import { makePlan } from '@samsa/kafka-client/plan/plan'
import { nodeCount } from '@samsa/proto/node-brokers'
import type { BrokerFacts, Reassignment } from '../cluster/admin.ts'
import type { PartitionFacts } from './facts.ts'

export interface PartitionWithLeader extends PartitionFacts {
  readonly leader: number
  readonly traffic?: number | undefined
}

export interface ReplicaMoves {
  readonly moves: readonly Reassignment[]
  /** Why there is no plan; null if there is one. */
  readonly problem: string | null
}

interface Movable {
  readonly topic: string
  readonly replicas: readonly number[]
}

interface ClusterState {
  readonly brokers: readonly (BrokerFacts & PlanBroker)[]
  readonly partitions: readonly PartitionWithLeader[]
  readonly pinned?: ReadonlySet<string>
}

/**
 * Moves all replicas off the brokers being removed. Internal topics may lose replicas if too few
 * brokers remain, and get them back when brokers are added; other topics keep their replication
 * factor. `coming` are nodes that have not registered yet: they count as remaining.
 */
export function planDrain(
  cluster: ClusterState,
  leaving: readonly number[],
  coming: readonly number[] = [],
): ReplicaMoves {
  const staying = nodeCount([
    ...cluster.brokers.filter(({ id }) => !leaving.includes(id)),
    ...coming.map((id) => ({ id })),
  ])
  return plan(cluster, {
    leaving,
    isMovable: ({ replicas }) => replicas.some((id) => leaving.includes(id)),
    replicationFactor: ({ topic, replicas }) =>
      catalog.internalTopics.has(topic) ? Math.min(staying, replicas.length) : replicas.length,
  })
}

/** Changes the replication factor of a topic. */
export function planReplicas(cluster: ClusterState, topic: string, desired: number): ReplicaMoves {
  const isMovable = (partition: { topic: string }) => partition.topic === topic
  return plan(cluster, { leaving: [], isMovable, replicationFactor: desired })
}

/**
 * Spreads replicas and leaders evenly over `brokers`, and moves them off those being removed.
 * `internalReplicationFactors` has that of each internal topic, if there are enough nodes.
 * The plan must include it: the controller adds these replicas as well, and would take a smaller
 * number in the plan as a wish to reduce it.
 */
export function planBalance(
  cluster: ClusterState,
  brokers: readonly number[],
  leaving: readonly number[],
  internalReplicationFactors: ReadonlyMap<string, number>,
): ReplicaMoves {
  const nodes = nodeCount(
    brokers.map((id) => cluster.brokers.find((one) => one.id === id) ?? { id }),
  )
  return plan(cluster, {
    leaving,
    isMovable: () => true,
    among: brokers,
    isEven: true,
    replicationFactor: ({ topic, replicas }) =>
      Math.max(replicas.length, Math.min(internalReplicationFactors.get(topic) ?? 0, nodes)),
  })
}

function plan(
  { brokers, partitions, pinned = new Set() }: ClusterState,
  options: {
    readonly leaving: readonly number[]
    readonly isMovable: (partition: Movable) => boolean
    readonly replicationFactor?: number | ((partition: Movable) => number)
    readonly among?: readonly number[]
    readonly isEven?: boolean
  },
): ReplicaMoves {
  const { leaving, among, isEven = false, ...rest } = options
  const staying = brokers.filter(
    ({ id }) => !leaving.includes(id) && (among === undefined || among.includes(id)),
  )
  try {
    const { moves } = makePlan({
      ...rest,
      pinned,
      brokers,
      targets: staying.filter(({ isFenced }) => !isFenced).map(({ id }) => id),
      // Brokers that are down keep their replicas: they may be back before a copy is complete.
      keepers: staying.map(({ id }) => id),
      partitions: partitions.map(({ isr, ...partition }) => ({
        ...partition,
        inSync: isr,
        sizeBytes: 0,
      })),
      onlyNeeded: !isEven,
    })
    const reassignments = moves.map(({ partition: { topic, index }, to }) => ({
      topic,
      partition: index,
      replicas: to,
    }))
    return { moves: reassignments, problem: null }
  } catch (error) {
    if (error instanceof PlanError) return { moves: [], problem: error.message }
    throw error
  }
}

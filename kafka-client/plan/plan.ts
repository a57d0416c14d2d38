// Plans the placement of replicas and leaders. Pure and deterministic; planning again after a plan
// was carried out gives an empty plan. No plan puts two replicas of a partition on one node.

import { sharedNode } from '@samsa/proto/node-brokers'
import { Layout } from './layout.ts'
import { evenLeaderLoad, evenLeaders } from './leaders.ts'
import { type Move, type Plan, type PlanBroker, PlanError, type PlanPartition } from './model.ts'
import {
  evenAmounts,
  evenCounts,
  keepOnePerNode,
  resize,
  spreadMachines,
  spreadRacks,
  vacateOtherBrokers,
} from './replicas.ts'

export interface PlanRequest {
  /** All brokers of the cluster. */
  readonly brokers: readonly PlanBroker[]
  /** Brokers that may receive replicas. */
  readonly targets: readonly number[]
  /**
   * Brokers that may keep their replicas; by default the targets. Replicas on other brokers are
   * moved away. A keeper that is not a target gets no new ones.
   */
  readonly keepers?: readonly number[]
  /** All partitions that count towards the brokers' loads. */
  readonly partitions: readonly PlanPartition[]
  /** Selects the partitions that may be moved; all by default. */
  readonly isMovable?: (partition: PlanPartition) => boolean
  /**
   * The wanted replication factor, for all movable partitions or for each; unchanged by default.
   */
  readonly replicationFactor?: number | ((partition: PlanPartition) => number)
  /** Change only leaders; move no replicas. */
  readonly leadersOnly?: boolean
  /** Make only the necessary moves, without balancing. */
  readonly onlyNeeded?: boolean
  /** Topics that get only the necessary moves. */
  readonly pinned?: ReadonlySet<string>
}

export function makePlan(request: PlanRequest): Plan {
  const { replicationFactor, leadersOnly = false, onlyNeeded = false } = request
  if (request.targets.length === 0) throw new PlanError('there is no broker to plan for')
  const layout = new Layout(request.partitions, request)
  const before = layout.loads(request.brokers.map(({ id }) => id))
  keepOnePerNode(layout)
  if (!leadersOnly) {
    const desired =
      typeof replicationFactor === 'number' ? () => replicationFactor : replicationFactor
    vacateOtherBrokers(layout, request.keepers ?? layout.targets, desired)
    if (desired !== undefined) resize(layout, desired)
  }
  if (onlyNeeded) return planOf(layout, request, before)
  if (request.pinned !== undefined) layout.pin(request.pinned)
  if (!leadersOnly) {
    spreadRacks(layout)
    spreadMachines(layout)
    evenCounts(layout)
    evenTrafficAndBytes(layout)
  }
  evenLeaders(layout)
  evenLeaderLoad(layout)
  return planOf(layout, request, before)
}

/** A swap for bytes can allow another one for traffic; a few rounds find them all. */
const roundsMax = 10

function evenTrafficAndBytes(layout: Layout): void {
  for (let round = 0; round < roundsMax; round++) {
    if (layout.hasTraffic) evenAmounts(layout, 'traffic')
    if (!evenAmounts(layout, 'sizeBytes') || !layout.hasTraffic) return
  }
}

/** A plan written by the user: checks it and computes its effects. */
export function providedPlan(
  request: Pick<PlanRequest, 'brokers' | 'partitions'>,
  desired: readonly { topic: string; index: number; replicas: readonly number[] }[],
): Plan {
  const targets = request.brokers.map(({ id }) => id)
  const layout = new Layout(request.partitions, { brokers: request.brokers, targets })
  const before = layout.loads()
  const items = new Map(layout.items.map((item) => [keyOf(item.partition), item]))
  for (const one of desired) {
    const item = items.get(keyOf(one))
    if (item === undefined) throw new PlanError(`there is no partition ${one.topic}-${one.index}`)
    const unknown = one.replicas.find((id) => !targets.includes(id))
    if (unknown !== undefined) {
      throw new PlanError(`${one.topic}-${one.index}: there is no broker ${unknown}`)
    }
    if (one.replicas.length === 0 || new Set(one.replicas).size < one.replicas.length) {
      throw new PlanError(`${one.topic}-${one.index}: its replicas must be different brokers`)
    }
    const shared = sharedNode(one.replicas, (id) => layout.nodeOf(id))
    if (shared !== null) {
      throw new PlanError(`${one.topic}-${one.index}: its replicas cannot be on ${shared}`)
    }
    layout.setReplicas(item, one.replicas)
  }
  return planOf(layout, request, before)
}

function planOf(
  layout: Layout,
  { brokers }: Pick<PlanRequest, 'brokers'>,
  before: Plan['before'],
): Plan {
  const moves: Move[] = []
  let copiedBytes = 0
  for (const { partition, replicas } of layout.items) {
    if (isSame(partition.replicas, replicas)) continue
    moves.push({ partition, to: replicas })
    const added = replicas.filter((id) => !partition.replicas.includes(id))
    copiedBytes += added.length * partition.sizeBytes
  }
  return { moves, before, after: layout.loads(brokers.map(({ id }) => id)), copiedBytes }
}

function isSame(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((id, index) => id === other[index])
}

function keyOf({ topic, index }: { topic: string; index: number }): string {
  return `${topic}-${index}`
}

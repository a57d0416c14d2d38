// The brokers that a node has, and how many its next pod runs (`brokersPerPod`). Pure. A pod gets
// the number as an argument, not in its file: a container that restarts must keep its brokers.

import {
  brokerIdStep,
  brokerIdsOf,
  brokerPortStep,
  brokersPerNodeMax,
} from '@samsa/proto/node-brokers'
import type { Pod } from '../kube/objects.ts'
import { type ClusterNode, hasRole, type NodeBrokers, type NodePool } from './names.ts'

export const brokerCountKey = 'samsa.brokers'
export const furtherAdvertisedKey = 'samsa.brokers.advertised.listeners'

export const brokersPerPod = (pool: NodePool) => pool.brokersPerPod ?? 1

/** The brokers that the spec wants on these nodes. */
export function desiredBrokers(nodes: readonly ClusterNode[]): number[] {
  return nodes.flatMap(({ id, pool }) =>
    hasRole(pool, 'broker') ? brokerIdsOf(id, brokersPerPod(pool)) : [],
  )
}

/** 0 for the first broker of the node. */
export const brokerIndex = (node: { readonly id: number }, brokerId: number) =>
  (brokerId - node.id) / brokerIdStep

/** What a broker adds to the ports that it cannot share with the others of its node. */
export const portOffset = (node: { readonly id: number }, brokerId: number) =>
  brokerIndex(node, brokerId) * brokerPortStep

/** The ports of the brokers after the first. */
export function furtherPorts(port: number, brokerCount: number): number[] {
  return Array.from({ length: brokerCount - 1 }, (_, at) => port + (at + 1) * brokerPortStep)
}

/** The value of a config in the pod's arguments. */
export function overrideIn(pod: Pod | undefined, key: string): string | undefined {
  const args = pod?.spec?.containers?.flatMap((container) => container.args ?? [])
  return args?.find((arg) => arg.startsWith(`${key}=`))?.slice(key.length + 1)
}

export const brokerCountIn = (pod: Pod | undefined) => Number(overrideIn(pod, brokerCountKey)) || 1

export interface BrokersContext {
  /** By the spec. Null for a node that is being removed, which keeps all its brokers. */
  readonly desiredCount: number | null
  /** The `brokerCount` of the previous pass. */
  readonly formerCount: number | undefined
  readonly pod: Pod | undefined
  /** 'failing': the pod is stuck, or has not been ready for a long time. */
  readonly health: 'ready' | 'failing' | 'unknown'
  /** What the node has asked for when it found partitions of a broker that the pod leaves out. */
  readonly neededCount: number | null
  /** Null if the cluster cannot be asked. */
  readonly live: {
    readonly withReplicas: ReadonlySet<number>
    readonly registered: ReadonlySet<number>
    readonly unfenced: ReadonlySet<number>
  } | null
  /** These are no further brokers, whatever their numbers. */
  readonly nodeIds: ReadonlySet<number>
}

export function nodeBrokers(nodeId: number, context: BrokersContext): NodeBrokers {
  const { desiredCount, pod, health, neededCount, live, nodeIds } = context
  const possible = brokerIdsOf(nodeId, brokersPerNodeMax)
  const countWith = (ids: ReadonlySet<number> | undefined) =>
    1 + possible.findLastIndex((id) => id === nodeId || (ids?.has(id) && !nodeIds.has(id)))
  const running = brokerCountIn(pod)
  const former = context.formerCount ?? running
  const holding = countWith(live?.withReplicas)
  const present = Math.max(running, former, holding, countWith(live?.registered))
  const next = (desired: number) => {
    // No broker goes before all that leave are empty: that takes one restart, not one for each.
    if (holding > desired) return Math.max(running, former, holding)
    if (neededCount !== null) return Math.min(neededCount, brokersPerNodeMax)
    // The lower number may be the cure, and the node itself refuses it if records would be left.
    if (health === 'failing') return desired
    // A broker that is down has not deleted the partitions that were moved away from it.
    const kept = health === 'ready' ? Math.min(former, running) : former
    return possible.slice(desired, kept).every((id) => live?.unfenced.has(id)) ? desired : kept
  }
  const brokerCount = desiredCount === null ? present : Math.max(desiredCount, next(desiredCount))
  return { brokerCount, brokerIds: possible.slice(0, Math.max(brokerCount, present)) }
}

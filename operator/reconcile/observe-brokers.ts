// Gives each node of a pass its brokers: those of the spec, of its pod, and all that the cluster
// knows. Pure.

import type { ClusterFacts } from '../cluster/admin.ts'
import type { NodeBrokers } from '../desired/names.ts'
import { nodeBrokers } from '../desired/node-brokers.ts'
import type { NodePlan } from '../desired/node-ids.ts'
import type { Pod } from '../kube/objects.ts'
import { isOverdue, viewOf } from '../observe/pods.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

interface Observed {
  readonly cluster: KafkaCluster
  readonly pods: ReadonlyMap<number, Pod>
  /** Null also if another cluster answers. */
  readonly live: ClusterFacts | null
  readonly nowMs: number
}

/** The words of cli/serve/brokers/division.ts. */
const refusal = /have partitions .*: start with samsa\.brokers=(\d+)/

export function withBrokers(plan: NodePlan, { cluster, pods, live: facts, nowMs }: Observed) {
  const nodeIds = new Set([...plan.desired, ...plan.surplus].map(({ id }) => id))
  const live = facts && {
    withReplicas: new Set(facts.partitions.flatMap(({ replicas }) => replicas)),
    registered: new Set(facts.brokers.map(({ id }) => id)),
    unfenced: new Set(facts.brokers.flatMap(({ id, isFenced }) => (isFenced ? [] : id))),
  }
  const brokersOf = (id: number, desiredCount: number | null): NodeBrokers => {
    const pod = pods.get(id)
    const { state, detail } = viewOf(pod)
    const before = cluster.status?.nodes?.find((node) => node.id === id)
    const formerCount = before && (before.brokerCount ?? 1)
    const isFailing = state === 'stuck' || isOverdue(pod, nowMs)
    return nodeBrokers(id, {
      desiredCount,
      formerCount,
      pod,
      health: isFailing ? 'failing' : state === 'ready' ? state : 'unknown',
      neededCount: Number(refusal.exec(detail ?? '')?.[1]) || null,
      live,
      nodeIds,
    })
  }
  return {
    nodes: plan.desired.map((node) => ({ ...node, ...brokersOf(node.id, node.brokerCount) })),
    surplus: plan.surplus.map((node) => ({ ...node, ...brokersOf(node.id, null) })),
  }
}

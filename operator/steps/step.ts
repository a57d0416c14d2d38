// The interface of a reconciliation step: brings one aspect of a cluster closer to the spec, and
// reports its state as a condition. If a step fails, the others still run.

import type { ClusterAdmin, ClusterFacts } from '../cluster/admin.ts'
import type { Exposed } from '../desired/addresses.ts'
import type { NodeImage } from '../desired/image.ts'
import type { ClusterNode, NodeBrokers } from '../desired/names.ts'
import type { KnownNode } from '../desired/node-ids.ts'
import type { NodePorts } from '../desired/node-ports.ts'
import type { KubeClient } from '../kube/client.ts'
import type { EventRecorder } from '../kube/event-recorder.ts'
import type { Pod, Service, VolumeClaim } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { Finding } from '../status/conditions.ts'
import type { BucketFacts } from './bucket-facts.ts'

/** The state of a cluster, read once at the start of a pass (one run of all steps). */
export interface Pass {
  readonly cluster: KafkaCluster
  readonly nodes: readonly ClusterNode[]
  /** Nodes being removed. */
  readonly surplus: readonly (KnownNode & NodeBrokers)[]
  /** Nodes that clients may connect to: `nodes`, and those of `surplus` whose pool is known. */
  readonly reached: readonly ClusterNode[]
  readonly pods: ReadonlyMap<number, Pod>
  /** Why an evicted pod would not return; empty if all would. */
  readonly noReturn: readonly string[]
  readonly claims: readonly VolumeClaim[]
  /** Null until the cluster has been founded. Another cluster that answers does not change it. */
  readonly clusterId: string | null
  /** Null if the cluster cannot be reached; `adminProblem` has the reason. */
  readonly live: ClusterFacts | null
  readonly adminProblem: string | null
  readonly bucket: BucketFacts
  readonly admin: ClusterAdmin
  readonly client: KubeClient
  readonly events: EventRecorder
  /** External addresses of the brokers. */
  readonly exposed: Exposed
  /** Node ports of the Services, including deleted ones. */
  readonly nodePorts: NodePorts
  /** Existing Services by name. */
  readonly services: ReadonlyMap<string, Service>
  readonly image: NodeImage
  /** The DNS domain of Kubernetes, unless it is the usual one. */
  readonly clusterDomain?: string | undefined
  readonly nowMs: number
  readonly signal: AbortSignal
}

/** All brokers of these nodes. Whatever stops, loses or removes a node must ask for each. */
export function brokersOf({ nodes, surplus }: Pass, nodeIds: Iterable<number>): number[] {
  const all = [...nodes, ...surplus]
  return [...nodeIds].flatMap((id) => all.find((node) => node.id === id)?.brokerIds ?? id)
}

export interface StepResult {
  readonly finding: Finding
  /** When to run again; null: after a watched change, or at the periodic resync. */
  readonly requeueAfterMs: number | null
  /** The step's fields of the status. */
  readonly status?: Partial<NonNullable<KafkaCluster['status']>>
}

export interface Step {
  /** Type of its condition. */
  readonly condition: string
  run(pass: Pass): Promise<StepResult>
}

// The input and output of decide.ts: pods, controller quorum and partitions; pods to replace.

export type PodState =
  /** The pod does not exist. */
  | 'missing'
  /** Being deleted, or ended and about to be deleted. */
  | 'terminating'
  /** Cannot start: image not found, not schedulable, or a crash loop. */
  | 'stuck'
  /** No container has run yet: waits for an image, a volume or a Secret. */
  | 'pending'
  /** Running but not ready; may be recovering its logs. */
  | 'starting'
  | 'ready'

export interface RolloutNode {
  readonly id: number
  /** All brokers that stop with its pod. */
  readonly brokerIds: readonly number[]
  /** Those of several that serve. A pod is not ready while a single one of them is down. */
  readonly servingIds?: readonly number[]
  readonly pod: string
  readonly isBroker: boolean
  readonly isController: boolean
  readonly state: PodState
  /** Running, but not ready for a long time; if outdated, it is replaced before the others. */
  readonly isOverdue?: boolean
  /** Why the pod must be replaced; null if it is up to date. */
  readonly restartReason: string | null
  /** Why the pod must not be deleted, in whatever state it is. */
  readonly protectionReason?: string | null
}

export interface PartitionFacts {
  readonly topic: string
  readonly index: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly minInsyncReplicas: number
}

export interface QuorumFacts {
  readonly voters: readonly number[]
  readonly leaderId: number
  /** Voters that have caught up with the leader, including the leader. */
  readonly caughtUp: readonly number[]
}

export interface RolloutFacts {
  readonly nodes: readonly RolloutNode[]
  /** Null if the cluster cannot be reached. */
  readonly live: {
    readonly partitions: readonly PartitionFacts[]
    readonly quorum: QuorumFacts
  } | null
  /**
   * Why restarts are delayed (update policy, or a listener address that is not known yet); null if
   * they are not. Stuck and pending pods are replaced anyway.
   */
  readonly heldBack: string | null
  /** Most brokers to restart at the same time. */
  readonly parallelMax: number
}

export interface RolloutDecision {
  /** Pods to create now. */
  readonly create: readonly number[]
  /** Pods to delete now; a broker hands over its leaderships as it stops. */
  readonly restart: readonly number[]
  /** The next pod to replace, now or once nothing blocks it; null if none is left. */
  readonly next: number | null
  readonly reason: string | null
  /** Pods that still have to be replaced. */
  readonly remaining: number
  readonly blockedBy: readonly string[]
}

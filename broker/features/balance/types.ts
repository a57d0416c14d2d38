// What a decision knows of the cluster, and the moves that it makes. Types only.

import type { PlanBroker } from '@samsa/kafka-client/plan/model'
import type { PartitionTraffic } from '@samsa/proto/kafka/describe-load'

export interface BrokerFacts extends PlanBroker {
  readonly cpuFraction: number
  readonly busyFraction: number
  /** Disk space for further replicas; 0 if it may get none. */
  readonly spareBytes: number
}

export interface PartitionFacts extends PartitionTraffic {
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly leader: number
  readonly partitionEpoch: number
  readonly sizeBytes: number
  /** What may move: nothing, its leader, or its replicas as well. */
  readonly freedom: 'none' | 'leaders' | 'replicas'
}

export interface ClusterFacts {
  /** Those with replicas. An empty broker is new or about to be removed, which only a plan knows. */
  readonly brokers: readonly BrokerFacts[]
  /** Those with traffic. */
  readonly partitions: readonly PartitionFacts[]
}

export interface Move {
  readonly partition: PartitionFacts
  /** The first one is to lead. */
  readonly to: readonly number[]
}

/** One step, which relieves the broker `busyId`. */
export type Moves = { readonly busyId: number; readonly moves: readonly Move[] } & (
  | { readonly kind: 'leaders' }
  | { readonly kind: 'replicas'; readonly target: number }
)

// What the doctor knows about a cluster at one moment: the input of all checks.

import type { Acl } from '@samsa/kafka-client/access/acls'
import type { BucketStatus } from '@samsa/kafka-client/bucket/status'
import type { MirrorStatus } from '@samsa/kafka-client/mirror/status'
import type { ClusterState, SupportedFeature } from '@samsa/kafka-client/nodes/cluster-state'
import type { BrokerSizes } from '@samsa/kafka-client/nodes/log-dirs'
import type { Quorum } from '@samsa/kafka-client/nodes/quorum'
import type { TopicPartition } from '@samsa/kafka-client/records/offsets'
import type { PartitionState, Reassignment } from '@samsa/kafka-client/topics/partitions'
import { type ClusterLoad } from '@samsa/proto/kafka/describe-load'
import type { NodeDescription } from '@samsa/proto/kafka/describe-node'
import type { TableStatus } from '@samsa/proto/kafka/tables'

export interface Unknown {
  readonly kind: 'unknown'
  readonly cause: 'denied' | 'unsupported' | 'no-answer' | 'error'
  readonly reason: string
}

export type Part<T> = { readonly kind: 'known'; readonly value: T } | Unknown

export function known<T>(value: T): Part<T> {
  return { kind: 'known', value }
}

export function unknown(cause: Unknown['cause'], reason: string): Unknown {
  return { kind: 'unknown', cause, reason }
}

export function valueOr<T, F>(part: Part<T>, fallback: F): T | F {
  return part.kind === 'known' ? part.value : fallback
}

export interface BrokerSnapshot {
  readonly id: number
  /** Unknown if the broker is fenced, or does not answer. */
  readonly features: Part<readonly SupportedFeature[]>
  readonly description: Part<NodeDescription>
  readonly disks: Part<Omit<BrokerSizes, 'sizes'>>
  readonly settings: Part<{ readonly machine: string | null; readonly hasAuthorizer: boolean }>
}

export interface GroupSnapshot {
  readonly groupId: string
  readonly hasMembers: boolean
  /** Whether it was rebalancing each time that it was looked at. */
  readonly isRebalancing: boolean
  readonly lagRecords: number
  /** Records that were deleted before the group has read them. */
  readonly missedRecords: number
  /** Assigned partitions with waiting records, whose committed offsets have not moved. */
  readonly stalled: readonly (TopicPartition & { readonly lagRecords: number })[]
}

export interface GroupsSnapshot {
  readonly groups: readonly GroupSnapshot[]
  readonly observedMs: number
  readonly gaps: readonly string[]
}

/** It was open both before and after its coordinator was asked. */
export interface OpenTransactionSnapshot extends TopicPartition {
  readonly producerId: number
  readonly startOffset: number
  readonly lastTimestampMs: number
  /** Null if no coordinator lists the producer. */
  readonly owner: {
    readonly transactionalId: string
    /** Whether the coordinator has a transaction open that includes this partition. */
    readonly isOpen: boolean
    readonly startMs: number
  } | null
}

export interface TransactionsSnapshot {
  readonly open: readonly OpenTransactionSnapshot[]
  readonly gaps: readonly string[]
}

export interface RuleSnapshot {
  readonly filter: string
  readonly topic: string
  readonly topicState: 'exists' | 'missing' | 'hidden'
}

export interface Snapshot {
  readonly atMs: number
  readonly isSamsa: boolean
  readonly state: ClusterState
  /** False for brokers before Kafka 4.0, which leave fenced brokers out. */
  readonly listsFenced: boolean
  readonly brokers: readonly BrokerSnapshot[]
  readonly quorum: Part<Quorum>
  readonly partitions: Part<readonly PartitionState[]>
  /** Why `partitions` may lack topics; null if it has all. */
  readonly hiddenTopics: string | null
  /** Partitions with a leader that has not said whether it can use the log. */
  readonly unprobedCount: Part<number>
  readonly reassignments: Part<readonly Reassignment[]>
  /** Lacks the topics whose configs the user may not read. */
  readonly minInsync: Part<ReadonlyMap<string, number>>
  /** Null without a bucket. */
  readonly backup: Part<BucketStatus | null>
  /** Null if the brokers do not measure it. */
  readonly load: Part<ClusterLoad | null>
  /** Empty without an authorizer. */
  readonly acls: Part<readonly Acl[]>
  readonly groups: Part<GroupsSnapshot>
  readonly transactions: Part<TransactionsSnapshot>
  readonly rules: Part<readonly RuleSnapshot[]>
  readonly mirrors: Part<readonly MirrorStatus[]>
  readonly tables: Part<readonly TableStatus[]>
}

// The requests to the controller and their results: plain data that can cross a thread or the
// network to the active controller. The broker's handlers convert the Kafka protocol to and from
// these.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type {
  AccessControlEntry,
  BrokerId,
  ConfigOverrides,
  ConfigResource,
  DelegationToken,
  Endpoint,
  FeatureRange,
  MirrorImage,
  MirrorState,
  QuotaEntityPart,
  ScramCredential,
  TopicId,
} from './image.ts'

/** The result of one item of a request. `message` is null when the error's own text is enough. */
export interface Outcome {
  readonly error: KafkaErrorName
  readonly message: string | null
}

export interface ReplicaAssignment {
  readonly partitionIndex: number
  readonly brokerIds: readonly BrokerId[]
}

export interface ConfigEntry {
  readonly name: string
  readonly value: string | null
}

export interface NewTopic {
  readonly name: string
  /** -1: the active controller's num.partitions, or the number of `assignments`. */
  readonly numPartitions: number
  /** -1: the active controller's default.replication.factor, or that of `assignments`. */
  readonly replicationFactor: number
  /** Empty: the controller places the replicas. */
  readonly assignments: readonly ReplicaAssignment[]
  readonly configs: readonly ConfigEntry[]
}

export interface CreateTopics {
  readonly topics: readonly NewTopic[]
  readonly validateOnly: boolean
}

export interface CreateTopicResult extends Outcome {
  readonly name: string
  /** The zero UUID on an error; with `validateOnly`, an id that no topic gets. */
  readonly topicId: TopicId
  /** -1 on an error. */
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly configs: ConfigOverrides
}

/** A topic for logs that brokers have already. */
export interface AdoptTopic {
  readonly name: string
  readonly topicId: TopicId
  /** Above every epoch in those logs. */
  readonly leaderEpoch: number
  /** By partition. The first broker has the log that reaches furthest. */
  readonly replicas: readonly (readonly BrokerId[])[]
  readonly configs: readonly ConfigEntry[]
  readonly validateOnly: boolean
}

export interface AdoptTopicResult extends Outcome {
  /** With `validateOnly`, another id if the requested one is or was in use. */
  readonly topicId: TopicId
}

/** A topic by name or by id; the other one is null. */
export type TopicReference =
  | { readonly name: string; readonly topicId: null }
  | { readonly name: null; readonly topicId: TopicId }

export interface DeleteTopics {
  readonly topics: readonly TopicReference[]
}

export interface DeleteTopicResult extends Outcome {
  /** null when the topic was requested by an id that is unknown or repeated. */
  readonly name: string | null
  readonly topicId: TopicId
}

export interface CreatePartitionsTopic {
  readonly name: string
  /** The new total number of partitions. */
  readonly count: number
  /** A replica list for each new partition; null: the controller places them. */
  readonly assignments: readonly (readonly BrokerId[])[] | null
}

export interface CreatePartitions {
  readonly topics: readonly CreatePartitionsTopic[]
  readonly validateOnly: boolean
}

export interface CreatePartitionsResult extends Outcome {
  readonly name: string
}

export type ConfigOperation = 'set' | 'delete' | 'append' | 'subtract'

export interface IncrementalConfigChange {
  readonly name: string
  readonly operation: ConfigOperation
  readonly value: string | null
}

export interface IncrementalAlterConfigs {
  readonly resources: readonly (ConfigResource & {
    readonly changes: readonly IncrementalConfigChange[]
  })[]
  readonly validateOnly: boolean
}

/** Replaces all overrides of each resource. */
export interface AlterConfigs {
  readonly resources: readonly (ConfigResource & { readonly configs: readonly ConfigEntry[] })[]
  readonly validateOnly: boolean
}

export interface AlterConfigsResult extends Outcome, ConfigResource {}

export interface BrokerRegistration {
  readonly brokerId: BrokerId
  /** The cluster that the broker is configured for. */
  readonly clusterId: string
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  /** The feature levels that this broker supports. */
  readonly features: readonly FeatureRange[]
  readonly rack: string | null
  /** Only sent in a broker's session. */
  readonly machine?: string
  /** Likewise. */
  readonly logDefaults?: readonly { readonly name: string; readonly value: string }[]
  /** Likewise. */
  readonly heapBytes?: number
  /** Likewise, by a further broker of a node (samsa.brokers). */
  readonly parentNodeId?: number
  /** Likewise, by a node's first broker: how many the node runs. */
  readonly brokerCount?: number
  /** See `registeredDirectories`. */
  readonly logDirs: readonly string[]
  /** Whether the broker starts fenced, to be unfenced once it has caught up with the metadata. */
  readonly fenced: boolean
  /**
   * The broker epoch before the last clean stop; -1 after an unclean one and at the first start.
   * Its logs may then lack records that it had acknowledged.
   */
  readonly previousBrokerEpoch: number
}

export interface BrokerRegistered {
  readonly epoch: number
}

/** A block of producer ids reserved for one broker: first to first + count - 1. */
export interface ProducerIdBlock {
  readonly first: number
  readonly count: number
}

/** An ISR change requested by the partition's leader (KIP-497; broker epochs: KIP-903). */
export interface AlterPartitionItem {
  readonly topicId: TopicId
  readonly partitionIndex: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** The complete new ISR, each member with the broker epoch in which it caught up. */
  readonly newIsr: readonly { readonly brokerId: BrokerId; readonly brokerEpoch: number }[]
  /** False once a leader from an unclean election has recovered. */
  readonly recovering: boolean
  /** All of `newIsr` have every record that the leader has acknowledged, or will. */
  readonly handsOver?: boolean | undefined
}

export interface AlterPartition {
  readonly brokerId: BrokerId
  readonly brokerEpoch: number
  readonly partitions: readonly AlterPartitionItem[]
}

/** NONE: the change is committed and included in the image. */
export interface AlterPartitionResult extends Outcome {
  readonly topicId: TopicId
  readonly partitionIndex: number
}

export interface PartitionReference {
  readonly topic: string
  readonly partitionIndex: number
}

export interface ElectLeaders {
  /** `preferred`: the first replica, if it is in the ISR. `unclean`: any live replica. */
  readonly electionType: 'preferred' | 'unclean'
  /** null: all partitions. */
  readonly partitions: readonly PartitionReference[] | null
}

/** One for each requested partition; with `partitions: null`, none where no election was needed. */
export interface ElectLeadersResult extends Outcome, PartitionReference {}

export interface PartitionReassignment extends PartitionReference {
  /** The wanted replicas; null cancels the current reassignment. */
  readonly replicas: readonly BrokerId[] | null
  /** If not -1, the request is refused when the partition has changed since this epoch. */
  readonly partitionEpoch?: number | undefined
}

export interface AlterReassignments {
  readonly reassignments: readonly PartitionReassignment[]
  /** Whether the number of replicas may change (KIP-860). */
  readonly allowReplicationFactorChange: boolean
}

export interface AlterReassignmentsResult extends Outcome, PartitionReference {}

export interface UpdateFeature {
  readonly name: string
  readonly maxVersionLevel: number
  readonly upgradeType: 'upgrade' | 'safe-downgrade' | 'unsafe-downgrade'
}

export interface UpdateFeatures {
  readonly updates: readonly UpdateFeature[]
  readonly validateOnly: boolean
}

export interface UpdateFeatureResult extends Outcome {
  readonly name: string
}

/** Identified by the user and the mechanism's code in the protocol. */
export interface ScramDeletion {
  readonly name: string
  readonly mechanism: number
}

export type ScramUpsertion = ScramCredential

/** KIP-554, with derived keys in place of salted passwords. */
export interface AlterScramCredentials {
  readonly deletions: readonly ScramDeletion[]
  readonly upsertions: readonly ScramUpsertion[]
}

export interface AlterScramCredentialsResult extends Outcome {
  readonly user: string
}

/** Lifetimes already include the limits of the broker's configuration. */
export interface CreateDelegationToken {
  readonly owner: string
  readonly requester: string
  readonly renewers: readonly string[]
  readonly maxLifetimeMs: number
  readonly renewPeriodMs: number
}

export interface RenewDelegationToken {
  readonly tokenId: string
  readonly requester: string
  readonly renewPeriodMs: number
}

export interface ExpireDelegationToken {
  readonly tokenId: string
  readonly requester: string
  readonly expiryPeriodMs: number
}

/** The token's current or last state; null on an error. */
export interface DelegationTokenResult extends Outcome {
  readonly token: DelegationToken | null
}

/** An access control entry without its id. */
export type AclBinding = Omit<AccessControlEntry, 'id'>

/**
 * Null, and 1 in a number field, match everything; pattern type 2 matches every pattern that covers
 * the name.
 */
export interface AclFilter extends Omit<AclBinding, 'resourceName' | 'principal' | 'host'> {
  readonly resourceName: string | null
  readonly principal: string | null
  readonly host: string | null
}

export interface CreateAcls {
  readonly bindings: readonly AclBinding[]
}

export interface DeleteAcls {
  readonly filters: readonly AclFilter[]
}

/** The result of one filter. */
export interface DeletedAcls extends Outcome {
  readonly deleted: readonly AclBinding[]
}

/** Sets or removes one quota of an entity; `value` is ignored when removing. */
export interface ClientQuotaOp {
  readonly key: string
  readonly value: number
  readonly remove: boolean
}

export interface ClientQuotaAlteration {
  readonly entity: readonly QuotaEntityPart[]
  readonly ops: readonly ClientQuotaOp[]
}

/** KIP-546. */
export interface AlterClientQuotas {
  readonly alterations: readonly ClientQuotaAlteration[]
  readonly validateOnly: boolean
}

export interface AlterClientQuotasResult extends Outcome {
  readonly entity: readonly QuotaEntityPart[]
}

/**
 * A voter of the controller quorum: a wiped disk has a new directory id and counts as a new voter.
 */
export interface VoterReference {
  readonly nodeId: BrokerId
  readonly directoryId: string
}

export interface AddVoter extends VoterReference {
  /** Endpoints of the voter's gRPC service. */
  readonly endpoints: readonly Endpoint[]
}

/** A controller process announces its endpoints (KRaft's RegisterControllerRecord). */
export interface ControllerRegistration {
  readonly nodeId: BrokerId
  readonly directoryId: string
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  /** Not sent to other nodes: only that of the active controller counts. */
  readonly heapBytes?: number
}

export interface ControlledShutdown {
  /**
   * Partitions that the broker still leads and that have another replica on an active broker; it
   * may stop when there are none.
   */
  readonly remainingLeaders: number
}

/** A broker reports the log directories of its replicas (KIP-858). */
export interface AssignDirectories {
  readonly brokerId: BrokerId
  readonly brokerEpoch: number
  readonly assignments: readonly DirectoryAssignment[]
}

export interface DirectoryAssignment {
  readonly directoryId: string
  readonly topicId: TopicId
  readonly partitionIndex: number
}

export interface AssignDirectoriesResult extends Outcome, DirectoryAssignment {}

/** `userMarks` are added to those that the mirror has. */
export interface PutMirror
  extends Omit<MirrorImage, 'isFinished' | 'aclIds' | 'quotaKeys' | 'configKeys' | 'id'> {
  readonly validateOnly: boolean
}

export interface SetMirrorState {
  readonly mirror: string
  readonly topicIds: readonly string[]
  readonly state: MirrorState
  readonly reason: string
}

export interface EndMirror {
  readonly name: string
  /** Otherwise it stays listed, as promoted. */
  readonly deletes: boolean
}

export interface SourceTopic {
  readonly name: string
  readonly sourceTopicId: string
  /** Counts only for a new topic. */
  readonly isWhole: boolean
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly configs: readonly ConfigEntry[]
}

export interface FollowTopics {
  readonly mirror: string
  readonly topics: readonly SourceTopic[]
}

/** All that the source has. */
export interface FollowRights {
  readonly mirror: string
  readonly acls: readonly AclBinding[]
  readonly quotas: readonly {
    readonly entity: readonly QuotaEntityPart[]
    readonly values: readonly { readonly key: string; readonly value: number }[]
  }[]
  /** Added to those that the mirror has. */
  readonly userMarks: readonly string[]
}

export interface RaiseLeaderEpoch {
  readonly topicId: string
  readonly partitionIndex: number
  readonly leaderEpoch: number
  /** The latest epoch in the leader's log. */
  readonly logEpoch: number
}

// The metadata image: the state of the cluster at one offset of the metadata log. Immutable; a
// change creates a new image that shares the unchanged parts. Controllers and brokers each build
// their images by replaying the log (replay.ts); other code only reads them.

import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import type { Backup, DeletedTopic, RemoteLog } from './bucket/fields.ts'
import type { PersistentMap } from './image/persistent-map.ts'
import type { RecordOf } from './records/record.ts'
import type { Table } from './tables/fields.ts'
import { delayedTopic } from './topic-names.ts'
import type { Definition } from './topology/definitions.ts'

export type BrokerId = number
/** A topic's UUID, as Kafka prints it: 22 characters of URL-safe base64. */
export type TopicId = string

export interface Endpoint {
  readonly listener: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
}

/** The listener for gRPC, used by other nodes and by clients of the storage API. */
export const grpcListenerName = 'SAMSA_GRPC'

/** Minimum and maximum level of a feature, both included. */
export interface FeatureRange {
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
}

export interface BrokerImage {
  readonly id: BrokerId
  /**
   * New at each start of the process; distinguishes a restarted broker from its earlier process.
   */
  readonly incarnationId: string
  readonly epoch: number
  readonly endpoints: readonly Endpoint[]
  readonly features: readonly FeatureRange[]
  readonly rack: string | null
  /** Brokers with the same one fail together. Without it, a broker counts as alone on its own. */
  readonly machine?: string
  /** The node of a further broker (samsa.brokers); see `nodeOf`. */
  readonly parentNodeId?: number
  /** Retention and cleanup policy by its file, under the names of topic configs. */
  readonly logDefaults?: readonly { readonly name: string; readonly value: string }[]
  /** The limit of its heap: see room.ts. */
  readonly heapBytes?: number
  /**
   * Ids of the online log directories, as 22 characters of base64. One placeholder entry stands for
   * all offline ones: see `registeredDirectories`.
   */
  readonly logDirs: readonly string[]
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/** A member of the controller quorum, as it last registered. */
export interface ControllerImage {
  readonly id: BrokerId
  readonly directoryId: string
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  /** The limit of its heap, from the time when it is first active. */
  readonly heapBytes?: number
}

export interface PartitionImage {
  readonly index: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** -1 while no replica can lead. */
  readonly leader: BrokerId
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  /** The log directory of each replica, in the order of `replicas` (KIP-858). */
  readonly directories: readonly string[]
  /** Replicas outside the ISR that still hold every committed record (KIP-966). */
  readonly elr: readonly BrokerId[]
  readonly lastKnownElr: readonly BrokerId[]
  /** Whether the leader came from an unclean election and has not finished recovering. */
  readonly recovering: boolean
  /** A planned change that ends this leader epoch waits until the leader has handed over. */
  readonly handover?: Handover
}

/** Who leads afterwards: the preferred replica, or whoever must. Stored as the position plus 1. */
export const handovers = ['preferred', 'as needed'] as const
export type Handover = (typeof handovers)[number]

export function handoverCode(handover: Handover | undefined): number {
  return handover === undefined ? 0 : handovers.indexOf(handover) + 1
}

export interface TopicImage {
  readonly name: string
  readonly id: TopicId
  readonly partitions: readonly PartitionImage[]
}

/** Config overrides of one resource, in Kafka's string form. */
export type ConfigOverrides = ReadonlyMap<string, string>

/** Kafka's resource types. `broker` with the name '' is the cluster-wide default. */
export type ConfigResourceType = 'topic' | 'broker' | 'broker-logger' | 'client-metrics' | 'group'

export interface ConfigResource {
  readonly type: ConfigResourceType
  readonly name: string
}

export interface QuotaEntityPart {
  readonly type: string
  /** null: the default for this entity type. */
  readonly name: string | null
}

export interface ClientQuotaImage {
  readonly entity: readonly QuotaEntityPart[]
  readonly values: ReadonlyMap<string, number>
}

/** Resource types, operations and permissions have the protocol's codes. */
export interface AccessControlEntry {
  readonly id: string
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

export interface ScramCredential {
  readonly name: string
  /** The mechanism's code in the protocol. */
  readonly mechanism: number
  readonly salt: Buffer
  readonly storedKey: Buffer
  readonly serverKey: Buffer
  readonly iterations: number
}

/** A password as RabbitMQ, Mosquitto or RocketMQ stores it. RocketMQ's is the password itself. */
export interface PasswordHash {
  readonly name: string
  /** `sha256` or `sha512`, or one of mosquitto-hashes.ts or access-keys.ts. */
  readonly algorithm: string
  readonly salt: Buffer
  /** For RabbitMQ's: of the salt, followed by the password. */
  readonly digest: Buffer
}

/** KIP-48. Principals have Kafka's form `User:alice`; times are wall-clock times. */
export interface DelegationToken {
  readonly tokenId: string
  /** The user that a login with this token authenticates as. */
  readonly owner: string
  readonly requester: string
  readonly renewers: readonly string[]
  readonly issueTimestampMs: number
  /** The token cannot be renewed beyond this time. */
  readonly maxTimestampMs: number
  readonly expiryTimestampMs: number
}

/** The `partition` of the removal of a topic. */
export const wholeTopic = -1

/**
 * A deleted topic, or a replica that was taken from a broker: the permission to delete its logs.
 */
export interface Removal {
  readonly topicId: TopicId
  readonly partition: number
  /** -1 for a topic, like `leaderEpoch`. */
  readonly brokerId: BrokerId
  /** The last epoch in which the broker had the replica. */
  readonly leaderEpoch: number
}

/** Follows another cluster: see docs/guides/mirrors.md. */
export interface MirrorImage {
  readonly name: string
  /** Bootstrap servers; empty once it is deleted. */
  readonly source: string
  readonly sourceClusterId: string
  /** Secret: a `sourceAccess` of proto/kafka/mirrors.ts. */
  readonly access: Buffer
  readonly pattern: string
  readonly bytesPerSecond: number
  readonly followsRights: boolean
  readonly isFinished: boolean
  /** The ACLs and quotas that it has made, and so may remove. */
  readonly aclIds: readonly string[]
  readonly quotaKeys: readonly string[]
  /** Likewise the configs of groups, and MQTT's rules; by configKey. */
  readonly configKeys: readonly string[]
  /** Of the passwords that are copies of the source's (broker/features/mirrors/source-users.ts). */
  readonly userMarks: readonly string[]
  /** Marks its definitions, which outlast it. Empty until it has made one. */
  readonly id: string
}

/** `stopped`: the source has diverged. `paused` and `aborting` are the two ways to `promoted`. */
export const mirrorStates = ['mirroring', 'stopped', 'paused', 'aborting', 'promoted'] as const
export type MirrorState = (typeof mirrorStates)[number]

export interface MirrorTopic {
  readonly name: string
  readonly mirror: string
  readonly sourceTopicId: TopicId
  readonly state: MirrorState
  /** Why it has stopped. */
  readonly reason: string
  /** It is fetched as the source stores it: with the records that are held back. */
  readonly isWhole: boolean
  /** It was this cluster's own, and has failed back. */
  readonly isRejoined: boolean
  /** A log that has not reached the leader epoch drops its records from the offset on. */
  readonly cuts: readonly { partition: number; offset: number; leaderEpoch: number }[]
}

export function isFollowing(mirror: MirrorImage | undefined): mirror is MirrorImage {
  return mirror !== undefined && mirror.source !== '' && !mirror.isFinished
}

/** Whether the topic is read-only. Asked for each append. */
export function isMirrored({ mirrorTopics }: MetadataImage, topic: string): boolean {
  return mirrorTopics.size > 0 && (mirrorTopics.get(topic)?.state ?? 'promoted') !== 'promoted'
}

/**
 * A queue that a mirror has brought delivers, expires and drops nothing until its promotion: the
 * source alone moves its position. A queue that a client has declared may read a mirrored topic.
 */
export function isRestingQueue(image: MetadataImage, groupId: string): boolean {
  if (image.mirrorTopics.size === 0) return false
  if (groupId === delayedTopic + queueGroupSuffix) return isMirrored(image, delayedTopic)
  const queue = image.queuesByGroup.get(groupId)
  return queue !== undefined && queue.mirrorId !== '' && isMirrored(image, queue.topic)
}

export interface MetadataImage {
  /** Offset of the last metadata record in this image; -1 for the empty image. */
  readonly offset: number
  readonly clusterId: string
  /** When the quorum was founded by a recovery; 0 for the first quorum of the cluster. */
  readonly recoveredAtMs: number
  /** Tells apart clusters that were given the same id; 0 if it is random, or was not recorded. */
  readonly foundedAtMs: number
  /** The leader of the controller quorum; -1 when unknown. */
  readonly controllerId: BrokerId
  readonly brokers: ReadonlyMap<BrokerId, BrokerImage>
  readonly controllers: ReadonlyMap<BrokerId, ControllerImage>
  readonly topicsByName: ReadonlyMap<string, TopicImage>
  readonly topicsById: ReadonlyMap<TopicId, TopicImage>
  /**
   * The indexes of the partitions of each topic that a broker has replicas of, in ascending order.
   * Brokers and topics without replicas are left out.
   */
  readonly replicasByBroker: ReadonlyMap<BrokerId, ReadonlyMap<TopicId, readonly number[]>>
  /** The latest removals, oldest first, for brokers that were down at the time. */
  readonly removals: readonly Removal[]
  /** Keyed by configKey(type, name). */
  readonly configs: ReadonlyMap<string, ConfigOverrides>
  /** Keyed by quotaEntityKey. */
  readonly clientQuotas: ReadonlyMap<string, ClientQuotaImage>
  readonly accessControlEntries: PersistentMap<string, AccessControlEntry>
  /** Keyed by scramKey. */
  readonly scramCredentials: PersistentMap<string, ScramCredential>
  /** By user, for those without SCRAM credentials. */
  readonly passwordHashes: PersistentMap<string, PasswordHash>
  readonly delegationTokens: PersistentMap<string, DelegationToken>
  readonly mirrors: ReadonlyMap<string, MirrorImage>
  /** By name. A promoted topic stays even if it is deleted, so that it is not mirrored again. */
  readonly mirrorTopics: ReadonlyMap<string, MirrorTopic>
  /** What the bucket has of each partition, keyed by remoteLogKey. */
  readonly remoteLogs: ReadonlyMap<string, RemoteLog>
  /** Deleted topics that still have remote logs. */
  readonly restorableTopics: ReadonlyMap<TopicId, DeletedTopic>
  readonly backup: Backup
  /** The Iceberg tables of topics, also of deleted ones, by name. */
  readonly tables: ReadonlyMap<string, Table>
  /** Signs the tokens of the tables' catalog; empty until a user asks for the first. */
  readonly catalogSecret: string
  /** Vhosts, exchanges, queues, bindings and policies, keyed by definitionKey. */
  readonly definitions: PersistentMap<string, Definition>
  /** The queues among them, by their share groups. */
  readonly queuesByGroup: PersistentMap<string, RecordOf<'queue'>>
  /** Finalized feature levels by name. */
  readonly features: ReadonlyMap<string, number>
  /** The first producer id not yet allocated. */
  readonly nextProducerId: number
  /** The epoch for the next broker registration. */
  readonly nextBrokerEpoch: number
  /**
   * Topics whose names contain '.' or '_', keyed by the name with each '.' replaced by '_': names
   * with the same key collide.
   */
  readonly collidingNames: ReadonlyMap<string, readonly string[]>
}

/** The changes between two images, so that brokers need not compare whole images. */
export interface MetadataDelta {
  readonly from: number
  readonly to: number
  /** Ids of topics that were created or changed (partitions, leaders, ISR). */
  readonly changedTopics: ReadonlySet<TopicId>
  /** Deleted topics, in their last state. */
  readonly deletedTopics: readonly TopicImage[]
  /** Keys (configKey) of resources whose configs changed. */
  readonly changedConfigs: ReadonlySet<string>
  readonly brokersChanged: boolean
  readonly controllersChanged: boolean
  readonly featuresChanged: boolean
  readonly quotasChanged: boolean
  /** Access control entries, credentials or delegation tokens changed. */
  readonly securityChanged: boolean
}

export function configKey(type: ConfigResourceType, name: string): string {
  return `${type}:${name}`
}

const noOverrides: ConfigOverrides = new Map()

export function configOverrides(
  image: MetadataImage,
  type: ConfigResourceType,
  name: string,
): ConfigOverrides {
  return image.configs.get(configKey(type, name)) ?? noOverrides
}

/**
 * Directory id of a replica whose log was lost; the broker chooses the directory in which it starts
 * again.
 */
export const lostDirectoryId = 'AAAAAAAAAAAAAAAAAAAAAQ'

/**
 * Whether the id names no real directory: it is malformed, or one of the 100 reserved values, such
 * as unassigned, lost or migrating (KIP-858).
 */
export function isReservedDirectory(directoryId: string): boolean {
  // Asked for each replica at an election. Most ids are well-formed and do not begin with zeros.
  if (/^(?!AAAA)[\w-]{22}$/.test(directoryId)) return false
  const bytes = Buffer.from(directoryId, 'base64url')
  const last = bytes[15]
  if (bytes.length !== 16 || last === undefined) return true
  return last < 100 && bytes.subarray(0, 15).every((byte) => byte === 0)
}

/**
 * The log directories that a broker registers. The ids of offline ones may be unreadable, so the
 * incarnation id is added as a placeholder for them. It holds no replica, but controllers of every
 * release count it as a directory, and so do not mistake a broker with one directory left online
 * for a broker that keeps all its replicas in one.
 */
export function registeredDirectories(of: {
  readonly onlineIds: readonly string[]
  readonly configuredCount: number
  readonly incarnationId: string
}): readonly string[] {
  const { onlineIds, configuredCount, incarnationId } = of
  const isPartial = onlineIds.length > 0 && onlineIds.length < configuredCount
  return isPartial ? [...onlineIds, incarnationId] : onlineIds
}

export function hasOfflineDirectory({ logDirs, incarnationId }: BrokerImage): boolean {
  return logDirs.includes(incarnationId)
}

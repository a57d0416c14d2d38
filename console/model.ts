// The types of the API's responses, shared by the server and the page. Contains no code.

import type { Diagnosis, Finding } from '@samsa/doctor/types'
import type { BucketStatus, BucketTopic, DeletedTopic } from '@samsa/kafka-client/bucket/status'
import type { GroupLag } from '@samsa/kafka-client/groups/group-lag'
import type { MirrorStatus, MirrorTopicStatus } from '@samsa/kafka-client/mirror/status'
import type { Health, NodeView, PartitionProblem, Problem } from '@samsa/kafka-client/nodes/health'
import type { BalanceStatus } from '@samsa/kafka-client/nodes/load'
import type { DiskUse as Directory } from '@samsa/kafka-client/nodes/log-dirs'
import type { QueueInfo } from '@samsa/kafka-client/queues/queues'
import type { Verdict } from '@samsa/kafka-client/schema-registry/changes'
import type { Reference } from '@samsa/kafka-client/schema-registry/version'
import type { Reassignment } from '@samsa/kafka-client/topics/partitions'
import type { TableStatus } from '@samsa/proto/kafka/tables'

export type {
  ExchangeRule as MqttExchangeRule,
  MqttPage,
  RetainedInfo,
  Rule as MqttRule,
  SessionInfo,
} from '@samsa/kafka-client/mqtt'
export type {
  JobChange,
  JobPage,
  JobState,
  JobView,
  ListedState,
} from '@samsa/kafka-client/queues/jobs'
export type {
  BindingInfo,
  ConnectionInfo,
  ConsumerInfo,
  ExchangeInfo,
  QueueDescription,
  Redriven,
  StoredQueue,
} from '@samsa/kafka-client/queues/queues'
export type { Trace, TracedEvent } from '@samsa/kafka-client/queues/traces'
export type { CompatibilityLevel } from '@samsa/kafka-client/schema-registry/changes'
export type {
  BucketStatus,
  BucketTopic,
  DeletedTopic,
  Diagnosis,
  Finding,
  PartitionProblem,
  Reassignment,
}

export interface Session {
  /**
   * The logged-in user; null before the log-in. On a console without log-in, the SASL user name of
   * --command-config, or null if it has none.
   */
  readonly user: string | null
  readonly isLoggedIn: boolean
  readonly needsLogIn: boolean
  readonly isReadOnly: boolean
  /** Sent back with each change. */
  readonly token: string
  readonly version: string
  readonly bootstrap: string
}

export interface LinkedProblem extends Problem {
  /** The page of the console that lists its partitions. */
  readonly link: string | null
}

export interface LastingProblem extends LinkedProblem {
  /** When it was first seen. */
  readonly sinceMs: number
  /** It already existed at the console's first survey, and may be older. */
  readonly isOlder: boolean
}

export interface Event {
  readonly timeMs: number
  readonly kind: 'good' | 'bad' | 'neutral'
  readonly text: string
  /** The topic or group concerned, if only some users may see it. */
  readonly subject: { readonly kind: 'topic' | 'group'; readonly name: string } | null
  /** A path of the console. */
  readonly link: string | null
}

export interface Rates {
  readonly recordsIn: number
  readonly bytesIn: number
  readonly recordsOut: number
  /** An estimate: the records that groups commit, at the average size in their partition. */
  readonly bytesOut: number
  /** Null if it is not known of all groups. */
  readonly lag: number | null
}

export interface Lag {
  readonly lag: number
  /** Some partitions cannot be read or have no committed offset, so it may be higher. */
  readonly isPartial: boolean
}

export interface DiskUse {
  readonly broker: number
  readonly usedBytes: number
  readonly usableBytes: number | null
}

export interface Overview {
  readonly clusterId: string
  readonly nodes: readonly NodeView[]
  readonly controller: number | null
  readonly health: Health
  /** How many of `health.topics` the list of topics leaves out at first. */
  readonly internalTopics: number
  readonly problems: readonly LastingProblem[]
  readonly hints: readonly string[]
  readonly reassigning: number
  readonly disks: readonly DiskUse[]
  readonly groups: number
  /** Some coordinator of groups does not answer. */
  readonly mayLackGroups: boolean
  /** Null until the second survey of the cluster, and if the console cannot survey it. */
  readonly rates: Rates | null
  readonly busiest: readonly { readonly name: string; readonly recordsIn: number }[]
  /** `lagMax` includes the partitions in which the group has committed nothing. */
  readonly behind: readonly ({ readonly groupId: string; readonly lagMax: number } & Lag)[]
  /** Whether the lag of every group is known. */
  readonly isLagWhole: boolean
  /** The share groups with the most dead letters that were not redriven. */
  readonly dead: readonly { readonly groupId: string; readonly letters: number }[]
  readonly events: readonly Event[]
  readonly watchedSinceMs: number | null
  readonly surveyedMs: number
}

export interface Findings {
  /** The doctor's latest result; null if there is none, or the problems have changed since. */
  readonly diagnosis: Diagnosis | null
  readonly isRunning: boolean
  /** Why there is no diagnosis. */
  readonly failure: string | null
}

/** Chart data: the time of each point, and each series' value for it; null if unknown. */
export interface History {
  readonly times: readonly number[]
  readonly series: Readonly<Record<string, readonly (number | null)[]>>
}

export interface TopicRow {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: number
  readonly replicas: number
  readonly outOfSync: number
  readonly leaderless: number
  readonly bytes: number | null
  readonly recordsIn: number | null
}

export interface PartitionRow {
  readonly index: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly offline: readonly number[]
  readonly start: number | null
  readonly end: number | null
  readonly bytes: number | null
}

export interface PlacedPartition extends Omit<PartitionRow, 'start' | 'end'> {
  readonly topic: string
}

export interface PartitionList {
  readonly rows: readonly PlacedPartition[]
  /** Partitions of topics that this user may not see. */
  readonly hidden: number
  /** Partitions beyond the limit of a list. */
  readonly more: number
}

export interface BrokerView {
  readonly node: NodeView
  readonly isController: boolean
  readonly problems: readonly LinkedProblem[]
  /** Its working log directories; null if it does not answer. */
  readonly directories: readonly Directory[] | null
  /** With the size of this broker's replica. */
  readonly partitions: PartitionList
}

export interface ReplicaPlan {
  readonly moves: readonly {
    readonly partition: number
    readonly from: readonly number[]
    readonly to: readonly number[]
  }[]
  readonly copiedBytes: number
  readonly warning: string | null
}

export interface PurgePreview {
  readonly topicId: string
  /** The start offsets of the partitions that would lose records. */
  readonly moves: readonly (OffsetMove & { readonly from: number })[]
}

export interface ConfigRow {
  readonly name: string
  readonly value: string | null
  readonly source: string
  readonly isDefault: boolean
  readonly isReadOnly: boolean
  readonly isSensitive: boolean
  readonly documentation: string | null
}

/** A change of configs that the cluster would accept. */
export interface CheckedConfigs {
  /** The values that had a unit, as the brokers get them. */
  readonly converted: readonly { readonly name: string; readonly value: string | null }[]
  /** What the change would destroy. */
  readonly warnings: readonly string[]
}

export interface Reader extends Lag {
  readonly groupId: string
  readonly partitions: number
}

export interface ScheduleRow {
  readonly name: string
  readonly cron: string
  readonly timeZone: string
  readonly nextRunMs: number | null
}

export interface TopicView {
  readonly name: string
  readonly id: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionRow[]
  readonly configs: readonly ConfigRow[]
  /** Null while they are not known. */
  readonly readers: readonly Reader[] | null
  /** Null unless the topic is tiered, and the user may describe the cluster. */
  readonly tiers: BucketTopic | null
  /** The brokers that could take a replica. */
  readonly brokers: readonly number[]
  /** Whether records can be encoded with a schema. */
  readonly hasRegistry: boolean
  /** The operations of ACLs that the user has on it; null if the brokers do not tell. */
  readonly operations: readonly string[] | null
}

/** The beginning of a key or value: as text, or as hexadecimal digits if it is binary. */
export interface Preview {
  readonly kind: 'text' | 'binary'
  readonly text: string
  readonly bytes: number
}

/** A key or value decoded to JSON with its schema, or the reason why it was not decoded. */
export type BySchema = { readonly id: number | string } & (
  | { readonly type: string; readonly json: string; readonly isCut: boolean }
  | { readonly reason: string }
)

/** A subject of the schema registry, at one of its versions. */
export interface SubjectView {
  readonly versions: readonly number[]
  readonly version: number
  readonly id: number
  readonly type: string
  readonly compatibility: string | null
  /** The subject has no level of its own. */
  readonly isInherited: boolean
  /** The schema alone, to edit. */
  readonly text: string
  readonly references: readonly Reference[]
  /** Its text, with the lines that were added and removed since another version. */
  readonly runs: readonly { readonly sign: '+' | '-' | ' '; readonly lines: readonly string[] }[]
}

/** A subject's latest version. */
export interface SubjectSummary
  extends Pick<SubjectView, 'version' | 'id' | 'type' | 'compatibility'> {
  readonly subject: string
}

export interface SubjectSummaries {
  /** The level of subjects without their own; null if this user may not see it. */
  readonly compatibility: string | null
  readonly subjects: readonly SubjectSummary[]
}

/** What the registry says of a schema before it is registered. */
export interface SchemaCheck extends Verdict {
  readonly level: string | null
  /** Null for a new subject. */
  readonly latestVersion: number | null
  /** The version that has this schema already. */
  readonly existingVersion: number | null
  /** The differences from the latest version. */
  readonly runs: SubjectView['runs']
}

export interface RecordOutcome {
  readonly partition: number
  readonly offset: number
  /** Null for a record that is committed, or of no transaction. */
  readonly transaction: 'aborted' | 'open' | null
}

export interface RecordRow extends RecordOutcome {
  readonly timestampMs: number
  readonly key: Preview | null
  readonly value: Preview | null
  readonly headers: number
  /** The fields that were requested as columns; null where the record lacks one. */
  readonly fields?: readonly (string | null)[]
  /** Only from a search by key or id: it is delayed or undecided, and no consumer has got it. */
  readonly isWaiting?: boolean
  /** Only of a note of a redrive: the offsets of the dead letters in its partition. */
  readonly redriven?: readonly (readonly [first: number, last: number])[]
}

export interface RecordPage {
  readonly records: readonly RecordRow[]
  /** The titles of the records' `fields`. */
  readonly columns: readonly string[]
  /** Send this back to get the next page. */
  readonly cursor: string
  /** Cursor at the end of the topic, where newer records will start. */
  readonly newest: string
  readonly isDone: boolean
  /** Offsets between `cursor` and `newest`. */
  readonly behind: number
  readonly scanned: number
  /** Why records were left out: damaged batches, or values that a field filter cannot read. */
  readonly damaged: readonly string[]
  /** The partitions that this page lacks; `isDone` is about the others. */
  readonly unread: readonly UnreadPartition[]
  /** The offsets after the end of the time range that the search does not read. */
  readonly passedOver: number
}

export interface UnreadPartition {
  readonly partition: number
  /** `back`: it can be read again, but only in a new list. */
  readonly reason: 'no leader' | 'no answer' | 'back'
}

/** The beginning of some bytes, in base64. */
export interface Part {
  readonly base64: string
  readonly bytes: number
  /** Null for a header, and if there is no schema id or registry, or the schema is not loaded. */
  readonly bySchema: BySchema | null
}

export interface WholeRecord extends RecordOutcome {
  readonly timestampMs: number
  readonly key: Part | null
  readonly value: Part | null
  readonly headers: readonly {
    readonly key: string
    readonly value: Part | null
    /** An AMQP table or array, decoded. */
    readonly json?: string | undefined
  }[]
  readonly story: RecordNote | null
  /** A dead letter in a dead-letter topic, not a copy of one elsewhere: it can be redriven. */
  readonly isLetter: boolean
}

export interface RedrivePreview {
  /** Why the letter cannot be sent back; null if it can. */
  readonly refusal: string | null
}

export interface RedriveResult {
  readonly sent: number
  /** Why other dead letters still wait; null if none do. */
  readonly rest: string | null
}

/** The origin of a dead letter, or the due time of a delayed record. */
export type RecordNote =
  | {
      readonly kind: 'given up'
      readonly group: string
      readonly topic: string
      readonly place: { readonly partition: number; readonly offset: number } | null
      readonly reason: string | null
      /** As the worker or the broker has described the failure. */
      readonly error: string | null
    }
  | { readonly kind: 'due'; readonly atMs: number }

/** A record that a topic with delivery.target or queue.enable has yet to deliver. */
export interface HeldRow {
  readonly partition: number
  readonly offset: number
  /** 0: at once. */
  readonly dueMs: number
  readonly isOnItsWay: boolean
  /** The record has the header x-half-id, and waits for another to commit it or roll it back. */
  readonly isUndecided: boolean
  readonly name: string | null
  /** The beginning of the key. */
  readonly key: string | null
}

export interface HeldView {
  /** Undelivered records; null for a topic with neither delivery.target nor queue.enable. */
  readonly count: number | null
  /** The next ones to be delivered. */
  readonly records: readonly HeldRow[]
  /** The partitions that `count` and `records` lack. */
  readonly unread: readonly UnreadPartition[]
}

export interface GroupRow {
  readonly groupId: string
  /** Consumer, classic, share or streams, as the cluster reports it; '' if it does not. */
  readonly type: string
  readonly protocol: string
  readonly state: string
  readonly coordinator: number
  readonly lag: number | null
  readonly isPartial: boolean
  /** Growth of the lag in records per second; negative if it shrinks, null if unknown. */
  readonly lagPerSecond: number | null
  readonly topics: readonly string[] | null
}

export interface GroupPartition {
  readonly topic: string
  readonly partition: number
  readonly committed: number | null
  readonly end: number | null
  readonly lag: number | null
  readonly memberId: string | null
  /** Its lag is not known because it cannot be read. */
  readonly isUnread: boolean
  /** Its records, if it has some and no committed offset: the lag is at most so high. */
  readonly lagMax: number | null
  readonly backlog: Backlog | null
}

export interface GroupView {
  readonly groupId: string
  readonly type: string
  readonly state: string
  readonly protocol: string
  readonly coordinator: number
  /** Null if the group has neither offsets nor assigned partitions. */
  readonly lag: GroupLag | null
  /** As in the list of groups. */
  readonly lagPerSecond: number | null
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly clientId: string
    readonly host: string
    readonly partitions: number
  }[]
  readonly partitions: readonly GroupPartition[]
  /** The messages of a share group by state; null for other groups, and if it is not known. */
  readonly backlog: Backlog | null
  /** The dead-letter topic of a share group; null if it has none. */
  readonly deadLetters: DeadLetters | null
  /** The operations of ACLs that the user has on it; null if the brokers do not tell. */
  readonly operations: readonly string[] | null
}

export type Backlog = Readonly<Record<'ready' | 'locked' | 'held' | 'dead', number>>

export interface DeadLetters {
  readonly topic: string
  /** The size of that topic. */
  readonly records: number | null
  /** The group's dead letters that were not redriven; null if they were not counted. */
  readonly letters: number | null
}

export interface OffsetMove {
  readonly topic: string
  readonly partition: number
  readonly from: number | null
  readonly to: number
}

export interface TransactionRow {
  readonly transactionalId: string
  readonly producerId: number
  readonly state: string
  readonly startMs: number | null
  readonly timeoutMs: number | null
  readonly partitions: readonly {
    readonly topic: string
    readonly partition: number
  }[]
}

/** A transaction that is open in a partition. */
export interface OpenRow {
  readonly topic: string
  readonly partition: number
  readonly producerId: number
  readonly startOffset: number
  /** Timestamp of the transaction's last record; -1 when unknown. */
  readonly lastMs: number
  readonly transactionalId: string | null
  readonly isHanging: boolean
}

export interface TransactionsView {
  readonly transactions: readonly TransactionRow[]
  readonly open: readonly OpenRow[]
  /** Partitions that could not be asked for their open transactions. */
  readonly unread: number
}

export interface AclRow {
  readonly principal: string
  readonly host: string
  readonly permission: string
  readonly operation: string
  readonly resourceType: string
  readonly resourceName: string
  readonly patternType: string
}

export interface QuotaRow {
  readonly entity: readonly { readonly type: string; readonly name: string | null }[]
  readonly values: Readonly<Record<string, number>>
}

export interface Access {
  /** Each part is null if the cluster lacks it or this user may not see it; see `reasons`. */
  readonly users:
    | readonly { readonly name: string; readonly mechanisms: readonly string[] }[]
    | null
  readonly acls: readonly AclRow[] | null
  readonly quotas: readonly QuotaRow[] | null
  readonly reasons: readonly string[]
}

export interface RightsResponse {
  readonly isAllowed: boolean
  /** The short answer: 'Yes.'. Only the brokers know their super users, so it is rarely 'No.'. */
  readonly verdict: string
  /** A sentence that explains the decision. */
  readonly reason: string
  readonly because: AclRow | null
}

/** What a user may do to a topic. */
export interface TopicRights {
  readonly principal: string
  readonly operations: readonly string[]
}

export interface TopicAccess {
  readonly rights: readonly TopicRights[]
  /** Why `rights` is empty, if the cause is not simply that no ACL matches. */
  readonly reason: string | null
}

export interface Failure {
  readonly error: string
}

export type MirrorTopicRow = Omit<MirrorTopicStatus, 'partitions'>

export interface MirrorRow extends Omit<MirrorStatus, 'topics'> {
  readonly topics: readonly MirrorTopicRow[]
}

/** Empty for a cluster that does not measure its load. */
export interface LoadView {
  readonly status: BalanceStatus | null
  readonly brokers: readonly { readonly id: number; readonly cpuFraction: number }[]
}

export interface MirrorsView {
  readonly mirrors: readonly MirrorRow[]
}

export type TableView = TableStatus

export interface BackupView {
  /** Null without a bucket. */
  readonly status: BucketStatus | null
  readonly omissions: readonly string[]
  readonly restoreNotes: readonly string[]
}

/** A share group has no vhost, and only counts. */
export interface QueueRow extends Partial<Omit<QueueInfo, 'vhost'>> {
  readonly vhost: string | null
  readonly name: string
}

/** A ready message of a queue. */
export interface QueueMessageRow {
  readonly exchange: string
  readonly routingKey: string
  readonly isRedelivered: boolean
  readonly properties: Readonly<Record<string, unknown>>
  readonly headers: Readonly<Record<string, unknown>>
  readonly preview: Preview | null
  readonly payload: Part
}

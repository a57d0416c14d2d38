// The events of a shard. Requests have the token of their response.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { MarkerBatch } from '../partition-writer.ts'
import type { GroupType } from './group.ts'
import type {
  AlterShareOffsetsRequest,
  AlterShareOffsetsResponse,
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  DeletedGroup,
  DeleteShareOffsetsRequest,
  DeleteShareOffsetsResponse,
  FetchedOffsets,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchGroup,
  ShareHeartbeatRequest,
  ShareHeartbeatResponse,
  StreamsHeartbeatRequest,
  SyncGroupRequest,
  SyncGroupResponse,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from './messages.ts'
import type { StateFailures, StateJob } from './share/state-job.ts'
import type { StateTopics } from './share/state-partitions.ts'
import type { StreamsHeartbeatResult } from './streams/heartbeat-result.ts'
import type { Token } from './token.ts'

/** The caller whose rights decide which topics a pattern may match. */
export interface Requester {
  /** Kafka's form, `User:alice`. */
  readonly principal: string
  /** In the form that Kafka shows and stores: `/127.0.0.1`. */
  readonly clientHost: string
}

interface Asking<Type extends string, Request, Response> {
  readonly type: Type
  readonly groupId: string
  readonly token: Token<Response>
  readonly request: Request
}

export interface JoinGroupEvent
  extends Asking<'joinGroup', JoinGroupRequest, JoinGroupResponse>,
    Requester {
  readonly apiVersion: number
  readonly clientId: string
  /** For the id of a new member. */
  readonly uuid: string
  /** No other member will come, so a new group does not wait for any. */
  readonly isOnlyMember?: boolean
}

export type SyncGroupEvent = Asking<'syncGroup', SyncGroupRequest, SyncGroupResponse>

export type HeartbeatEvent = Asking<'heartbeat', HeartbeatRequest, HeartbeatResponse>

export type LeaveGroupEvent = Asking<'leaveGroup', LeaveGroupRequest, LeaveGroupResponse>

export interface CommitOffsetsEvent
  extends Asking<'commitOffsets', OffsetCommitRequest, OffsetCommitResponse> {
  readonly apiVersion: number
}

export interface CommitTransactionalEvent
  extends Asking<'commitTransactional', TxnOffsetCommitRequest, TxnOffsetCommitResponse> {
  readonly topicIds: ReadonlyMap<string, string>
  /** See TransactionalBatch. */
  readonly guard: object | null
}

/** Has no group id, because a transaction may have offsets of several groups. */
export interface EndTransactionEvent {
  readonly type: 'endTransaction'
  readonly groupId: ''
  readonly token: Token<KafkaErrorName>
  readonly marker: MarkerBatch
}

export interface FetchOffsetsEvent
  extends Asking<'fetchOffsets', OffsetFetchGroup, FetchedOffsets> {
  readonly requireStable: boolean
  /** Whether the request has already waited for earlier commits. */
  readonly hasWaited?: boolean
}

export type DeleteOffsetsEvent = Asking<'deleteOffsets', OffsetDeleteRequest, OffsetDeleteResponse>

export interface ConsumerHeartbeatEvent
  extends Asking<'consumerHeartbeat', ConsumerHeartbeatRequest, ConsumerHeartbeatResponse>,
    Requester {
  readonly clientId: string
  /** Used as member id if the member has none. */
  readonly uuid: string
  /** The connection of the heartbeat; only compared by identity. */
  readonly connection: object
}

export interface StreamsHeartbeatEvent
  extends Asking<'streamsHeartbeat', StreamsHeartbeatRequest, StreamsHeartbeatResult> {
  readonly clientId: string
  readonly clientHost: string
}

export interface ShareHeartbeatEvent
  extends Asking<'shareHeartbeat', ShareHeartbeatRequest, ShareHeartbeatResponse> {
  readonly clientId: string
  readonly clientHost: string
}

/** Asks which share partitions of the group have stored state. */
export interface DescribeShareStateEvent {
  readonly type: 'describeShareState'
  readonly groupId: string
  readonly token: Token<StateTopics | KafkaErrorName>
}

export interface AlterShareOffsetsEvent
  extends Asking<'alterShareOffsets', AlterShareOffsetsRequest, AlterShareOffsetsResponse> {
  /** The partitions were never delivered from, so the group may be in use. */
  readonly isFirstState?: boolean
  readonly progress?: StateJob['progress']
}

export type DeleteShareOffsetsEvent = Asking<
  'deleteShareOffsets',
  DeleteShareOffsetsRequest,
  DeleteShareOffsetsResponse
>

/** The result of a request to the store of share partitions' state. */
export interface StateChangedEvent {
  readonly type: 'stateChanged'
  readonly job: StateJob
  readonly failures: StateFailures
}

/** The patterns of a group were matched with the topics. */
export interface RegexesResolvedEvent {
  readonly type: 'regexesResolved'
  readonly groupId: string
  readonly matches: ReadonlyMap<string, ReadonlySet<string>>
  /** The TopicsView.version of the topics that the patterns were matched against. */
  readonly version: number
}

export interface DescribeGroupEvent {
  readonly type: 'describeGroup'
  /** The kind whose request this is; its table decides the type of the response. */
  readonly kind: GroupType
  readonly groupId: string
  readonly token: Token<unknown>
  readonly apiVersion: number
}

export interface DeleteGroupEvent {
  readonly type: 'deleteGroup'
  readonly groupId: string
  readonly token: Token<DeletedGroup>
}

export interface ToShare {
  readonly type: 'share'
  /** A group whose last members had another assignor is refused. */
  readonly protocol: string
  /** The share partitions that have a state with this epoch. Null only checks the group. */
  readonly states: { readonly epoch: number; readonly topics: StateTopics } | null
}

export interface ToClassic {
  readonly type: 'classic'
  readonly offsets: readonly Readonly<{ topic: string; partition: number; offset: number }>[]
  readonly retentionMs: number
}

export interface ChangeKindEvent {
  readonly type: 'changeKind'
  readonly groupId: string
  readonly token: Token<KafkaErrorName>
  readonly to: ToShare | ToClassic
}

export type RequestEvent =
  | JoinGroupEvent
  | SyncGroupEvent
  | HeartbeatEvent
  | LeaveGroupEvent
  | CommitOffsetsEvent
  | CommitTransactionalEvent
  | EndTransactionEvent
  | FetchOffsetsEvent
  | DeleteOffsetsEvent
  | DescribeGroupEvent
  | ConsumerHeartbeatEvent
  | StreamsHeartbeatEvent
  | ShareHeartbeatEvent
  | DescribeShareStateEvent
  | AlterShareOffsetsEvent
  | DeleteShareOffsetsEvent
  | ChangeKindEvent
  | DeleteGroupEvent

export interface DeletedTopic {
  readonly name: string
  readonly id: string
}

export type ShardEvent =
  | RequestEvent
  /** The connection of a waiting JoinGroup closed. */
  | { readonly type: 'abandoned'; readonly groupId: string; readonly token: number }
  /** The connection with the last heartbeat of a static member closed. */
  | {
      readonly type: 'disconnected'
      readonly groupId: string
      readonly memberId: string
      readonly connection: object
    }
  /** A write is durable (error null) or was refused. */
  | {
      readonly type: 'written'
      readonly writeId: number
      readonly error: KafkaErrorName | null
    }
  /** The group's timer fired. */
  | { readonly type: 'timeout'; readonly groupId: string }
  /** All records of the partition have been replayed. */
  | { readonly type: 'loaded' }
  | { readonly type: 'expireOffsets' }
  | RegexesResolvedEvent
  | StateChangedEvent
  | { readonly type: 'topicsDeleted'; readonly topics: readonly DeletedTopic[] }

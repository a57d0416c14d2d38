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

export interface JoinGroupEvent extends Requester {
  readonly type: 'joinGroup'
  readonly groupId: string
  readonly token: Token<JoinGroupResponse>
  readonly request: JoinGroupRequest
  readonly apiVersion: number
  readonly clientId: string
  /** For the id of a new member. */
  readonly uuid: string
  /** No other member will come, so a new group does not wait for any. */
  readonly isOnlyMember?: boolean
}

export interface SyncGroupEvent {
  readonly type: 'syncGroup'
  readonly groupId: string
  readonly token: Token<SyncGroupResponse>
  readonly request: SyncGroupRequest
}

export interface HeartbeatEvent {
  readonly type: 'heartbeat'
  readonly groupId: string
  readonly token: Token<HeartbeatResponse>
  readonly request: HeartbeatRequest
}

export interface LeaveGroupEvent {
  readonly type: 'leaveGroup'
  readonly groupId: string
  readonly token: Token<LeaveGroupResponse>
  readonly request: LeaveGroupRequest
}

export interface CommitOffsetsEvent {
  readonly type: 'commitOffsets'
  readonly groupId: string
  readonly token: Token<OffsetCommitResponse>
  readonly request: OffsetCommitRequest
  readonly apiVersion: number
}

export interface CommitTransactionalEvent {
  readonly type: 'commitTransactional'
  readonly groupId: string
  readonly token: Token<TxnOffsetCommitResponse>
  readonly request: TxnOffsetCommitRequest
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

export interface FetchOffsetsEvent {
  readonly type: 'fetchOffsets'
  readonly groupId: string
  readonly token: Token<FetchedOffsets>
  readonly request: OffsetFetchGroup
  readonly requireStable: boolean
  /** Whether the request has already waited for earlier commits. */
  readonly hasWaited?: boolean
}

export interface DeleteOffsetsEvent {
  readonly type: 'deleteOffsets'
  readonly groupId: string
  readonly token: Token<OffsetDeleteResponse>
  readonly request: OffsetDeleteRequest
}

export interface ConsumerHeartbeatEvent extends Requester {
  readonly type: 'consumerHeartbeat'
  readonly groupId: string
  readonly token: Token<ConsumerHeartbeatResponse>
  readonly request: ConsumerHeartbeatRequest
  readonly clientId: string
  /** Used as member id if the member has none. */
  readonly uuid: string
  /** The connection of the heartbeat; only compared by identity. */
  readonly connection: object
}

export interface StreamsHeartbeatEvent {
  readonly type: 'streamsHeartbeat'
  readonly groupId: string
  readonly token: Token<StreamsHeartbeatResult>
  readonly request: StreamsHeartbeatRequest
  readonly clientId: string
  readonly clientHost: string
}

export interface ShareHeartbeatEvent {
  readonly type: 'shareHeartbeat'
  readonly groupId: string
  readonly token: Token<ShareHeartbeatResponse>
  readonly request: ShareHeartbeatRequest
  readonly clientId: string
  readonly clientHost: string
}

/** Asks which share partitions of the group have stored state. */
export interface DescribeShareStateEvent {
  readonly type: 'describeShareState'
  readonly groupId: string
  readonly token: Token<StateTopics | KafkaErrorName>
}

export interface AlterShareOffsetsEvent {
  readonly type: 'alterShareOffsets'
  readonly groupId: string
  readonly token: Token<AlterShareOffsetsResponse>
  readonly request: AlterShareOffsetsRequest
  /** The partitions were never delivered from, so the group may be in use. */
  readonly isFirstState?: boolean
  readonly progress?: StateJob['progress']
}

export interface DeleteShareOffsetsEvent {
  readonly type: 'deleteShareOffsets'
  readonly groupId: string
  readonly token: Token<DeleteShareOffsetsResponse>
  readonly request: DeleteShareOffsetsRequest
}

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

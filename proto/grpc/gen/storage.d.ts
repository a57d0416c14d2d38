// Made by `npm run gen` from proto/grpc/storage.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export const Acks: {
  readonly ACKS_ALL: 0
  readonly ACKS_LEADER: 1
  readonly ACKS_NONE: 2
}

export const Position: {
  readonly POSITION_EARLIEST: 0
  readonly POSITION_LATEST: 1
  readonly POSITION_MAX_TIMESTAMP: 2
}

export const Isolation: {
  readonly ISOLATION_READ_UNCOMMITTED: 0
  readonly ISOLATION_READ_COMMITTED: 1
}

export const Form: {
  readonly FORM_RECORDS: 0
  readonly FORM_BATCHES: 1
}

export const AcknowledgeType: {
  readonly ACKNOWLEDGE_ACCEPT: 0
  readonly ACKNOWLEDGE_RELEASE: 1
  readonly ACKNOWLEDGE_REJECT: 2
  readonly ACKNOWLEDGE_RENEW: 3
  readonly ACKNOWLEDGE_START: 4
  readonly ACKNOWLEDGE_DEFER: 5
  readonly ACKNOWLEDGE_RETURN: 6
  readonly ACKNOWLEDGE_CLAIMED: 7
}

export type Failure = {
  name: string
  code: number
  message: string
  retriable: boolean
  leader: Leader | null
  diverging: EpochEnd | null
}
export interface FailureInit {
  readonly name?: string | null
  readonly code?: number | null
  readonly message?: string | null
  readonly retriable?: boolean | null
  readonly leader?: LeaderInit | null
  readonly diverging?: EpochEndInit | null
}
export const Failure: Codec<FailureInit, Failure>

export type Leader = {
  nodeId: number
  leaderEpoch: number
  host: string
  port: number
}
export interface LeaderInit {
  readonly nodeId?: number | null
  readonly leaderEpoch?: number | null
  readonly host?: string | null
  readonly port?: number | null
}
export const Leader: Codec<LeaderInit, Leader>

export type EpochEnd = {
  leaderEpoch: number
  endOffset: number
}
export interface EpochEndInit {
  readonly leaderEpoch?: number | null
  readonly endOffset?: number | null
}
export const EpochEnd: Codec<EpochEndInit, EpochEnd>

export type AppendRequest = {
  topic: string
  topicId: string
  partition: number
  acks: number
  timeoutMs: number
} & (
  | { data: undefined; batch: null; records: null }
  | { data: 'batch'; batch: Buffer; records: null }
  | { data: 'records'; batch: null; records: Records }
)
export interface AppendRequestInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly acks?: number | null
  readonly timeoutMs?: number | null
  readonly batch?: Uint8Array | null
  readonly records?: RecordsInit | null
}
export const AppendRequest: Codec<AppendRequestInit, AppendRequest>

export type Records = {
  records: Record[]
  producer: Producer | null
}
export interface RecordsInit {
  readonly records?: readonly RecordInit[] | null
  readonly producer?: ProducerInit | null
}
export const Records: Codec<RecordsInit, Records>

export type Producer = {
  id: number
  epoch: number
  baseSequence: number
}
export interface ProducerInit {
  readonly id?: number | null
  readonly epoch?: number | null
  readonly baseSequence?: number | null
}
export const Producer: Codec<ProducerInit, Producer>

export type Record = {
  offset: number
  timestampMs: number | null
  key: Buffer | null
  value: Buffer | null
  headers: Header[]
}
export interface RecordInit {
  readonly offset?: number | null
  readonly timestampMs?: number | null
  readonly key?: Uint8Array | null
  readonly value?: Uint8Array | null
  readonly headers?: readonly HeaderInit[] | null
}
export const Record: Codec<RecordInit, Record>

export type Header = {
  key: string
  value: Buffer | null
}
export interface HeaderInit {
  readonly key?: string | null
  readonly value?: Uint8Array | null
}
export const Header: Codec<HeaderInit, Header>

export type AppendResponse = {
  baseOffset: number
  logAppendTimeMs: number
  logStartOffset: number
}
export interface AppendResponseInit {
  readonly baseOffset?: number | null
  readonly logAppendTimeMs?: number | null
  readonly logStartOffset?: number | null
}
export const AppendResponse: Codec<AppendResponseInit, AppendResponse>

export type AppendStreamRequest = {
  appends: StreamAppend[]
}
export interface AppendStreamRequestInit {
  readonly appends?: readonly StreamAppendInit[] | null
}
export const AppendStreamRequest: Codec<AppendStreamRequestInit, AppendStreamRequest>

export type StreamAppend = {
  id: number
  append: AppendRequest | null
}
export interface StreamAppendInit {
  readonly id?: number | null
  readonly append?: AppendRequestInit | null
}
export const StreamAppend: Codec<StreamAppendInit, StreamAppend>

export type AppendStreamResponse = {
  results: AppendResult[]
}
export interface AppendStreamResponseInit {
  readonly results?: readonly AppendResultInit[] | null
}
export const AppendStreamResponse: Codec<AppendStreamResponseInit, AppendStreamResponse>

export type AppendResult = {
  id: number
} & (
  | { result: undefined; appended: null; error: null }
  | { result: 'appended'; appended: AppendResponse; error: null }
  | { result: 'error'; appended: null; error: Failure }
)
export interface AppendResultInit {
  readonly id?: number | null
  readonly appended?: AppendResponseInit | null
  readonly error?: FailureInit | null
}
export const AppendResult: Codec<AppendResultInit, AppendResult>

export type CancelRequest = {
  topic: string
  topicId: string
  partition: number
  delayId: string
  timeoutMs: number
}
export interface CancelRequestInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly delayId?: string | null
  readonly timeoutMs?: number | null
}
export const CancelRequest: Codec<CancelRequestInit, CancelRequest>

export type CancelResponse = {
}
export interface CancelResponseInit {
}
export const CancelResponse: Codec<CancelResponseInit, CancelResponse>

export type InitProducerRequest = {
}
export interface InitProducerRequestInit {
}
export const InitProducerRequest: Codec<InitProducerRequestInit, InitProducerRequest>

export type InitProducerResponse = {
  producerId: number
  producerEpoch: number
}
export interface InitProducerResponseInit {
  readonly producerId?: number | null
  readonly producerEpoch?: number | null
}
export const InitProducerResponse: Codec<InitProducerResponseInit, InitProducerResponse>

export type ReadRequest = {
  topic: string
  topicId: string
  partition: number
  endOffset: number | null
  isolation: number
  form: number
  maxBytes: number
  lastLeaderEpoch: number | null
} & (
  | { start: undefined; offset: null; timestampMs: null; position: null; group: null }
  | { start: 'offset'; offset: number; timestampMs: null; position: null; group: null }
  | { start: 'timestampMs'; offset: null; timestampMs: number; position: null; group: null }
  | { start: 'position'; offset: null; timestampMs: null; position: number; group: null }
  | { start: 'group'; offset: null; timestampMs: null; position: null; group: GroupStart }
)
export interface ReadRequestInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly offset?: number | null
  readonly timestampMs?: number | null
  readonly position?: number | null
  readonly group?: GroupStartInit | null
  readonly endOffset?: number | null
  readonly isolation?: number | null
  readonly form?: number | null
  readonly maxBytes?: number | null
  readonly lastLeaderEpoch?: number | null
}
export const ReadRequest: Codec<ReadRequestInit, ReadRequest>

export type GroupStart = {
  groupId: string
  otherwise: number
}
export interface GroupStartInit {
  readonly groupId?: string | null
  readonly otherwise?: number | null
}
export const GroupStart: Codec<GroupStartInit, GroupStart>

export type ReadResponse = {
  records: Record[]
  batches: Buffer
  nextOffset: number
  highWatermark: number
  lastStableOffset: number
  logStartOffset: number
  leaderEpoch: number
  abortedTransactions: AbortedTransaction[]
}
export interface ReadResponseInit {
  readonly records?: readonly RecordInit[] | null
  readonly batches?: Uint8Array | null
  readonly nextOffset?: number | null
  readonly highWatermark?: number | null
  readonly lastStableOffset?: number | null
  readonly logStartOffset?: number | null
  readonly leaderEpoch?: number | null
  readonly abortedTransactions?: readonly AbortedTransactionInit[] | null
}
export const ReadResponse: Codec<ReadResponseInit, ReadResponse>

export type AbortedTransaction = {
  producerId: number
  firstOffset: number
}
export interface AbortedTransactionInit {
  readonly producerId?: number | null
  readonly firstOffset?: number | null
}
export const AbortedTransaction: Codec<AbortedTransactionInit, AbortedTransaction>

export type ListOffsetsRequest = {
  topic: string
  topicId: string
  partitions: OffsetQuery[]
  isolation: number
}
export interface ListOffsetsRequestInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partitions?: readonly OffsetQueryInit[] | null
  readonly isolation?: number | null
}
export const ListOffsetsRequest: Codec<ListOffsetsRequestInit, ListOffsetsRequest>

export type OffsetQuery = {
  partition: number
} & (
  | { at: undefined; position: null; timestampMs: null }
  | { at: 'position'; position: number; timestampMs: null }
  | { at: 'timestampMs'; position: null; timestampMs: number }
)
export interface OffsetQueryInit {
  readonly partition?: number | null
  readonly position?: number | null
  readonly timestampMs?: number | null
}
export const OffsetQuery: Codec<OffsetQueryInit, OffsetQuery>

export type ListOffsetsResponse = {
  partitions: ListedOffset[]
}
export interface ListOffsetsResponseInit {
  readonly partitions?: readonly ListedOffsetInit[] | null
}
export const ListOffsetsResponse: Codec<ListOffsetsResponseInit, ListOffsetsResponse>

export type ListedOffset = {
  partition: number
  offset: number
  timestampMs: number
  leaderEpoch: number
  error: Failure | null
}
export interface ListedOffsetInit {
  readonly partition?: number | null
  readonly offset?: number | null
  readonly timestampMs?: number | null
  readonly leaderEpoch?: number | null
  readonly error?: FailureInit | null
}
export const ListedOffset: Codec<ListedOffsetInit, ListedOffset>

export type DescribeTopicsRequest = {
  topics: string[]
  pageSize: number
  pageToken: string
}
export interface DescribeTopicsRequestInit {
  readonly topics?: readonly string[] | null
  readonly pageSize?: number | null
  readonly pageToken?: string | null
}
export const DescribeTopicsRequest: Codec<DescribeTopicsRequestInit, DescribeTopicsRequest>

export type DescribeTopicsResponse = {
  clusterId: string
  brokers: Broker[]
  topics: Topic[]
  nextPageToken: string
  isClientListener: boolean
}
export interface DescribeTopicsResponseInit {
  readonly clusterId?: string | null
  readonly brokers?: readonly BrokerInit[] | null
  readonly topics?: readonly TopicInit[] | null
  readonly nextPageToken?: string | null
  readonly isClientListener?: boolean | null
}
export const DescribeTopicsResponse: Codec<DescribeTopicsResponseInit, DescribeTopicsResponse>

export type Broker = {
  nodeId: number
  host: string
  port: number
  rack: string
}
export interface BrokerInit {
  readonly nodeId?: number | null
  readonly host?: string | null
  readonly port?: number | null
  readonly rack?: string | null
}
export const Broker: Codec<BrokerInit, Broker>

export type Topic = {
  name: string
  topicId: string
  internal: boolean
  partitions: Partition[]
  error: Failure | null
  ignoresDelays: boolean
}
export interface TopicInit {
  readonly name?: string | null
  readonly topicId?: string | null
  readonly internal?: boolean | null
  readonly partitions?: readonly PartitionInit[] | null
  readonly error?: FailureInit | null
  readonly ignoresDelays?: boolean | null
}
export const Topic: Codec<TopicInit, Topic>

export type Partition = {
  partition: number
  leader: number
  leaderEpoch: number
  replicas: number[]
  inSyncReplicas: number[]
}
export interface PartitionInit {
  readonly partition?: number | null
  readonly leader?: number | null
  readonly leaderEpoch?: number | null
  readonly replicas?: readonly number[] | null
  readonly inSyncReplicas?: readonly number[] | null
}
export const Partition: Codec<PartitionInit, Partition>

export type CreateTopicRequest = {
  topic: string
  partitions: number
  replicationFactor: number
  configs: Config[]
  isAutomatic: boolean
}
export interface CreateTopicRequestInit {
  readonly topic?: string | null
  readonly partitions?: number | null
  readonly replicationFactor?: number | null
  readonly configs?: readonly ConfigInit[] | null
  readonly isAutomatic?: boolean | null
}
export const CreateTopicRequest: Codec<CreateTopicRequestInit, CreateTopicRequest>

export type Config = {
  name: string
  value: string | null
}
export interface ConfigInit {
  readonly name?: string | null
  readonly value?: string | null
}
export const Config: Codec<ConfigInit, Config>

export type CreateTopicResponse = {
  created: boolean
}
export interface CreateTopicResponseInit {
  readonly created?: boolean | null
}
export const CreateTopicResponse: Codec<CreateTopicResponseInit, CreateTopicResponse>

export type ConfigureGroupRequest = {
  groupId: string
  configs: Config[]
}
export interface ConfigureGroupRequestInit {
  readonly groupId?: string | null
  readonly configs?: readonly ConfigInit[] | null
}
export const ConfigureGroupRequest: Codec<ConfigureGroupRequestInit, ConfigureGroupRequest>

export type ConfigureGroupResponse = {
}
export interface ConfigureGroupResponseInit {
}
export const ConfigureGroupResponse: Codec<ConfigureGroupResponseInit, ConfigureGroupResponse>

export type FetchCommittedOffsetsRequest = {
  groupId: string
  partitions: TopicPartition[]
}
export interface FetchCommittedOffsetsRequestInit {
  readonly groupId?: string | null
  readonly partitions?: readonly TopicPartitionInit[] | null
}
export const FetchCommittedOffsetsRequest: Codec<FetchCommittedOffsetsRequestInit, FetchCommittedOffsetsRequest>

export type TopicPartition = {
  topic: string
  partition: number
}
export interface TopicPartitionInit {
  readonly topic?: string | null
  readonly partition?: number | null
}
export const TopicPartition: Codec<TopicPartitionInit, TopicPartition>

export type FetchCommittedOffsetsResponse = {
  offsets: CommittedOffset[]
}
export interface FetchCommittedOffsetsResponseInit {
  readonly offsets?: readonly CommittedOffsetInit[] | null
}
export const FetchCommittedOffsetsResponse: Codec<FetchCommittedOffsetsResponseInit, FetchCommittedOffsetsResponse>

export type CommittedOffset = {
  topic: string
  partition: number
  offset: number
  leaderEpoch: number
  metadata: string
}
export interface CommittedOffsetInit {
  readonly topic?: string | null
  readonly partition?: number | null
  readonly offset?: number | null
  readonly leaderEpoch?: number | null
  readonly metadata?: string | null
}
export const CommittedOffset: Codec<CommittedOffsetInit, CommittedOffset>

export type ConsumerRequest = {
  groupId: string
  memberId: string
  topics: string[]
  rebalanceTimeoutMs: number
  commit: Commit | null
  adopted: number
  leaves: boolean
}
export interface ConsumerRequestInit {
  readonly groupId?: string | null
  readonly memberId?: string | null
  readonly topics?: readonly string[] | null
  readonly rebalanceTimeoutMs?: number | null
  readonly commit?: CommitInit | null
  readonly adopted?: number | null
  readonly leaves?: boolean | null
}
export const ConsumerRequest: Codec<ConsumerRequestInit, ConsumerRequest>

export type Commit = {
  id: number
  offsets: OffsetToCommit[]
}
export interface CommitInit {
  readonly id?: number | null
  readonly offsets?: readonly OffsetToCommitInit[] | null
}
export const Commit: Codec<CommitInit, Commit>

export type OffsetToCommit = {
  topicId: string
  partition: number
  offset: number
}
export interface OffsetToCommitInit {
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly offset?: number | null
}
export const OffsetToCommit: Codec<OffsetToCommitInit, OffsetToCommit>

export type ConsumerResponse = {
  assignment: ConsumerAssignment | null
  result: CommitResult | null
}
export interface ConsumerResponseInit {
  readonly assignment?: ConsumerAssignmentInit | null
  readonly result?: CommitResultInit | null
}
export const ConsumerResponse: Codec<ConsumerResponseInit, ConsumerResponse>

export type ConsumerAssignment = {
  number: number
  partitions: AssignedPartition[]
}
export interface ConsumerAssignmentInit {
  readonly number?: number | null
  readonly partitions?: readonly AssignedPartitionInit[] | null
}
export const ConsumerAssignment: Codec<ConsumerAssignmentInit, ConsumerAssignment>

export type AssignedPartition = {
  topic: string
  topicId: string
  partition: number
  committedOffset: number
}
export interface AssignedPartitionInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly committedOffset?: number | null
}
export const AssignedPartition: Codec<AssignedPartitionInit, AssignedPartition>

export type CommitResult = {
  id: number
  error: Failure | null
}
export interface CommitResultInit {
  readonly id?: number | null
  readonly error?: FailureInit | null
}
export const CommitResult: Codec<CommitResultInit, CommitResult>

export type JoinShareGroupRequest = {
  groupId: string
  memberId: string
  topics: string[]
}
export interface JoinShareGroupRequestInit {
  readonly groupId?: string | null
  readonly memberId?: string | null
  readonly topics?: readonly string[] | null
}
export const JoinShareGroupRequest: Codec<JoinShareGroupRequestInit, JoinShareGroupRequest>

export type ShareAssignment = {
  partitions: SharedPartition[]
  topicsFromEnd: string[]
}
export interface ShareAssignmentInit {
  readonly partitions?: readonly SharedPartitionInit[] | null
  readonly topicsFromEnd?: readonly string[] | null
}
export const ShareAssignment: Codec<ShareAssignmentInit, ShareAssignment>

export type SharedPartition = {
  topic: string
  topicId: string
  partition: number
}
export interface SharedPartitionInit {
  readonly topic?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
}
export const SharedPartition: Codec<SharedPartitionInit, SharedPartition>

export type WorkRequest = {
  groupId: string
  memberId: string
  partitions: SharedPartitions | null
  moreRecords: number
  acknowledgements: Acknowledgement[]
  reportsStarts: boolean
}
export interface WorkRequestInit {
  readonly groupId?: string | null
  readonly memberId?: string | null
  readonly partitions?: SharedPartitionsInit | null
  readonly moreRecords?: number | null
  readonly acknowledgements?: readonly AcknowledgementInit[] | null
  readonly reportsStarts?: boolean | null
}
export const WorkRequest: Codec<WorkRequestInit, WorkRequest>

export type SharedPartitions = {
  partitions: SharedPartition[]
}
export interface SharedPartitionsInit {
  readonly partitions?: readonly SharedPartitionInit[] | null
}
export const SharedPartitions: Codec<SharedPartitionsInit, SharedPartitions>

export type Acknowledgement = {
  id: number
  topicId: string
  partition: number
  firstOffset: number
  lastOffset: number
  type: number
  delayMs: number
  deliveryCount: number
  error: string
  report: JobReport | null
}
export interface AcknowledgementInit {
  readonly id?: number | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly firstOffset?: number | null
  readonly lastOffset?: number | null
  readonly type?: number | null
  readonly delayMs?: number | null
  readonly deliveryCount?: number | null
  readonly error?: string | null
  readonly report?: JobReportInit | null
}
export const Acknowledgement: Codec<AcknowledgementInit, Acknowledgement>

export type JobReport = {
  id: string
  runningMs: number | null
  isFirst: boolean
  progress: Buffer | null
  result: Buffer | null
  isChild: boolean
}
export interface JobReportInit {
  readonly id?: string | null
  readonly runningMs?: number | null
  readonly isFirst?: boolean | null
  readonly progress?: Uint8Array | null
  readonly result?: Uint8Array | null
  readonly isChild?: boolean | null
}
export const JobReport: Codec<JobReportInit, JobReport>

export type WorkResponse = {
  records: SharedRecord[]
  lockDurationMs: number
  results: AcknowledgementResult[]
  refused: RefusedPartition[]
  hasHandover: boolean
  awaitsStart: boolean
}
export interface WorkResponseInit {
  readonly records?: readonly SharedRecordInit[] | null
  readonly lockDurationMs?: number | null
  readonly results?: readonly AcknowledgementResultInit[] | null
  readonly refused?: readonly RefusedPartitionInit[] | null
  readonly hasHandover?: boolean | null
  readonly awaitsStart?: boolean | null
}
export const WorkResponse: Codec<WorkResponseInit, WorkResponse>

export type SharedRecord = {
  topicId: string
  partition: number
  deliveryCount: number
  record: Record | null
  interruptions: number
}
export interface SharedRecordInit {
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly deliveryCount?: number | null
  readonly record?: RecordInit | null
  readonly interruptions?: number | null
}
export const SharedRecord: Codec<SharedRecordInit, SharedRecord>

export type AcknowledgementResult = {
  id: number
  error: Failure | null
}
export interface AcknowledgementResultInit {
  readonly id?: number | null
  readonly error?: FailureInit | null
}
export const AcknowledgementResult: Codec<AcknowledgementResultInit, AcknowledgementResult>

export type RefusedPartition = {
  topicId: string
  partition: number
  error: Failure | null
}
export interface RefusedPartitionInit {
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly error?: FailureInit | null
}
export const RefusedPartition: Codec<RefusedPartitionInit, RefusedPartition>

export const Storage: {
  readonly append: Method<AppendRequestInit, AppendRequest, AppendResponseInit, AppendResponse>
  readonly appendStream: Method<AppendStreamRequestInit, AppendStreamRequest, AppendStreamResponseInit, AppendStreamResponse>
  readonly cancel: Method<CancelRequestInit, CancelRequest, CancelResponseInit, CancelResponse>
  readonly initProducer: Method<InitProducerRequestInit, InitProducerRequest, InitProducerResponseInit, InitProducerResponse>
  readonly read: Method<ReadRequestInit, ReadRequest, ReadResponseInit, ReadResponse>
  readonly listOffsets: Method<ListOffsetsRequestInit, ListOffsetsRequest, ListOffsetsResponseInit, ListOffsetsResponse>
  readonly describeTopics: Method<DescribeTopicsRequestInit, DescribeTopicsRequest, DescribeTopicsResponseInit, DescribeTopicsResponse>
  readonly createTopic: Method<CreateTopicRequestInit, CreateTopicRequest, CreateTopicResponseInit, CreateTopicResponse>
  readonly configureGroup: Method<ConfigureGroupRequestInit, ConfigureGroupRequest, ConfigureGroupResponseInit, ConfigureGroupResponse>
  readonly fetchCommittedOffsets: Method<FetchCommittedOffsetsRequestInit, FetchCommittedOffsetsRequest, FetchCommittedOffsetsResponseInit, FetchCommittedOffsetsResponse>
  readonly joinConsumerGroup: Method<ConsumerRequestInit, ConsumerRequest, ConsumerResponseInit, ConsumerResponse>
  readonly joinShareGroup: Method<JoinShareGroupRequestInit, JoinShareGroupRequest, ShareAssignmentInit, ShareAssignment>
  readonly work: Method<WorkRequestInit, WorkRequest, WorkResponseInit, WorkResponse>
}
export type StorageHandlers = {
  append: grpc.handleUnaryCall<AppendRequest, AppendResponseInit>
  appendStream: grpc.handleBidiStreamingCall<AppendStreamRequest, AppendStreamResponseInit>
  cancel: grpc.handleUnaryCall<CancelRequest, CancelResponseInit>
  initProducer: grpc.handleUnaryCall<InitProducerRequest, InitProducerResponseInit>
  read: grpc.handleServerStreamingCall<ReadRequest, ReadResponseInit>
  listOffsets: grpc.handleUnaryCall<ListOffsetsRequest, ListOffsetsResponseInit>
  describeTopics: grpc.handleUnaryCall<DescribeTopicsRequest, DescribeTopicsResponseInit>
  createTopic: grpc.handleUnaryCall<CreateTopicRequest, CreateTopicResponseInit>
  configureGroup: grpc.handleUnaryCall<ConfigureGroupRequest, ConfigureGroupResponseInit>
  fetchCommittedOffsets: grpc.handleUnaryCall<FetchCommittedOffsetsRequest, FetchCommittedOffsetsResponseInit>
  joinConsumerGroup: grpc.handleBidiStreamingCall<ConsumerRequest, ConsumerResponseInit>
  joinShareGroup: grpc.handleServerStreamingCall<JoinShareGroupRequest, ShareAssignmentInit>
  work: grpc.handleBidiStreamingCall<WorkRequest, WorkResponseInit>
}

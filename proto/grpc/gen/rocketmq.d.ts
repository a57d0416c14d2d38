// Made by `npm run gen` from proto/grpc/rocketmq.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export const Code: {
  readonly CODE_UNSPECIFIED: 0
  readonly OK: 20000
  readonly MULTIPLE_RESULTS: 30000
  readonly BAD_REQUEST: 40000
  readonly ILLEGAL_ACCESS_POINT: 40001
  readonly ILLEGAL_TOPIC: 40002
  readonly ILLEGAL_CONSUMER_GROUP: 40003
  readonly ILLEGAL_MESSAGE_TAG: 40004
  readonly ILLEGAL_MESSAGE_KEY: 40005
  readonly ILLEGAL_MESSAGE_GROUP: 40006
  readonly ILLEGAL_MESSAGE_PROPERTY_KEY: 40007
  readonly INVALID_TRANSACTION_ID: 40008
  readonly ILLEGAL_MESSAGE_ID: 40009
  readonly ILLEGAL_FILTER_EXPRESSION: 40010
  readonly ILLEGAL_INVISIBLE_TIME: 40011
  readonly ILLEGAL_DELIVERY_TIME: 40012
  readonly INVALID_RECEIPT_HANDLE: 40013
  readonly MESSAGE_CORRUPTED: 40016
  readonly CLIENT_ID_REQUIRED: 40017
  readonly UNAUTHORIZED: 40100
  readonly FORBIDDEN: 40300
  readonly MESSAGE_NOT_FOUND: 40401
  readonly TOPIC_NOT_FOUND: 40402
  readonly PAYLOAD_TOO_LARGE: 41300
  readonly MESSAGE_BODY_TOO_LARGE: 41301
  readonly MESSAGE_BODY_EMPTY: 41302
  readonly TOO_MANY_REQUESTS: 42900
  readonly MESSAGE_PROPERTIES_TOO_LARGE: 43101
  readonly INTERNAL_SERVER_ERROR: 50001
  readonly PROXY_TIMEOUT: 50400
  readonly UNSUPPORTED: 50500
}

export const MessageType: {
  readonly MESSAGE_TYPE_UNSPECIFIED: 0
  readonly NORMAL: 1
  readonly FIFO: 2
  readonly DELAY: 3
  readonly TRANSACTION: 4
  readonly LITE: 5
  readonly PRIORITY: 6
}

export const ClientType: {
  readonly CLIENT_TYPE_UNSPECIFIED: 0
  readonly PRODUCER: 1
  readonly PUSH_CONSUMER: 2
  readonly SIMPLE_CONSUMER: 3
}

export const Encoding: {
  readonly ENCODING_UNSPECIFIED: 0
  readonly IDENTITY: 1
  readonly GZIP: 2
}

export const TransactionResolution: {
  readonly TRANSACTION_RESOLUTION_UNSPECIFIED: 0
  readonly COMMIT: 1
  readonly ROLLBACK: 2
}

export const FilterType: {
  readonly FILTER_TYPE_UNSPECIFIED: 0
  readonly TAG: 1
  readonly SQL: 2
}

export type Status = {
  code: number
  message: string
}
export interface StatusInit {
  readonly code?: number | null
  readonly message?: string | null
}
export const Status: Codec<StatusInit, Status>

export type StatusResponse = {
  status: Status | null
}
export interface StatusResponseInit {
  readonly status?: StatusInit | null
}
export const StatusResponse: Codec<StatusResponseInit, StatusResponse>

export type Time = {
  seconds: number
  nanos: number
}
export interface TimeInit {
  readonly seconds?: number | null
  readonly nanos?: number | null
}
export const Time: Codec<TimeInit, Time>

export type Resource = {
  resourceNamespace: string
  name: string
}
export interface ResourceInit {
  readonly resourceNamespace?: string | null
  readonly name?: string | null
}
export const Resource: Codec<ResourceInit, Resource>

export type Address = {
  host: string
  port: number
}
export interface AddressInit {
  readonly host?: string | null
  readonly port?: number | null
}
export const Address: Codec<AddressInit, Address>

export type Endpoints = {
  scheme: number
  addresses: Address[]
}
export interface EndpointsInit {
  readonly scheme?: number | null
  readonly addresses?: readonly AddressInit[] | null
}
export const Endpoints: Codec<EndpointsInit, Endpoints>

export type Broker = {
  name: string
  endpoints: Endpoints | null
}
export interface BrokerInit {
  readonly name?: string | null
  readonly endpoints?: EndpointsInit | null
}
export const Broker: Codec<BrokerInit, Broker>

export type MessageQueue = {
  topic: Resource | null
  id: number
  permission: number
  broker: Broker | null
  acceptMessageTypes: number[]
}
export interface MessageQueueInit {
  readonly topic?: ResourceInit | null
  readonly id?: number | null
  readonly permission?: number | null
  readonly broker?: BrokerInit | null
  readonly acceptMessageTypes?: readonly number[] | null
}
export const MessageQueue: Codec<MessageQueueInit, MessageQueue>

export type QueryRouteRequest = {
  topic: Resource | null
  endpoints: Endpoints | null
}
export interface QueryRouteRequestInit {
  readonly topic?: ResourceInit | null
  readonly endpoints?: EndpointsInit | null
}
export const QueryRouteRequest: Codec<QueryRouteRequestInit, QueryRouteRequest>

export type QueryRouteResponse = {
  status: Status | null
  messageQueues: MessageQueue[]
}
export interface QueryRouteResponseInit {
  readonly status?: StatusInit | null
  readonly messageQueues?: readonly MessageQueueInit[] | null
}
export const QueryRouteResponse: Codec<QueryRouteResponseInit, QueryRouteResponse>

export type ExponentialBackoff = {
  initial: Time | null
  max: Time | null
  multiplier: number
}
export interface ExponentialBackoffInit {
  readonly initial?: TimeInit | null
  readonly max?: TimeInit | null
  readonly multiplier?: number | null
}
export const ExponentialBackoff: Codec<ExponentialBackoffInit, ExponentialBackoff>

export type CustomizedBackoff = {
  next: Time[]
}
export interface CustomizedBackoffInit {
  readonly next?: readonly TimeInit[] | null
}
export const CustomizedBackoff: Codec<CustomizedBackoffInit, CustomizedBackoff>

export type RetryPolicy = {
  maxAttempts: number
  exponentialBackoff: ExponentialBackoff | null
  customizedBackoff: CustomizedBackoff | null
}
export interface RetryPolicyInit {
  readonly maxAttempts?: number | null
  readonly exponentialBackoff?: ExponentialBackoffInit | null
  readonly customizedBackoff?: CustomizedBackoffInit | null
}
export const RetryPolicy: Codec<RetryPolicyInit, RetryPolicy>

export type Publishing = {
  topics: Resource[]
  maxBodySize: number
}
export interface PublishingInit {
  readonly topics?: readonly ResourceInit[] | null
  readonly maxBodySize?: number | null
}
export const Publishing: Codec<PublishingInit, Publishing>

export type SubscriptionEntry = {
  topic: Resource | null
}
export interface SubscriptionEntryInit {
  readonly topic?: ResourceInit | null
}
export const SubscriptionEntry: Codec<SubscriptionEntryInit, SubscriptionEntry>

export type Subscription = {
  group: Resource | null
  subscriptions: SubscriptionEntry[]
  fifo: boolean | null
  receiveBatchSize: number | null
  longPollingTimeout: Time | null
}
export interface SubscriptionInit {
  readonly group?: ResourceInit | null
  readonly subscriptions?: readonly SubscriptionEntryInit[] | null
  readonly fifo?: boolean | null
  readonly receiveBatchSize?: number | null
  readonly longPollingTimeout?: TimeInit | null
}
export const Subscription: Codec<SubscriptionInit, Subscription>

export type Metric = {
  on: boolean
}
export interface MetricInit {
  readonly on?: boolean | null
}
export const Metric: Codec<MetricInit, Metric>

export type Settings = {
  clientType: number
  backoffPolicy: RetryPolicy | null
  publishing: Publishing | null
  subscription: Subscription | null
  metric: Metric | null
}
export interface SettingsInit {
  readonly clientType?: number | null
  readonly backoffPolicy?: RetryPolicyInit | null
  readonly publishing?: PublishingInit | null
  readonly subscription?: SubscriptionInit | null
  readonly metric?: MetricInit | null
}
export const Settings: Codec<SettingsInit, Settings>

export type RecoverOrphanedTransactionCommand = {
  message: Message | null
  transactionId: string
}
export interface RecoverOrphanedTransactionCommandInit {
  readonly message?: MessageInit | null
  readonly transactionId?: string | null
}
export const RecoverOrphanedTransactionCommand: Codec<RecoverOrphanedTransactionCommandInit, RecoverOrphanedTransactionCommand>

export type TelemetryCommand = {
  status: Status | null
  settings: Settings | null
  recoverOrphanedTransactionCommand: RecoverOrphanedTransactionCommand | null
}
export interface TelemetryCommandInit {
  readonly status?: StatusInit | null
  readonly settings?: SettingsInit | null
  readonly recoverOrphanedTransactionCommand?: RecoverOrphanedTransactionCommandInit | null
}
export const TelemetryCommand: Codec<TelemetryCommandInit, TelemetryCommand>

export type ClientRequest = {
  group: Resource | null
}
export interface ClientRequestInit {
  readonly group?: ResourceInit | null
}
export const ClientRequest: Codec<ClientRequestInit, ClientRequest>

export type Digest = {
  type: number
  checksum: string
}
export interface DigestInit {
  readonly type?: number | null
  readonly checksum?: string | null
}
export const Digest: Codec<DigestInit, Digest>

export type DeadLetterQueue = {
  topic: string
  messageId: string
}
export interface DeadLetterQueueInit {
  readonly topic?: string | null
  readonly messageId?: string | null
}
export const DeadLetterQueue: Codec<DeadLetterQueueInit, DeadLetterQueue>

export type SystemProperties = {
  tag: string | null
  keys: string[]
  messageId: string
  bodyDigest: Digest | null
  bodyEncoding: number
  messageType: number
  bornTimestamp: Time | null
  bornHost: string
  storeTimestamp: Time | null
  storeHost: string
  deliveryTimestamp: Time | null
  receiptHandle: string | null
  queueId: number
  queueOffset: number | null
  invisibleDuration: Time | null
  deliveryAttempt: number | null
  messageGroup: string | null
  traceContext: string | null
  orphanedTransactionRecoveryDuration: Time | null
  deadLetterQueue: DeadLetterQueue | null
}
export interface SystemPropertiesInit {
  readonly tag?: string | null
  readonly keys?: readonly string[] | null
  readonly messageId?: string | null
  readonly bodyDigest?: DigestInit | null
  readonly bodyEncoding?: number | null
  readonly messageType?: number | null
  readonly bornTimestamp?: TimeInit | null
  readonly bornHost?: string | null
  readonly storeTimestamp?: TimeInit | null
  readonly storeHost?: string | null
  readonly deliveryTimestamp?: TimeInit | null
  readonly receiptHandle?: string | null
  readonly queueId?: number | null
  readonly queueOffset?: number | null
  readonly invisibleDuration?: TimeInit | null
  readonly deliveryAttempt?: number | null
  readonly messageGroup?: string | null
  readonly traceContext?: string | null
  readonly orphanedTransactionRecoveryDuration?: TimeInit | null
  readonly deadLetterQueue?: DeadLetterQueueInit | null
}
export const SystemProperties: Codec<SystemPropertiesInit, SystemProperties>

export type Property = {
  key: string
  value: string
}
export interface PropertyInit {
  readonly key?: string | null
  readonly value?: string | null
}
export const Property: Codec<PropertyInit, Property>

export type Message = {
  topic: Resource | null
  userProperties: Property[]
  systemProperties: SystemProperties | null
  body: Buffer
}
export interface MessageInit {
  readonly topic?: ResourceInit | null
  readonly userProperties?: readonly PropertyInit[] | null
  readonly systemProperties?: SystemPropertiesInit | null
  readonly body?: Uint8Array | null
}
export const Message: Codec<MessageInit, Message>

export type SendMessageRequest = {
  messages: Message[]
}
export interface SendMessageRequestInit {
  readonly messages?: readonly MessageInit[] | null
}
export const SendMessageRequest: Codec<SendMessageRequestInit, SendMessageRequest>

export type SendResultEntry = {
  status: Status | null
  messageId: string
  transactionId: string
  offset: number
  recallHandle: string
}
export interface SendResultEntryInit {
  readonly status?: StatusInit | null
  readonly messageId?: string | null
  readonly transactionId?: string | null
  readonly offset?: number | null
  readonly recallHandle?: string | null
}
export const SendResultEntry: Codec<SendResultEntryInit, SendResultEntry>

export type SendMessageResponse = {
  status: Status | null
  entries: SendResultEntry[]
}
export interface SendMessageResponseInit {
  readonly status?: StatusInit | null
  readonly entries?: readonly SendResultEntryInit[] | null
}
export const SendMessageResponse: Codec<SendMessageResponseInit, SendMessageResponse>

export type EndTransactionRequest = {
  topic: Resource | null
  messageId: string
  transactionId: string
  resolution: number
}
export interface EndTransactionRequestInit {
  readonly topic?: ResourceInit | null
  readonly messageId?: string | null
  readonly transactionId?: string | null
  readonly resolution?: number | null
}
export const EndTransactionRequest: Codec<EndTransactionRequestInit, EndTransactionRequest>

export type RecallMessageRequest = {
  topic: Resource | null
  recallHandle: string
}
export interface RecallMessageRequestInit {
  readonly topic?: ResourceInit | null
  readonly recallHandle?: string | null
}
export const RecallMessageRequest: Codec<RecallMessageRequestInit, RecallMessageRequest>

export type RecallMessageResponse = {
  status: Status | null
  messageId: string
}
export interface RecallMessageResponseInit {
  readonly status?: StatusInit | null
  readonly messageId?: string | null
}
export const RecallMessageResponse: Codec<RecallMessageResponseInit, RecallMessageResponse>

export type QueryAssignmentRequest = {
  topic: Resource | null
  group: Resource | null
  endpoints: Endpoints | null
}
export interface QueryAssignmentRequestInit {
  readonly topic?: ResourceInit | null
  readonly group?: ResourceInit | null
  readonly endpoints?: EndpointsInit | null
}
export const QueryAssignmentRequest: Codec<QueryAssignmentRequestInit, QueryAssignmentRequest>

export type Assignment = {
  messageQueue: MessageQueue | null
}
export interface AssignmentInit {
  readonly messageQueue?: MessageQueueInit | null
}
export const Assignment: Codec<AssignmentInit, Assignment>

export type QueryAssignmentResponse = {
  status: Status | null
  assignments: Assignment[]
}
export interface QueryAssignmentResponseInit {
  readonly status?: StatusInit | null
  readonly assignments?: readonly AssignmentInit[] | null
}
export const QueryAssignmentResponse: Codec<QueryAssignmentResponseInit, QueryAssignmentResponse>

export type FilterExpression = {
  type: number
  expression: string
}
export interface FilterExpressionInit {
  readonly type?: number | null
  readonly expression?: string | null
}
export const FilterExpression: Codec<FilterExpressionInit, FilterExpression>

export type ReceiveMessageRequest = {
  group: Resource | null
  messageQueue: MessageQueue | null
  filterExpression: FilterExpression | null
  batchSize: number
  invisibleDuration: Time | null
  autoRenew: boolean
  longPollingTimeout: Time | null
  attemptId: string
}
export interface ReceiveMessageRequestInit {
  readonly group?: ResourceInit | null
  readonly messageQueue?: MessageQueueInit | null
  readonly filterExpression?: FilterExpressionInit | null
  readonly batchSize?: number | null
  readonly invisibleDuration?: TimeInit | null
  readonly autoRenew?: boolean | null
  readonly longPollingTimeout?: TimeInit | null
  readonly attemptId?: string | null
}
export const ReceiveMessageRequest: Codec<ReceiveMessageRequestInit, ReceiveMessageRequest>

export type ReceiveMessageResponse = {
  status: Status | null
  message: Message | null
  deliveryTimestamp: Time | null
}
export interface ReceiveMessageResponseInit {
  readonly status?: StatusInit | null
  readonly message?: MessageInit | null
  readonly deliveryTimestamp?: TimeInit | null
}
export const ReceiveMessageResponse: Codec<ReceiveMessageResponseInit, ReceiveMessageResponse>

export type AckMessageEntry = {
  messageId: string
  receiptHandle: string
}
export interface AckMessageEntryInit {
  readonly messageId?: string | null
  readonly receiptHandle?: string | null
}
export const AckMessageEntry: Codec<AckMessageEntryInit, AckMessageEntry>

export type AckMessageRequest = {
  group: Resource | null
  topic: Resource | null
  entries: AckMessageEntry[]
}
export interface AckMessageRequestInit {
  readonly group?: ResourceInit | null
  readonly topic?: ResourceInit | null
  readonly entries?: readonly AckMessageEntryInit[] | null
}
export const AckMessageRequest: Codec<AckMessageRequestInit, AckMessageRequest>

export type AckMessageResultEntry = {
  messageId: string
  receiptHandle: string
  status: Status | null
}
export interface AckMessageResultEntryInit {
  readonly messageId?: string | null
  readonly receiptHandle?: string | null
  readonly status?: StatusInit | null
}
export const AckMessageResultEntry: Codec<AckMessageResultEntryInit, AckMessageResultEntry>

export type AckMessageResponse = {
  status: Status | null
  entries: AckMessageResultEntry[]
}
export interface AckMessageResponseInit {
  readonly status?: StatusInit | null
  readonly entries?: readonly AckMessageResultEntryInit[] | null
}
export const AckMessageResponse: Codec<AckMessageResponseInit, AckMessageResponse>

export type ChangeInvisibleDurationRequest = {
  group: Resource | null
  topic: Resource | null
  receiptHandle: string
  invisibleDuration: Time | null
  suspend: boolean
}
export interface ChangeInvisibleDurationRequestInit {
  readonly group?: ResourceInit | null
  readonly topic?: ResourceInit | null
  readonly receiptHandle?: string | null
  readonly invisibleDuration?: TimeInit | null
  readonly suspend?: boolean | null
}
export const ChangeInvisibleDurationRequest: Codec<ChangeInvisibleDurationRequestInit, ChangeInvisibleDurationRequest>

export type ChangeInvisibleDurationResponse = {
  status: Status | null
  receiptHandle: string
}
export interface ChangeInvisibleDurationResponseInit {
  readonly status?: StatusInit | null
  readonly receiptHandle?: string | null
}
export const ChangeInvisibleDurationResponse: Codec<ChangeInvisibleDurationResponseInit, ChangeInvisibleDurationResponse>

export type DeadLetterRequest = {
  group: Resource | null
  topic: Resource | null
  receiptHandle: string
  maxDeliveryAttempts: number
}
export interface DeadLetterRequestInit {
  readonly group?: ResourceInit | null
  readonly topic?: ResourceInit | null
  readonly receiptHandle?: string | null
  readonly maxDeliveryAttempts?: number | null
}
export const DeadLetterRequest: Codec<DeadLetterRequestInit, DeadLetterRequest>

export const MessagingService: {
  readonly queryRoute: Method<QueryRouteRequestInit, QueryRouteRequest, QueryRouteResponseInit, QueryRouteResponse>
  readonly telemetry: Method<TelemetryCommandInit, TelemetryCommand, TelemetryCommandInit, TelemetryCommand>
  readonly heartbeat: Method<ClientRequestInit, ClientRequest, StatusResponseInit, StatusResponse>
  readonly notifyClientTermination: Method<ClientRequestInit, ClientRequest, StatusResponseInit, StatusResponse>
  readonly sendMessage: Method<SendMessageRequestInit, SendMessageRequest, SendMessageResponseInit, SendMessageResponse>
  readonly endTransaction: Method<EndTransactionRequestInit, EndTransactionRequest, StatusResponseInit, StatusResponse>
  readonly recallMessage: Method<RecallMessageRequestInit, RecallMessageRequest, RecallMessageResponseInit, RecallMessageResponse>
  readonly queryAssignment: Method<QueryAssignmentRequestInit, QueryAssignmentRequest, QueryAssignmentResponseInit, QueryAssignmentResponse>
  readonly receiveMessage: Method<ReceiveMessageRequestInit, ReceiveMessageRequest, ReceiveMessageResponseInit, ReceiveMessageResponse>
  readonly ackMessage: Method<AckMessageRequestInit, AckMessageRequest, AckMessageResponseInit, AckMessageResponse>
  readonly changeInvisibleDuration: Method<ChangeInvisibleDurationRequestInit, ChangeInvisibleDurationRequest, ChangeInvisibleDurationResponseInit, ChangeInvisibleDurationResponse>
  readonly forwardMessageToDeadLetterQueue: Method<DeadLetterRequestInit, DeadLetterRequest, StatusResponseInit, StatusResponse>
}
export type MessagingServiceHandlers = {
  queryRoute: grpc.handleUnaryCall<QueryRouteRequest, QueryRouteResponseInit>
  telemetry: grpc.handleBidiStreamingCall<TelemetryCommand, TelemetryCommandInit>
  heartbeat: grpc.handleUnaryCall<ClientRequest, StatusResponseInit>
  notifyClientTermination: grpc.handleUnaryCall<ClientRequest, StatusResponseInit>
  sendMessage: grpc.handleUnaryCall<SendMessageRequest, SendMessageResponseInit>
  endTransaction: grpc.handleUnaryCall<EndTransactionRequest, StatusResponseInit>
  recallMessage: grpc.handleUnaryCall<RecallMessageRequest, RecallMessageResponseInit>
  queryAssignment: grpc.handleUnaryCall<QueryAssignmentRequest, QueryAssignmentResponseInit>
  receiveMessage: grpc.handleServerStreamingCall<ReceiveMessageRequest, ReceiveMessageResponseInit>
  ackMessage: grpc.handleUnaryCall<AckMessageRequest, AckMessageResponseInit>
  changeInvisibleDuration: grpc.handleUnaryCall<ChangeInvisibleDurationRequest, ChangeInvisibleDurationResponseInit>
  forwardMessageToDeadLetterQueue: grpc.handleUnaryCall<DeadLetterRequest, StatusResponseInit>
}

// The table of calls between brokers: the core's services of the gateway, and the unary gRPC calls.
// A feature has its rows in its own calls.ts. Names never change, and fields are only added, as
// optional ones, so that nodes of two releases understand each other.

import { Appends } from '@samsa/proto/grpc/gen/appends'
import { Audit } from '@samsa/proto/grpc/gen/audit'
import { HeldLeaders } from '@samsa/proto/grpc/gen/held-leaders'
import { LogEnds, type Partitions } from '@samsa/proto/grpc/gen/log-ends'
import { MisplacedGroups } from '@samsa/proto/grpc/gen/misplaced-groups'
import {
  type GroupId,
  type Letters,
  type PartitionCount,
  QueueReplicas,
  ShareCounts,
  ShareGroups,
  ShareLeaders,
  type Shares,
  type Starts,
} from '@samsa/proto/grpc/gen/share-leaders'
import { ShareState } from '@samsa/proto/grpc/gen/share-state'
import { Transactions } from '@samsa/proto/grpc/gen/transactions'
import { status } from '@samsa/proto/grpc/status-codes'
import { errorByCode, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { AuditRecord } from '../access/audit/topic-queue.ts'
import type { MisplacedGroup } from '../coordinator/group/misplaced/stored-groups.ts'
import type { SharePartitionKey } from '../coordinator/share/persister.ts'
import type { AppendedOnce, AppendOnceRequest } from '../partition/io/append-once.ts'
import { BrokerError, errorCodeOf } from '../runtime/errors.ts'
import { push } from './gateway/push-messages.ts'
import {
  array,
  boolean,
  buffer,
  either,
  nullable,
  number,
  object,
  oneOf,
  optional,
  service,
  string,
  tuple,
} from './gateway/shapes.ts'
import { stateQuestions, stateResponses } from './share-state-messages.ts'
import { asIs, empty, field, type UnaryCall, unary } from './unary-call.ts'

const topicIdPartition = { topicId: string, partition: number }

/** Served by `gateway.serve`. New calls go here. */
export const calls = {
  appends: service('appends', {
    request: object({ ...topicIdPartition, afterSerial: number, bytes: tuple(buffer) }),
    response: object({
      /** Absent if the batch is committed; see QueueFullError. */
      alikeCount: optional(number),
      /** Of the committed batch. Absent if it is a part of a batch that the log had already. */
      baseOffset: optional(number),
    }),
  }),
  reads: service('reads', {
    request: object({
      ...topicIdPartition,
      leaderEpoch: number,
      offset: number,
      maxBytes: number,
      committed: boolean,
      /** Time to wait for records at the end of the log. */
      waitMs: number,
      /** The batches may be left out if none of them has this text. */
      containing: optional(string),
    }),
    response: object({
      /** That of the request, or the start or end of the log if it lies outside. */
      offset: number,
      nextOffset: number,
      startOffset: number,
      endOffset: number,
      abortedTransactions: nullable(array(object({ producerId: number, firstOffset: number }))),
      bytes: tuple(buffer),
    }),
  }),
  push,
  streamLogs: service('stream-logs', {
    request: object({
      topicId: string,
      leaderEpoch: number,
      start: optional(
        either(
          oneOf('first', 'last', 'next'),
          either(object({ offset: number }), object({ timeMs: number })),
        ),
      ),
    }),
    response: object({
      /** That of `start`, or else the first. */
      offset: number,
      endOffset: number,
      /** From that offset on; an estimate. */
      sizeBytes: number,
    }),
  }),
  streamUses: service('stream-uses', {
    request: object({ queueId: string }),
    response: object({ consumers: number, delivered: number, acked: number }),
  }),
}

const toShareGroupCoordinator = {
  timeoutMs: 10_000,
  response: {
    write: (error: KafkaErrorName) => ({ errorCode: errorCodes[error] }),
    read: ({ errorCode }: { errorCode: number }) => errorByCode(errorCode).name,
  },
  onError: () => ({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }),
}

/** The bodies are Kafka's own messages: see transaction-calls.ts. */
const aboutTransactions = {
  request: field<'body', Buffer>('body'),
  response: field<'body', Buffer>('body'),
  onError: status.INTERNAL,
}

const heldCount = {
  timeoutMs: 5_000,
  request: asIs<Partitions>(),
  response: field<'records', number>('records'),
  onError: status.FAILED_PRECONDITION,
}

const declared = {
  /** Appends a batch that the cluster itself writes. */
  appendOnce: unary(Appends.append, {
    // More than the 30 s for which the leader waits for its replicas.
    timeoutMs: 35_000,
    request: asIs<AppendOnceRequest>(),
    response: {
      write: ({ lastOffset, other }: AppendedOnce) =>
        other === null ? { lastOffset } : { lastOffset, isOther: true, other },
      read({ errorCode, errorMessage, lastOffset, isOther, other }): AppendedOnce {
        const { name } = errorByCode(errorCode)
        if (name !== 'NONE') throw new BrokerError(name, errorMessage)
        return { lastOffset, other: isOther ? other : null }
      },
    },
    onError: (error) => ({ errorCode: errorCodeOf(error), errorMessage: String(error) }),
  }),
  appendAudit: unary(Audit.append, {
    // More than the 5 s for which the leader waits for its replicas.
    timeoutMs: 10_000,
    request: field<'records', readonly AuditRecord[]>('records'),
    response: empty,
    onError: status.UNAVAILABLE,
  }),
  /** The high watermark of each partition, or why it is not known. */
  findEndOffsets: unary(LogEnds.find, {
    timeoutMs: 5_000,
    request: asIs<Partitions>(),
    response: {
      write: (ends: (number | KafkaErrorName)[]) => ({
        ends: ends.map((end) =>
          typeof end === 'number' ? { offset: end } : { errorCode: errorCodes[end] },
        ),
      }),
      read: ({ ends }) =>
        ends.map(({ offset, errorCode }) =>
          errorCode === errorCodes.NONE ? offset : errorByCode(errorCode).name,
        ),
    },
    onError: status.INTERNAL,
  }),
  /**
   * How many records wait under a name (docs/guides/delayed-messages.md). The broker must lead all
   * partitions.
   */
  countNamedRecords: unary(HeldLeaders.countNamed, heldCount),
  /** The same for all records that wait. */
  countWaitingRecords: unary(HeldLeaders.countWaiting, heldCount),
  /** Answers with the ids of the groups that must be sent again later. */
  takeMisplacedGroups: unary(MisplacedGroups.take, {
    // The other broker reads its partition three times.
    timeoutMs: 120_000,
    request: asIs<{ partition: number; groups: readonly MisplacedGroup[] }>(),
    response: field<'groupIds', string[]>('groupIds'),
    onError: status.UNAVAILABLE,
  }),

  /** Finishes the expired records at the start offsets of a share group. */
  settleShares: unary(ShareLeaders.settle, {
    // Longer than a leader may take: see `settleMsMax` in share-partition/limits.ts.
    timeoutMs: 5_000,
    request: asIs<Shares>(),
    response: empty,
    onError: status.INTERNAL,
  }),
  /** How many records of a share group are in each state. */
  countShares: unary(ShareCounts.count, {
    timeoutMs: 5_000,
    request: asIs<Starts>(),
    response: field<'counts', PartitionCount[]>('counts'),
    onError: status.INTERNAL,
  }),
  countLags: unary(ShareCounts.countLags, {
    // Longer than a leader waits for its reads, and short for the console that asks.
    timeoutMs: 2_500,
    request: asIs<Starts>(),
    response: field<'lags', number[]>('lags'),
    onError: status.INTERNAL,
  }),
  countDeadLetters: unary(ShareCounts.countLetters, {
    timeoutMs: 2_500,
    request: asIs<Letters>(),
    response: field<'letters', number>('letters'),
    onError: status.UNAVAILABLE,
  }),
  createShareState: unary(ShareGroups.createState, {
    ...toShareGroupCoordinator,
    request: asIs<SharePartitionKey>(),
  }),
  /** Answers INCONSISTENT_GROUP_PROTOCOL if a group of another kind has the id. */
  checkShareGroupId: unary(ShareGroups.checkGroupId, {
    ...toShareGroupCoordinator,
    request: asIs<GroupId>(),
  }),
  emptyShare: unary(QueueReplicas.empty, {
    ...toShareGroupCoordinator,
    request: asIs<SharePartitionKey>(),
  }),
  syncReplica: unary(QueueReplicas.sync, {
    ...toShareGroupCoordinator,
    request: asIs<{ topicId: string; partition: number }>(),
  }),
  catchUp: unary(QueueReplicas.catchUp, {
    ...toShareGroupCoordinator,
    request: field<'offset', number>('offset'),
  }),
  askShareCoordinator: unary(ShareState.ask, {
    // After a timeout the caller retries; the first request may still be carried out.
    timeoutMs: 10_000,
    request: stateQuestions,
    response: stateResponses,
    onError: status.INTERNAL,
  }),

  // Longer than the 5 s that a leader waits for its replicas to have the markers.
  writeMarkers: unary(Transactions.writeMarkers, { ...aboutTransactions, timeoutMs: 10_000 }),
  // Short, because a producer waits for it.
  addPartitions: unary(Transactions.addPartitions, { ...aboutTransactions, timeoutMs: 5_000 }),
}

type Declared = typeof declared

export type CallName = keyof Declared
export type RequestOf<Name extends CallName> = Parameters<Declared[Name]['call']>[1]
export type ResponseOf<Name extends CallName> = Awaited<ReturnType<Declared[Name]['call']>>

/**
 * Served and called by BrokerCalls. Typed so that a row keeps its types where its name is generic.
 */
export const unaryCalls: {
  readonly [Name in CallName]: UnaryCall<RequestOf<Name>, ResponseOf<Name>>
} = declared

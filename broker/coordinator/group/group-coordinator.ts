// The group coordinator: has a LedGroups for each partition of `__consumer_offsets` that this
// node leads, and routes each request to the partition of its group. Only checks what does not
// depend on the state of the group.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { LRUCache } from 'lru-cache'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { MatchPattern } from '../../runtime/pattern-thread/patterns.ts'
import { type KeyPlacement, placedPartition } from '../key-partition.ts'
import { LedPartitions } from '../led-partitions.ts'
import type { MarkerBatch, PartitionWriter } from '../partition-writer.ts'
import type { Persister } from '../share/persister.ts'
import { joinError, syncError } from './classic/responses.ts'
import { heartbeatError as consumerHeartbeatError } from './consumer/heartbeat.ts'
import { heartbeatProblem } from './consumer/request-check.ts'
import {
  type CoordinatorMemory,
  type CoordinatorMemoryOptions,
  coordinatorMemory,
} from './coordinator-memory.ts'
import type {
  AlterShareOffsetsEvent,
  ChangeKindEvent,
  DeletedTopic,
  RequestEvent,
  Requester,
} from './events.ts'
import type { Group, GroupType } from './group.ts'
import type { GroupConfig } from './group-config.ts'
import { type Described, kinds } from './kinds.ts'
import type { CommittedTopic } from './led-groups.ts'
import { LedGroups } from './led-groups.ts'
import { deletedTopicNamesMax, identifierBytesMax } from './limits.ts'
import type {
  AlterShareOffsetsRequest,
  AlterShareOffsetsResponse,
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  DeletedGroup,
  DeleteShareOffsetsRequest,
  DeleteShareOffsetsResponse,
  DescribedGroup,
  FetchedOffsets,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListedGroup,
  ListGroupsRequest,
  ListGroupsResponse,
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
import { respondToAll } from './offsets/commit.ts'
import { respondToAllTransactional } from './offsets/transactional.ts'
import { notAShareGroup } from './share/leave.ts'
import { shareHeartbeatError, shareHeartbeatProblem } from './share/request-check.ts'
import {
  alterOffsetsError,
  deleteOffsetsError as deleteShareOffsetsError,
} from './share/state-done.ts'
import type { StateTopics } from './share/state-partitions.ts'
import type { StreamsHeartbeatResult } from './streams/heartbeat-result.ts'
import { streamsHeartbeatError, streamsHeartbeatProblem } from './streams/request-check.ts'
import type { TopicsView } from './topics-view.ts'

/** The caller of a request; part of the handler's RequestContext. */
export interface GroupCaller {
  readonly apiVersion: number
  readonly clientId: string | null
  readonly clientHost: string
  readonly principal: string
  readonly signal: AbortSignal
}

export interface GroupCoordinatorOptions extends CoordinatorMemoryOptions, KeyPlacement {
  readonly config: () => GroupConfig
  /** The current topics of the cluster. */
  readonly topics: () => TopicsView
  /** Whether a pattern of this caller may match the topic. */
  readonly mayDescribe: (requester: Requester, topic: string) => boolean
  readonly matchPattern: MatchPattern
  /** Stores the state of share partitions. */
  readonly persister: Persister
  /** The group of a queue counts as in use, so that its state is neither reset nor deleted. */
  readonly isOfQueue?: (groupId: string) => boolean
  readonly onLoaded?: (led: LedGroups) => void
  readonly writer: PartitionWriter
  readonly clock: Clock
  readonly timers: Timers
  /** Returns a random UUID in its usual text form, for member ids. */
  readonly newUuid: () => string
  /**
   * Reports an error of a partition. It is loaded again if it failed to load, broke an invariant,
   * or a write has an uncertain result; not for other errors, such as an unreadable record.
   */
  readonly onFault: (partition: number, error: unknown) => void
}

/** For requests without a client connection. */
const forGood = new AbortController().signal

const ofQueue = {
  errorCode: errorCodes.NON_EMPTY_GROUP,
  errorMessage: 'The group belongs to a queue: purge or delete the queue instead.',
  responses: [],
}

interface StaticMember {
  readonly groupId: string
  readonly memberId: string
}

type WithoutToken<Event> = Event extends unknown ? Omit<Event, 'token'> : never

export type CountedGroup = Pick<Group, 'type' | 'state'>

export class GroupCoordinator {
  readonly #options: GroupCoordinatorOptions
  readonly led: LedPartitions<RequestEvent, LedGroups>
  readonly memory: CoordinatorMemory
  /** The static member of the consumer protocol that last used each connection. */
  readonly #staticMembers = new WeakMap<AbortSignal, StaticMember>()
  readonly #deletedTopics = new LRUCache<string, true>({ maxSize: deletedTopicNamesMax })

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options
    const shards = () => [...this.led.all()].flatMap((led) => led.state ?? [])
    this.memory = coordinatorMemory(shards, options)
    this.led = new LedPartitions({
      partitionFor: (groupId) => placedPartition(groupId, options),
      make: (leadership) => new LedGroups({ ...options, ...leadership, memory: this.memory }),
      periodicTasks: [
        {
          intervalMs: () => options.config().offsetsRetentionCheckIntervalMs,
          act: (partition) => partition.feed({ type: 'expireOffsets' }),
        },
      ],
      timers: options.timers,
    })
  }

  /** Removes offsets of deleted topics. */
  onTopicsDeleted(topics: readonly DeletedTopic[]): void {
    for (const partition of this.led.all()) partition.removeTopics(topics)
    for (const { name } of topics) this.#deletedTopics.set(name, true, { size: 1 })
  }

  /** Whether this process has seen a topic with this name deleted. */
  wasDeleted(topic: string): boolean {
    return this.#deletedTopics.has(topic)
  }

  close(): void {
    this.led.close()
  }

  joinGroup(
    request: JoinGroupRequest,
    caller: GroupCaller,
    { isOnlyMember = false } = {},
  ): Promise<JoinGroupResponse> {
    const refused = (error: KafkaErrorName) => joinError(request.memberId, error)
    const { groupId, sessionTimeoutMs } = request
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.#options.config()
    const clientId = caller.clientId ?? ''
    const isInRange =
      sessionTimeoutMs >= minSessionTimeoutMs && sessionTimeoutMs <= maxSessionTimeoutMs
    if (groupId !== '' && !isInRange) return Promise.resolve(refused('INVALID_SESSION_TIMEOUT'))
    const { apiVersion, principal } = caller
    // The form in which Kafka shows and stores it.
    const clientHost = `/${caller.clientHost}`
    const uuid = this.#options.newUuid()
    return this.#call(caller, refused, {
      type: 'joinGroup',
      groupId,
      request,
      apiVersion,
      clientId,
      clientHost,
      principal,
      uuid,
      isOnlyMember,
    })
  }

  syncGroup(request: SyncGroupRequest, caller: GroupCaller): Promise<SyncGroupResponse> {
    const { groupId } = request
    return this.#call(caller, syncError, { type: 'syncGroup', groupId, request })
  }

  heartbeat(request: HeartbeatRequest, caller: GroupCaller): Promise<HeartbeatResponse> {
    const { groupId } = request
    return this.#call(caller, heartbeatError, { type: 'heartbeat', groupId, request })
  }

  leaveGroup(request: LeaveGroupRequest, caller: GroupCaller): Promise<LeaveGroupResponse> {
    const { groupId } = request
    return this.#call(caller, leaveError, { type: 'leaveGroup', groupId, request })
  }

  /** ConsumerGroupHeartbeat: a member joins, stays in or leaves a group (KIP-848). */
  async consumerHeartbeat(
    request: ConsumerHeartbeatRequest,
    caller: GroupCaller,
  ): Promise<ConsumerHeartbeatResponse> {
    const problem = await heartbeatProblem(request, {
      apiVersion: caller.apiVersion,
      assignors: this.#options.config().consumer.assignors,
      matchPattern: this.#options.matchPattern,
    })
    if (problem !== null) return consumerHeartbeatError(problem.kafkaError, problem.message)
    const { groupId } = request
    const clientId = caller.clientId ?? ''
    const clientHost = `/${caller.clientHost}`
    const uuid = this.#options.newUuid()
    if (request.instanceId !== null) {
      this.#watch(caller.signal, { groupId, memberId: request.memberId || uuid })
    }
    return this.#route(caller, consumerHeartbeatError, {
      type: 'consumerHeartbeat',
      groupId,
      request,
      clientId,
      clientHost,
      principal: caller.principal,
      uuid,
      connection: caller.signal,
    })
  }

  /** Tells the group when the connection with the static member's last heartbeat closes. */
  #watch(connection: AbortSignal, member: StaticMember): void {
    const isWatched = this.#staticMembers.has(connection)
    this.#staticMembers.set(connection, member)
    if (isWatched) return
    const onClosed = () => {
      const last = this.#staticMembers.get(connection)
      if (last === undefined) return
      const partition = this.led.at(this.led.partitionFor(last.groupId))
      partition?.feed({ type: 'disconnected', ...last, connection })
    }
    connection.addEventListener('abort', onClosed, { once: true })
  }

  /** StreamsGroupHeartbeat: a member joins, stays in or leaves a group (KIP-1071). */
  streamsHeartbeat(
    request: StreamsHeartbeatRequest,
    caller: GroupCaller,
  ): Promise<StreamsHeartbeatResult> {
    const problem = streamsHeartbeatProblem(request)
    if (problem !== null) {
      return Promise.resolve(streamsHeartbeatError(problem.kafkaError, problem.message))
    }
    const { groupId } = request
    const clientId = caller.clientId ?? ''
    const clientHost = `/${caller.clientHost}`
    return this.#route(caller, streamsHeartbeatError, {
      type: 'streamsHeartbeat',
      groupId,
      request,
      clientId,
      clientHost,
    })
  }

  /** ShareGroupHeartbeat: a member joins, stays in or leaves a share group (KIP-932). */
  shareHeartbeat(
    request: ShareHeartbeatRequest,
    caller: GroupCaller,
  ): Promise<ShareHeartbeatResponse> {
    const problem = shareHeartbeatProblem(request)
    if (problem !== null) return Promise.resolve(shareHeartbeatError('INVALID_REQUEST', problem))
    const { groupId } = request
    const clientId = caller.clientId ?? ''
    const clientHost = `/${caller.clientHost}`
    return this.#route(caller, shareHeartbeatError, {
      type: 'shareHeartbeat',
      groupId,
      request,
      clientId,
      clientHost,
    })
  }

  /** The share partitions of a group with stored state, by topic id. */
  shareState(groupId: string, caller: GroupCaller): Promise<StateTopics | KafkaErrorName> {
    const refused = (error: KafkaErrorName): StateTopics | KafkaErrorName => error
    return this.#call(caller, refused, { type: 'describeShareState', groupId })
  }

  alterShareOffsets(
    request: AlterShareOffsetsRequest,
    caller: GroupCaller,
    {
      isFirstState = false,
      progress,
    }: Pick<AlterShareOffsetsEvent, 'isFirstState' | 'progress'> = {},
  ): Promise<AlterShareOffsetsResponse> {
    const { groupId } = request
    if (!isFirstState && this.#options.isOfQueue?.(groupId)) return Promise.resolve(ofQueue)
    return this.#call(caller, alterOffsetsError, {
      type: 'alterShareOffsets',
      isFirstState,
      progress,
      groupId,
      request,
    })
  }

  deleteShareOffsets(
    request: DeleteShareOffsetsRequest,
    caller: GroupCaller,
  ): Promise<DeleteShareOffsetsResponse> {
    const { groupId } = request
    if (this.#options.isOfQueue?.(groupId)) return Promise.resolve(ofQueue)
    return this.#call(caller, deleteShareOffsetsError, {
      type: 'deleteShareOffsets',
      groupId,
      request,
    })
  }

  /** See share/change-kind.ts. The group of a queue keeps its kind. */
  changeKind(groupId: string, to: ChangeKindEvent['to'], caller: GroupCaller) {
    const refused = (error: KafkaErrorName) => error
    if (this.#options.isOfQueue?.(groupId))
      return Promise.resolve(refused('INCONSISTENT_GROUP_PROTOCOL'))
    return this.#call(caller, refused, { type: 'changeKind', groupId, to })
  }

  /** Each topic has a name, and its id if known. Topics that do not exist must be left out. */
  commitOffsets(request: OffsetCommitRequest, caller: GroupCaller): Promise<OffsetCommitResponse> {
    const { groupId } = request
    const { apiVersion } = caller
    const refused = (error: KafkaErrorName) => respondToAll(request, errorCodes[error])
    return this.#route(caller, refused, { type: 'commitOffsets', groupId, request, apiVersion })
  }

  /** `guard`: see TransactionalBatch. */
  commitTransactional(
    request: TxnOffsetCommitRequest,
    context: { readonly topicIds: ReadonlyMap<string, string>; readonly guard: object | null },
    caller: GroupCaller,
  ): Promise<TxnOffsetCommitResponse> {
    const { groupId } = request
    const refused = (error: KafkaErrorName) => respondToAllTransactional(request, errorCodes[error])
    return this.#call(caller, refused, {
      ...context,
      type: 'commitTransactional',
      groupId,
      request,
    })
  }

  /**
   * Called when a transaction ends in a partition of `__consumer_offsets`. Resolves once that is
   * committed.
   */
  endTransaction(partition: number, marker: MarkerBatch): Promise<KafkaErrorName> {
    const led = this.led.at(partition)
    if (led === undefined) return Promise.resolve('NOT_LEADER_OR_FOLLOWER')
    return led.call<KafkaErrorName>(
      (token) => ({ type: 'endTransaction', groupId: '', token, marker }),
      { refused: (error) => error, signal: forGood },
    )
  }

  /** Topics have names, as in commitOffsets. Null topics: all offsets of the group. */
  fetchOffsets(
    request: OffsetFetchGroup,
    { requireStable }: { readonly requireStable: boolean },
    caller: GroupCaller,
  ): Promise<FetchedOffsets> {
    const { groupId } = request
    const refused = (error: KafkaErrorName) => ({
      groupId,
      topics: [],
      errorCode: errorCodes[error],
    })
    return this.#route(caller, refused, { type: 'fetchOffsets', groupId, request, requireStable })
  }

  deleteOffsets(request: OffsetDeleteRequest, caller: GroupCaller): Promise<OffsetDeleteResponse> {
    const { groupId } = request
    return this.#call(caller, deleteOffsetsError, { type: 'deleteOffsets', groupId, request })
  }

  /** The groups of this node, without those in partitions that are still loading. */
  *counted(): Generator<CountedGroup> {
    for (const partition of this.led.all()) yield* partition.groups()
  }

  /** Committed offsets of all groups, by group and topic. */
  *committed(): Generator<CommittedTopic> {
    for (const partition of this.led.all()) yield* partition.committed()
  }

  /**
   * The groups of this node. Returns an error while some are loading, instead of an incomplete
   * list.
   */
  listGroups({ statesFilter, typesFilter }: ListGroupsRequest): ListGroupsResponse {
    const groups: ListedGroup[] = []
    for (const partition of this.led.all()) {
      if (partition.refusal === 'COORDINATOR_LOAD_IN_PROGRESS') {
        return { errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS, groups: [] }
      }
      groups.push(...partition.list())
    }
    const states = lowerCaseSet(statesFilter)
    const types = lowerCaseSet(typesFilter)
    const matching = groups.filter(
      ({ groupState = '', groupType = '' }) =>
        (states.size === 0 || states.has(groupState.toLowerCase())) &&
        (types.size === 0 || types.has(groupType.toLowerCase())),
    )
    return { errorCode: errorCodes.NONE, groups: matching }
  }

  /** DescribeGroups, which also finds the classic group with an empty id. */
  describeGroup(groupId: string, caller: GroupCaller): Promise<DescribedGroup> {
    return this.#describe('classic', groupId, caller)
  }

  /** Asks for each group separately, so that an error of one does not affect the others. */
  describeGroups<T extends GroupType>(
    kind: T,
    groupIds: readonly string[],
    caller: GroupCaller,
  ): Promise<Described<T>[]> {
    const described = groupIds.map((groupId) =>
      groupId === ''
        ? Promise.resolve(kinds[kind].describe.refuse(groupId, 'INVALID_GROUP_ID'))
        : this.#describe(kind, groupId, caller),
    )
    return Promise.all(described)
  }

  #describe<T extends GroupType>(
    kind: T,
    groupId: string,
    caller: GroupCaller,
  ): Promise<Described<T>> {
    const refused = (error: KafkaErrorName) => kinds[kind].describe.refuse(groupId, error)
    return this.#route(caller, refused, {
      type: 'describeGroup',
      kind,
      groupId,
      apiVersion: caller.apiVersion,
    })
  }

  /** NONE if the id is free or a share group's; INCONSISTENT_GROUP_PROTOCOL if another's. */
  async checkShareGroupId(groupId: string, caller: GroupCaller): Promise<number> {
    const { errorCode, errorMessage } = await this.#describe('share', groupId, caller)
    if (errorCode !== errorCodes.GROUP_ID_NOT_FOUND) return errorCode ?? errorCodes.NONE
    const isOther = errorMessage === notAShareGroup(groupId, true).message
    return isOther ? errorCodes.INCONSISTENT_GROUP_PROTOCOL : errorCodes.NONE
  }

  deleteGroups(groupIds: readonly string[], caller: GroupCaller): Promise<DeletedGroup[]> {
    return Promise.all(Array.from(new Set(groupIds), (id) => this.#deleteGroup(id, caller)))
  }

  async #deleteGroup(groupId: string, caller: GroupCaller): Promise<DeletedGroup> {
    if (this.#options.isOfQueue?.(groupId)) {
      // A group of another kind is not the queue's, but in its way.
      const isOther =
        (await this.checkShareGroupId(groupId, caller)) === errorCodes.INCONSISTENT_GROUP_PROTOCOL
      if (!isOther) return { groupId, errorCode: ofQueue.errorCode }
    }
    const refused = (error: KafkaErrorName) => ({ groupId, errorCode: errorCodes[error] })
    return await this.#route(caller, refused, { type: 'deleteGroup', groupId })
  }

  #call<Response>(
    caller: GroupCaller,
    refused: (error: KafkaErrorName) => Response,
    event: WithoutToken<RequestEvent>,
  ): Promise<Response> {
    // Old consumers commit and fetch offsets with an empty group id. Those requests, and the ones
    // that describe or delete such a group, call #route directly.
    if (event.groupId === '') return Promise.resolve(refused('INVALID_GROUP_ID'))
    return this.#route(caller, refused, event)
  }

  #route<Response>(
    { signal }: GroupCaller,
    refused: (error: KafkaErrorName) => Response,
    event: WithoutToken<RequestEvent>,
  ): Promise<Response> {
    // Records store the length of a group id in 16 bits.
    if (Buffer.byteLength(event.groupId) > identifierBytesMax) {
      return Promise.resolve(refused('INVALID_GROUP_ID'))
    }
    return this.led.call(event.groupId, (token) => ({ ...event, token }), { refused, signal })
  }
}

/** While the group is loading, members need not rejoin. */
function heartbeatError(error: KafkaErrorName): HeartbeatResponse {
  const isLoading = error === 'COORDINATOR_LOAD_IN_PROGRESS'
  return { errorCode: isLoading ? errorCodes.NONE : errorCodes[error] }
}

function leaveError(error: KafkaErrorName): LeaveGroupResponse {
  return { errorCode: errorCodes[error], members: [] }
}

function deleteOffsetsError(error: KafkaErrorName): OffsetDeleteResponse {
  return { errorCode: errorCodes[error], topics: [] }
}

function lowerCaseSet(filter: readonly string[]): ReadonlySet<string> {
  return new Set(filter.map((value) => value.trim().toLowerCase()))
}

// Runs a GroupShard with a fake clock and a log in memory, and describes its effects in words.
// Clients have short names, from which their member ids follow, so that a trace is easy to read.
// Writes complete at once unless the test holds them.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { countOffsetsBytes } from '../../broker/coordinator/group/coordinator-memory.ts'
import type { Effect } from '../../broker/coordinator/group/effect.ts'
import type {
  DeletedTopic,
  RequestEvent,
  ShardEvent,
} from '../../broker/coordinator/group/events.ts'
import type { GroupConfig } from '../../broker/coordinator/group/group-config.ts'
import { GroupShard } from '../../broker/coordinator/group/group-shard.ts'
import { MemberMemory } from '../../broker/coordinator/group/member-memory.ts'
import type {
  FetchedOffsets,
  JoinGroupRequest,
  LeaveGroupRequest,
  OffsetCommitRequest,
  OffsetFetchGroup,
} from '../../broker/coordinator/group/messages.ts'
import type { StateFailures, StateJob } from '../../broker/coordinator/group/share/state-job.ts'
import { noTopics, type TopicsView } from '../../broker/coordinator/group/topics-view.ts'
import type { KeyValueRecord } from '../../broker/coordinator/partition-writer.ts'
import { MemoryBudget } from '../../broker/runtime/memory-budget.ts'
import { subscription } from './consumer-protocol.ts'
import { defaultGroupConfig } from './group-config.ts'
import { fetchedWords, type ResponseFields, recordWords, responseWords } from './group-words.ts'

export interface JoinOptions extends Partial<JoinGroupRequest> {
  readonly version?: number
  /** Protocol names, each with the metadata of `topics`. */
  readonly supports?: readonly string[]
  readonly topics?: readonly string[]
}

interface HeldWrite {
  readonly writeId: number
  readonly records: readonly KeyValueRecord[]
}

/** Offset between wall-clock and monotonic time, so that a mix-up is noticed. */
const wallStartMs = 1_700_000_000_000

export class GroupDriver {
  shard = new GroupShard()
  config: GroupConfig
  topics: TopicsView = noTopics
  memory = new MemberMemory(() => this.shard.state.groups.values())
  offsetMemory = this.#offsetMemory(Number.POSITIVE_INFINITY)
  nowMs = 0
  /** All records that were written, in order. */
  readonly log: KeyValueRecord[] = []
  /** Writes that wait for endWrite; only while holdWrites is set. */
  readonly held: HeldWrite[] = []
  holdWrites = false
  /** Pending requests to resolve regex subscriptions. */
  readonly resolving: (Effect & { type: 'resolveRegexes' })[] = []
  /** Pending requests to the share partition state store. */
  readonly stateJobs: StateJob[] = []
  readonly responses = new Map<number, unknown>()
  /** Producer ids of records that belong to a transaction. */
  readonly #transactionOf = new Map<KeyValueRecord, number>()
  readonly #timers = new Map<string, number>()
  readonly #asked = new Map<number, string>()
  readonly #memberIds = new Map<string, string>()
  #trace: string[] = []
  #nextToken = 1
  #nextUuid = 1

  constructor(config: Partial<GroupConfig> = {}) {
    this.config = { ...defaultGroupConfig, ...config }
  }

  get wallMs(): number {
    return wallStartMs + this.nowMs
  }

  /** Sets the limit for groups and their offsets; by default to what they use now. */
  limitOffsets(bytesMax = this.offsetMemory.count()): void {
    this.offsetMemory = this.#offsetMemory(bytesMax)
  }

  #offsetMemory(bytesMax: number): MemoryBudget {
    return new MemoryBudget({ count: () => countOffsetsBytes(this.shard.state), bytesMax })
  }

  /** Returns what has happened since the last call. */
  take(): string[] {
    const trace = this.#trace
    this.#trace = []
    return trace
  }

  /** Requests without a response yet, as 'client api'. */
  get waiting(): string[] {
    return [...this.#asked].filter(([token]) => !this.responses.has(token)).map(([, who]) => who)
  }

  feed(event: ShardEvent): void {
    const now = { monotonicMs: this.nowMs, wallMs: this.wallMs }
    const { config, topics, memory, offsetMemory } = this
    const surroundings = { now, config, topics, memory, offsetMemory }
    for (const effect of this.shard.step(event, surroundings)) this.#carryOut(effect)
  }

  /** Sends a request; returns the token of its response. */
  call(who: string, event: RequestEvent): number {
    this.#asked.set(event.token, `${who} ${event.type}`)
    this.feed(event)
    return event.token
  }

  newToken(): number {
    return this.#nextToken++
  }

  /** The client's member id: the last one that it was assigned, or its name. */
  memberId(who: string): string {
    return this.#memberIds.get(who) ?? who
  }

  forget(who: string): void {
    this.#memberIds.delete(who)
  }

  /** Completes the oldest request to the share partition state store. */
  endStateJob(failures: StateFailures = new Map()): StateJob {
    const job = this.stateJobs.shift()
    if (job === undefined) throw new Error('nothing is asked of the store')
    this.feed({ type: 'stateChanged', job, failures })
    return job
  }

  /** Sends JoinGroup; by default version 9, with the client's member id. */
  join(who: string, options: JoinOptions = {}): number {
    const { version = 9, supports = ['range'], topics = ['t'], ...rest } = options
    const request: JoinGroupRequest = {
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 60_000,
      memberId: this.#memberIds.get(who) ?? '',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: supports.map((name) => ({ name, metadata: subscription(topics) })),
      reason: null,
      ...rest,
    }
    return this.call(who, {
      type: 'joinGroup',
      groupId: request.groupId,
      token: this.newToken(),
      request,
      apiVersion: version,
      clientId: who,
      clientHost: '/127.0.0.1',
      principal: 'User:ANONYMOUS',
      // Only used for clients without a member id.
      uuid: request.memberId === '' ? String(this.#nextUuid++) : 'unused',
    })
  }

  /** SyncGroup; `assigns` gives each named client its assignment. */
  sync(
    who: string,
    generationId: number,
    assigns: Readonly<Record<string, string>> = {},
    rest: Partial<{ groupInstanceId: string; protocolType: string; protocolName: string }> = {},
  ): number {
    const assignments = Object.entries(assigns).map(([member, assignment]) => ({
      memberId: this.memberId(member),
      assignment: Buffer.from(assignment),
    }))
    return this.call(who, {
      type: 'syncGroup',
      groupId: 'g',
      token: this.newToken(),
      request: {
        groupId: 'g',
        generationId,
        memberId: this.memberId(who),
        groupInstanceId: null,
        protocolType: null,
        protocolName: null,
        assignments,
        ...rest,
      },
    })
  }

  heartbeat(who: string, generationId: number, groupInstanceId: string | null = null): number {
    const memberId = this.memberId(who)
    return this.call(who, {
      type: 'heartbeat',
      groupId: 'g',
      token: this.newToken(),
      request: { groupId: 'g', generationId, memberId, groupInstanceId },
    })
  }

  leave(who: string, members?: LeaveGroupRequest['members']): number {
    const leaving = members ?? [
      { memberId: this.memberId(who), groupInstanceId: null, reason: null },
    ]
    return this.call(who, {
      type: 'leaveGroup',
      groupId: 'g',
      token: this.newToken(),
      request: { groupId: 'g', memberId: '', members: leaving },
    })
  }

  /** Sends OffsetCommit; `offsets` is keyed by 'topic-partition'. */
  commit(
    who: string,
    offsets: Readonly<Record<string, number | bigint>>,
    rest: Partial<OffsetCommitRequest> & { version?: number; metadata?: string } = {},
  ): number {
    const { version = 9, metadata = '', ...request } = rest
    return this.call(who, {
      type: 'commitOffsets',
      groupId: request.groupId ?? 'g',
      token: this.newToken(),
      apiVersion: version,
      request: {
        groupId: 'g',
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        retentionTimeMs: -1,
        topics: Object.entries(offsets).map(([name, offset]) => ({
          ...topicAndPartition(name, offset, metadata),
        })),
        ...request,
      },
    })
  }

  /** Like `commit`, in the transaction of a producer. */
  commitInTransaction(
    producerId: number,
    offsets: Readonly<Record<string, number>>,
    { groupId = 'g', metadata = '' } = {},
  ): number {
    return this.call('producer', {
      type: 'commitTransactional',
      groupId,
      token: this.newToken(),
      guard: null,
      topicIds: new Map(),
      request: {
        transactionalId: `tx-${producerId}`,
        producerId,
        producerEpoch: 0,
        groupId,
        generationId: -1,
        memberId: '',
        groupInstanceId: null,
        topics: Object.entries(offsets).map(([name, offset]) =>
          topicAndPartition(name, offset, metadata),
        ),
      },
    })
  }

  endTransaction(producerId: number, isCommit: boolean): number {
    const epochs = { producerEpoch: 0, coordinatorEpoch: 0 }
    return this.call('coordinator', {
      type: 'endTransaction',
      groupId: '',
      token: this.newToken(),
      marker: { type: 'marker', producerId, ...epochs, isCommit, transactionVersion: 2 },
    })
  }

  /** Committed offsets as 'topic-partition=offset', for some partitions or all. */
  committed(partitions: readonly string[] | null = null, groupId = 'g'): string[] {
    const response = this.responses.get(this.fetch({ groupId, partitions })) as FetchedOffsets
    this.take()
    return fetchedWords(response)
  }

  fetch(
    options: {
      readonly groupId?: string
      readonly partitions?: readonly string[] | null
      readonly requireStable?: boolean
      readonly topicId?: string
    } = {},
  ): number {
    const { groupId = 'g', partitions = null, requireStable = false, topicId = zeroUuid } = options
    const topics: OffsetFetchGroup['topics'] =
      partitions?.map((name) => ({
        ...nameAndIndex(name),
        topicId,
      })) ?? null
    return this.call('admin', {
      type: 'fetchOffsets',
      groupId,
      token: this.newToken(),
      requireStable,
      request: { groupId, memberId: null, memberEpoch: -1, topics },
    })
  }

  deleteOffsets(partitions: readonly string[], groupId = 'g'): number {
    const topics = partitions.map((partition) => {
      const { name, partitionIndexes } = nameAndIndex(partition)
      return { name, partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })) }
    })
    return this.call('admin', {
      type: 'deleteOffsets',
      groupId,
      token: this.newToken(),
      request: { groupId, topics },
    })
  }

  deleteGroup(groupId = 'g'): number {
    return this.call('admin', { type: 'deleteGroup', groupId, token: this.newToken() })
  }

  describe(groupId = 'g', apiVersion = 6): number {
    return this.call('admin', {
      type: 'describeGroup',
      kind: 'classic',
      groupId,
      token: this.newToken(),
      apiVersion,
    })
  }

  abandon(token: number): void {
    this.responses.set(token, 'the connection closed')
    this.feed({ type: 'abandoned', groupId: 'g', token })
  }

  expireOffsets(): void {
    this.feed({ type: 'expireOffsets' })
  }

  deleteTopics(topics: readonly DeletedTopic[]): void {
    this.feed({ type: 'topicsDeleted', topics })
  }

  /** Completes the oldest held write. With `appended` a refused write has reached the log. */
  endWrite(error: KafkaErrorName | null = null, { appended = false } = {}): void {
    const write = this.held.shift()
    if (write === undefined) throw new Error('no write is held')
    if (appended) this.log.push(...write.records)
    this.#end(write, error)
  }

  #end({ writeId, records }: HeldWrite, error: KafkaErrorName | null): void {
    if (error === null) this.log.push(...records)
    else this.#trace.push(`refused: ${error}`)
    this.feed({ type: 'written', writeId, error })
  }

  /** Advances the time and runs timers that are due. */
  advance(ms: number): void {
    const untilMs = this.nowMs + ms
    for (let fired = 0; ; fired++) {
      if (fired > 100_000) throw new Error('a timer is set to the past again and again')
      const next = [...this.#timers].sort(([, a], [, b]) => a - b)[0]
      if (next === undefined || next[1] > untilMs) break
      const [groupId, atMs] = next
      this.#timers.delete(groupId)
      this.nowMs = Math.max(this.nowMs, atMs)
      this.feed({ type: 'timeout', groupId })
    }
    this.nowMs = untilMs
  }

  get hasTimer(): boolean {
    return this.#timers.size > 0
  }

  /** Restarts the broker: only written records remain. */
  restart(): void {
    this.shard = new GroupShard()
    this.held.length = 0
    this.#timers.clear()
    this.#asked.clear()
    for (const record of this.log) {
      this.shard.replay(record, this.#transactionOf.get(record) ?? null)
    }
    this.feed({ type: 'loaded' })
  }

  #carryOut(effect: Effect): void {
    switch (effect.type) {
      case 'respond':
        this.#onResponse(effect.token, effect.response)
        return
      case 'write': {
        const records = [...effect.records]
        this.#trace.push(...records.map(recordWords))
        if (effect.kind?.type === 'transactional') {
          for (const record of records) {
            this.#transactionOf.set(record, effect.kind.producerId)
          }
        }
        const write = { writeId: effect.writeId, records }
        if (this.holdWrites || this.held.length > 0) this.held.push(write)
        else this.#end(write, null)
        return
      }
      case 'schedule':
        this.#timers.set(effect.groupId, effect.atMs)
        return
      case 'cancel':
        this.#timers.delete(effect.groupId)
        return
      case 'changeState':
        this.stateJobs.push(effect.job)
        return
      case 'resolveRegexes':
        this.resolving.push(effect)
        return
      case 'retract':
        this.#retract(effect)
    }
  }

  #retract({ writeIds, error }: Effect & { type: 'retract' }): void {
    for (const writeId of writeIds) {
      const index = this.held.findIndex((write) => write.writeId === writeId)
      const [write] = index === -1 ? [] : this.held.splice(index, 1)
      if (write !== undefined) this.#end(write, error)
    }
  }

  #onResponse(token: number, response: unknown): void {
    const who = this.#asked.get(token)
    if (who === undefined) throw new Error(`an answer to no request: ${token}`)
    if (this.responses.get(token) === 'the connection closed') return
    if (this.responses.has(token)) throw new Error(`a second answer to ${who}`)
    this.responses.set(token, response)
    const [client = '', type = ''] = who.split(' ')
    if (type === 'joinGroup') {
      const { memberId = '' } = response as ResponseFields
      if (memberId !== '') this.#memberIds.set(client, memberId)
    }
    this.#trace.push(`${who}: ${responseWords(type, response as ResponseFields)}`)
  }
}

function nameAndIndex(topicPartition: string): { name: string; partitionIndexes: number[] } {
  const dash = topicPartition.lastIndexOf('-')
  const index = Number(topicPartition.slice(dash + 1))
  return { name: topicPartition.slice(0, dash), partitionIndexes: [index] }
}

function topicAndPartition(topicPartition: string, offset: number | bigint, metadata: string) {
  const { name, partitionIndexes } = nameAndIndex(topicPartition)
  const partitions = partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: offset,
    committedLeaderEpoch: 3,
    committedMetadata: metadata,
  }))
  return { name, topicId: zeroUuid, partitions }
}

/**
 * A group whose members have joined generation 1 and wait for assignments; the first one is the
 * leader.
 */
export function joinedGroup(...names: string[]): GroupDriver {
  const driver = new GroupDriver()
  for (const name of names) driver.join(name)
  for (const name of names) driver.join(name)
  driver.advance(10_000)
  driver.take()
  return driver
}

/** The same group with an assignment for each member: 'a!' for a. */
export function stableGroup(...names: string[]): GroupDriver {
  const driver = joinedGroup(...names)
  const assignments = Object.fromEntries(names.map((name) => [name, `${name}!`]))
  for (const name of names.slice(1)) driver.sync(name, 1)
  driver.sync(names[0] ?? '', 1, assignments)
  driver.take()
  return driver
}

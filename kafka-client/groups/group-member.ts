// A member of a consumer group by the classic protocol: joins, computes or receives the assignment,
// sends heartbeats, commits and leaves. Uses eager rebalancing: it gives up all partitions before
// it joins again.

import { setInterval } from '@samsa/base/timers'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { KafkaError, StoppedError, TimeoutError, throwIfError } from '../errors.ts'
import { closeTimeoutMs, heartbeatIntervalMs } from '../limits.ts'
import { groupByTopic, type TopicPartition } from '../records/offsets.ts'
import { backoffMs, pause, withRetries } from '../retry.ts'
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from './group-protocol.ts'
import { findCoordinator, type NewOffset, offsetVersionMax } from './groups.ts'
import { assignRanges } from './range-assignor.ts'

export interface MemberOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly instanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /** Called when the member must join again; it has lost its partitions. */
  readonly onRebalance: () => void
}

/**
 * Gives requests to the coordinator their own connection: it answers JoinGroup only when all
 * members have joined, and fetches must not wait behind that.
 */
const lane = 'group'
/** Added to the rebalance timeout before a JoinGroup counts as timed out. */
const joinMarginMs = 5_000
const protocolType = 'consumer'
const assignorName = 'range'

type JoinResponse = ResponseOf<'joinGroup'>

export class GroupMember {
  readonly #cluster: Cluster
  readonly #options: MemberOptions
  /** -1 while the coordinator is unknown. */
  #coordinator = -1
  #memberId = ''
  #generationId = -1
  #mustJoin = true
  #isJoining = false
  #hasLeft = false
  #isBeating = false
  #heartbeat: NodeJS.Timeout | undefined

  constructor(cluster: Cluster, options: MemberOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  get groupId(): string {
    return this.#options.groupId
  }

  /** Whether the member has no valid assignment. */
  get mustJoin(): boolean {
    return this.#mustJoin
  }

  /** Joins the group and returns the assigned partitions. */
  async join(): Promise<TopicPartition[]> {
    this.#stopHeartbeat()
    this.#isJoining = true
    try {
      const assigned = await this.#joinUntilStable()
      this.#mustJoin = false
      // Errors are handled in #sendHeartbeat.
      this.#heartbeat = setInterval(() => void this.#sendHeartbeat(), heartbeatIntervalMs)
      return assigned
    } finally {
      this.#isJoining = false
    }
  }

  /** Repeats joining while the group is still changing. */
  async #joinUntilStable(): Promise<TopicPartition[]> {
    for (;;) {
      if (this.#hasLeft) throw new StoppedError()
      try {
        return await this.#cluster.retrying(() => this.#joinAndSync())
      } catch (error) {
        // The group may wait for another member longer than a request's timeout.
        if (!isRejoin(error) && !(error instanceof TimeoutError)) throw error
        this.#requireRejoin(error)
        await pause(backoffMs(0), this.#cluster.signal)
      }
    }
  }

  /**
   * Commits positions as this member, and retries temporary errors, such as a coordinator move, for
   * `timeoutMs`. If the group has rebalanced, throws an error for which isRejoin() is true.
   */
  async commit(offsets: readonly NewOffset[], timeoutMs: number): Promise<void> {
    if (offsets.length === 0) return
    const { groupId, instanceId } = this.#options
    const body = {
      groupId,
      generationIdOrMemberEpoch: this.#generationId,
      memberId: this.#memberId,
      groupInstanceId: instanceId,
      topics: groupByTopic(offsets).map(([name, list]) => ({
        name,
        partitions: list.map(({ partition, offset }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedMetadata: '',
        })),
      })),
    }
    const options = { lane, versionMax: offsetVersionMax }
    try {
      await this.#atCoordinator(timeoutMs, async (coordinator) => {
        const response = await this.#cluster.toBroker(coordinator, 'offsetCommit', body, options)
        for (const { name, partitions } of response.response.topics) {
          for (const { partitionIndex, errorCode } of partitions) {
            throwIfError(errorCode, `commit of ${name}-${partitionIndex}`)
          }
        }
      })
    } catch (error) {
      if (isRejoin(error)) this.#requireRejoin(error)
      throw error
    }
  }

  /** Leaves the group, so that the others need not wait for the session timeout. */
  async leave(): Promise<void> {
    this.#stopHeartbeat()
    this.#hasLeft = true
    const { groupId, instanceId } = this.#options
    // A static member keeps its partitions for its next start.
    if (this.#memberId === '' || instanceId !== null) return
    const memberId = this.#memberId
    const body = (version: number) =>
      version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId, members: [] }
    // Use another connection while a JoinGroup is waiting.
    const options = { lane: this.#isJoining ? `${lane} end` : lane }
    await this.#atCoordinator(closeTimeoutMs, (coordinator) =>
      this.#cluster.toBroker(coordinator, 'leaveGroup', body, options),
    )
  }

  /** Finds the new coordinator when it has moved; that does not affect the membership. */
  async #atCoordinator<T>(
    timeoutMs: number,
    call: (coordinator: number) => Promise<T>,
  ): Promise<T> {
    const find = async () => {
      if (this.#coordinator >= 0) return this.#coordinator
      this.#coordinator = await findCoordinator(this.#cluster, this.#options.groupId)
      return this.#coordinator
    }
    const beforeRetry = async () => {
      this.#coordinator = -1
    }
    // Own signal, as final commits and leaving must also work after the user has stopped the
    // command.
    const signal = AbortSignal.timeout(timeoutMs)
    try {
      const action = async () => await call(await find())
      return await withRetries(action, { timeoutMs, signal, beforeRetry })
    } catch (error) {
      if (!(error instanceof StoppedError)) throw error
      const seconds = timeoutMs / 1000
      const about = `the coordinator of group ${this.#options.groupId}`
      throw new TimeoutError(`${about} did not answer in ${seconds} s`, { cause: error })
    }
  }

  async #joinAndSync(): Promise<TopicPartition[]> {
    this.#coordinator = await findCoordinator(this.#cluster, this.#options.groupId)
    const joined = await this.#join()
    this.#generationId = joined.generationId
    const assignments =
      joined.leader === joined.memberId && !joined.skipAssignment ? await this.#assign(joined) : []
    const body = {
      groupId: this.#options.groupId,
      generationId: joined.generationId,
      memberId: joined.memberId,
      groupInstanceId: this.#options.instanceId,
      protocolType,
      protocolName: assignorName,
      assignments,
    }
    const options = { lane, timeoutMs: this.#options.rebalanceTimeoutMs + joinMarginMs }
    const { response } = await this.#cluster.toBroker(this.#coordinator, 'syncGroup', body, options)
    throwIfError(response.errorCode, `group ${this.#options.groupId}`)
    return decodeAssignment(response.assignment)
  }

  async #join(): Promise<JoinResponse> {
    const { groupId, topics, instanceId, sessionTimeoutMs, rebalanceTimeoutMs } = this.#options
    const options = { lane, timeoutMs: rebalanceTimeoutMs + joinMarginMs }
    for (;;) {
      const body = {
        groupId,
        sessionTimeoutMs,
        rebalanceTimeoutMs,
        memberId: this.#memberId,
        groupInstanceId: instanceId,
        protocolType,
        protocols: [{ name: assignorName, metadata: encodeSubscription(topics) }],
      }
      const { response } = await this.#cluster.toBroker(
        this.#coordinator,
        'joinGroup',
        body,
        options,
      )
      const isFirst = this.#memberId === ''
      if (response.errorCode === 0 || response.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
        this.#memberId = response.memberId
      }
      // The first response only assigns the member id (KIP-394).
      if (response.errorCode === errorCodes.MEMBER_ID_REQUIRED && isFirst) continue
      throwIfError(response.errorCode, `group ${groupId}`)
      return response
    }
  }

  /** Computes the assignment of every member, as leader of this generation. */
  async #assign(joined: JoinResponse): Promise<{ memberId: string; assignment: Buffer }[]> {
    const subscribers = joined.members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId,
      topics: decodeSubscription(metadata),
    }))
    const topics = [...new Set(subscribers.flatMap((subscriber) => subscriber.topics))].sort()
    const counts = new Map<string, number>()
    for (const { name, partitions } of await this.#cluster.refresh(topics)) {
      counts.set(name, partitions.length)
    }
    const assigned = assignRanges(subscribers, counts)
    return [...assigned].map(([memberId, partitions]) => ({
      memberId,
      assignment: encodeAssignment(partitions),
    }))
  }

  async #sendHeartbeat(): Promise<void> {
    if (this.#isBeating) return
    this.#isBeating = true
    const { groupId, instanceId: groupInstanceId, sessionTimeoutMs } = this.#options
    const [generationId, memberId] = [this.#generationId, this.#memberId]
    const body = { groupId, generationId, memberId, groupInstanceId }
    try {
      await this.#atCoordinator(sessionTimeoutMs, async (coordinator) => {
        const response = await this.#cluster.toBroker(coordinator, 'heartbeat', body, { lane })
        throwIfError(response.response.errorCode, `group ${groupId}`)
      })
    } catch (error) {
      // Ignore errors of an earlier generation.
      if (generationId === this.#generationId && !this.#isJoining) this.#requireRejoin(error)
    } finally {
      this.#isBeating = false
    }
  }

  /** After any error the member must join again. */
  #requireRejoin(error: unknown): void {
    if (isRejoin(error) && error.kafkaError === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
    this.#stopHeartbeat()
    this.#mustJoin = true
    this.#options.onRebalance()
  }

  #stopHeartbeat(): void {
    clearInterval(this.#heartbeat)
    this.#heartbeat = undefined
  }
}

/** Errors that only mean that the group has changed and this member must join again. */
const rejoinErrors: ReadonlySet<string> = new Set([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
])

export function isRejoin(error: unknown): error is KafkaError {
  return error instanceof KafkaError && rejoinErrors.has(error.kafkaError)
}

// The one member that stands for all of RocketMQ's consumers in a consumer group; they divide the
// queues themselves. With it the group shows as active, its offsets are not reset under running
// consumers and never expire, and Kafka's consumers cannot join meanwhile. It is a static member,
// so a new coordinator takes over that of the former one. Call one method at a time.

import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  consumerProtocolType,
} from '@samsa/proto/kafka/consumer-protocol'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import type { GroupCaller } from '../../../coordinator/group/group-coordinator.ts'
import { commitOffsets, fetchOffsets } from '../../../protocols/shared/group-offsets.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { NamedQueue, QueueOffset } from '../calls.ts'
import { patienceMs, presenceMs } from '../limits.ts'

export interface StoredOffset extends QueueOffset {
  readonly metadata: string
}

/** The member's instance id, its client id and its assignor. */
const name = 'rocketmq'
export const assignorName = name
export const foreverMs = 1_000 * 365 * 86_400_000
const outsider = { memberId: '', generationId: -1, groupInstanceId: null }
const isDisplaced: readonly number[] = [
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.ILLEGAL_GENERATION,
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.FENCED_INSTANCE_ID,
]

export class Member {
  readonly #groupId: string
  readonly #services: BrokerServices
  /** As it has joined with. */
  #joined: { memberId: string; generationId: number; groupInstanceId: string } | null = null
  #assignment = ''

  constructor(groupId: string, services: BrokerServices) {
    this.#groupId = groupId
    this.#services = services
  }

  get hasJoined(): boolean {
    return this.#joined !== null
  }

  /** Joins, rejoins or leaves as needed. Rejects if the group has members of another kind. */
  async subscribe(subscribed: readonly string[]): Promise<void> {
    if (subscribed.length === 0) return this.hasJoined ? this.#leave() : undefined
    const { topicsByName } = this.#services.metadata()
    const topics = [...new Set(subscribed)].filter((topic) => topicsByName.has(topic)).sort()
    const countOf = (topic: string) => topicsByName.get(topic)?.partitions.length ?? 0
    const assignment = topics.map((topic) => `${topic} ${countOf(topic)}`).join()
    if (this.hasJoined && assignment === this.#assignment) return
    const assignedPartitions = topics.map((topic) => ({
      topic,
      partitions: Array.from({ length: countOf(topic) }, (_, index) => index),
    }))
    await this.#join(
      encodeVersioned(consumerProtocolSubscription, { topics }, 0),
      encodeVersioned(consumerProtocolAssignment, { assignedPartitions }, 0),
    )
    this.#assignment = assignment
  }

  async heartbeat(): Promise<void> {
    if (this.#joined === null) return
    const request = { groupId: this.#groupId, ...this.#joined }
    this.#check((await this.#services.groups.heartbeat(request, caller())).errorCode)
  }

  /** Null: all offsets. */
  async fetch(partitions: readonly NamedQueue[] | null): Promise<StoredOffset[]> {
    const asked = { groupId: this.#groupId, partitions }
    const { errorCode, rows } = await fetchOffsets(this.#services, asked, caller())
    this.#check(errorCode)
    return rows.map(({ topic, partitionIndex: partition, committedOffset, metadata }) => {
      return { topic, partition, offset: Number(committedOffset), metadata: metadata ?? '' }
    })
  }

  /** Leaves out topics that do not exist, such as that of a group without retries. */
  async commit(offsets: readonly StoredOffset[]): Promise<void> {
    const { generationId: generationIdOrMemberEpoch, ...member } = this.#joined ?? outsider
    const request = { groupId: this.#groupId, generationIdOrMemberEpoch, ...member }
    // Only the member's assignor makes a group keep its offsets, and it may never have joined.
    const retentionTimeMs = this.hasJoined ? -1 : foreverMs
    const codes = await commitOffsets(
      this.#services,
      { ...request, retentionTimeMs },
      offsets,
      caller(),
    )
    // The member of a former coordinator is still in the group.
    if (!this.hasJoined && codes.includes(errorCodes.UNKNOWN_MEMBER_ID)) {
      if (!(await this.#remove())) throw this.#taken()
    }
    for (const code of codes) this.#check(code)
  }

  async #join(metadata: Buffer, assignment: Buffer): Promise<void> {
    const { groups, config } = this.#services
    const { groupMinSessionTimeoutMs: minMs, groupMaxSessionTimeoutMs: maxMs } = config()
    const [groupId, groupInstanceId] = [this.#groupId, name]
    const protocol = { protocolType: consumerProtocolType, protocolName: name }
    const request = {
      groupId,
      groupInstanceId,
      sessionTimeoutMs: Math.min(Math.max(presenceMs, minMs), maxMs),
      rebalanceTimeoutMs: patienceMs,
      memberId: this.#joined?.memberId ?? '',
      protocolType: protocol.protocolType,
      protocols: [{ name, metadata }],
      reason: null,
    }
    const joined = await groups.joinGroup(request, caller(), { isOnlyMember: true })
    if (joined.errorCode === errorCodes.INCONSISTENT_GROUP_PROTOCOL) throw this.#taken()
    this.#check(joined.errorCode)
    const { memberId, generationId = -1 } = joined
    const member = { memberId, generationId, groupInstanceId }
    const assignments = [{ memberId, assignment }]
    const synced = await groups.syncGroup(
      { groupId, ...member, ...protocol, assignments },
      caller(),
    )
    this.#check(synced.errorCode)
    this.#joined = member
  }

  async #leave(): Promise<void> {
    this.#joined = null
    await this.#remove()
  }

  /** False if the group has no such member. */
  async #remove(): Promise<boolean> {
    const members = [{ memberId: '', groupInstanceId: name, reason: null }]
    const request = { groupId: this.#groupId, memberId: '', members }
    const left = await this.#services.groups.leaveGroup(request, caller())
    const code = left.errorCode || left.members?.[0]?.errorCode
    if (code === errorCodes.UNKNOWN_MEMBER_ID) return false
    this.#check(code)
    return true
  }

  #check(code: number = errorCodes.NONE): void {
    if (code === errorCodes.NONE) return
    const { name: error, text } = errorByCode(code)
    if (!isDisplaced.includes(code)) throw new BrokerError(error, `group ${this.#groupId}: ${text}`)
    this.#joined = null
    // Callers repeat the request after this error, and it then joins again.
    throw new BrokerError('COORDINATOR_NOT_AVAILABLE', `group ${this.#groupId}: ${text}`)
  }

  #taken(): BrokerError {
    const text = `Kafka's consumers use the group ${this.#groupId}: stop them, or take another name`
    return new BrokerError('INCONSISTENT_GROUP_PROTOCOL', text)
  }
}

export function caller(): GroupCaller {
  const { signal } = new AbortController()
  return { apiVersion: 9, clientId: name, clientHost: 'localhost', principal: '', signal }
}
